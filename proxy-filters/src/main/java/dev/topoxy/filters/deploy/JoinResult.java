package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The broker's response to the heartbeat with which a member joins a streams group, and whether it is a rejection that
 * a deployment can overcome.
 *
 * @param isRejected whether the member can only join after the running version has left, because that has another
 *     topology or uses the classic protocol
 */
record JoinResult(StreamsGroupHeartbeatResponseData response, boolean isRejected) {

    /**
     * The broker's message for a changed topology. Other invalid requests have the same error code. Brokers that
     * support changes will not send this message, so their groups will never be reset.
     */
    private static final String REJECTION = "Topology updates are not supported yet.";

    /** Sends a join. If the group is of another type, asks the broker whether its members are classic consumers. */
    static CompletableFuture<JoinResult> send(StreamsGroupHeartbeatRequestData join, Call call) {
        return sendOnce(join, call)
                .thenCompose(first -> !hasOtherType(first.response)
                        ? CompletableFuture.completedFuture(first)
                        : GroupQueries.describeClassic(call, join.groupId())
                                .thenCompose(classic -> classic.isPresent()
                                        ? CompletableFuture.completedFuture(new JoinResult(first.response, true))
                                        // Another instance may have changed the type since.
                                        : sendOnce(join, call)));
    }

    private static CompletableFuture<JoinResult> sendOnce(StreamsGroupHeartbeatRequestData join, Call call) {
        return call.<StreamsGroupHeartbeatResponseData>proceed(join)
                .thenApply(response -> new JoinResult(response, hasOtherTopology(response)));
    }

    /** Returns whether the response to a join says that the group has a different topology. */
    static boolean hasOtherTopology(StreamsGroupHeartbeatResponseData response) {
        return response.errorCode() == Errors.INVALID_REQUEST.code() && REJECTION.equals(response.errorMessage());
    }

    /** A join creates a missing group, and converts an empty classic one. So this error means another type of group. */
    static boolean hasOtherType(StreamsGroupHeartbeatResponseData response) {
        return response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code();
    }
}
