package dev.topoxy.filters.description.lineage;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.support.HttpSender;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Wraps a store and exports each description that it has stored. The response to the client only depends on the store.
 */
public final class LineageService implements TopologyDescriptionService {

    private final TopologyDescriptionService store;
    private final LineageSender sender;

    LineageService(TopologyDescriptionService store, LineageSender sender) {
        this.store = store;
        this.sender = sender;
    }

    /**
     * Wraps a store and starts the export.
     *
     * @param clusterName identifies the cluster in logs
     * @param store is closed together with the returned service
     */
    public static LineageService around(
            String clusterName, TopologyDescriptionService store, OpenLineageSettings settings) {
        return new LineageService(
                store,
                new LineageSender(clusterName, settings, HttpSender.RETRY_BACKOFF, HeapShare.of(HeapOwner.STORE)));
    }

    @Override
    public void groupSeen(String groupId) {
        store.groupSeen(groupId);
    }

    @Override
    public boolean requiresTopologyPush(AuthorizableRequestContext context, TopologyVersion topology, boolean joined) {
        return store.requiresTopologyPush(context, topology, joined);
    }

    @Override
    public CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return exportAfter(store.setTopology(context, topology, description), topology, description);
    }

    @Override
    public boolean canRefresh() {
        return store.canRefresh();
    }

    @Override
    public CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return exportAfter(store.refreshTopology(context, topology, description), topology, description);
    }

    private CompletableFuture<Void> exportAfter(
            CompletableFuture<Void> storing, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return storing.whenComplete((stored, failure) -> {
            if (failure == null) {
                sender.send(new StoredDescription(topology, PackedJson.of(description), Instant.now()));
            }
        });
    }

    @Override
    public Optional<TopologyHistory> history() {
        return store.history();
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> getTopology(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return store.getTopology(context, topology);
    }

    @Override
    public boolean remembers(String groupId) {
        return store.remembers(groupId);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        return store.deleteTopology(context, groupId);
    }

    /** Returns the number of events that the catalog has accepted. */
    long sent() {
        return sender.sent();
    }

    /** Returns the number of events that were dropped because the queue or the heap share was full. */
    long dropped() {
        return sender.dropped();
    }

    /** Returns the number of events that the catalog rejected. */
    long rejected() {
        return sender.rejected();
    }

    @Override
    public void close() {
        store.close();
        sender.close();
    }
}
