package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Builds the error response for a client whose topology description was not accepted, and logs and counts the failure.
 * A Kafka {@code ApiException} keeps its error code, and any other exception becomes
 * STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.
 *
 * <p>The exceptions of a plugin have already been converted to STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED when they
 * arrive here. Only an {@code InvalidRequestException} from a plugin with the interface of KIP-1331 arrives unchanged.
 */
final class PushErrorMapping {
    private static final ClientWarnings LOG = new ClientWarnings(DescriptionUpdateFilter.class);

    private PushErrorMapping() {}

    static ApiError of(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        return cause instanceof ApiException
                ? ApiError.fromThrowable(cause)
                : new ApiError(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, "Internal error. See the proxy log.");
    }

    static StreamsGroupTopologyDescriptionUpdateResponseData respond(
            PushHeader push, Throwable failure, Call call, PushListener listener) {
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
