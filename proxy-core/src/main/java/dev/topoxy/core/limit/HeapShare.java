package dev.topoxy.core.limit;

import dev.topoxy.core.limit.HeapPart.Loss;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A bounded part of the heap for one purpose, such as client connections. All clusters use the same shares, and the
 * program divides the heap into these shares once.
 *
 * <p>Acquire bytes from the share before you keep an object, and release the bytes when you drop the object. Most code
 * only passes the share to a {@link BoundedMap}, which acquires and releases the bytes itself. Thread-safe; no method
 * blocks.
 *
 * <p>{@code CoordinatorHeapParts} and {@code MonitorHeapParts} divide the shares further. Where memory use cannot be
 * measured, a class such as {@code Drawings} estimates it.
 */
public final class HeapShare {
    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(HeapShare.class), Duration.ofMinutes(1));

    /** The time for which a share counts as full after a rejection. */
    static final long FULL_NANOS = Duration.ofMinutes(1).toNanos();

    /** The reserve for established owners is the capacity divided by this number. */
    private static final int RESERVE_DIVISOR = 16;

    private final String name;
    private final String effect;
    private final long capacity;
    private final @Nullable HeapShare whole;
    private final Loss loss;
    private final Map<HeapPart, HeapShare> parts = new ConcurrentSkipListMap<>(Comparator.comparing(HeapPart::name));
    private final AtomicLong used = new AtomicLong();
    private final LongAdder rejections = new LongAdder();
    private final BoundedMap.EvictionGroup evictionGroup = new BoundedMap.EvictionGroup();

    /** The same object for a share and all its parts. */
    private final Losses losses;

    /** The bytes that maps keep free, so that the data of established owners can grow. */
    private volatile long reserve;

    private volatile long rejectedAt = System.nanoTime() - FULL_NANOS;

    /**
     * Creates a share.
     *
     * @param name the share's name in metrics and logs
     * @param capacity the share's size in bytes
     * @param effect what happens while the share is full, as a sentence without the period
     */
    public HeapShare(String name, long capacity, String effect) {
        this(name, capacity, effect, Loss.EVIDENCE, null);
    }

    private HeapShare(String name, long capacity, String effect, Loss loss, @Nullable HeapShare whole) {
        this.loss = loss;
        this.name = name;
        this.capacity = capacity;
        this.effect = effect;
        this.whole = whole;
        this.losses = whole == null ? new Losses() : whole.losses;
    }

    /** Returns a share of the given size in bytes that is independent of the program's shares. For tests. */
    public static HeapShare ofBytes(long capacity) {
        return new HeapShare("tests", capacity, "Data is dropped");
    }

    /** Returns a share that is never full. For tests, and for commands that handle one input. */
    public static HeapShare unlimited() {
        return ofBytes(1L << 40);
    }

    /**
     * Returns a smaller share within this share. All callers that pass the same part get the same object. Memory that
     * is acquired from the part is also charged to this share. A map on the part only evicts entries of maps on the
     * same part.
     */
    public HeapShare part(HeapPart part) {
        return parts.computeIfAbsent(
                part, first -> new HeapShare(name, capacity * part.percent() / 100, part.effect(), part.loss(), this));
    }

    /** Reserves memory. If the share has too little left, reports a rejection and returns false. */
    public boolean tryAcquire(long bytes) {
        if (tryAcquireQuietly(bytes)) {
            return true;
        }
        reject(bytes);
        return false;
    }

    /**
     * Reserves memory, or returns false if the share has too little left. Does not report a rejection. For callers that
     * free memory and retry.
     */
    public boolean tryAcquireQuietly(long bytes) {
        return tryAcquireQuietly(bytes, 0);
    }

    /**
     * Reserves memory, or returns false if too little would be left.
     *
     * @param rest the number of bytes that must remain free for others
     */
    public boolean tryAcquireQuietly(long bytes, long rest) {
        return tryAcquireQuietly(bytes, rest, false);
    }

    /** Acquires memory if that leaves the reserves of this share and of the shares around it free. */
    boolean tryAcquireOutsideReserve(long bytes) {
        return tryAcquireQuietly(bytes, 0, true);
    }

    private boolean tryAcquireQuietly(long bytes, long rest, boolean sparesReserve) {
        long limit = capacity - (sparesReserve ? reserve : rest);
        long before;
        do {
            before = used.get();
            if (bytes > limit - before) {
                return false;
            }
        } while (!used.compareAndSet(before, before + bytes));
        if (whole != null && !whole.tryAcquireQuietly(bytes, 0, sparesReserve)) {
            used.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Starts to keep a reserve in this share and in the shares around it. See {@link BoundedMap#firstCome}. */
    void keepReserve() {
        for (HeapShare each = this; each != null; each = each.whole) {
            each.reserve = each.capacity / RESERVE_DIVISOR;
        }
    }

    /**
     * Returns whether at most an eighth is free, which is twice the reserve for established owners. After something has
     * not fitted, half is already too little.
     */
    public boolean isNearlyFull() {
        return capacity - used.get() <= (isFull() ? capacity / 2 : 2 * (capacity / RESERVE_DIVISOR));
    }

    /** Returns whether this share or one of its parts holds data of owners, and is nearly full. */
    public boolean isCrowded() {
        return (reserve > 0 && isNearlyFull()) || parts.values().stream().anyMatch(HeapShare::isCrowded);
    }

    /**
     * Evicts obsolete entries of {@link BoundedMap#firstCome} maps from this share and its parts, until they are no
     * longer nearly full. Call it every few seconds, without holding a lock.
     *
     * @param isGone selects the owners that the caller no longer knows. Their entries stay while they are used, or
     *     while someone else watches an owner of that name, such as the monitor of another cluster.
     */
    public void makeRoom(Predicate<String> isGone) {
        parts.values().forEach(part -> part.makeRoom(isGone));
        BoundedMap.evictIdle(this, FULL_NANOS, (owner, now) -> isGone.test(owner) && !losses.isWatched(owner, now));
        if (!parts.isEmpty()) {
            // A map evicts stale entries when it needs their room, but a map on a part cannot reach those of this
            // share.
            BoundedMap.evictIdle(this, BoundedMap.STALE_NANOS, (owner, now) -> true);
        }
    }

    /** Releases memory that was acquired. */
    public void release(long bytes) {
        used.addAndGet(-bytes);
        if (whole != null) {
            whole.release(bytes);
        }
    }

    /**
     * Counts and logs that something of the given size did not fit. Does nothing if this share is a part whose losses
     * are declared harmless.
     */
    public void reject(long bytes) {
        if (loss == Loss.HARMLESS) {
            return;
        }
        rejectedAt = System.nanoTime();
        for (HeapShare each = this; each != null; each = each.whole) {
            each.rejections.increment();
        }
        log.warn(
                effect,
                "The heap share for {} is full: {} of {} bytes{} are in use, {} more were needed. {}. Raise -Xmx.",
                name,
                used.get(),
                capacity,
                whole == null ? "" : " of one of its parts",
                bytes,
                effect);
    }

    /**
     * Returns whether this share has rejected something during the last minute. Rejections by its parts do not count.
     */
    public boolean isFull() {
        return System.nanoTime() - rejectedAt < FULL_NANOS;
    }

    /**
     * Returns a message with the effect and the fix if this share is full, or a part with the loss {@code EVIDENCE}. The
     * message is about the whole proxy, and does not say who is affected.
     */
    public Optional<String> shortage() {
        if (isFull()) {
            return Optional.of(message());
        }
        for (HeapShare part : parts.values()) {
            Optional<String> shortage = part.loss == Loss.EVIDENCE ? part.shortage() : Optional.empty();
            if (shortage.isPresent()) {
                return shortage;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a message with the effect and the fix if data of one owner has been lost during the last minute. Ask at
     * least once a minute for each owner that is being watched. Other owners cannot be told apart, so the first answer
     * may report the loss of another new owner.
     *
     * @param where selects among the outermost share and all its parts
     * @param nowNanos the time on the clock of the maps that hold the owner's data
     */
    public Optional<String> shortage(String owner, Predicate<HeapShare> where, long nowNanos) {
        return losses.of(owner, nowNanos).stream().filter(where).findFirst().map(HeapShare::message);
    }

    /** Notes that data of an owner is missing because this share is full. A {@link BoundedMap} does so itself. */
    public void lost(String owner, long nowNanos) {
        losses.add(owner, this, nowNanos);
    }

    /** Returns whether an owner has been watched for a minute, in which this share has kept all its data. */
    boolean isEstablished(String owner, long nowNanos) {
        return losses.isEstablished(owner, this, nowNanos);
    }

    private String message() {
        return "The heap share for " + name + " is full. " + effect + ". Raise -Xmx.";
    }

    /** Returns the state that all maps on this share have in common. */
    BoundedMap.EvictionGroup evictionGroup() {
        return evictionGroup;
    }

    public String name() {
        return name;
    }

    /** Returns the size of the share in bytes. */
    public long capacity() {
        return capacity;
    }

    /** Returns the number of bytes in use. */
    public long used() {
        return used.get();
    }

    /** Returns the number of rejections because the share or one of its parts was full. */
    public long rejections() {
        return rejections.sum();
    }
}
