package dev.topoxy.filters.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * What consumers have fetched before their groups or topics were known. After a restart of the proxy, a consumer fetches
 * before its first heartbeat, and its session never mentions a quiet partition again. Thread-safe.
 */
final class EarlyFetches {

    /** Time from the first fetch of a connection within which its member is known, also from another proxy. */
    static final long WINDOW_MS = 45_000;

    private static final int MAX_PER_SESSION = 100;

    /** The last bounds of a partition. Either its topic's name is empty, or its id. */
    record Fetched(String topic, Uuid topicId, int partition, long end, long lastStable) {

        private boolean isSamePartition(Fetched other) {
            return partition == other.partition && topicId.equals(other.topicId) && topic.equals(other.topic);
        }
    }

    private final BoundedMap<FetchSession, List<Fetched>> sessions;

    EarlyFetches(HeapShare share, LongSupplier nanoTime) {
        sessions = new BoundedMap<>(share, Duration.ofMillis(WINDOW_MS), nanoTime);
    }

    void add(FetchSession session, Fetched fetched) {
        List<Fetched> known = sessions.use(session);
        for (int i = 0; known != null && i < known.size(); i++) {
            if (known.get(i).isSamePartition(fetched)) {
                known.set(i, fetched);
                return;
            }
        }
        if (known == null || known.size() < MAX_PER_SESSION) {
            List<Fetched> more = new ArrayList<>(known == null ? List.of() : known);
            more.add(fetched);
            sessions.put(session, more);
        }
    }

    /** Offers the partitions of a session, and drops those that are taken. Returns whether any are left. */
    boolean replay(FetchSession session, Predicate<Fetched> take) {
        List<Fetched> known = sessions.get(session);
        if (known == null) {
            return false;
        }
        known.removeIf(take);
        return !known.isEmpty();
    }
}
