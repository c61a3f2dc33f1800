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
 * The allocator of the relay's channels. Each event loop keeps a few buffers out of Netty's pool, and lends them again
 * and again for reading, decrypting and encrypting. Most buffers live for microseconds, and a loop that has just woken up
 * finds little of the pool in the processor's caches. Thread-safe.
 */
public final class SpareBuffers extends AbstractByteBufAllocator {

    public static final SpareBuffers ALLOCATOR = new SpareBuffers();

    /** The capacity of a spare buffer. */
    static final int BYTES = 32 * 1024;

    static final int PER_THREAD = 8;

    /** A spare buffer is free while it has only these references. With two, a stray release cannot reach the pool. */
    private static final int OWN_REFERENCES = 2;

    private static final PooledByteBufAllocator POOL = PooledByteBufAllocator.DEFAULT;

    private static final List<ByteBuf[]> OF_ALL_THREADS = new CopyOnWriteArrayList<>();

    private static final FastThreadLocal<ByteBuf[]> SPARES = new FastThreadLocal<>() {
        @Override
        protected ByteBuf[] initialValue() {
            if (!FastThreadLocalThread.currentThreadWillCleanupFastThreadLocals()) {
                return new ByteBuf[0];
            }
            // All at once. Taken during a burst, they would lie between large buffers and fragment the pool for good.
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

    /** Returns an empty spare buffer, which is released like any other, or null if all of this thread's are in use. */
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

    /** Returns the direct memory that the pool cannot hand out, which includes all spare buffers. */
    public static long heldDirectMemory() {
        return POOL.pinnedDirectMemory();
    }

    /** Returns the direct memory of all buffers that are in use. A spare buffer only counts while it is lent. */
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

    /** Never lends a spare, because the proxy's own buffers may grow, and a spare would then stay large. */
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
