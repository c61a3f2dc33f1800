package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.description.plugin.PushFailedException;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Records whether each pushed topology description was stored or rejected, for the group's status and for metrics. Each
 * method returns the response for the client.
 */
final class PushOutcomes {

    private final TopologyDescriptionFilters descriptions;

    PushOutcomes(TopologyDescriptionFilters descriptions) {
        this.descriptions = descriptions;
    }

    StreamsGroupTopologyDescriptionUpdateResponseData stored(PushHeader push) {
        descriptions.groups().pushed(push.groupId(), Optional.empty());
        descriptions.listener().pushStored();
        return new StreamsGroupTopologyDescriptionUpdateResponseData();
    }

    /** Records that a member's description is invalid, or that the description store or plugin did not accept it. */
    StreamsGroupTopologyDescriptionUpdateResponseData notStored(PushHeader push, Throwable failure, Call call) {
        showRejection(push, PushErrorMapping.of(failure));
        descriptions.listener().pushFailed(PushFailedException.Reason.of(failure));
        return PushErrorMapping.respond(push, failure, call, descriptions.listener());
    }

    /**
     * Records that a push failed one of the {@code PushChecks}. Any client can send such a push, so the group's status
     * usually does not show the failure. The status does show it if the proxy is waiting for a description and the
     * sender is a member, or if the error is STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.
     */
    StreamsGroupTopologyDescriptionUpdateResponseData failedCheck(PushHeader push, Throwable failure, Call call) {
        ApiError error = PushErrorMapping.of(failure);
        if (Errors.maybeUnwrapException(failure) instanceof PushFailedException) {
            return notStored(push, failure, call);
        }
        boolean isAwaited = descriptions.member(push, call).isPresent()
                && descriptions.groups().isPushOutstanding(push.groupId());
        if (isAwaited || error.is(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED)) {
            showRejection(push, error);
        }
        return PushErrorMapping.respond(push, failure, call, descriptions.listener());
    }

    /** Records the response of a broker that has a plugin of its own. */
    StreamsGroupTopologyDescriptionUpdateResponseData answeredByBroker(
            PushHeader push, StreamsGroupTopologyDescriptionUpdateResponseData response, Call call) {
        ApiError error = new ApiError(response.errorCode(), response.errorMessage());
        if (error.isSuccess()) {
            descriptions.groups().storedByBroker(push.groupId());
            return response;
        }
        descriptions.listener().pushRejected(error.error());
        if (descriptions.member(push, call).isPresent()) {
            showRejection(push, error);
        }
        return response;
    }

    private void showRejection(PushHeader push, ApiError error) {
        descriptions.groups().pushed(push.groupId(), Optional.of(error.messageWithFallback()));
    }
}
