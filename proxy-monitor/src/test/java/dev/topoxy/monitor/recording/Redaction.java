package dev.topoxy.monitor.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.topoxy.monitor.recording.WireEvent.Frame;
import dev.topoxy.monitor.recording.WireEvent.Request;
import dev.topoxy.monitor.recording.WireEvent.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/** Removes keys, values, headers and passwords from frames, and uncompresses their metrics. */
public final class Redaction {

    /** Takes the place of each password. */
    static final String NO_PASSWORD = "-";

    // Positions in a record batch.
    private static final int LENGTH = 8;
    private static final int AFTER_LENGTH = 12;
    private static final int CHECKSUM = 17;
    private static final int ATTRIBUTES = 21;
    private static final int RECORDS = 61;

    private static final int CONTROL_FLAG = 0x20;
    private static final byte GZIP = 1;

    private Redaction() {}

    /** Returns an event as it may be stored. */
    public static WireEvent apply(WireEvent event) {
        if (!(event instanceof Frame frame)) {
            return event;
        }
        return switch (frame.api()) {
            case PRODUCE, FETCH, SHARE_FETCH -> withoutRecords(frame);
            case SASL_AUTHENTICATE -> frame instanceof Request request ? withoutPassword(request) : frame;
            case PUSH_TELEMETRY -> frame instanceof Request request ? uncompressed(request) : frame;
            default -> frame;
        };
    }

    private static Frame withoutRecords(Frame frame) {
        ByteBuffer bytes = ByteBuffer.wrap(Utils.toArray(frame.bytes()));
        Frame copy = frame instanceof Request
                ? new Request(frame.at(), frame.connection(), frame.api(), frame.version(), bytes)
                : new Response(frame.at(), frame.connection(), frame.api(), frame.version(), bytes);
        // Parsed records are views of the frame's bytes.
        records(copy.body()).forEach(records -> erase(records.buffer()));
        return copy;
    }

    /** Returns the records of each partition in a message. */
    static List<MemoryRecords> records(ApiMessage body) {
        Stream<BaseRecords> records = Stream.empty();
        if (body instanceof ProduceRequestData produce) {
            records = produce.topicData().stream()
                    .flatMap(topic -> topic.partitionData().stream())
                    .map(ProduceRequestData.PartitionProduceData::records);
        } else if (body instanceof FetchResponseData fetch) {
            records = fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(FetchResponseData.PartitionData::records);
        } else if (body instanceof ShareFetchResponseData fetch) {
            records = fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(ShareFetchResponseData.PartitionData::records);
        }
        return records.filter(Objects::nonNull).map(MemoryRecords.class::cast).toList();
    }

    /** Overwrites the records and the checksums of batches. The last batch of a fetch may be cut off. */
    private static void erase(ByteBuffer batches) {
        int start = 0;
        while (start + CHECKSUM < batches.limit()) {
            int end = Math.min(batches.limit(), start + AFTER_LENGTH + batches.getInt(start + LENGTH));
            if (end - start < RECORDS || (batches.getShort(start + ATTRIBUTES) & CONTROL_FLAG) == 0) {
                zero(batches, start + CHECKSUM, Math.min(end, start + ATTRIBUTES));
                zero(batches, start + RECORDS, end);
            }
            start = end;
        }
    }

    private static void zero(ByteBuffer bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            bytes.put(i, (byte) 0);
        }
    }

    /** Keeps the user of a PLAIN login, and nothing of another one. */
    private static Request withoutPassword(Request request) {
        var login = (SaslAuthenticateRequestData) request.body();
        String[] parts = new String(login.authBytes(), UTF_8).split("\0", -1);
        String token = parts.length == 3 ? "\0" + parts[1] + "\0" + NO_PASSWORD : "";
        return request.withBody(login.setAuthBytes(token.getBytes(UTF_8)));
    }

    /** The compression of the file cannot find what two compressed pushes have in common. */
    private static Request uncompressed(Request request) {
        var push = (PushTelemetryRequestData) request.body();
        if (push.compressionType() != GZIP || !push.metrics().hasRemaining()) {
            return request;
        }
        try (InputStream metrics = new GZIPInputStream(new ByteArrayInputStream(Utils.toArray(push.metrics())))) {
            return request.withBody(
                    push.setCompressionType((byte) 0).setMetrics(ByteBuffer.wrap(metrics.readAllBytes())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
