package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a built-in description store ({@code memory}, {@code file} or {@code kafka}) as a
 * {@link TopologyDescriptionService}. For each heartbeat, the service checks the store's in-memory index to see whether
 * the group's description is missing. Reads and writes may block, so they run on the threads of {@link PluginCalls},
 * with the same timeout and metrics as the calls of a plugin.
 */
final class StoreService extends AbstractDescriptionService {

    private final HistoryStore store;

    /** Creates a service for a description store that has already been configured. */
    StoreService(HistoryStore store, Parts parts) {
        super(parts);
        this.store = store;
    }

    @Override
    public void groupSeen(String groupId) {
        store.seen(groupId);
    }

    @Override
    PushNeed need(AuthorizableRequestContext context, TopologyVersion topology) {
        String groupId = topology.groupId();
        return calls.decide(context, groupId, () -> {
            store.seen(groupId, topology.id());
            if (store.lacks(groupId, topology.id())) {
                return PushNeed.NEEDED;
            }
            return store.isOmitted(groupId) ? PushNeed.UNKNOWN : PushNeed.NOT_NEEDED;
        });
    }

    @Override
    public StoreSettings pushSettings() {
        return store.settings();
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        String groupId = topology.groupId();
        return calls.set(
                        context,
                        groupId,
                        PluginFailures::isRejection,
                        () -> store.add(context, groupId, idOf(topology, description), description))
                .exceptionallyCompose(PluginFailures::toClientError);
    }

    /**
     * Returns the id under which to store a description. The first description of a topology gets the topology's id. A
     * different description of the same topology gets an id that is derived from its content.
     */
    private Uuid idOf(TopologyVersion topology, StreamsGroupTopologyDescription description) {
        String digest = DescriptionDigest.of(description);
        return newest(topology)
                .map(newest -> digest.equals(newest.digest())
                        ? newest.id()
                        : DescriptionDigest.deriveId(topology.id(), digest))
                .orElse(topology.id());
    }

    private Optional<GroupSummary> newest(TopologyVersion topology) {
        return store.summary(topology.groupId())
                .filter(summary -> summary.baseId().equals(topology.id()));
    }

    @Override
    public CompletableFuture<Optional<String>> storedDigest(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return store.isLoaded() && !store.isOmitted(topology.groupId())
                ? CompletableFuture.completedFuture(newest(topology).map(GroupSummary::digest))
                : super.storedDigest(context, topology);
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                PluginOperation.GET, context, topology.groupId(), () -> store.load(topology.groupId(), topology.id()));
    }

    @Override
    CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId) {
        return calls.call(PluginOperation.DELETE, context, groupId, () -> store.remove(groupId));
    }

    @Override
    CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        return calls.call(PluginOperation.DELETE, context, groupId, () -> store.retire(groupId));
    }

    @Override
    public boolean remembers(String groupId) {
        return store.remembers(groupId);
    }

    @Override
    public void deleteHistory(AuthorizableRequestContext context, String groupId) {
        CompletableFuture<Void> unused = deleteTopology(context, groupId);
    }

    @Override
    public boolean isLoaded() {
        return store.isLoaded();
    }

    @Override
    public Optional<String> outage() {
        return store.outage();
    }

    @Override
    public Optional<TopologyHistory> history() {
        return Optional.of(store);
    }
}
