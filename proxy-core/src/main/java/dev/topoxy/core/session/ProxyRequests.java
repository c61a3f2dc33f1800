package dev.topoxy.core.session;

import dev.topoxy.core.address.OtherClusterException;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.wire.ApiVersionRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends the proxy's own requests on the connection of a client, and so with that client's login. The broker's API
 * versions and the cluster id are only requested if the responses to the client have not shown them. Runs on the
 * connection's event loop.
 */
final class ProxyRequests {

    /** The first version of Metadata in which brokers find a topic by its id. */
    private static final short METADATA_BY_ID = 12;

    /** A version of Metadata that all brokers since Kafka 1.0 support, and whose response contains the cluster id. */
    private static final short METADATA_OF_ALL_BROKERS = 4;

    /** Maximum size of the response to a topic lookup. This is enough for a topic with thousands of partitions. */
    private static final int MAX_TOPIC_BYTES = 256 * 1024;

    /**
     * Maximum number of topic lookups per period. Lookups are limited because each of them delays the client's
     * requests.
     */
    private static final int MAX_LOOKUPS = 100;

    private static final long LOOKUP_PERIOD_NANOS = 10_000_000_000L;

    /**
     * How long a request of the proxy may have to wait at the broker behind the client's earlier requests. The client's
     * login must stay valid for at least this long.
     */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    private final Session session;
    private final Relay relay;
    private final FilteredConnection connection;

    private @Nullable BrokerApis brokerApis;
    private int lookups;
    private long lookupsSince;

    /**
     * Completes when the client next sends a request that is not a SASL request. Null unless requests of the proxy are
     * waiting for that moment.
     */
    private @Nullable CompletableFuture<Void> nextRequest;

    ProxyRequests(Session session, Relay relay, FilteredConnection connection) {
        this.session = session;
        this.relay = relay;
        this.connection = connection;
    }

    /** Returns the broker's API versions. If they are unknown, the broker is assumed to support all versions. */
    BrokerApis supportedApis() {
        return brokerApis == null ? BrokerApis.ALL_SUPPORTED : brokerApis;
    }

    void setBrokerApis(BrokerApis apis) {
        brokerApis = apis;
    }

    Optional<BrokerApis> knownBrokerApis() {
        return Optional.ofNullable(brokerApis);
    }

    CompletableFuture<BrokerApis> brokerApis() {
        if (brokerApis != null) {
            return CompletableFuture.completedFuture(brokerApis);
        }
        return send(new ApiVersionsRequestData(), (short) 0).thenApply(response -> {
            BrokerApis received = BrokerApis.of((ApiVersionsResponseData) response);
            setBrokerApis(received);
            return received;
        });
    }

    CompletableFuture<String> clusterId() {
        return session.settings()
                .addresses()
                .knownClusterId()
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> learnAddresses().thenApply(metadata -> {
                    String clusterId = metadata.clusterId();
                    if (clusterId == null) {
                        throw new UnsupportedVersionException("The broker does not report a cluster id.");
                    }
                    return clusterId;
                }));
    }

    /**
     * Requests the addresses of the cluster's nodes from the broker, which responds only if it has accepted the client.
     * The future fails if the broker closes the connection instead.
     */
    CompletableFuture<MetadataResponseData> learnAddresses() {
        return brokerApis()
                .thenCompose(apis -> learnAddresses(newestMetadata(apis)
                        .orElseThrow(
                                () -> new UnsupportedVersionException("No common Metadata version with the broker."))));
    }

    /**
     * Asks the broker for its cluster id, ahead of the request that has just arrived. If the broker belongs to a
     * different cluster, the session ends before the response to that request is read.
     */
    void checkCluster() {
        Optional<Short> version = brokerApis == null
                ? session.settings().addresses().knownClusterId().map(known -> METADATA_OF_ALL_BROKERS)
                : newestMetadata(brokerApis).filter(newest -> newest >= METADATA_OF_ALL_BROKERS);
        version.ifPresent(chosen -> {
            var unused = learnAddresses(chosen);
        });
    }

    /** See {@link Session#askForCluster}. */
    CompletableFuture<Void> askForCluster() {
        return whenLoginHolds(() -> learnAddresses(METADATA_OF_ALL_BROKERS)).thenRun(() -> {});
    }

    private static Optional<Short> newestMetadata(BrokerApis apis) {
        return apis.range(ApiKeys.METADATA)
                .flatMap(ApiVersionRange.supported(ApiKeys.METADATA)::intersect)
                .map(ApiVersionRange::max);
    }

    private CompletableFuture<MetadataResponseData> learnAddresses(short version) {
        MetadataRequestData noTopics =
                new MetadataRequestData().setTopics(List.of()).setAllowAutoTopicCreation(false);
        return send(noTopics, version).thenApply(response -> {
            MetadataResponseData metadata = (MetadataResponseData) response;
            try {
                relay.addresses().learn(metadata);
            } catch (OtherClusterException e) {
                session.failed(e, Side.BROKER);
                throw e;
            }
            return metadata;
        });
    }

    CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId) {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(
                        List.of(new MetadataRequestTopic().setTopicId(topicId).setName(null)))
                .setAllowAutoTopicCreation(false);
        return whenLoginHolds(() -> sendIfHarmless(request)).thenApply(MetadataResponseData.class::cast);
    }

    <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion) {
        return whenLoginHolds(() -> brokerApis().thenCompose(apis -> sendAsClient(request, newestVersion, apis)));
    }

    private <R extends ApiMessage> CompletableFuture<R> sendAsClient(
            ApiMessage request, int newestVersion, BrokerApis apis) {
        short version = apis.range(ApiKeys.forId(request.apiKey()))
                .flatMap(ApiVersionRange.of(0, newestVersion)::intersect)
                .orElseThrow(() -> new UnsupportedVersionException("No common version with the broker."))
                .max();
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setClientId(connection.client().id());
        FilterCall call = new FilterCall(session, relay, connection, header);
        return call.<R>sendToBroker(request, version).whenComplete((response, failure) -> call.release());
    }

    /**
     * Sends a request of the proxy from a task of the event loop, once the client's login is valid. A broker closes the
     * connection if it gets a request during a SASL login, or after the login has expired. An idle client only logs in
     * again before its next request, so the proxy's request may have to wait until the client sends a request.
     */
    private <R> CompletableFuture<R> whenLoginHolds(Supplier<CompletableFuture<R>> send) {
        return proofOfLogin()
                .thenComposeAsync(
                        any -> connection.isLoggingIn() || relay.isEnding()
                                ? CompletableFuture.failedFuture(
                                        new IllegalStateException("The connection cannot take a request."))
                                : send.get(),
                        session.eventLoop());
    }

    private CompletableFuture<Void> proofOfLogin() {
        if (relay.isEnding()
                || (!connection.isLoggingIn() && !session.clientInfo().loginExpiresWithin(LONGEST_WAIT))) {
            return CompletableFuture.completedFuture(null);
        }
        if (nextRequest == null) {
            nextRequest = new CompletableFuture<>();
        }
        return nextRequest;
    }

    /** Lets the requests go on that wait for the client's next request, or fail if the connection has ended. */
    void resume() {
        if (nextRequest != null) {
            nextRequest.complete(null);
            nextRequest = null;
        }
    }

    /**
     * Looks up a topic by its id, within the limit for lookups. The broker must be known to support Metadata version
     * 12, because a broker closes the connection if it gets an unknown version.
     */
    private CompletableFuture<ApiMessage> sendIfHarmless(MetadataRequestData request) {
        boolean supported = knownBrokerApis()
                .flatMap(apis -> apis.range(ApiKeys.METADATA))
                .filter(versions -> versions.contains(METADATA_BY_ID))
                .isPresent();
        if (!supported || !tryCountLookup()) {
            return CompletableFuture.failedFuture(new IllegalStateException("The connection cannot take a request."));
        }
        return relay.send(request, METADATA_BY_ID, "", frameBytes -> frameBytes <= MAX_TOPIC_BYTES);
    }

    private boolean tryCountLookup() {
        long now = System.nanoTime();
        if (lookups == 0 || now - lookupsSince > LOOKUP_PERIOD_NANOS) {
            lookups = 0;
            lookupsSince = now;
        }
        return ++lookups <= MAX_LOOKUPS;
    }

    /**
     * Sends a request without a limit for the size of the response. Only use this method if no client can influence
     * that size.
     */
    private CompletableFuture<ApiMessage> send(ApiMessage request, short version) {
        return relay.send(request, version, "", frameBytes -> true);
    }
}
