package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.push.DescriptionTracker;
import dev.topoxy.filters.description.push.DescriptionTracker.Decision;
import dev.topoxy.filters.description.push.DescriptionTracker.LookUp;
import dev.topoxy.filters.description.push.DescriptionTracker.Status;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.StreamsTopologyDescriptionUpdateFailedException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a plugin that implements Kafka 4.4's interface, in the same way as a 4.4 broker. One member is asked to push per
 * backoff window, and none after a permanent failure. While a push is in progress, no description counts as stored. The
 * plugin identifies descriptions by epoch only, so this class keeps the id of the stored description.
 */
final class KafkaPluginService extends AbstractDescriptionService {

    /** The message of a Kafka 4.4 broker, which clients may compare. */
    private static final String NO_FUTURE = "Topology description plugin failed.";

    private final StreamsGroupTopologyDescriptionPlugin plugin;
    private final DescriptionTracker tracker;

    KafkaPluginService(StreamsGroupTopologyDescriptionPlugin plugin, Backoff backoff, Parts parts) {
        super(parts);
        this.plugin = plugin;
        this.tracker = parts.newTracker(LookUp.FIRST_SIGHT, backoff);
    }

    @Override
    public void groupSeen(String groupId) {
        tracker.seen(groupId);
    }

    @Override
    boolean isPushDue(AuthorizableRequestContext context, TopologyVersion topology, boolean joined) {
        if (calls.isClosed()) {
            return false;
        }
        Decision decision = tracker.ask(topology.groupId(), topology.id());
        if (decision == Decision.LOOK_UP) {
            if (joined) {
                // A broker asks at the first join. Only groups that are older than this process need a lookup.
                return tracker.askForMissing(topology.groupId(), topology.id());
            }
            lookUp(context, topology);
        }
        return decision == Decision.ASK;
    }

    /**
     * Looks up whether the plugin has a description, because this is unknown after a restart. If the plugin does not
     * return one, a member is asked to push it again.
     */
    private void lookUp(AuthorizableRequestContext context, TopologyVersion topology) {
        CompletableFuture<@Nullable StreamsGroupTopologyDescription> unused = read(context, topology)
                .whenComplete((description, failure) -> {
                    if (!PluginFailures.wasNotCalled(failure)) {
                        tracker.lookedUp(topology.groupId(), topology.id(), description != null);
                    }
                });
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        tracker.pushStarted(topology.groupId(), topology.id(), 0);
        return calls.call(PluginOperation.SET, context, topology.groupId(), () -> set(topology, description))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(toClientError(topology, failure)));
    }

    private @Nullable CompletableFuture<Void> set(
            TopologyVersion topology, StreamsGroupTopologyDescription description) {
        CompletableFuture<Void> future = plugin.setTopology(topology.groupId(), topology.epoch(), description);
        if (future == null) {
            return null;
        }
        return future.whenComplete((stored, failure) -> {
            // Record this even after the timeout, because the plugin has the description.
            if (failure == null) {
                tracker.stored(topology.groupId(), topology.id());
            }
        });
    }

    /**
     * Returns the error for the client. As in a broker, it has the plugin's message, and a call that returned no future
     * is a permanent failure.
     */
    private StreamsTopologyDescriptionUpdateFailedException toClientError(TopologyVersion topology, Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        String message = cause.getMessage();
        boolean permanent = cause instanceof StreamsTopologyDescriptionPermanentFailureException;
        if (cause instanceof PluginCallException call) {
            boolean misused = call.reason() == PluginCallException.Reason.RETURNED_NULL
                    || (call.reason() == PluginCallException.Reason.THREW && call.getCause() instanceof Exception);
            permanent = misused;
            message = misused ? NO_FUTURE : message;
        }
        if (permanent) {
            tracker.rejected(topology.groupId(), topology.id());
        } else {
            tracker.failed(topology.groupId(), topology.id());
        }
        return new StreamsTopologyDescriptionUpdateFailedException(message);
    }

    /**
     * Returns false. Kafka's interface identifies a description only by its epoch, which does not change with a
     * redeployment.
     */
    @Override
    public boolean canRefresh() {
        return false;
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        Status status = tracker.status(topology.groupId(), topology.id());
        if (status == Status.ABSENT || status == Status.OTHER_ID) {
            return CompletableFuture.completedFuture(null);
        }
        return read(context, topology);
    }

    private CompletableFuture<@Nullable StreamsGroupTopologyDescription> read(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                PluginOperation.GET,
                context,
                topology.groupId(),
                () -> plugin.getTopology(topology.groupId(), topology.epoch()));
    }

    @Override
    CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId) {
        tracker.forget(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> plugin.deleteTopology(groupId));
    }

    /** Returns the number of tracked groups. */
    int groups() {
        return tracker.size();
    }
}
