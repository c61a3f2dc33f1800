package dev.topoxy.monitor.observe.query;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * A minimal blocking Kafka client that sends one request at a time to a given broker. Topoxy uses it to discover the
 * applications that use no proxy. Not thread-safe.
 */
public interface Brokers extends AutoCloseable {

    /** Creates clients. Two connectors that are equal connect to the same brokers, with the same permissions. */
    interface Connector {

        /** Creates a client. Each call reads the credentials and resolves the addresses again. */
        Brokers open(int maxResponseBytes);

        boolean hasCredentials();

        /** Finds out in the background whether brokers that no longer respond have moved, for a later client. */
        default void searchForBrokers() {}
    }

    /** Returns the addresses at which the brokers can be found. */
    List<Node> bootstrapServers();

    /**
     * Sends a request, and blocks until the response has arrived.
     *
     * @throws IOException if the broker does not respond in time, or its response is too large
     * @throws org.apache.kafka.common.KafkaException if the broker rejects the login, or does not support the request
     */
    <R extends ApiMessage> R ask(Node broker, AbstractRequest.Builder<?> request, Class<R> type) throws IOException;

    @Override
    void close();
}
