package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.MemberContext;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.LoggerFactory;

/**
 * Copies the topology descriptions of a custom plugin to a built-in description store, because a plugin keeps no
 * history. The copy is read by the web page, and by viewers (Topoxy processes without Kafka clients that show the
 * applications of other proxies). Kafka clients only get the plugin's answers, and never wait for the copy.
 *
 * <p>The proxy copies the description that the plugin returns, not the description that the client sent, because a
 * plugin may discard a description or remove names from it. Whenever the copy differs from the description that this
 * proxy last read from the plugin, the proxy copies the description again. This repairs the copy after a failed write,
 * or after the writes of two proxies arrived in the wrong order. Thread-safe; no method blocks.
 */
final class DescriptionCopy {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(DescriptionCopy.class), Duration.ofMinutes(1));
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final TopologyDescriptionService plugin;
    private final TopologyDescriptionService store;

    /** For each topology, the digest of the description that the plugin returned last; empty if it returned none. */
    private final BoundedMap<TopologyVersion, Optional<String>> lastRead;

    private final BoundedMap<TopologyVersion, Boolean> triedRecently;

    DescriptionCopy(
            TopologyDescriptionService plugin,
            TopologyDescriptionService store,
            HeapShare share,
            LongSupplier nanoTime) {
        this.plugin = plugin;
        this.store = store;
        lastRead = new BoundedMap<>(share, TopologyDescriptionService.FORGET_AFTER, nanoTime);
        triedRecently = new BoundedMap<>(share, RETRY, nanoTime);
    }

    /** Returns the description store that holds the copy. */
    TopologyDescriptionService store() {
        return store;
    }

    /** Repairs the copy, if necessary, at a heartbeat for which the plugin has given this answer. */
    void heartbeat(AuthorizableRequestContext context, TopologyVersion topology, PushNeed need) {
        // The result is not needed. The call tells the description store which topology is running.
        CompletableFuture<PushNeed> unused = store.pushNeed(context, topology);
        if (need != PushNeed.NEEDED && store.isLoaded() && triedRecently.get(topology) == null && mayDiffer(topology)) {
            copy(new MemberContext(context, "", topology), topology).thenAccept(read -> lastRead.put(topology, read));
        }
    }

    private boolean mayDiffer(TopologyVersion topology) {
        return !store.history()
                .flatMap(history -> history.summary(topology.groupId()))
                .filter(summary -> summary.baseId().equals(topology.id()))
                .map(GroupSummary::digest)
                .equals(lastRead.use(topology));
    }

    /** Copies a description that the plugin has just stored. */
    void stored(AuthorizableRequestContext context, TopologyVersion topology) {
        CompletableFuture<Optional<String>> unused = copy(context, topology);
    }

    /**
     * Copies the plugin's description to the description store, and completes with the description's digest. The two
     * services log their failures, but not the rejection of a description.
     */
    private CompletableFuture<Optional<String>> copy(AuthorizableRequestContext context, TopologyVersion topology) {
        lastRead.remove(topology);
        triedRecently.put(topology, true);
        return plugin.getTopology(context, topology).thenApply(found -> {
            found.ifPresent(description -> store.setTopology(context, topology, description, true)
                    .thenAccept(outcome -> logIfRejected(topology, outcome)));
            return found.map(DescriptionDigest::of);
        });
    }

    private static void logIfRejected(TopologyVersion topology, PushOutcome outcome) {
        if (outcome instanceof PushOutcome.Rejected rejected) {
            log.warn(
                    topology.groupId(),
                    "The store of kafka.copy has rejected the description of group {}, so only the plugin has it: {}",
                    LogText.quoted(topology.groupId()),
                    LogText.quoted(rejected.message()));
        }
    }
}
