package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Stands in for a plugin that has not started yet ({@link PendingPlugin}). No member is asked for its topology
 * description. All reads, writes and deletions fail with an error that says that the plugin is unavailable.
 */
final class PendingPluginAdapter implements PluginAdapter {

    private final PendingPlugin plugin;
    private final PluginCalls calls;

    PendingPluginAdapter(PendingPlugin plugin, PluginCalls calls) {
        this.calls = calls;
        this.plugin = plugin;
    }

    @Override
    public PluginKind kind() {
        return PluginKind.PENDING;
    }

    @Override
    public Optional<String> outage() {
        return Optional.of(plugin.outage());
    }

    @Override
    public void groupSeen(String groupId) {}

    @Override
    public CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        return CompletableFuture.completedFuture(PushNeed.NOT_NEEDED);
    }

    @Override
    public CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean isRefresh) {
        return CompletableFuture.failedFuture(DescriptionStoreException.unavailable());
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return CompletableFuture.failedFuture(DescriptionStoreException.unavailable());
    }

    @Override
    public CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
        return CompletableFuture.failedFuture(DescriptionStoreException.unavailable());
    }

    @Override
    public void close() {
        calls.close();
    }
}
