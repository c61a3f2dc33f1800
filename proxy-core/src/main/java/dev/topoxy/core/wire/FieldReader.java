package dev.topoxy.core.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.topoxy.core.wire.FieldSelection.Encoding;
import dev.topoxy.core.wire.FieldSelection.Selected;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/** Reads the fields of a {@link FieldSelection} from one frame, chunk by chunk. Keeps only the current field's start. */
public final class FieldReader {
    private static final int MAX_TEXT_BYTES = 500;
    private static final int MAX_LENGTH_BYTES = 5;

    private final LayoutWalker walker;
    private final List<Selected> fields;
    private final Consumer<FieldValue> consumer;
    private final Value value = new Value();
    private long bytesLeft = -1;
    private boolean withinField;
    private boolean done;

    FieldReader(FieldSelection.Version version, Consumer<FieldValue> consumer) {
        this.walker = new LayoutWalker(version.layout());
        this.fields = version.fields();
        this.consumer = consumer;
    }

    /**
     * Reads the frame's next bytes without consuming them. The first chunk must contain the size field.
     *
     * @throws MalformedFrameException if a length exceeds the frame; the reader must not be used again
     */
    public void read(ByteBuf chunk) {
        int at = chunk.readerIndex();
        if (bytesLeft < 0) {
            bytesLeft = (long) Integer.BYTES + chunk.getInt(at);
        }
        long frameEnd = at + bytesLeft;
        bytesLeft -= chunk.readableBytes();
        while (!done) {
            LayoutWalker.Stop stop = walker.walk(chunk, at, chunk.writerIndex(), frameEnd);
            if (withinField) {
                value.append(chunk, at, walker.position());
            }
            if (stop != LayoutWalker.Stop.MARKED) {
                done = stop == LayoutWalker.Stop.DONE;
                return;
            }
            at = walker.position();
            withinField = walker.mark() % 2 == 0;
            if (withinField) {
                value.length = 0;
            } else {
                consumer.accept(value);
            }
        }
    }

    /** The start of the current field, as it is encoded. */
    private final class Value implements FieldValue {
        private byte[] bytes = new byte[16];
        private int length;

        private void append(ByteBuf chunk, int from, int to) {
            int count = Math.min(to - from, MAX_LENGTH_BYTES + MAX_TEXT_BYTES - length);
            if (length + count > bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * (length + count));
            }
            chunk.getBytes(from, bytes, length, count);
            length += count;
        }

        private Selected field() {
            return fields.get(walker.mark() / 2);
        }

        @Override
        public String path() {
            return field().path();
        }

        @Override
        public long number() {
            if (field().encoding() != Encoding.FIXED) {
                return readSize(Unpooled.wrappedBuffer(bytes));
            }
            long number = bytes[0];
            for (int i = 1; i < length; i++) {
                number = (number << Byte.SIZE) | (bytes[i] & 0xff);
            }
            return number;
        }

        private int readSize(ByteBuf encoded) {
            return switch (field().encoding()) {
                case COMPACT -> Varints.read(encoded) - 1;
                case CLASSIC_STRING -> encoded.readShort();
                case CLASSIC_BYTES -> encoded.readInt();
                case FIXED -> length;
            };
        }

        @Override
        public String text() {
            ByteBuf encoded = Unpooled.wrappedBuffer(bytes);
            int size = readSize(encoded);
            return new String(bytes, encoded.readerIndex(), Math.max(0, Math.min(size, MAX_TEXT_BYTES)), UTF_8);
        }

        @Override
        public Uuid uuid() {
            ByteBuf encoded = Unpooled.wrappedBuffer(bytes);
            return new Uuid(encoded.readLong(), encoded.readLong());
        }
    }
}
