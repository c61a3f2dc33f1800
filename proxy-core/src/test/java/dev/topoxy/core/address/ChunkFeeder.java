package dev.topoxy.core.address;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Passes frames to rewriters in pieces and counts the memory that is still allocated. */
final class ChunkFeeder {

    /** Minimum size of the first piece of a frame: the size field and the correlation id. */
    static final int FIRST = 8;

    // The allocator counts its memory exactly. This is much faster than leak detection.
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);

    UnpooledByteBufAllocator allocator() {
        return allocator;
    }

    ByteBuf chunk(byte[] bytes, int from, int to) {
        return allocator.directBuffer(Math.max(1, to - from)).writeBytes(bytes, from, to - from);
    }

    /** Rewrites a frame that is split at the given positions, and returns the output. */
    byte[] rewrite(FrameRewriter rewriter, byte[] frame, int... cuts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(frame.length);
        List<ByteBuf> output = new ArrayList<>();
        int from = 0;
        for (int cut : IntStream.concat(Arrays.stream(cuts), IntStream.of(frame.length))
                .toArray()) {
            try {
                rewriter.rewrite(chunk(frame, from, cut), output::add);
            } catch (RuntimeException e) {
                output.forEach(ByteBuf::release);
                rewriter.abandon();
                throw e;
            }
            from = cut;
        }
        for (ByteBuf bytes : output) {
            byte[] copy = new byte[bytes.readableBytes()];
            bytes.readBytes(copy);
            out.writeBytes(copy);
            bytes.release();
        }
        return out.toByteArray();
    }

    /** Returns positions that split a frame into single bytes after the first piece. */
    static int[] everyByte(byte[] frame) {
        return IntStream.range(FIRST, frame.length).toArray();
    }

    static int[] randomCuts(byte[] frame, Random random) {
        return random.ints(1 + random.nextInt(8), FIRST, frame.length)
                .sorted()
                .distinct()
                .toArray();
    }

    long allocatedBytes() {
        return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
    }
}
