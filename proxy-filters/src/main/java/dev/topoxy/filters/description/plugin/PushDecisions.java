package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Calls a plugin's {@code requiresTopologyPush} for each heartbeat, and keeps a plugin that blocks from holding up the
 * members.
 *
 * <p>A heartbeat normally waits for the answer, as in a broker. If an answer is late, heartbeats stop waiting until the
 * plugin has answered in time again. The plugin is still called for each of them, and a late {@code true} applies to
 * the group's next heartbeat. Thread-safe; no method blocks.
 */
final class PushDecisions {

    /** Far below any session timeout, and enough for a thread of a sidecar that is short of CPU. */
    static final Duration MAX_WAIT = Duration.ofMillis(500);

    /** A group without a heartbeat for this long has no members behind this proxy. */
    private static final Duration LATE_REQUEST_EXPIRY = Duration.ofMinutes(5);

    private final PluginCalls calls;
    private final LongSupplier nanoTime;

    /** The topologies for which the plugin has returned true when the heartbeat no longer waited. */
    private final BoundedMap<TopologyVersion, Boolean> lateRequests;

    private volatile boolean isSlow;

    PushDecisions(PluginCalls calls, HeapShare share, LongSupplier nanoTime) {
        this.calls = calls;
        this.nanoTime = nanoTime;
        this.lateRequests = new BoundedMap<>(share, LATE_REQUEST_EXPIRY, nanoTime);
    }

    /** Completes within {@link #MAX_WAIT}, on any thread. The result is UNKNOWN if the plugin fails or is late. */
    CompletableFuture<PushNeed> decide(
            AuthorizableRequestContext context, TopologyVersion topology, BooleanSupplier requiresPush) {
        boolean waits = !isSlow;
        long start = nanoTime.getAsLong();
        var inTime = new CompletableFuture<Optional<PushNeed>>();
        calls.call(
                        PluginOperation.REQUIRES_PUSH,
                        context,
                        topology.groupId(),
                        () -> CompletableFuture.completedFuture(
                                requiresPush.getAsBoolean() ? PushNeed.NEEDED : PushNeed.NOT_NEEDED))
                .exceptionally(failure -> PushNeed.UNKNOWN)
                .thenAccept(need -> {
                    isSlow = nanoTime.getAsLong() - start > MAX_WAIT.toNanos();
                    if (!inTime.complete(Optional.of(need)) && need == PushNeed.NEEDED) {
                        lateRequests.put(topology, true);
                    }
                });
        if (waits) {
            inTime.completeOnTimeout(Optional.empty(), MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } else {
            inTime.complete(Optional.empty());
        }
        return inTime.thenApply(need -> {
            if (waits && need.isEmpty()) {
                isSlow = true;
            }
            return lateRequests.take(topology).isPresent() ? PushNeed.NEEDED : need.orElse(PushNeed.UNKNOWN);
        });
    }

    /** Records that the plugin has got the description, which is all that it has asked for so far. */
    void pushed(TopologyVersion topology) {
        lateRequests.remove(topology);
    }
}
