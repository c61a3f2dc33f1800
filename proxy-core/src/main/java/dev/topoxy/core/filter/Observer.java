package dev.topoxy.core.filter;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Watches the requests and responses of one API on a client's connection. An API can have any number of observers.
 *
 * <p>An observer cannot change or delay a request, or make it fail. Any copies that the observer needs come from memory
 * that is reserved for observers. Exceptions that an observer throws are only logged and counted.
 *
 * <p>An observer may miss a request and its response. This happens if they are invalid, if they do not fit into the
 * reserved memory, or if kafka-clients does not know their version. To keep clients from using such newer versions,
 * list the API in {@link Feature#observedApis}.
 *
 * <p>All methods are called on the connection's event loop, and must return at once. This does not apply to an observer
 * that gets its traffic from a {@code Recorder}. The recorder queues copies of the traffic in a {@code TrafficBacklog},
 * and another thread calls the observer later.
 */
public sealed interface Observer permits MessageObserver, FieldObserver, LoginObserver {
    /** Returns the API that this observer watches. */
    ApiKeys apiKey();

    /**
     * Returns whether to watch a request that has just started. If no observer is interested, the request is neither
     * parsed nor copied for observers.
     */
    default boolean isInterested() {
        return true;
    }

    /**
     * Called once, when the connection has ended. Requests that are still waiting for a response will never get one.
     */
    default void connectionClosed() {}
}
