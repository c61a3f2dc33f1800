package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.MemberContext;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Wraps a custom plugin and copies its topology descriptions to a built-in description store, because a plugin keeps no
 * history. The copy is read by the web page, and by viewers (Topoxy processes without Kafka clients that show the
 * applications of other proxies). Kafka clients only get the plugin's answers, and never wait for the copy.
 *
 * <p>The proxy copies the description that the plugin returns, not the description that the client sent, because a
 * plugin may discard a description or remove names from it. Whenever the copy differs from the description that this
 * proxy last read from the plugin, the proxy copies the description again. This repairs the copy after a failed write,
 * or after the writes of two proxies arrived in the wrong order. Thread-safe; no method blocks.
 */
final class CopyingDescriptionService extends ForwardingService {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(CopyingDescriptionService.class), Duration.ofMinutes(1));

    private static final Duration RETRY = Duration.ofSeconds(30);

    private final ServiceSetup setup;
    private final TopologyDescriptionService store;
    private final Supplier<TopologyDescriptionService> plugin;

    /** For each topology, the digest of the description that the plugin returned last; empty if it returned none. */
    private final BoundedMap<TopologyVersion, Optional<String>> lastRead;

    private final BoundedMap<TopologyVersion, Boolean> triedRecently;

    CopyingDescriptionService(
            ServiceSetup setup,
            TopologyDescriptionService store,
            Supplier<TopologyDescriptionService> plugin,
            HeapShare share,
            LongSupplier nanoTime) {
        this.setup = setup;
        this.store = store;
        this.plugin = plugin;
        lastRead = new BoundedMap<>(share, AbstractDescriptionService.FORGET_AFTER, nanoTime);
        triedRecently = new BoundedMap<>(share, RETRY, nanoTime);
    }

    ServiceSetup setup() {
        return setup;
    }

    @Override
    TopologyDescriptionService current() {
        return plugin.get();
    }

    @Override
    public void groupSeen(String groupId) {
        super.groupSeen(groupId);
        store.groupSeen(groupId);
    }

    @Override
    public PushNeed pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        PushNeed need = super.pushNeed(context, topology);
        // The result is not needed. The call tells the description store which topology is running.
        PushNeed unused = store.pushNeed(context, topology);
        if (need != PushNeed.NEEDED && store.isLoaded() && triedRecently.get(topology) == null && mayDiffer(topology)) {
            copy(new MemberContext(context, "", topology), topology).thenAccept(read -> lastRead.put(topology, read));
        }
        return need;
    }

    private boolean mayDiffer(TopologyVersion topology) {
        return !history()
                .flatMap(history -> history.summary(topology.groupId()))
                .filter(summary -> summary.baseId().equals(topology.id()))
                .map(GroupSummary::digest)
                .equals(lastRead.use(topology));
    }

    @Override
    public CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return super.setTopology(context, topology, description).thenRun(() -> copy(context, topology));
    }

    @Override
    public CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return super.refreshTopology(context, topology, description).thenRun(() -> copy(context, topology));
    }

    /**
     * Copies the plugin's description to the description store, and completes with the description's digest. The two
     * underlying services log their failures, but not the rejection of a description.
     */
    private CompletableFuture<Optional<String>> copy(AuthorizableRequestContext context, TopologyVersion topology) {
        lastRead.remove(topology);
        triedRecently.put(topology, true);
        return getTopology(context, topology).thenApply(found -> {
            found.ifPresent(description -> store.refreshTopology(context, topology, description)
                    .exceptionally(failure -> logIfRejected(topology, failure)));
            return found.map(DescriptionDigest::of);
        });
    }

    private static @Nullable Void logIfRejected(TopologyVersion topology, Throwable failure) {
        if (PushFailedException.isPermanent(failure)) {
            log.warn(
                    topology.groupId(),
                    "The store of kafka.copy has rejected the description of group {}, so only the plugin has it: {}",
                    LogText.quoted(topology.groupId()),
                    LogText.quoted(String.valueOf(PluginFailures.cause(failure).getMessage())));
        }
        return null;
    }

    @Override
    public Optional<String> outage() {
        return super.outage().or(store::outage);
    }

    @Override
    public Optional<TopologyHistory> history() {
        return store.history();
    }

    @Override
    public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        deleteHistory(context, groupId);
        return super.deleteTopology(context, groupId);
    }

    @Override
    public void deleteHistory(AuthorizableRequestContext context, String groupId) {
        store.deleteHistory(context, groupId);
    }

    @Override
    public CompletableFuture<Void> retireTopology(AuthorizableRequestContext context, String groupId) {
        CompletableFuture<Void> unused = store.retireTopology(context, groupId);
        return super.retireTopology(context, groupId);
    }

    /** Closes the description store that holds the copy. The plugin stays open. */
    @Override
    public void close() {
        store.close();
    }
}
