package dev.topoxy.core.limit;

import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/**
 * One owner's share of the heap, used by all clusters together. The owner estimates the sizes and should err on the
 * high side. Thread-safe. No method blocks.
 */
public final class HeapShare {
    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(HeapShare.class), Duration.ofMinutes(1));

    private static final List<HeapShare> OF_JVM = divide(Runtime.getRuntime().maxMemory());

    private final HeapOwner owner;
    private final long capacity;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder rejections = new LongAdder();
    private final BoundedMap.EvictionGroup evictionGroup = new BoundedMap.EvictionGroup();

    /**
     * Creates a share of the given size. Production code uses {@link #of}.
     *
     * @param capacity size of the share in bytes
     */
    public HeapShare(HeapOwner owner, long capacity) {
        this.owner = owner;
        this.capacity = capacity;
    }

    /** Divides a heap into one share for each owner. */
    static List<HeapShare> divide(long heapBytes) {
        return Arrays.stream(HeapOwner.values())
                .map(owner -> new HeapShare(owner, heapBytes / 100 * owner.percent()))
                .toList();
    }

    /** Returns the shares of this JVM's heap in the order of their owners. */
    public static List<HeapShare> all() {
        return OF_JVM;
    }

    /** Returns the owner's share of this JVM's heap. */
    public static HeapShare of(HeapOwner owner) {
        return OF_JVM.stream().filter(each -> each.owner == owner).findFirst().orElseThrow();
    }

    /** Reserves memory. If the share has too little left, counts and logs a rejection and returns false. */
    public boolean tryAcquire(long bytes) {
        if (tryAcquireQuietly(bytes)) {
            return true;
        }
        reject(bytes);
        return false;
    }

    /** Reserves memory, or returns false if the share has too little left. For owners that free memory and retry. */
    public boolean tryAcquireQuietly(long bytes) {
        return tryAcquireQuietly(bytes, 0);
    }

    /**
     * Reserves memory, or returns false if too little would be left.
     *
     * @param rest the number of bytes that must remain free for others
     */
    public boolean tryAcquireQuietly(long bytes, long rest) {
        long before = used.get();
        while (bytes <= capacity - rest - before) {
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
            before = used.get();
        }
        return false;
    }

    /** Counts and logs a rejected reservation of the given size. */
    public void reject(long bytes) {
        rejections.increment();
        log.warn(
                owner.label(),
                "The heap share for {} is full: {} of {} bytes are in use, {} more were needed. {}. Raise -Xmx.",
                owner.label(),
                used.get(),
                capacity,
                bytes,
                owner.effect());
    }

    /** Releases memory that was acquired. */
    public void release(long bytes) {
        used.addAndGet(-bytes);
    }

    /** Returns the state that all maps on this share have in common. */
    BoundedMap.EvictionGroup evictionGroup() {
        return evictionGroup;
    }

    public HeapOwner owner() {
        return owner;
    }

    /** Returns the size of the share in bytes. */
    public long capacity() {
        return capacity;
    }

    /** Returns the number of bytes in use. */
    public long used() {
        return used.get();
    }

    /** Returns the number of rejections because the share was full. */
    public long rejections() {
        return rejections.sum();
    }
}
