package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.push.DescriptionTracker;
import dev.topoxy.filters.description.push.DescriptionTracker.Decision;
import dev.topoxy.filters.description.push.DescriptionTracker.LookUp;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a built-in store. Its index answers heartbeats. Reads and writes may block, so they run on the threads of
 * {@link PluginCalls}, with the same timeout and metrics as the calls of a plugin.
 */
final class StoreService extends AbstractDescriptionService {

    private final HistoryStore store;

    /** The groups whose description is not in the index of the store. */
    private final DescriptionTracker tracker;

    /** Creates a service for a store that is configured. */
    StoreService(HistoryStore store, Parts parts) {
        super(parts);
        this.store = store;
        this.tracker = parts.newTracker(
                LookUp.EVERY_ID,
                Backoff.of(
                        store.settings().backoffMs(),
                        store.settings().backoffMaxMs(),
                        store.settings().backoffJitter()));
    }

    @Override
    public void groupSeen(String groupId) {
        store.seen(groupId);
    }

    @Override
    boolean isPushDue(AuthorizableRequestContext context, TopologyVersion topology, boolean joined) {
        return calls.requiresPush(context, topology.groupId(), () -> ask(context, topology));
    }

    private boolean ask(AuthorizableRequestContext context, TopologyVersion topology) {
        String groupId = topology.groupId();
        store.seen(groupId, topology.id());
        if (store.lacks(groupId, topology.id())) {
            return tracker.askForMissing(groupId, topology.id());
        }
        if (!store.isOmitted(groupId)) {
            tracker.forget(groupId);
            return false;
        }
        Decision decision = tracker.ask(groupId, topology.id());
        if (decision == Decision.LOOK_UP) {
            CompletableFuture<Void> unused = load(context, topology)
                    .thenAccept(description -> tracker.lookedUp(groupId, topology.id(), description != null));
        }
        return decision == Decision.ASK;
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        String groupId = topology.groupId();
        tracker.pushStarted(groupId, topology.id(), store.settings().pushTimeoutMs());
        return calls.call(
                        PluginOperation.SET,
                        context,
                        groupId,
                        () -> store.add(context, groupId, idOf(topology, description, refresh), description))
                .whenComplete((stored, failure) -> {
                    if (failure == null) {
                        tracker.stored(groupId, topology.id());
                    } else if (PluginFailures.cause(failure) instanceof TopologyDescriptionTooLargeException) {
                        tracker.rejected(groupId, topology.id());
                    } else {
                        tracker.failed(groupId, topology.id());
                    }
                })
                .exceptionallyCompose(PluginFailures::toClientError);
    }

    /** Returns the id of the topology, or a derived one if the description replaces another one of that topology. */
    private Uuid idOf(TopologyVersion topology, StreamsGroupTopologyDescription description, boolean refresh) {
        GroupSummary newest = store.summary(topology.groupId())
                .filter(summary -> summary.baseId().equals(topology.id()))
                .orElse(null);
        if (newest == null || (!refresh && newest.id().equals(topology.id()))) {
            return topology.id();
        }
        String digest = DescriptionDigest.of(description);
        return digest.equals(newest.digest()) ? newest.id() : DescriptionDigest.deriveId(topology.id(), digest);
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                PluginOperation.GET, context, topology.groupId(), () -> store.load(topology.groupId(), topology.id()));
    }

    @Override
    CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId) {
        tracker.forget(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> store.remove(groupId));
    }

    @Override
    CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        tracker.forget(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> store.retire(groupId));
    }

    @Override
    public boolean remembers(String groupId) {
        return store.remembers(groupId) || tracker.tracks(groupId);
    }

    @Override
    public Optional<TopologyHistory> history() {
        return Optional.of(store);
    }
}
