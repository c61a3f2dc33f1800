package dev.topoxy.core.filter;

import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Watches each request of an API together with its response, both fully decoded. Use this kind of observer for APIs
 * whose messages are small, such as heartbeats.
 *
 * <p>If the API also has filters, the observer sees what the broker sees: the request after all filters have changed
 * it, and the response before any filter has changed it.
 *
 * @param <Q> the request's message class in kafka-clients
 * @param <R> the response's message class
 */
public non-sealed interface MessageObserver<Q extends ApiMessage, R extends ApiMessage> extends Observer {
    /**
     * Called when the broker has responded, before the client receives the response. Other observers get the same
     * objects.
     *
     * @param client the sender, and the API version that it has used
     */
    void observe(Q request, R response, AuthorizableRequestContext client);

    /** The method {@link #observe} alone, for use as a lambda. */
    @FunctionalInterface
    interface Action<Q, R> {
        void observe(Q request, R response, AuthorizableRequestContext client);
    }

    /** Returns an observer that passes each request of an API and its response to an action. */
    static <Q extends ApiMessage, R extends ApiMessage> MessageObserver<Q, R> of(ApiKeys api, BiConsumer<Q, R> action) {
        return of(api, () -> true, (request, response, client) -> action.accept(request, response));
    }

    /** Returns an observer for the requests of an API that start while a condition holds. */
    static <Q extends ApiMessage, R extends ApiMessage> MessageObserver<Q, R> of(
            ApiKeys api, BooleanSupplier isInterested, Action<Q, R> action) {
        return new MessageObserver<>() {
            @Override
            public ApiKeys apiKey() {
                return api;
            }

            @Override
            public boolean isInterested() {
                return isInterested.getAsBoolean();
            }

            @Override
            public void observe(Q request, R response, AuthorizableRequestContext client) {
                action.observe(request, response, client);
            }
        };
    }

    /** Like {@link #of(ApiKeys, BiConsumer)}, for an action that also needs the sender. */
    static <Q extends ApiMessage, R extends ApiMessage> MessageObserver<Q, R> of(ApiKeys api, Action<Q, R> action) {
        return of(api, () -> true, action);
    }
}
