package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.GroupHeartbeatListener;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a plugin that implements Topoxy's interface. The plugin is called for every heartbeat and every push. */
final class PluginService implements TopologyDescriptionService {

    private static final Logger log = LoggerFactory.getLogger(PluginService.class);

    private final StreamsGroupTopologyDescriptionPlugin plugin;
    private final PluginCalls calls;
    private final NewestDescriptionIds newestIds;

    /**
     * Creates a service.
     *
     * @param calls the calls of the same plugin; closed with this object
     */
    PluginService(StreamsGroupTopologyDescriptionPlugin plugin, PluginCalls calls) {
        this.plugin = plugin;
        this.calls = calls;
        this.newestIds = new NewestDescriptionIds(plugin, HeapShare.of(HeapOwner.GROUPS));
    }

    @Override
    public void groupSeen(String groupId) {
        if (calls.isClosed() || !(plugin instanceof GroupHeartbeatListener listening)) {
            return;
        }
        try {
            listening.onHeartbeat(groupId);
        } catch (Throwable failure) {
            log.debug("Plugin {} failed to process a heartbeat", calls.pluginName(), failure);
        }
    }

    @Override
    public boolean requiresTopologyPush(AuthorizableRequestContext context, TopologyVersion topology, boolean joined) {
        return calls.requiresPush(
                context,
                topology.groupId(),
                () -> plugin.requiresTopologyPush(context, topology.groupId(), newestIds.of(topology)));
    }

    @Override
    public CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return set(context, topology, () -> {
            boolean first = newestIds.of(topology).equals(topology.id());
            Uuid id = first
                    ? topology.id()
                    : DescriptionDigest.deriveId(topology.id(), DescriptionDigest.of(description));
            return store(context, topology, id, description);
        });
    }

    @Override
    public boolean canRefresh() {
        return true;
    }

    @Override
    public CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return set(context, topology, () -> replace(context, topology, description));
    }

    private @Nullable CompletableFuture<Void> replace(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        Uuid newest = newestIds.of(topology);
        String digest = DescriptionDigest.of(description);
        if (!newest.equals(topology.id()) && hasOtherDigest(topology.groupId(), digest)) {
            // The new id is the same whether or not the stored description is readable, so it is not loaded.
            return store(context, topology, DescriptionDigest.deriveId(topology.id(), digest), description);
        }
        var reading = plugin.getTopology(context, topology.groupId(), newest);
        if (reading == null) {
            return null;
        }
        // Only the digest is kept, so that the stored description is garbage before the new one is written.
        var storedDigest =
                reading.thenApply(stored -> Optional.ofNullable(stored).map(DescriptionDigest::of));
        return storedDigest.thenCompose(stored -> {
            if (stored.equals(Optional.of(digest))) {
                return CompletableFuture.completedFuture(null);
            }
            boolean first = stored.isEmpty() && newest.equals(topology.id());
            Uuid id = first ? newest : DescriptionDigest.deriveId(topology.id(), digest);
            return Objects.requireNonNull(store(context, topology, id, description), "the plugin returned null");
        });
    }

    /** Returns whether the group's newest description is known to have another digest. */
    private boolean hasOtherDigest(String groupId, String digest) {
        return history()
                .flatMap(history -> history.summary(groupId))
                .filter(summary -> !summary.digest().equals(digest))
                .isPresent();
    }

    private @Nullable CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            Uuid id,
            StreamsGroupTopologyDescription description) {
        CompletableFuture<Void> storing = plugin.setTopology(context, topology.groupId(), id, description);
        return storing == null ? null : storing.thenRun(() -> newestIds.stored(topology, id));
    }

    private CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            Supplier<@Nullable CompletableFuture<Void>> call) {
        return calls.call(PluginOperation.SET, context, topology.groupId(), call)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(PluginFailures.toClientError(PluginFailures.cause(failure))));
    }

    @Override
    public Optional<TopologyHistory> history() {
        return plugin instanceof TopologyHistory history ? Optional.of(history) : Optional.empty();
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> getTopology(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                        PluginOperation.GET,
                        context,
                        topology.groupId(),
                        () -> plugin.getTopology(context, topology.groupId(), newestIds.of(topology)))
                .thenApply(Optional::ofNullable);
    }

    @Override
    public boolean remembers(String groupId) {
        return history().map(history -> history.remembers(groupId)).orElse(true);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        newestIds.forget(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> plugin.deleteTopology(context, groupId));
    }

    @Override
    public void close() {
        calls.close();
    }
}
