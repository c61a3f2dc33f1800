package dev.topoxy.core.filter;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.log.ConnectionId;
import io.netty.util.concurrent.EventExecutor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A client's connection to the proxy, as filters and observers see it: who the client is, which broker it talks to, and
 * ways to query that broker. They may only use this object on the thread that calls them.
 */
public interface ClientConnection {

    /** Returns the id that identifies this connection in logs. */
    ConnectionId id();

    /** Returns who the client is. After its first request that needs a login, it is always the same object. */
    Client client();

    /**
     * Returns the broker that the connection leads to. Empty for a connection to the bootstrap address. It is known before
     * the first request that only this broker can serve, and then always the same object.
     */
    Optional<Broker> broker();

    /** Returns the configured name of the cluster that the client connected to. */
    String clusterName();

    /**
     * Returns whether the client uses Kafka's Java library. Clients report this in ApiVersions requests, and the proxy
     * does not verify it.
     */
    boolean isJavaClient();

    /** Returns whether the client's latest request is part of a login, which a request of the proxy would break. */
    default boolean isLoggingIn() {
        return false;
    }

    /** Returns the connection's event loop. */
    EventExecutor eventLoop();

    /** Returns the broker's API versions, and requests them from the broker if necessary. */
    CompletableFuture<BrokerApis> brokerApis();

    /** Returns the broker's API versions if they are already known. */
    Optional<BrokerApis> knownBrokerApis();

    /** Returns the id that the cluster reports, and requests it from the broker if no response has contained it yet. */
    CompletableFuture<String> clusterId();

    /**
     * Asks the broker for the name and partitions of a topic, with the client's rights. The client's later requests wait
     * for the response. The future fails if that is not possible now.
     */
    CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId);

    /**
     * Sends any other request like {@link #describeTopic}. The caller limits how often.
     *
     * @param newestVersion the version to use, unless the broker only has older ones
     * @param <R> the response class of the API
     */
    <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion);
}
