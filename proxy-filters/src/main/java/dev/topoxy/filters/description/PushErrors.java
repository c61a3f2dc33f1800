package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Turns failed pushes into responses, and reports them. */
final class PushErrors {
    private static final ClientWarnings LOG = new ClientWarnings(DescriptionUpdateFilter.class);

    private PushErrors() {}

    static ApiError of(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        return cause instanceof ApiException
                ? ApiError.fromThrowable(cause)
                : new ApiError(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, "Internal error. See the proxy log.");
    }

    static StreamsGroupTopologyDescriptionUpdateResponseData respond(
            PushHeader push, Throwable failure, Call call, TopologyListener listener) {
        ApiError error = of(failure);
        LOG.warn(
                call,
                () -> "Topology description " + push + " was rejected with " + error.error() + ": "
                        + LogText.quoted(String.valueOf(
                                Errors.maybeUnwrapException(failure).getMessage())));
        listener.pushRejected(error.error());
        return new StreamsGroupTopologyDescriptionUpdateResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
