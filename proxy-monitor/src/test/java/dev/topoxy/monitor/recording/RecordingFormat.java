package dev.topoxy.monitor.recording;

import dev.topoxy.monitor.recording.WireEvent.Closed;
import dev.topoxy.monitor.recording.WireEvent.Frame;
import dev.topoxy.monitor.recording.WireEvent.Opened;
import dev.topoxy.monitor.recording.WireEvent.Request;
import dev.topoxy.monitor.recording.WireEvent.Response;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/**
 * The bytes of a recording before compression. Each frame and each truth is stored as its difference from the last one of
 * the same type and size. That is mostly zeros, which compress well.
 */
final class RecordingFormat {

    private static final int VERSION = 1;

    private static final int OPENED = 0;
    private static final int CLOSED = 1;
    private static final int REQUEST = 2;
    private static final int RESPONSE = 3;
    private static final int TRUTH = 4;

    /** Identifies the byte arrays that are likely to be similar. */
    private record Shape(int type, int connection, int api, int size) {}

    private final Map<Shape, byte[]> previous = new HashMap<>();

    private RecordingFormat() {}

    static void write(DataOutputStream out, Recording recording) throws IOException {
        RecordingFormat format = new RecordingFormat();
        out.writeInt(VERSION);
        out.writeLong(recording.start().toEpochMilli());
        out.writeLong(recording.length());
        out.writeBoolean(recording.mayQuery());
        out.writeInt(recording.events().size());
        long time = 0;
        for (WireEvent event : recording.events()) {
            out.writeInt(Math.toIntExact(event.at() - time));
            time = event.at();
            format.writeEvent(out, event);
        }
        out.writeInt(recording.truths().size());
        for (Truth truth : recording.truths()) {
            out.writeLong(truth.at());
            format.writeBytes(out, TRUTH, 0, 0, TruthFormat.write(truth));
        }
    }

    static Recording read(DataInputStream in, String name, List<Mark> marks) throws IOException {
        RecordingFormat format = new RecordingFormat();
        if (in.readInt() != VERSION) {
            throw new IOException("The file has another format. Run scripts/run record.");
        }
        Instant start = Instant.ofEpochMilli(in.readLong());
        long length = in.readLong();
        boolean mayQuery = in.readBoolean();
        List<WireEvent> events = new ArrayList<>();
        long time = 0;
        for (int left = in.readInt(); left > 0; left--) {
            time += in.readInt();
            events.add(format.readEvent(in, time));
        }
        List<Truth> truths = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            truths.add(TruthFormat.read(in.readLong(), format.readBytes(in, TRUTH, 0, 0)));
        }
        return new Recording(name, start, length, mayQuery, events, truths, marks);
    }

    private void writeEvent(DataOutputStream out, WireEvent event) throws IOException {
        out.writeInt(event.connection());
        if (event instanceof Opened opened) {
            out.writeByte(OPENED);
            out.writeInt(opened.instance());
            out.writeInt(opened.broker());
            out.writeInt(opened.clientPort());
            out.writeUTF(opened.user().orElse(""));
        } else if (event instanceof Closed closed) {
            out.writeByte(CLOSED);
            out.writeBoolean(closed.byClient());
        } else if (event instanceof Frame frame) {
            int type = frame instanceof Request ? REQUEST : RESPONSE;
            out.writeByte(type);
            out.writeShort(frame.api().id);
            out.writeShort(frame.version());
            writeBytes(out, type, frame.connection(), frame.api().id, Utils.toArray(frame.bytes()));
        }
    }

    private WireEvent readEvent(DataInputStream in, long at) throws IOException {
        int connection = in.readInt();
        int type = in.readByte();
        if (type == OPENED) {
            return new Opened(
                    at,
                    connection,
                    in.readInt(),
                    in.readInt(),
                    in.readInt(),
                    Optional.of(in.readUTF()).filter(user -> !user.isEmpty()));
        } else if (type == CLOSED) {
            return new Closed(at, connection, in.readBoolean());
        }
        ApiKeys api = ApiKeys.forId(in.readShort());
        short version = in.readShort();
        ByteBuffer bytes = ByteBuffer.wrap(readBytes(in, type, connection, api.id));
        return type == REQUEST
                ? new Request(at, connection, api, version, bytes)
                : new Response(at, connection, api, version, bytes);
    }

    private void writeBytes(DataOutputStream out, int type, int connection, int api, byte[] bytes) throws IOException {
        byte[] difference = bytes.clone();
        byte[] before = previous.put(new Shape(type, connection, api, bytes.length), bytes);
        for (int i = 0; before != null && i < bytes.length; i++) {
            difference[i] -= before[i];
        }
        out.writeInt(bytes.length);
        out.write(difference);
    }

    private byte[] readBytes(DataInputStream in, int type, int connection, int api) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        byte[] before = previous.put(new Shape(type, connection, api, bytes.length), bytes);
        for (int i = 0; before != null && i < bytes.length; i++) {
            bytes[i] += before[i];
        }
        return bytes;
    }
}
