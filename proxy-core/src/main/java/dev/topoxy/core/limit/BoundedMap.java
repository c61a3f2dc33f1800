package dev.topoxy.core.limit;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A map with a memory limit, for all state that clients can make the proxy keep. The map measures its keys and values
 * with {@link HeapSize}, and charges their size to a heap share, which is a bounded part of the heap. Several maps can
 * use the same share. When the share is full, the least recently used entry among all these maps is evicted.
 *
 * <p>This kind of eviction suits a cache. It does not suit a map whose entries are all used in turn, because each entry
 * would be evicted just before it is needed again. For such a map, use {@link #firstCome}, which keeps its older
 * entries and rejects new ones.
 *
 * <p>An entry is measured when it is put or computed. A mutable value may therefore only grow inside {@link #compute}.
 * For a change that keeps the size, such as a new timestamp, it is cheaper to get the value with {@link #use} and
 * modify it directly.
 *
 * <p>Thread-safe. Every operation takes a lock for a short time.
 */
public final class BoundedMap<K, V> {

    /** Size of the objects that the map creates for each entry. */
    private static final int BYTES_PER_ENTRY = 128;

    /**
     * An entry that has not been used for this time is stale. It is considered obsolete, so its eviction is not
     * reported as a loss.
     */
    private static final long STALE_NANOS = Duration.ofMinutes(15).toNanos();

    private static final class Entry<V> {
        private final V value;
        private final long bytes;
        private final long addedNanos;

        /** Orders the entries by when their keys were added. */
        private final long rank;

        private long usedNanos;
        private long use;

        private Entry(V value, long bytes, long addedNanos, long rank) {
            this.addedNanos = addedNanos;
            this.rank = rank;
            this.value = value;
            this.bytes = bytes;
        }
    }

    /**
     * The non-empty maps of one share, and a counter that orders the uses of their entries. The lock of this object
     * guards all maps of the share.
     */
    static final class EvictionGroup {
        private final Set<MapReference> members = new LinkedHashSet<>();
        private final ReferenceQueue<BoundedMap<?, ?>> collected = new ReferenceQueue<>();
        private long uses;
    }

    /**
     * A map and the memory of its entries. The reference is weak, because a cluster can be removed while the proxy
     * runs. The cluster's maps are then garbage collected, and their memory is released.
     */
    private static final class MapReference extends WeakReference<BoundedMap<?, ?>> {
        private long bytes;

        private MapReference(BoundedMap<?, ?> map, EvictionGroup evictionGroup) {
            super(map, evictionGroup.collected);
        }
    }

    private final HeapShare share;
    private final EvictionGroup evictionGroup;
    private final MapReference member;
    private final long expiryNanos;
    private final LongSupplier nanoTime;
    private final boolean isFirstCome;

    /** Entries in the order of their last use. */
    private final LinkedHashMap<K, Entry<V>> entries = new LinkedHashMap<>();

    /** Creates an empty map whose entries do not expire. */
    public BoundedMap(HeapShare share) {
        this(share, Duration.ofNanos(Long.MAX_VALUE), System::nanoTime);
    }

    /**
     * Creates an empty map.
     *
     * @param expiry time after which an unused entry is removed
     * @param nanoTime clock like {@link System#nanoTime}
     */
    public BoundedMap(HeapShare share, Duration expiry, LongSupplier nanoTime) {
        this(share, expiry, nanoTime, false);
    }

    /**
     * Creates a map that prefers its older entries when the share is full. To make room for an entry, the map only
     * evicts two kinds of entries: those that have not been used for 15 minutes, and those that are both newer than the
     * entry and less than a minute old. If that frees too little memory, the entry is not kept.
     */
    public static <K, V> BoundedMap<K, V> firstCome(HeapShare share, Duration expiry, LongSupplier nanoTime) {
        return new BoundedMap<>(share, expiry, nanoTime, true);
    }

    private BoundedMap(HeapShare share, Duration expiry, LongSupplier nanoTime, boolean isFirstCome) {
        this.isFirstCome = isFirstCome;
        this.share = share;
        this.evictionGroup = share.evictionGroup();
        this.member = new MapReference(this, evictionGroup);
        this.expiryNanos = expiry.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Returns the value without marking it as used. */
    public @Nullable V get(K key) {
        synchronized (evictionGroup) {
            dropExpired();
            Entry<V> entry = entries.get(key);
            return entry == null ? null : entry.value;
        }
    }

    /** Returns the value and marks it as used. */
    public @Nullable V use(K key) {
        synchronized (evictionGroup) {
            dropExpired();
            Entry<V> entry = entries.remove(key);
            if (entry == null) {
                return null;
            }
            putLast(key, entry);
            return entry.value;
        }
    }

    /**
     * Changes one entry atomically and marks it as used. An entry that is larger than the whole share is not kept.
     *
     * @param change function that gets null if the key is not in the map, and returns null to remove the entry; runs
     *     under the lock
     * @return result of {@code change}
     */
    public @Nullable V compute(K key, UnaryOperator<@Nullable V> change) {
        synchronized (evictionGroup) {
            dropExpired();
            releaseCollected();
            Entry<V> known = entries.get(key);
            V changed = change.apply(known == null ? null : known.value);
            remove(key);
            if (changed != null) {
                Entry<V> entry = newEntry(changed, sizeOf(key, changed), known);
                if (share.tryAcquireQuietly(entry.bytes) || makeRoom(entry)) {
                    add(key, entry);
                }
            }
            return changed;
        }
    }

    /** Adds or replaces an entry, and evicts others if necessary. */
    public void put(K key, V value) {
        compute(key, known -> value);
    }

    /**
     * Adds or replaces an entry if it fits without evicting another entry. Otherwise, reports a rejection to the share
     * and returns false, without changing the map.
     */
    public boolean tryPut(K key, V value) {
        return tryPut(key, value, share::tryAcquire);
    }

    /** Like {@link #tryPut}, but does not report a rejection. For callers that free memory and retry. */
    public boolean tryPutQuietly(K key, V value) {
        return tryPut(key, value, share::tryAcquireQuietly);
    }

    private boolean tryPut(K key, V value, LongPredicate acquire) {
        long bytes = sizeOf(key, value);
        synchronized (evictionGroup) {
            dropExpired();
            releaseCollected();
            Entry<V> known = entries.get(key);
            long more = bytes - (known == null ? 0 : known.bytes);
            if (!acquire.test(more)) {
                return false;
            }
            entries.remove(key);
            member.bytes -= bytes - more;
            add(key, newEntry(value, bytes, known));
            return true;
        }
    }

    private long sizeOf(K key, V value) {
        return BYTES_PER_ENTRY + HeapSize.of(Map.entry(key, value));
    }

    private Entry<V> newEntry(V value, long bytes, @Nullable Entry<V> replaced) {
        return replaced == null
                ? new Entry<>(value, bytes, nanoTime.getAsLong(), evictionGroup.uses)
                : new Entry<>(value, bytes, replaced.addedNanos, replaced.rank);
    }

    private void add(K key, Entry<V> entry) {
        putLast(key, entry);
        member.bytes += entry.bytes;
        evictionGroup.members.add(member);
    }

    private void putLast(K key, Entry<V> entry) {
        entry.usedNanos = nanoTime.getAsLong();
        entry.use = evictionGroup.uses++;
        entries.put(key, entry);
    }

    /**
     * Evicts entries until the memory can be acquired. Returns false if that is impossible. Reports one rejection to
     * the share if the new entry does not fit, or if an entry that is not stale is evicted.
     */
    private boolean makeRoom(Entry<V> entry) {
        long bytes = entry.bytes;
        boolean isLoss = false;
        boolean fits = false;
        while (!fits && bytes <= share.capacity()) {
            BoundedMap<?, ?> next = this;
            for (MapReference other : evictionGroup.members) {
                BoundedMap<?, ?> each = other.get();
                if (each != null && (next.entries.isEmpty() || each.eldest().use < next.eldest().use)) {
                    next = each;
                }
            }
            if (next.entries.isEmpty()) {
                break;
            }
            boolean isStale = next.nanoTime.getAsLong() - next.eldest().usedNanos >= STALE_NANOS;
            if (isStale || !isFirstCome) {
                next.removeEldest();
            } else if (!removeNewcomerAfter(entry)) {
                break;
            }
            if (!isLoss && !isStale) {
                isLoss = true;
                share.reject(bytes);
            }
            fits = share.tryAcquireQuietly(bytes);
        }
        if (!fits && !isLoss) {
            share.reject(bytes);
        }
        return fits;
    }

    /**
     * Removes the newest entry, provided that it was added after the given entry and less than a minute ago. Returns
     * whether an entry was removed.
     */
    private boolean removeNewcomerAfter(Entry<V> earlier) {
        if (earlier.rank == evictionGroup.uses) {
            // The given entry has a new key, so no entry is newer. Returning early avoids a search of the map for each
            // key in a flood of new keys.
            return false;
        }
        Optional<K> newest = entries.entrySet().stream()
                .filter(each -> each.getValue().rank > earlier.rank && !isEstablished(each.getValue()))
                .max(Comparator.comparingLong(each -> each.getValue().rank))
                .map(Map.Entry::getKey);
        newest.ifPresent(this::remove);
        return newest.isPresent();
    }

    private boolean isEstablished(Entry<V> entry) {
        return nanoTime.getAsLong() - entry.addedNanos >= HeapShare.FULL_NANOS;
    }

    /**
     * Returns the {@linkplain HeapShare#shortage message that the share is full}, if the key's entry may have been
     * affected. Returns empty if the entry has been in the map for at least a minute, because the message only covers
     * rejections in the last minute.
     */
    public Optional<String> shortage(K key) {
        return share.shortage().filter(any -> {
            synchronized (evictionGroup) {
                Entry<V> entry = entries.get(key);
                return entry == null || !isEstablished(entry);
            }
        });
    }

    private void releaseCollected() {
        for (Reference<?> next = evictionGroup.collected.poll(); next != null; next = evictionGroup.collected.poll()) {
            MapReference gone = (MapReference) next;
            if (evictionGroup.members.remove(gone)) {
                share.release(gone.bytes);
            }
        }
    }

    /** Returns the least recently used entry. The map must not be empty. */
    private Entry<V> eldest() {
        return entries.values().iterator().next();
    }

    private void removeEldest() {
        remove(entries.keySet().iterator().next());
    }

    private void dropExpired() {
        while (!entries.isEmpty() && nanoTime.getAsLong() - eldest().usedNanos > expiryNanos) {
            removeEldest();
        }
    }

    /** Removes an entry if there is one. */
    public void remove(K key) {
        synchronized (evictionGroup) {
            Entry<V> removed = entries.remove(key);
            if (removed != null) {
                share.release(removed.bytes);
                member.bytes -= removed.bytes;
                if (entries.isEmpty()) {
                    evictionGroup.members.remove(member);
                }
            }
        }
    }

    /** Removes the least recently used entry if its value matches. Returns whether the entry was removed. */
    public boolean removeEldestIf(Predicate<V> condition) {
        synchronized (evictionGroup) {
            boolean matches = !entries.isEmpty() && condition.test(eldest().value);
            if (matches) {
                removeEldest();
            }
            return matches;
        }
    }

    /** Removes all entries. */
    public void clear() {
        synchronized (evictionGroup) {
            while (!entries.isEmpty()) {
                removeEldest();
            }
        }
    }

    /** Returns a copy of all entries without marking them as used. */
    public List<Map.Entry<K, V>> entries() {
        synchronized (evictionGroup) {
            dropExpired();
            List<Map.Entry<K, V>> copy = new ArrayList<>(entries.size());
            entries.forEach((key, entry) -> copy.add(Map.entry(key, entry.value)));
            return copy;
        }
    }

    /** Returns a copy of all keys. */
    public List<K> keys() {
        synchronized (evictionGroup) {
            dropExpired();
            return List.copyOf(entries.keySet());
        }
    }

    public int size() {
        synchronized (evictionGroup) {
            dropExpired();
            return entries.size();
        }
    }
}
