package dev.topoxy.filters.coordinator.version;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.support.CoordinatorHeapParts;
import java.time.Instant;
import java.util.Optional;

/**
 * Caches the size, topics and state stores of each group's topology description ({@link TopologySummary}), and the
 * {@link EarlierTopics} of its history, so that lists and searches need not read the stored descriptions again. One cache
 * serves all clusters. The cache also throttles the admin API's reads of large descriptions. Thread-safe.
 */
public final class TopologySummaryCache {

    /** Descriptions up to this size are read even while the admin port is throttled. */
    private static final long ORDINARY_JSON_BYTES = 50_000;

    private static final long GARBAGE_PER_JSON_BYTE = 8;

    private record Key(String cluster, String groupId) {}

    /**
     * Identifies the stored state that a summary was made from. The digest alone is not enough, because a rollback
     * repeats an earlier digest.
     */
    private record Revision(String pushedDigest, Optional<Instant> observedAt, Optional<CurrentVersion> current) {

        static Revision of(GroupSummary stored, Optional<CurrentVersion> current) {
            return new Revision(stored.digest(), stored.observed().map(GroupSummary.Observed::changedAt), current);
        }
    }

    private record Cached<T>(Revision revision, T value) {}

    /** The number of a group's waiting version. It holds until another version gets a number, or becomes current. */
    private record WaitingNumber(String digest, String pushedDigest, int lastNumber, int number) {}

    private final HeapShare share;
    private final Throttle throttle;
    private final BoundedMap<Key, Cached<TopologySummary>> summaries;
    private final BoundedMap<Key, Cached<EarlierTopics>> earlierTopics;
    private final BoundedMap<Key, WaitingNumber> numbers;

    /**
     * Creates an empty cache. It may fill a quarter of {@code share}, the part of the heap that the admin API may use.
     */
    public TopologySummaryCache(HeapShare share, Throttle throttle) {
        this.share = share;
        this.throttle = throttle;
        this.summaries = new BoundedMap<>(share.part(CoordinatorHeapParts.TOPOLOGY_SUMMARIES));
        this.numbers = new BoundedMap<>(share.part(CoordinatorHeapParts.TOPOLOGY_SUMMARIES));
        this.earlierTopics = new BoundedMap<>(share.part(CoordinatorHeapParts.TOPOLOGY_SUMMARIES));
    }

    /** Returns the most heap, in bytes, that a request may use to work on one description. */
    long maxDescriptionBytes() {
        return share.capacity();
    }

    /**
     * Returns whether the throttle allows reading a description now, for work that needs {@code copies} times its size.
     */
    boolean mayRead(DescriptionVersion version, int copies) {
        long bytes = version.packed().jsonBytes();
        return bytes <= ORDINARY_JSON_BYTES
                || throttle.tryAcquire("the admin port", GARBAGE_PER_JSON_BYTE * copies * bytes);
    }

    /** Returns the summary of a group's current version, if it is cached. */
    Optional<TopologySummary> find(String cluster, GroupSummary stored, CurrentVersion current) {
        return find(summaries, cluster, stored, Optional.of(current));
    }

    Optional<EarlierTopics> findEarlier(String cluster, GroupSummary stored, Optional<CurrentVersion> current) {
        return find(earlierTopics, cluster, stored, current);
    }

    private static <T> Optional<T> find(
            BoundedMap<Key, Cached<T>> cache, String cluster, GroupSummary stored, Optional<CurrentVersion> current) {
        return Optional.ofNullable(cache.use(new Key(cluster, stored.groupId())))
                .filter(known -> known.revision.equals(Revision.of(stored, current)))
                .map(Cached::value);
    }

    void put(String cluster, GroupSummary stored, CurrentVersion current, TopologySummary summary) {
        summaries.put(
                new Key(cluster, stored.groupId()), new Cached<>(Revision.of(stored, Optional.of(current)), summary));
    }

    Optional<Integer> findNumber(String cluster, GroupSummary stored, String digest) {
        return Optional.ofNullable(numbers.use(new Key(cluster, stored.groupId())))
                .filter(known ->
                        known.equals(new WaitingNumber(digest, stored.digest(), stored.lastNumber(), known.number)))
                .map(WaitingNumber::number);
    }

    void putNumber(String cluster, GroupSummary stored, String digest, int number) {
        numbers.put(
                new Key(cluster, stored.groupId()),
                new WaitingNumber(digest, stored.digest(), stored.lastNumber(), number));
    }

    void putEarlier(String cluster, GroupSummary stored, Optional<CurrentVersion> current, EarlierTopics topics) {
        earlierTopics.put(new Key(cluster, stored.groupId()), new Cached<>(Revision.of(stored, current), topics));
    }
}
