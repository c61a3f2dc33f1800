package dev.topoxy.core.event;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Receives the events of one cluster's connections. Several event loops call the listener concurrently, and they call
 * some methods twice per frame. Implementations must therefore only count. They must not block, allocate, log or throw.
 * The API key may be any number that a client sends; no other argument is controlled by a peer.
 */
public interface RelayListener {

    /** Ignores all events. */
    RelayListener NONE = new RelayListener() {};

    /** A client connection was accepted. {@link #connectionClosed} follows exactly once. */
    default void connectionOpened() {}

    default void connectionClosed(CloseReason.Kind reason) {}

    /** A connection was closed before {@link #connectionOpened}, by a connection limit or during its handshake. */
    default void connectionRejected(CloseReason.Kind reason) {}

    /**
     * A connection to a broker was established.
     *
     * @param nanos time since the client's first byte, including failed attempts
     */
    default void brokerConnected(long nanos) {}

    /** Connecting to a broker failed, at any step from name resolution to login. Another address may be tried next. */
    default void brokerConnectFailed() {}

    /** Reading from one side was paused. {@link #readingResumed} with the same reason follows exactly once. */
    default void readingPaused(Side side, PauseReason reason) {}

    default void readingResumed(Side side, PauseReason reason) {}

    /**
     * The first bytes of a request arrived.
     *
     * @param apiKey the API key that the client has sent, which may not belong to any API
     */
    default void requestReceived(short apiKey) {}

    /**
     * A response was completely written to the client. Not called for requests without a response, which are Produce
     * requests with {@code acks=0}.
     *
     * @param nanos time since the first byte of the request, or since its last byte if a filter handles it
     */
    default void responseSent(short apiKey, long nanos) {}

    /**
     * A filter completed a request.
     *
     * @param nanos time since the filter received the request, including the time it waited for the broker
     * @param failed whether the filter failed, so that the client received an error response
     */
    default void filterCompleted(ApiKeys api, long nanos, boolean failed) {}

    /**
     * A request must wait before it is decoded, because other requests have used up the memory for decoded requests.
     */
    default void decodingDelayed() {}

    /**
     * A request is too large for the memory for decoded requests. The filter only receives the beginning of the
     * request.
     */
    default void decodingRejected() {}

    /**
     * Bytes were received from one side, counted after TLS decryption. Called once per read event, and when the
     * connection ends.
     */
    default void received(Side side, long bytes) {}
}
