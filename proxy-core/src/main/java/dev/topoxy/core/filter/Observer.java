package dev.topoxy.core.filter;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Watches what a client and its broker exchange for one API. An API can have any number of observers.
 *
 * <p>An observer cannot change, hold back or fail anything. It gets copies, from memory that is reserved for observers,
 * and its exceptions are logged and counted. In return, it may miss an exchange: one that is invalid or does not fit into that
 * memory, or whose version kafka-clients does not know. {@link Feature#observedApis} keeps clients from newer versions.
 *
 * <p>All methods are called on the connection's event loop, and must return at once. Behind a {@link Recorder}, they are
 * called later, by the thread that applies its {@link TrafficBacklog}.
 */
public sealed interface Observer permits MessageObserver, FieldObserver, LoginObserver {
    /** Returns the API that this observer watches. */
    ApiKeys apiKey();

    /** Returns whether to watch a request that has just started. An exchange that nobody watches costs nothing. */
    default boolean isInterested() {
        return true;
    }

    /** Called once, when the connection has ended. Requests without a response get none. */
    default void connectionClosed() {}
}
