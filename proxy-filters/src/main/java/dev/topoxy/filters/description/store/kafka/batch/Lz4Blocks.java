package dev.topoxy.filters.description.store.kafka.batch;

import io.airlift.compress.lz4.Lz4Decompressor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * Unpacks an LZ4 frame with independent blocks, which is the only kind that Kafka accepts. Ignores the frame's
 * checksums, because the batch has its own.
 */
final class Lz4Blocks extends Blocks {

    private static final int MAGIC = 0x184D2204;
    private static final int HAS_CONTENT_SIZE = 0x08;
    private static final int HAS_BLOCK_CHECKSUMS = 0x10;
    private static final int IS_UNCOMPRESSED = 0x80000000;

    private final ByteBuffer packed;
    private final ByteBuffer unpacked;
    private final int checksumBytes;
    private boolean hasEnded;

    private Lz4Blocks(ByteBuffer packed, int maxBlockBytes, int checksumBytes) {
        this.packed = packed;
        this.unpacked = ByteBuffer.allocate(maxBlockBytes);
        this.checksumBytes = checksumBytes;
    }

    static InputStream open(ByteBuffer frame) throws IOException {
        ByteBuffer packed = frame.slice().order(ByteOrder.LITTLE_ENDIAN);
        if (packed.getInt() != MAGIC) {
            throw new IOException("not an LZ4 frame");
        }
        byte flags = packed.get();
        // The codes 4 to 7 stand for 64 kB, 256 kB, 1 MB and 4 MB.
        int sizeCode = (packed.get() >> 4) & 7;
        // The header ends with the optional size of the content, and one byte of checksum.
        take(packed, ((flags & HAS_CONTENT_SIZE) == 0 ? 0 : Long.BYTES) + 1);
        return new Lz4Blocks(packed, 1 << (8 + 2 * sizeCode), (flags & HAS_BLOCK_CHECKSUMS) == 0 ? 0 : Integer.BYTES);
    }

    @Override
    Optional<ByteBuffer> nextBlock() {
        int header = hasEnded ? 0 : packed.getInt();
        hasEnded = header == 0;
        if (hasEnded) {
            return Optional.empty();
        }
        ByteBuffer block = take(packed, header & ~IS_UNCOMPRESSED);
        take(packed, checksumBytes);
        if ((header & IS_UNCOMPRESSED) != 0) {
            return Optional.of(block);
        }
        new Lz4Decompressor().decompress(block, unpacked.clear());
        return Optional.of(unpacked.flip());
    }
}
