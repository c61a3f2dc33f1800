package dev.topoxy.core.wire;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The buffer allocator for the connections to clients and brokers. Each event loop takes a few buffers from Netty's
 * pool once. It reuses these spare buffers for reading, decrypting and encrypting, and only uses the pool if no spare
 * buffer is suitable and free.
 *
 * <p>This saves CPU time. Most buffers are only needed for microseconds, and the pool's data structures are rarely in
 * the processor's caches when an event loop has just woken up. Thread-safe.
 */
public final class SpareBuffers extends AbstractByteBufAllocator {

    public static final SpareBuffers ALLOCATOR = new SpareBuffers();

    /** The capacity of a spare buffer. */
    static final int BYTES = 32 * 1024;

    static final int PER_THREAD = 8;

    /**
     * The reference count of a spare buffer that is not in use. The count is two rather than one, so that one release
     * too many cannot return the buffer to Netty's pool.
     */
    private static final int OWN_REFERENCES = 2;

    private static final PooledByteBufAllocator POOL = PooledByteBufAllocator.DEFAULT;

    private static final List<ByteBuf[]> OF_ALL_THREADS = new CopyOnWriteArrayList<>();

    private static final FastThreadLocal<ByteBuf[]> SPARES = new FastThreadLocal<>() {
        @Override
        protected ByteBuf[] initialValue() {
            if (!FastThreadLocalThread.currentThreadWillCleanupFastThreadLocals()) {
                return new ByteBuf[0];
            }
            // Allocate all spare buffers at once. If they were allocated on demand during a burst of traffic, they
            // would lie between large buffers and fragment the pool permanently.
            ByteBuf[] spares = new ByteBuf[PER_THREAD];
            Arrays.setAll(spares, any -> POOL.directBuffer(BYTES).retain());
            OF_ALL_THREADS.add(spares);
            return spares;
        }

        @Override
        protected void onRemoval(ByteBuf[] spares) {
            OF_ALL_THREADS.remove(spares);
            for (ByteBuf spare : spares) {
                spare.release(OWN_REFERENCES);
            }
        }
    };

    private SpareBuffers() {
        super(true);
    }

    /**
     * Returns an empty spare buffer, or null if all spare buffers of this thread are in use. Release the buffer like
     * any other buffer.
     */
    static @Nullable ByteBuf borrow() {
        for (ByteBuf spare : SPARES.get()) {
            int references = spare.refCnt();
            assert references >= OWN_REFERENCES : "a buffer was released twice";
            if (references == OWN_REFERENCES) {
                return spare.clear().retain();
            }
        }
        return null;
    }

    /**
     * Returns the direct memory that has been taken from Netty's pool. This includes all spare buffers, whether or not
     * they are in use.
     */
    public static long heldDirectMemory() {
        return POOL.pinnedDirectMemory();
    }

    /** Returns the direct memory of all buffers that are in use. A spare buffer only counts while it is borrowed. */
    public static long usedDirectMemory() {
        long used = heldDirectMemory();
        for (ByteBuf[] spares : OF_ALL_THREADS) {
            for (ByteBuf spare : spares) {
                used -= spare.refCnt() == OWN_REFERENCES ? BYTES : 0;
            }
        }
        return Math.max(0, used);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        ByteBuf spare = initialCapacity <= BYTES && maxCapacity == Integer.MAX_VALUE ? borrow() : null;
        return spare == null ? POOL.directBuffer(initialCapacity, maxCapacity) : spare;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return POOL.heapBuffer(initialCapacity, maxCapacity);
    }

    /**
     * Returns a buffer from Netty's pool, never a spare buffer. The proxy calls this method for buffers that may grow,
     * and a spare buffer that had grown would stay large.
     */
    @Override
    public ByteBuf buffer() {
        return POOL.buffer();
    }

    /** Like {@link #buffer()}. */
    @Override
    public ByteBuf buffer(int initialCapacity) {
        return POOL.buffer(initialCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
