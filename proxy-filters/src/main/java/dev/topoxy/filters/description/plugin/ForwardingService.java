package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * A {@link TopologyDescriptionService} that delegates every call to another service. The subclass chooses the delegate,
 * which may change between calls.
 */
public abstract class ForwardingService implements TopologyDescriptionService {

    abstract TopologyDescriptionService current();

    @Override
    public void groupSeen(String groupId) {
        current().groupSeen(groupId);
    }

    @Override
    public PushNeed pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        return current().pushNeed(context, topology);
    }

    @Override
    public boolean decidesPushes() {
        return current().decidesPushes();
    }

    @Override
    public StoreSettings pushSettings() {
        return current().pushSettings();
    }

    @Override
    public CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return current().setTopology(context, topology, description);
    }

    @Override
    public boolean refreshes(RefreshMode mode) {
        return current().refreshes(mode);
    }

    @Override
    public CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return current().refreshTopology(context, topology, description);
    }

    @Override
    public Uuid descriptionId(TopologyVersion topology) {
        return current().descriptionId(topology);
    }

    @Override
    public boolean isLoaded() {
        return current().isLoaded();
    }

    @Override
    public Optional<String> outage() {
        return current().outage();
    }

    @Override
    public Optional<TopologyHistory> history() {
        return current().history();
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> getTopology(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return current().getTopology(context, topology);
    }

    @Override
    public CompletableFuture<Optional<String>> storedDigest(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return current().storedDigest(context, topology);
    }

    @Override
    public CompletableFuture<Optional<String>> lookUp(AuthorizableRequestContext context, TopologyVersion topology) {
        return current().lookUp(context, topology);
    }

    @Override
    public boolean remembers(String groupId) {
        return current().remembers(groupId);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        return current().deleteTopology(context, groupId);
    }

    @Override
    public void deleteHistory(AuthorizableRequestContext context, String groupId) {
        current().deleteHistory(context, groupId);
    }

    @Override
    public CompletableFuture<Void> retireTopology(AuthorizableRequestContext context, String groupId) {
        return current().retireTopology(context, groupId);
    }
}
