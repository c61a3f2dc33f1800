package dev.topoxy.core.filter;

import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Gets whole requests with their responses, for APIs whose messages are small. If the API has filters, it gets what the
 * last of them has passed to the broker, and what the broker has returned.
 *
 * @param <Q> the request's message class in kafka-clients
 * @param <R> the response's message class
 */
public non-sealed interface MessageObserver<Q extends ApiMessage, R extends ApiMessage> extends Observer {
    /**
     * Called when the broker has responded, before the client has the response. Other observers get the same objects.
     *
     * @param client the sender, and the API version that it has used
     */
    void observe(Q request, R response, AuthorizableRequestContext client);

    /** Returns an observer that passes each request of an API and its response to an action. */
    static <Q extends ApiMessage, R extends ApiMessage> MessageObserver<Q, R> of(ApiKeys api, BiConsumer<Q, R> action) {
        return new MessageObserver<>() {
            @Override
            public ApiKeys apiKey() {
                return api;
            }

            @Override
            public void observe(Q request, R response, AuthorizableRequestContext client) {
                action.accept(request, response);
            }
        };
    }
}
