package dev.topoxy.filters.description.plugin;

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

/**
 * Adapts a built-in description store ({@code memory}, {@code file} or {@code kafka}). For each heartbeat, the adapter
 * checks the store's in-memory index to see whether the group's description is missing. Reads and writes may block, so
 * they run on the threads of {@link PluginCalls}, with the same timeout and metrics as the calls of a plugin.
 */
final class BuiltInStoreAdapter implements PluginAdapter {

    private final HistoryStore store;
    private final PluginCalls calls;

    /** Creates an adapter for a description store that has already been configured. */
    BuiltInStoreAdapter(HistoryStore store, PluginCalls calls) {
        this.calls = calls;
        this.store = store;
    }

    @Override
    public PluginKind kind() {
        return PluginKind.BUILT_IN;
    }

    @Override
    public void groupSeen(String groupId) {
        store.seen(groupId);
    }

    @Override
    public CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        String groupId = topology.groupId();
        return CompletableFuture.completedFuture(calls.decideHere(() -> {
            store.seen(groupId, topology.id());
            if (store.lacks(groupId, topology.id())) {
                return PushNeed.NEEDED;
            }
            return store.isOmitted(groupId) ? PushNeed.UNKNOWN : PushNeed.NOT_NEEDED;
        }));
    }

    @Override
    public StoreSettings pushSettings() {
        return store.settings();
    }

    @Override
    public CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean isRefresh) {
        String groupId = topology.groupId();
        return calls.set(
                kind(), context, groupId, () -> store.add(context, groupId, idOf(topology, description), description));
    }

    /**
     * Returns the id under which to store a description. The first description of a topology gets the topology's id. A
     * different description of the same topology gets an id that is derived from its content.
     */
    private Uuid idOf(TopologyVersion topology, StreamsGroupTopologyDescription description) {
        String digest = DescriptionDigest.of(description);
        return store.summary(topology.groupId())
                .filter(newest -> newest.baseId().equals(topology.id()))
                .map(newest -> digest.equals(newest.digest())
                        ? newest.id()
                        : DescriptionDigest.deriveId(topology.id(), digest))
                .orElse(topology.id());
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                        PluginOperation.GET,
                        context,
                        topology.groupId(),
                        () -> store.load(topology.groupId(), topology.id()))
                .thenApply(Optional::ofNullable);
    }

    @Override
    public CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
        return calls.call(PluginOperation.DELETE, context, groupId, () -> store.remove(groupId));
    }

    @Override
    public CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        return calls.call(PluginOperation.DELETE, context, groupId, () -> store.retire(groupId));
    }

    @Override
    public boolean remembers(String groupId) {
        return store.remembers(groupId);
    }

    @Override
    public Optional<TopologyHistory> history() {
        return Optional.of(store);
    }

    @Override
    public void close() {
        calls.close();
    }
}
