package dev.topoxy.core.session;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.OtherClusterException;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.FilterChain;
import dev.topoxy.core.filter.Observers;
import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.identity.SaslObserver;
import dev.topoxy.core.identity.SaslRejection;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.core.wire.FrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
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
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ClientConnection} of one client. This class holds the connection's filters, which can change or answer
 * requests, and its observers, which only watch. It gives both of them information about the client and the broker. The
 * broker's API versions and the cluster id are taken from the responses to the client's requests. If the client has not
 * asked for them, the proxy asks the broker on demand. Runs on the connection's event loop.
 */
final class FilteredConnection implements ClientConnection {

    /** The name that Kafka's Java client reports, in all versions. */
    private static final String JAVA_CLIENT = "apache-kafka-java";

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

    private final Relay relay;
    private final Session session;
    private final SessionSettings settings;
    private final DecodeBudget.Account decodeAccount;
    private final Observers observers;

    private final List<FilterChain> chains;

    /** The API key of each chain, so that relayed requests pass without a call to a filter. */
    private final int[] apiKeys;

    private @Nullable BrokerApis brokerApis;
    private String clientId = "";
    private boolean clientIdSettled;
    private @Nullable Client client;
    private Optional<Broker> broker = Optional.empty();
    private boolean observed;
    private boolean loggingIn;
    private boolean javaClient;
    private boolean saslStarted;
    private boolean loginVerified;
    private int pendingRequests;
    private int lookups;
    private long lookupsSince;
    private @Nullable FilteredRequest waiting;

    /**
     * Completes when the client next sends a request that is not a SASL request. Null unless requests of the proxy are
     * waiting for that moment.
     */
    private @Nullable CompletableFuture<Void> nextRequest;

    /** Creates the filters of a connection. The filters can send requests to the broker immediately. */
    FilteredConnection(Session session, Relay relay) {
        this.session = session;
        this.relay = relay;
        settings = session.settings();
        decodeAccount = settings.decodeBudget().newAccount();
        List<Filter<?, ?>> filters = new ArrayList<>(settings.features().filters(this));
        observers = new Observers(List.of(), settings.observerMemory(), this::contextOf);
        filters.addAll(
                settings.connector().logsIn()
                        ? new SaslRejection().filters()
                        : new SaslObserver(session.clientInfo(), new RawSaslTokens(relay), observers::loginFailed)
                                .filters());
        filters.add(new ApiVersionsFilter(relay, this, settings.features()));
        chains = FilterChain.of(filters, observers);
        apiKeys = chains.stream().mapToInt(chain -> chain.apiKey().id).toArray();
    }

    List<FilterChain> chains() {
        return chains;
    }

    Observers observers() {
        return observers;
    }

    /**
     * Called when the first bytes of a request have arrived, starting at the given index. Attaches the observers if
     * necessary, and reads the client id.
     */
    void requestArrived(short apiKey, ByteBuf bytes, int index) {
        if (!observed && apiKey != ApiKeys.API_VERSIONS.id) {
            // Health checks and idle connections never get this far, and need no memory for observers.
            observed = true;
            observers.attach(settings.features().observers(this));
        }
        loggingIn = apiKey == ApiKeys.SASL_HANDSHAKE.id || apiKey == ApiKeys.SASL_AUTHENTICATE.id;
        if (!loggingIn) {
            resumeProxyRequests();
        }
        int text = index + FrameDecoder.REQUEST_HEADER_BYTES + Short.BYTES;
        if (!clientIdSettled && text <= bytes.writerIndex()) {
            int length = Math.max(0, Math.min(bytes.getShort(text - Short.BYTES), Client.MAX_ID_LENGTH));
            // If the client id has not arrived completely, skip it. A later request has the id too.
            if (text + length <= bytes.writerIndex()) {
                clientId = length == 0 ? clientId : bytes.toString(text, length, StandardCharsets.UTF_8);
                client = null;
                // Another proxy in front of this one may send the ApiVersions and SASL requests with its own client id.
                // Only the id in the first request of any other API is final.
                clientIdSettled = !loggingIn && apiKey != ApiKeys.API_VERSIONS.id;
            }
        }
    }

    /** Returns the filter for an API, or null if the API's requests are relayed. */
    @Nullable
    Filter<?, ?> filterFor(short apiKey) {
        for (int i = 0; i < apiKeys.length; i++) {
            if (apiKeys[i] == apiKey) {
                Filter<?, ?> filter = chains.get(i);
                return !filter.isInterested() || filter.isHandledByBroker(supportedApis()) ? null : filter;
            }
        }
        return null;
    }

    /** Returns the account that tracks how much heap this connection's decoded requests use. */
    DecodeBudget.Account decodeAccount() {
        return decodeAccount;
    }

    /** Returns whether the client may start work that needs this much heap now. */
    boolean passesThrottle(long heapBytes) {
        ClientInfo client = session.clientInfo();
        return settings.decodeBudget()
                .throttle()
                .tryAcquire(client.principal(), client.address().getAddress(), heapBytes);
    }

    void requestStarted(ApiKeys api) {
        pendingRequests++;
        saslStarted = saslStarted || api == ApiKeys.SASL_HANDSHAKE;
    }

    /**
     * Returns whether the client is known to have logged in, or to need no login. After a SASL handshake, a response
     * alone does not prove a login, because a broker that is still waiting for the login answers any API with an error
     * before it closes the connection.
     */
    boolean isLoggedIn() {
        return loginVerified || settings.connector().logsIn() || (relay.hasAcceptedClient() && !saslStarted);
    }

    /**
     * Checks the client's login by asking the broker for metadata, which requires a login. The future completes with
     * whether the broker has returned the metadata.
     */
    CompletableFuture<Boolean> verifyLogin() {
        return learnAddresses().handle((metadata, failure) -> {
            loginVerified = failure == null
                    && (metadata.clusterId() != null || !metadata.brokers().isEmpty());
            return loginVerified;
        });
    }

    void requestCompleted() {
        pendingRequests--;
    }

    /** Returns whether no filter is handling a request. */
    boolean isIdle() {
        return pendingRequests == 0;
    }

    /**
     * Sets the request that waits for heap, or null when that request no longer waits. The client's later requests wait
     * behind it.
     */
    void setWaiting(@Nullable FilteredRequest request) {
        waiting = request;
    }

    boolean isWaitingForHeap() {
        return waiting != null;
    }

    /** Drops the waiting request, if there is one. Called when the connection has ended. */
    void release() {
        resumeProxyRequests();
        if (waiting != null) {
            waiting.drop();
            waiting = null;
        }
    }

    /** Returns the context of a request, for authorizers and plugins. */
    AuthorizableRequestContext contextOf(RequestHeaderData header) {
        return new RequestContext(
                clusterName(),
                session.clientInfo().protocol(),
                session.clientInfo().principal(),
                session.clientInfo().address().getAddress(),
                header.requestApiKey(),
                header.requestApiVersion(),
                // With KIP-1313, only the first request of a connection has the client id.
                header.clientId() == null ? clientId : header.clientId(),
                header.correlationId());
    }

    @Override
    public ConnectionId id() {
        return session.id();
    }

    @Override
    public Client client() {
        ClientInfo info = session.clientInfo();
        if (client == null || !client.principal().equals(info.principal())) {
            client = new Client(clientId, info.address().getAddress(), info.principal());
        }
        return client;
    }

    @Override
    public Optional<Broker> broker() {
        if (broker.isEmpty()) {
            broker = settings.addresses()
                    .brokerAt(session.endpoint())
                    .filter(known -> known.address().sameAs(relay.brokerAddress()));
        }
        return broker;
    }

    @Override
    public String clusterName() {
        return settings.clusterName();
    }

    @Override
    public boolean isJavaClient() {
        return javaClient;
    }

    @Override
    public boolean isLoggingIn() {
        return loggingIn;
    }

    @Override
    public EventLoop eventLoop() {
        return session.eventLoop();
    }

    /** Sets the name of the client's library, as reported by the client. */
    void setClientSoftware(String name) {
        javaClient = name.equals(JAVA_CLIENT);
    }

    void setBrokerApis(BrokerApis apis) {
        brokerApis = apis;
    }

    /** Returns the broker's API versions. If they are unknown, the broker is assumed to support all versions. */
    BrokerApis supportedApis() {
        return brokerApis == null ? BrokerApis.ALL_SUPPORTED : brokerApis;
    }

    @Override
    public Optional<BrokerApis> knownBrokerApis() {
        return Optional.ofNullable(brokerApis);
    }

    @Override
    public CompletableFuture<BrokerApis> brokerApis() {
        if (brokerApis != null) {
            return CompletableFuture.completedFuture(brokerApis);
        }
        return send(new ApiVersionsRequestData(), (short) 0).thenApply(response -> {
            BrokerApis received = BrokerApis.of((ApiVersionsResponseData) response);
            setBrokerApis(received);
            return received;
        });
    }

    @Override
    public CompletableFuture<String> clusterId() {
        return settings.addresses()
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
                ? settings.addresses().knownClusterId().map(known -> METADATA_OF_ALL_BROKERS)
                : newestMetadata(brokerApis).filter(newest -> newest >= METADATA_OF_ALL_BROKERS);
        version.ifPresent(chosen -> {
            var unused = learnAddresses(chosen);
        });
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

    @Override
    public CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId) {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(
                        List.of(new MetadataRequestTopic().setTopicId(topicId).setName(null)))
                .setAllowAutoTopicCreation(false);
        return whenLoginHolds(() -> sendIfHarmless(request)).thenApply(MetadataResponseData.class::cast);
    }

    @Override
    public <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion) {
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
                .setClientId(clientId);
        FilterCall call = new FilterCall(session, relay, this, header);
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
                        any -> loggingIn || relay.isEnding()
                                ? CompletableFuture.failedFuture(
                                        new IllegalStateException("The connection cannot take a request."))
                                : send.get(),
                        eventLoop());
    }

    private CompletableFuture<Void> proofOfLogin() {
        if (relay.isEnding() || (!loggingIn && !session.clientInfo().loginExpiresWithin(LONGEST_WAIT))) {
            return CompletableFuture.completedFuture(null);
        }
        if (nextRequest == null) {
            nextRequest = new CompletableFuture<>();
        }
        return nextRequest;
    }

    private void resumeProxyRequests() {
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
