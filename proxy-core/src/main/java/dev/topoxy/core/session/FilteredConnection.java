package dev.topoxy.core.session;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.PortReport;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.identity.SaslObserver;
import dev.topoxy.core.identity.SaslRejection;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.wire.FrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ClientConnection} of one client. This class holds the connection's filters, which can change or answer
 * requests, and its observers, which only watch. It gives both of them information about the client and the broker, and
 * passes their queries to {@link ProxyRequests}. Runs on the connection's event loop.
 */
final class FilteredConnection implements ClientConnection {

    /** The name that Kafka's Java client reports, in all versions. */
    private static final String JAVA_CLIENT = "apache-kafka-java";

    private static final int MAX_VERSION_LENGTH = 32;

    private final Relay relay;
    private final Session session;
    private final SessionSettings settings;
    private final DecodeBudget.Account decodeAccount;
    private final Observers observers;
    private final SaslObserver sasl;
    private final ProxyRequests proxyRequests;

    private final List<FilterChain> chains;

    /** The API key of each chain, so that relayed requests pass without a call to a filter. */
    private final int[] apiKeys;

    private String clientId = "";
    private boolean clientIdSettled;
    private @Nullable Client client;
    private Optional<Broker> broker = Optional.empty();
    private boolean observed;
    private boolean loggingIn;
    private boolean javaClient;
    private boolean ping;
    private String softwareVersion = "";
    private boolean saslStarted;
    private boolean loginVerified;
    private int pendingRequests;
    private @Nullable FilteredRequest waiting;

    /** Creates the filters of a connection. The filters can send requests to the broker immediately. */
    FilteredConnection(Session session, Relay relay) {
        this.session = session;
        this.relay = relay;
        settings = session.settings();
        proxyRequests = new ProxyRequests(session, relay, this);
        decodeAccount = settings.decodeBudget().newAccount();
        List<Filter<?, ?>> filters = new ArrayList<>(settings.features().filters(this));
        observers = new Observers(List.of(), settings.observerMemory(), this::contextOf);
        sasl = new SaslObserver(session.clientInfo(), new RawSaslTokens(relay), this::loginFailed);
        filters.addAll(
                settings.connector().logsIn()
                        ? new SaslRejection(session.reporter()::unexpectedLogin).filters()
                        : sasl.filters());
        filters.add(new ApiVersionsFilter(relay, this, settings));
        chains = FilterChain.of(filters, observers);
        apiKeys = chains.stream().mapToInt(chain -> chain.apiKey().id).toArray();
    }

    private void loginFailed(Optional<String> claimedUser, Errors error, String message) {
        observers.loginFailed(claimedUser, error, message);
        session.reporter().loginRejected(relay.diagnostics(), sasl.mechanism(), error, message);
    }

    List<FilterChain> chains() {
        return chains;
    }

    ProxyRequests proxyRequests() {
        return proxyRequests;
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
            proxyRequests.resume();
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
                return !filter.isInterested() || filter.isHandledByBroker(proxyRequests.supportedApis())
                        ? null
                        : filter;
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

    Optional<String> mechanismWithoutToken() {
        return sasl.awaitsFirstToken() ? Optional.of(sasl.mechanism()) : Optional.empty();
    }

    boolean hasStartedSasl() {
        return saslStarted;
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
        return proxyRequests.learnAddresses().handle((metadata, failure) -> {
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
        proxyRequests.resume();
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
    public String softwareVersion() {
        return softwareVersion;
    }

    @Override
    public boolean isLoggingIn() {
        return loggingIn;
    }

    @Override
    public EventLoop eventLoop() {
        return session.eventLoop();
    }

    /** Returns whether the client says that it is {@code topoxy ping}. */
    boolean isPing() {
        return ping;
    }

    /** Sets the name and version of the client's library, as reported by the client. */
    void setClientSoftware(String name, String version) {
        javaClient = name.equals(JAVA_CLIENT);
        ping = name.equals(PortReport.CLIENT_SOFTWARE);
        // Thousands of connections share a few versions.
        softwareVersion = version.substring(0, Math.min(version.length(), MAX_VERSION_LENGTH))
                .intern();
    }

    @Override
    public Optional<BrokerApis> knownBrokerApis() {
        return proxyRequests.knownBrokerApis();
    }

    @Override
    public CompletableFuture<BrokerApis> brokerApis() {
        return proxyRequests.brokerApis();
    }

    @Override
    public CompletableFuture<String> clusterId() {
        return proxyRequests.clusterId();
    }

    @Override
    public CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId) {
        return proxyRequests.describeTopic(topicId);
    }

    @Override
    public <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion) {
        return proxyRequests.ask(request, newestVersion);
    }
}
