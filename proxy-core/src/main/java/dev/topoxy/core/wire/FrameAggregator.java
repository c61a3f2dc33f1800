package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates a frame into one buffer, up to a maximum size. The rest of a larger frame is discarded. Memory grows with
 * the bytes that arrive, not with the announced size.
 */
public final class FrameAggregator implements FrameSink {

    private static final int INITIAL_CAPACITY = 1024;

    private final ByteBufAllocator allocator;
    private final int maxBytes;
    private final MemoryListener memoryListener;
    private final Consumer<ByteBuf> onComplete;
    private @Nullable ByteBuf aggregated;

    /** Tracks the memory of incomplete frames. */
    @FunctionalInterface
    public interface MemoryListener {
        MemoryListener NONE = bytes -> {};

        /** Called after each chunk, with the total number of bytes that the frame's buffer occupies. */
        void aggregationResized(int bytes);
    }

    /**
     * @param maxBytes how many bytes of the frame to keep, including the size field
     * @param memoryListener gets the size of the buffer as it grows; it is not told when the complete frame is passed
     *     to {@code onComplete}
     * @param onComplete receives the frame, including the size field, after its last byte has arrived; takes ownership
     */
    public FrameAggregator(
            ByteBufAllocator allocator, int maxBytes, MemoryListener memoryListener, Consumer<ByteBuf> onComplete) {
        this.allocator = allocator;
        this.maxBytes = maxBytes;
        this.memoryListener = memoryListener;
        this.onComplete = onComplete;
    }

    @Override
    public void accept(ByteBuf bytes, boolean last) {
        ByteBuf frame = aggregated;
        if (frame == null && last && bytes.readableBytes() <= maxBytes) {
            onComplete.accept(bytes);
            return;
        }
        try {
            if (frame == null) {
                frame = allocator.buffer(Math.min(INITIAL_CAPACITY, maxBytes), maxBytes);
                aggregated = frame;
            }
            frame.writeBytes(bytes, Math.min(bytes.readableBytes(), frame.maxWritableBytes()));
            memoryListener.aggregationResized(frame.capacity());
        } finally {
            bytes.release();
        }
        if (last) {
            aggregated = null;
            onComplete.accept(frame);
        }
    }

    @Override
    public void abandon() {
        if (aggregated != null) {
            aggregated.release();
            aggregated = null;
        }
    }
}
