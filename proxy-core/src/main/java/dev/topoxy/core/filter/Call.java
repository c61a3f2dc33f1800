package dev.topoxy.core.filter;

import dev.topoxy.core.wire.ApiVersionRange;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * The context of a request that a {@link Filter} handles. All methods except {@link #context} and {@link #tryReserve}
 * must be called on the connection's event loop.
 */
public interface Call {

    /** Returns the API version of the request and its response. */
    short version();

    /** Returns the connection that the request arrived on. */
    ClientConnection connection();

    /** Returns the client's identity, for plugins and logs. Immutable. */
    AuthorizableRequestContext context();

    /**
     * Passes a request of this call's API to the next filter. The last filter passes the request to the broker. The
     * request is sent in the version that the client used, or in the broker's newest version if the broker does not
     * support the client's. A filter may call this method once, several times, or not at all.
     *
     * @param <R> the response class of the API
     * @return the response, completed on the event loop; fails with the same exceptions as {@link #sendToBroker}
     */
    default <R extends ApiMessage> CompletableFuture<R> proceed(ApiMessage request) {
        short newest = connection()
                .knownBrokerApis()
                .flatMap(broker -> broker.range(ApiKeys.forId(request.apiKey())))
                .map(ApiVersionRange::max)
                .orElse(version());
        return sendToBroker(request, (short) Math.min(version(), newest));
    }

    /**
     * Returns a future with the same result that completes on the connection's event loop. This is how a filter
     * continues after work on another thread, such as a call to a plugin.
     */
    default <T extends @Nullable Object> CompletableFuture<T> onEventLoop(CompletableFuture<T> work) {
        if (work.isDone()) {
            return work;
        }
        EventExecutor eventLoop = connection().eventLoop();
        return work.whenCompleteAsync((result, failure) -> {}, task -> {
            if (eventLoop.inEventLoop()) {
                task.run();
            } else {
                eventLoop.execute(task);
            }
        });
    }

    /**
     * Answers a request with a response that the filter has created, without asking the broker. Each
     * {@code MessageObserver} of the API sees the response as if the broker had sent it.
     */
    default <R extends ApiMessage> CompletableFuture<R> respond(ApiMessage request, R response) {
        return CompletableFuture.completedFuture(response);
    }

    /**
     * Sends a request to the broker over the client's broker connection, so that the client's permissions apply. The
     * client's later requests wait until the response has arrived. Other filters and observers see neither the request
     * nor the response.
     *
     * @param request a request of any API
     * @param version a version that the broker supports, see {@link ClientConnection#brokerApis()}
     * @param <R> the response class of the API
     * @return the response, completed on the event loop; fails with
     *     {@link org.apache.kafka.common.errors.DisconnectException} if the connection ends first, and with
     *     {@link org.apache.kafka.common.errors.CoordinatorLoadInProgressException} if the response does not fit into
     *     the heap
     */
    <R extends ApiMessage> CompletableFuture<R> sendToBroker(ApiMessage request, short version);

    /**
     * Reserves heap for something large that the filter holds until the response is sent, such as a stored topology
     * description. The request and the broker's responses are already accounted for. Returns false if too little heap
     * is free, or if the client is throttled.
     */
    boolean tryReserve(long bytes);
}
