package dev.topoxy.core.filter;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The context of a request that a {@link Filter} handles. All methods except {@link #context()} must be called on the
 * connection's event loop.
 */
public interface Call {

    /** Returns the API version of the request and its response. */
    short version();

    /** Returns the connection that the request arrived on. */
    ClientConnection connection();

    /** Returns the client's identity, for plugins and logs. Immutable. */
    AuthorizableRequestContext context();

    /**
     * Sends a request to the broker over the client's broker connection, so that the client's permissions apply. The
     * client's later requests wait until the response has arrived.
     *
     * @param request a request of any API
     * @param version a version that the broker supports, see {@link ClientConnection#brokerApis()}
     * @param <R> the response class of the API
     * @return the response, completed on the event loop; fails with
     *     {@link org.apache.kafka.common.errors.DisconnectException} if the connection ends first
     */
    <R extends ApiMessage> CompletableFuture<R> sendToBroker(ApiMessage request, short version);

    /**
     * Sends a request about several groups when the filter is going to add data to the response. Otherwise like
     * {@link #sendToBroker}.
     *
     * @return the response; fails with {@link org.apache.kafka.common.errors.CoordinatorLoadInProgressException} if it
     *     would leave too little memory for that data, and the filter should send a request about fewer groups
     */
    <R extends ApiMessage> CompletableFuture<R> sendBatchToBroker(ApiMessage request, short version);
}
