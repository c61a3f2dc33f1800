package dev.topoxy.filters.description.store.kafka.batch;

import io.airlift.compress.zstd.ZstdInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Unpacks Zstandard frames (RFC 8878) with a window of at most 8 MiB.
 *
 * <p>The window is the unpacked data that a decoder must keep, because later data may refer to it. A frame's header can
 * ask for gigabytes, and the highest compression levels ask for 128 MiB however small the data is. So this class gives
 * the decoder a copy of the frames with new headers. Unpacking only fails if the data really refers further back.
 */
final class ZstdFrames {

    private static final int MAGIC = 0xFD2FB528;

    /** The magic number of a frame without content, in which the lowest four bits may have any value. */
    private static final int SKIPPABLE_MAGIC = 0x184D2A50;

    private static final int DICTIONARY = 0x03;
    private static final int HAS_CHECKSUM = 0x04;

    /** The frame has no window descriptor, because its window is the whole content. */
    private static final int IS_SINGLE_SEGMENT = 0x20;

    /** The window descriptor for 8 MiB. Lower values stand for smaller windows. */
    private static final int MAX_WINDOW = 0x68;

    private static final int BLOCK_HEADER_BYTES = 3;
    private static final int REPEATED_BYTE_BLOCK = 1;

    private ZstdFrames() {}

    static InputStream open(ByteBuffer frames) throws IOException {
        ByteBuffer from = frames.slice().order(ByteOrder.LITTLE_ENDIAN);
        // No header is shorter than the new ones.
        ByteBuffer copy = ByteBuffer.allocate(from.remaining()).order(ByteOrder.LITTLE_ENDIAN);
        while (from.hasRemaining()) {
            int magic = from.getInt();
            if (magic == MAGIC) {
                copyFrame(from, copy);
            } else if ((magic & ~0xF) == SKIPPABLE_MAGIC) {
                Blocks.take(from, from.getInt());
            } else {
                throw new IOException("not a Zstandard frame");
            }
        }
        return new ZstdInputStream(new ByteArrayInputStream(copy.array(), 0, copy.position()));
    }

    private static void copyFrame(ByteBuffer from, ByteBuffer to) throws IOException {
        int flags = Byte.toUnsignedInt(from.get());
        if ((flags & DICTIONARY) != 0) {
            throw new IOException("the Zstandard frame needs a dictionary");
        }
        boolean isSingleSegment = (flags & IS_SINGLE_SEGMENT) != 0;
        int window = isSingleSegment ? MAX_WINDOW : Math.min(MAX_WINDOW, Byte.toUnsignedInt(from.get()));
        int contentSizeCode = flags >> 6;
        Blocks.take(from, contentSizeCode > 0 || isSingleSegment ? 1 << contentSizeCode : 0);
        to.putInt(MAGIC).put((byte) (flags & HAS_CHECKSUM)).put((byte) window);

        boolean isLast = false;
        while (!isLast) {
            int at = from.position();
            int header = Short.toUnsignedInt(from.getShort(at)) | (Byte.toUnsignedInt(from.get(at + 2)) << 16);
            isLast = (header & 1) != 0;
            int blockBytes = ((header >> 1) & 3) == REPEATED_BYTE_BLOCK ? 1 : header >> 3;
            to.put(Blocks.take(from, BLOCK_HEADER_BYTES + blockBytes));
        }
        to.put(Blocks.take(from, (flags & HAS_CHECKSUM) == 0 ? 0 : Integer.BYTES));
    }
}
