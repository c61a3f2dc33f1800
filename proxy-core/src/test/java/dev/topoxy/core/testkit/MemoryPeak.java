package dev.topoxy.core.testkit;

import io.netty.buffer.PooledByteBufAllocator;
import java.util.concurrent.atomic.AtomicLong;

/** Measures the peak memory use of Netty's pool, in bytes. */
public final class MemoryPeak {

    private final long before = used();
    private final AtomicLong peak = new AtomicLong(before);

    private MemoryPeak() {}

    public static MemoryPeak begin() {
        return new MemoryPeak();
    }

    public void sample() {
        peak.accumulateAndGet(used(), Math::max);
    }

    public long growth() {
        sample();
        return peak.get() - before;
    }

    private static long used() {
        return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() + PooledByteBufAllocator.DEFAULT.pinnedHeapMemory();
    }
}
