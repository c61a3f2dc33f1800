package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the fetch offsets and partition end offsets of a connection until the consumer's group and the topic names are
 * known. They can be unknown for two reasons. After a restart of the proxy, a consumer may fetch before its first
 * heartbeat. Behind a load balancer, another proxy may get the heartbeats.
 *
 * <p>The offsets must be kept, because an incremental fetch session does not repeat a partition that has no new
 * records. Only the code that observes relayed traffic uses this class.
 */
final class EarlyFetches {
    /**
     * Time after a connection's first fetch within which its group becomes known, even if another proxy must report it.
     */
    static final long WINDOW_MS = 45_000;

    private static final int MAX_PER_CONNECTION = 100;

    private final BoundedMap<ConnectionId, TrackedOffsets> connections;

    EarlyFetches(HeapShare share, LongSupplier nanoTime) {
        connections = new BoundedMap<>(share, Duration.ofMillis(WINDOW_MS), nanoTime);
    }

    /**
     * Returns the offsets that a connection uses in place of its group's offsets. Call {@link #measure} after a change.
     */
    @Nullable
    TrackedOffsets of(ConnectionId connection) {
        TrackedOffsets known = connections.use(connection);
        return known != null ? known : connections.compute(connection, any -> new TrackedOffsets(MAX_PER_CONNECTION));
    }

    void forget(ConnectionId connection) {
        connections.remove(connection);
    }

    /**
     * Measures the heap size of a connection's offsets again if they have grown, and charges it to the memory budget.
     */
    void measure(ConnectionId connection) {
        TrackedOffsets known = connections.get(connection);
        if (known != null && known.takeGrowth()) {
            connections.compute(connection, same -> same);
        }
    }

    /**
     * Passes each partition of a connection to {@code take}, and drops the partition if {@code take} returns true.
     * Returns whether any partitions are left.
     */
    boolean handOver(ConnectionId connection, BiPredicate<TrackedPartition, Boolean> take) {
        TrackedOffsets known = connections.get(connection);
        if (known == null) {
            return false;
        }

        known.removeIf(each -> take.test(each, known.readsCommitted()));
        return !known.isEmpty();
    }
}
