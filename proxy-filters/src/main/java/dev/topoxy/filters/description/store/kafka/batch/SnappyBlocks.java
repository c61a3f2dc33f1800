package dev.topoxy.filters.description.store.kafka.batch;

import io.airlift.compress.snappy.SnappyDecompressor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Unpacks Snappy in both forms that Kafka accepts. Brokers and the Java client write a header, and then small blocks
 * that each begin with their length. Other clients write a single block without either.
 */
final class SnappyBlocks extends Blocks {

    /** The byte 0x82, the text SNAPPY, and a zero. Two version numbers follow. */
    private static final long MAGIC = 0x82534E4150505900L;

    private static final int HEADER_BYTES = 16;

    private final ByteBuffer packed;
    private final boolean hasLengths;
    private final int maxBlockBytes;

    private SnappyBlocks(ByteBuffer packed, int maxBlockBytes) {
        this.packed = packed;
        this.hasLengths = isAtHeader();
        this.maxBlockBytes = maxBlockBytes;
    }

    static InputStream open(ByteBuffer packed, int maxBlockBytes) {
        return new SnappyBlocks(packed.slice(), maxBlockBytes);
    }

    private boolean isAtHeader() {
        return packed.remaining() >= HEADER_BYTES && packed.getLong(packed.position()) == MAGIC;
    }

    @Override
    Optional<ByteBuffer> nextBlock() throws IOException {
        while (isAtHeader()) {
            take(packed, HEADER_BYTES);
        }
        if (!packed.hasRemaining()) {
            return Optional.empty();
        }
        ByteBuffer block = take(packed, hasLengths ? packed.getInt() : packed.remaining());
        int size = ByteUtils.readUnsignedVarint(block.duplicate());
        if (size > maxBlockBytes) {
            throw new IOException("a Snappy block unpacks to " + size + " bytes, and the limit is " + maxBlockBytes);
        }
        ByteBuffer unpacked = ByteBuffer.allocate(size);
        new SnappyDecompressor().decompress(block, unpacked);
        return Optional.of(unpacked.flip());
    }
}
