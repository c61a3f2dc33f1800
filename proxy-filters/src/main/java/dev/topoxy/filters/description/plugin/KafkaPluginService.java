package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs a topology description plugin that implements the interface of Kafka 4.4, in the same way as a 4.4 broker.
 *
 * <p>Such a plugin identifies a description by group id and topology epoch. If a group is deleted and created again
 * with different topics, the epoch is the same, so the plugin may return the old group's description. A broker knows
 * whether the plugin's description is current. A proxy cannot know that, because another proxy may have replaced the
 * description.
 *
 * <p>A read therefore returns whatever the plugin has, with two exceptions. The read returns no description while this
 * proxy is storing a new description of the group. It also returns no description if the plugin still has the
 * description that this proxy stored for a topology with different topics.
 */
final class KafkaPluginService extends AbstractDescriptionService {

    /**
     * The error message of a Kafka 4.4 broker whose plugin threw an exception or returned null instead of a future.
     * Clients may compare the text.
     */
    private static final String NO_FUTURE = "Topology description plugin failed.";

    /**
     * How long a group's last push is remembered without heartbeats. After that time, the group may be running only
     * behind other proxies, which may have replaced the description.
     */
    private static final Duration PUSH_EXPIRY = Duration.ofMinutes(5);

    /** The last push of a group through this proxy. The digest is empty until the plugin has stored the description. */
    private record Push(Uuid topologyId, Optional<String> digest) {}

    private final StreamsGroupTopologyDescriptionPlugin plugin;
    private final BoundedMap<String, Push> pushes;

    KafkaPluginService(StreamsGroupTopologyDescriptionPlugin plugin, Parts parts) {
        super(parts);
        this.plugin = plugin;
        this.pushes = new BoundedMap<>(parts.groups(), PUSH_EXPIRY, parts.nanoTime());
    }

    @Override
    public void groupSeen(String groupId) {
        pushes.use(groupId);
    }

    @Override
    PushNeed need(AuthorizableRequestContext context, TopologyVersion topology) {
        return PushNeed.UNKNOWN;
    }

    /**
     * Returns false. A redeployment keeps the topology epoch, and the plugin may rely on one description for each
     * epoch.
     */
    @Override
    public boolean refreshes(RefreshMode mode) {
        return false;
    }

    /**
     * Returns the digest of the stored description. A failed read counts as a missing description, because some plugins
     * only forward descriptions to another system and cannot read them back.
     */
    @Override
    public CompletableFuture<Optional<String>> lookUp(AuthorizableRequestContext context, TopologyVersion topology) {
        return storedDigest(context, topology)
                .exceptionallyCompose(failure -> PluginFailures.wasNotCalled(failure)
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        String groupId = topology.groupId();
        Push before = pushes.get(groupId);
        Push lastStored = before != null && before.digest().isPresent() ? before : null;
        var running = new Push(topology.id(), Optional.empty());
        pushes.put(groupId, running);
        return calls.set(context, groupId, KafkaPluginService::isRejection, () -> set(topology, description))
                .exceptionallyCompose(failure -> {
                    pushes.compute(groupId, last -> running.equals(last) ? lastStored : last);
                    return CompletableFuture.failedFuture(toClientError(failure));
                });
    }

    private @Nullable CompletableFuture<Void> set(
            TopologyVersion topology, StreamsGroupTopologyDescription description) {
        var stored = new Push(topology.id(), Optional.of(DescriptionDigest.of(description)));
        CompletableFuture<Void> future = plugin.setTopology(topology.groupId(), topology.epoch(), description);
        // Record the push even if the plugin finishes after the timeout, because the plugin then has the description.
        return future == null ? null : future.thenRun(() -> pushes.put(topology.groupId(), stored));
    }

    private static boolean isRejection(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof StreamsTopologyDescriptionPermanentFailureException;
    }

    /**
     * Returns the error for the client. As in a broker, the error has the plugin's message. If the plugin threw an
     * exception or returned null instead of a future, the failure is permanent.
     */
    private static PushFailedException toClientError(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        if (isRejection(failure)) {
            return new PushFailedException(PushFailedException.Reason.INVALID, cause.getMessage());
        }
        boolean misused = cause instanceof PluginCallException call
                && (call.reason() == PluginCallException.Reason.RETURNED_NULL
                        || (call.reason() == PluginCallException.Reason.THREW && call.getCause() instanceof Exception));
        return new PushFailedException(PluginFailures.reason(cause), misused ? NO_FUTURE : cause.getMessage(), misused);
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        Push last = pushes.get(topology.groupId());
        if (last != null && last.digest().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return read(context, topology).thenApply(found -> {
            boolean isOfOtherTopics = found != null
                    && last != null
                    && !last.topologyId().equals(topology.id())
                    && last.digest().equals(Optional.of(DescriptionDigest.of(found)));
            return isOfOtherTopics ? null : found;
        });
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
        pushes.remove(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> plugin.deleteTopology(groupId));
    }
}
