package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * The description service that is used while a plugin has not started yet ({@link PendingPlugin}). This service asks no
 * member for its topology description. All reads, writes and deletions fail with an error that says that the plugin is
 * unavailable.
 */
final class PendingService extends AbstractDescriptionService {

    private final PendingPlugin plugin;

    PendingService(PendingPlugin plugin, Parts parts) {
        super(parts);
        this.plugin = plugin;
    }

    @Override
    public boolean isLoaded() {
        return false;
    }

    @Override
    public Optional<String> outage() {
        return Optional.of(plugin.outage());
    }

    @Override
    public void groupSeen(String groupId) {}

    @Override
    PushNeed need(AuthorizableRequestContext context, TopologyVersion topology) {
        return PushNeed.NOT_NEEDED;
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        return PluginFailures.toClientError(DescriptionStoreException.unavailable());
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return CompletableFuture.failedFuture(DescriptionStoreException.unavailable());
    }

    @Override
    CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId) {
        return CompletableFuture.failedFuture(DescriptionStoreException.unavailable());
    }
}
