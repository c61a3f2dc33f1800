package dev.topoxy.filters.description.store.kafka.batch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A stream of data that was compressed in independent blocks. Holds one unpacked block at a time. */
abstract class Blocks extends InputStream {

    private ByteBuffer block = ByteBuffer.allocate(0);

    /** Unpacks the next block, and may reuse the memory of the last one. Returns empty at the end of the data. */
    abstract Optional<ByteBuffer> nextBlock() throws IOException;

    /**
     * Consumes the next bytes of a buffer, and returns them without a copy.
     *
     * @throws IndexOutOfBoundsException if the buffer has fewer bytes, or if the length is negative
     */
    static ByteBuffer take(ByteBuffer from, int length) {
        ByteBuffer taken = from.slice(from.position(), length);
        from.position(from.position() + length);
        return taken;
    }

    private boolean hasBytes() throws IOException {
        while (!block.hasRemaining()) {
            Optional<ByteBuffer> next = nextBlock();
            if (next.isEmpty()) {
                return false;
            }
            block = next.get();
        }
        return true;
    }

    @Override
    public int read() throws IOException {
        return hasBytes() ? Byte.toUnsignedInt(block.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !hasBytes()) {
            return -1;
        }
        int count = Math.min(length, block.remaining());
        block.get(into, offset, count);
        return count;
    }
}
