package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.description.PushRequests.Purpose;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.jspecify.annotations.Nullable;

/**
 * Passes a checked push to the store or plugin. The package {@code plugin} runs the call on a separate thread, with a
 * time limit.
 */
final class PushPluginCall {

    private final TopologyDescriptionFilters cluster;

    PushPluginCall(TopologyDescriptionFilters cluster) {
        this.cluster = cluster;
    }

    /** Stores a description. It replaces the stored one only if it was requested for that purpose. */
    CompletableFuture<Void> store(
            PushHeader push, TopologyVersion topology, StreamsGroupTopologyDescription description, Call call) {
        MemberContext context = new MemberContext(call.context(), push.memberId(), topology);
        PushRequests requests = cluster.pushRequests();
        Purpose purpose = requests.received(
                push.groupId(), cluster.member(push, call).flatMap(AcceptedMembers.Standing::instance));
        CompletableFuture<Void> stored = purpose == Purpose.MISSING
                ? cluster.service().setTopology(context, topology, description)
                : cluster.service().refreshTopology(context, topology, description);
        return stored.whenComplete((done, failure) -> requests.ended(push.groupId(), purpose, mayPassLater(failure)))
                .thenRun(() -> cluster.stored(topology, description));
    }

    /** Returns whether a push has failed, but the plugin may accept the same description later. */
    private static boolean mayPassLater(@Nullable Throwable failure) {
        if (failure == null) {
            return false;
        }
        Throwable cause = Errors.maybeUnwrapException(failure);
        return !(cause instanceof InvalidRequestException
                || cause.getCause() instanceof TopologyDescriptionTooLargeException);
    }
}
