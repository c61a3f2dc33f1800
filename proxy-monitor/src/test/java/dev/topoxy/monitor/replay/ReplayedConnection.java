package dev.topoxy.monitor.replay;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.ListenerEndpoint;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.identity.SaslObserver;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.session.FilterChain;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.tap.Tap;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.filters.testkit.TestConnection;
import dev.topoxy.monitor.recording.WireEvent;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A connection at one proxy. Like the relay, it gives each request to the filters of its API, or else to the observers. */
final class ReplayedConnection implements ClientConnection {

    /** All recorded clients ran on one host. At each proxy, a loopback address would mean another one. */
    private static final InetAddress CLIENT_HOST = NetUtil.createInetAddressFromIpAddressString("192.0.2.1");

    private static final FrameSink BROKER = (bytes, last) -> {};

    private static final SaslObserver.RawTokens NO_RAW_TOKENS = new SaslObserver.RawTokens() {
        @Override
        public void start() {}

        @Override
        public void end() {}
    };

    private final ConnectionId id;
    private final Optional<Broker> broker;
    private final Feature model;
    private final RecordedBrokers brokers;
    private final ClientInfo info;
    private final Observers observers;
    private final Map<ApiKeys, FilterChain> chains = new EnumMap<>(ApiKeys.class);

    private final Map<RoundTrip, Tap> taps = new HashMap<>();
    private final Map<RoundTrip, CompletableFuture<ApiMessage>> filtered = new LinkedHashMap<>();

    private Client client;
    private boolean clientSettled;
    private boolean observed;

    ReplayedConnection(WireEvent.Opened opened, Feature model, RecordedBrokers brokers) {
        this.model = model;
        this.brokers = brokers;
        id = new ConnectionId("c" + opened.connection());
        broker = opened.broker() == WireEvent.BOOTSTRAP
                ? Optional.empty()
                : Optional.of(TestConnection.brokerWithId(opened.broker()));
        info = new ClientInfo(
                new InetSocketAddress(CLIENT_HOST, opened.clientPort()),
                ListenerEndpoint.atPort(9092),
                SecurityProtocol.PLAINTEXT,
                KafkaPrincipal.ANONYMOUS);
        client = clientNamed("");
        List<Filter<?, ?>> filters = new ArrayList<>(model.filters(this));
        observers = new Observers(List.of(), HeapShare.unlimited(), this::contextOf);
        filters.addAll(new SaslObserver(info, NO_RAW_TOKENS, observers::loginFailed).filters());
        FilterChain.of(filters, observers).forEach(chain -> chains.put(chain.apiKey(), chain));
    }

    void request(RoundTrip trip) {
        ApiKeys api = trip.api();
        if (!observed && api != ApiKeys.API_VERSIONS) {
            observed = true;
            observers.attach(model.observers(this));
        }
        if (!clientSettled) {
            client = clientNamed(trip.request().header().clientId());
            clientSettled = !trip.opensConnection();
        }
        FilterChain chain = chains.get(api);
        if (chain != null && chain.isInterested() && !chain.isHandledByBroker(RecordedBrokers.APIS)) {
            CompletableFuture<ApiMessage> response = new CompletableFuture<>();
            filtered.put(trip, response);
            var unused = chain.handle(trip.request().body(), new ReplayedCall(trip, response));
        } else {
            relay(trip);
        }
    }

    private void relay(RoundTrip trip) {
        Tap tap = observers.tap(trip.api().id, trip.request().version());
        if (tap != null) {
            tap.before(BROKER).accept(trip.requestFrame(), true);
            taps.put(trip, tap);
        }
    }

    void response(RoundTrip trip) {
        Tap tap = taps.remove(trip);
        CompletableFuture<ApiMessage> awaited = filtered.remove(trip);
        if (tap != null) {
            var unused = tap.startResponse();
            tap.response(trip.responseFrame(), true);
        } else if (awaited != null) {
            awaited.complete(trip.response().orElseThrow().body());
        }
    }

    /** Reports that the proxy could not connect to the broker, or has got no response. */
    void refuse(String reason) {
        model.connectFailed(broker.orElse(TestConnection.brokerWithId(Broker.BOOTSTRAP)), reason);
    }

    void close() {
        taps.values().forEach(Tap::release);
        filtered.values().forEach(response -> response.completeExceptionally(DisconnectException.INSTANCE));
        observers.connectionClosed();
    }

    private Client clientNamed(String clientId) {
        return new Client(clientId, info.address().getAddress(), info.principal());
    }

    private AuthorizableRequestContext contextOf(RequestHeaderData header) {
        return new RequestContext(
                clusterName(),
                info.protocol(),
                info.principal(),
                info.address().getAddress(),
                header.requestApiKey(),
                header.requestApiVersion(),
                Objects.requireNonNullElse(header.clientId(), ""),
                header.correlationId());
    }

    @Override
    public ConnectionId id() {
        return id;
    }

    @Override
    public Client client() {
        return client;
    }

    @Override
    public Optional<Broker> broker() {
        return broker;
    }

    @Override
    public String clusterName() {
        return "main";
    }

    @Override
    public boolean isJavaClient() {
        return true;
    }

    @Override
    public EventExecutor eventLoop() {
        return ImmediateEventExecutor.INSTANCE;
    }

    @Override
    public CompletableFuture<BrokerApis> brokerApis() {
        return CompletableFuture.completedFuture(RecordedBrokers.APIS);
    }

    @Override
    public Optional<BrokerApis> knownBrokerApis() {
        return Optional.of(RecordedBrokers.APIS);
    }

    @Override
    public CompletableFuture<String> clusterId() {
        return CompletableFuture.completedFuture(TestConnection.CLUSTER_ID);
    }

    @SuppressWarnings("unchecked")
    @Override
    public <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion) {
        return brokerApis().thenApply(apis -> (R) brokers.answer(request, (short) newestVersion));
    }

    @Override
    public CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId) {
        var request = new MetadataRequestData()
                .setTopics(
                        List.of(new MetadataRequestTopic().setTopicId(topicId).setName(null)));
        return CompletableFuture.completedFuture(brokers.metadata(request));
    }

    /** The client's request gets its recorded response, at its time. The proxy's own requests are answered at once. */
    private final class ReplayedCall implements Call {

        private final RoundTrip trip;
        private final CompletableFuture<ApiMessage> response;
        private final AuthorizableRequestContext context;

        ReplayedCall(RoundTrip trip, CompletableFuture<ApiMessage> response) {
            this.trip = trip;
            this.response = response;
            context = contextOf(trip.request().header().data());
        }

        @Override
        public short version() {
            return trip.request().version();
        }

        @Override
        public ClientConnection connection() {
            return ReplayedConnection.this;
        }

        @Override
        public AuthorizableRequestContext context() {
            return context;
        }

        @Override
        @SuppressWarnings("unchecked")
        public <R extends ApiMessage> CompletableFuture<R> sendToBroker(ApiMessage request, short version) {
            return (CompletableFuture<R>)
                    (request.apiKey() == trip.api().id
                            ? response
                            : CompletableFuture.completedFuture(brokers.answer(request, version)));
        }

        @Override
        public boolean tryReserve(long bytes) {
            return true;
        }
    }
}
