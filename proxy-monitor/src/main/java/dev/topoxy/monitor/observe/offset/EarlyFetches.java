package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the fetch offsets and partition ends of a connection until its consumer's group and topic names are known. That
 * is needed after a restart of the proxy, when a consumer fetches before its first heartbeat, and behind a load
 * balancer, where another proxy gets the heartbeats. The data would not come again, because an incremental fetch
 * session does not repeat a partition without new records. Only observers use this class.
 */
final class EarlyFetches {
    /** Time from the first fetch of a connection within which its member is known, also from another proxy. */
    static final long WINDOW_MS = 45_000;

    private static final int MAX_PER_CONNECTION = 100;

    private final BoundedMap<ConnectionId, TrackedOffsets> connections;

    EarlyFetches(HeapShare share, LongSupplier nanoTime) {
        connections = new BoundedMap<>(share, Duration.ofMillis(WINDOW_MS), nanoTime);
    }

    /** Returns what stands in for the group of a connection. Callers call {@link #measure} afterwards. */
    @Nullable
    TrackedOffsets of(ConnectionId connection) {
        TrackedOffsets known = connections.use(connection);
        return known != null ? known : connections.compute(connection, any -> new TrackedOffsets(MAX_PER_CONNECTION));
    }

    void forget(ConnectionId connection) {
        connections.remove(connection);
    }

    /** Charges the heap share for what a connection has added. */
    void measure(ConnectionId connection) {
        TrackedOffsets known = connections.get(connection);
        if (known != null && known.takeGrowth()) {
            connections.compute(connection, same -> same);
        }
    }

    /** Offers the partitions of a connection, and drops those that are taken. Returns whether any are left. */
    boolean handOver(ConnectionId connection, BiPredicate<TrackedPartition, Boolean> take) {
        TrackedOffsets known = connections.get(connection);
        if (known == null) {
            return false;
        }

        known.removeIf(each -> take.test(each, known.readsCommitted()));
        return !known.isEmpty();
    }
}
