package dev.topoxy.tools.jmh;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.session.FilterChain;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.group.StreamsGroups;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A connection to a simulated Kafka 4.3 broker with fixed responses. */
final class StubConnection implements ClientConnection, Call, AuthorizableRequestContext {

    private final BrokerApis apis = new BrokerApis(Map.of(
            ApiKeys.STREAMS_GROUP_HEARTBEAT.id, ApiVersionRange.of(0, 0),
            ApiKeys.STREAMS_GROUP_DESCRIBE.id, ApiVersionRange.of(0, 0),
            ApiKeys.DESCRIBE_GROUPS.id, ApiVersionRange.of(0, 6)));

    static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";

    private static final Optional<Broker> BROKER = Optional.of(new Broker(1, new HostPort("kafka-1", 9092)));

    ApiMessage response;

    StubConnection(ApiMessage response) {
        this.response = response;
    }

    @Override
    public ConnectionId id() {
        return new ConnectionId("c1");
    }

    @Override
    public Client client() {
        return new Client(clientId(), clientAddress(), principal());
    }

    @Override
    public <R extends ApiMessage> CompletableFuture<R> ask(ApiMessage request, int newestVersion) {
        return sendToBroker(request, (short) newestVersion);
    }

    @Override
    public CompletableFuture<MetadataResponseData> describeTopic(Uuid topicId) {
        return CompletableFuture.completedFuture(new MetadataResponseData());
    }

    @Override
    public Optional<Broker> broker() {
        return BROKER;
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
        return CompletableFuture.completedFuture(apis);
    }

    @Override
    public Optional<BrokerApis> knownBrokerApis() {
        return Optional.of(apis);
    }

    @Override
    public CompletableFuture<String> clusterId() {
        return CompletableFuture.completedFuture(CLUSTER_ID);
    }

    @Override
    public short version() {
        return 1;
    }

    @Override
    public ClientConnection connection() {
        return this;
    }

    @Override
    public AuthorizableRequestContext context() {
        return this;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends ApiMessage> CompletableFuture<R> sendToBroker(ApiMessage request, short version) {
        return CompletableFuture.completedFuture((R) response);
    }

    @Override
    public boolean tryReserve(long bytes) {
        return true;
    }

    /** Returns the features that serve descriptions from a store. */
    static Feature descriptions(TopologyDescriptionService store) {
        StreamsGroups groups = new StreamsGroups(HeapShare.unlimited(), System::nanoTime);
        var filters = new TopologyDescriptionFilters(
                store,
                TopologyDescriptionSettings.memory(),
                groups,
                PushListener.NONE,
                HeapShare.unlimited(),
                System::nanoTime);
        return Feature.inOrder(List.of(filters, groups));
    }

    /** Attaches features to this connection, and returns their filters for one API. */
    @SuppressWarnings("unchecked")
    <Q extends ApiMessage, R extends ApiMessage> Filter<Q, R> chain(Feature features, ApiKeys api) {
        Observers observers = new Observers(features.observers(this), HeapShare.unlimited(), header -> this);
        return (Filter<Q, R>) FilterChain.of(features.filters(this), observers).stream()
                .filter(chain -> chain.apiKey() == api)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public String listenerName() {
        return "main";
    }

    @Override
    public SecurityProtocol securityProtocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    @Override
    public KafkaPrincipal principal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public int requestType() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT.id;
    }

    @Override
    public int requestVersion() {
        return 1;
    }

    @Override
    public String clientId() {
        return "bench";
    }

    @Override
    public int correlationId() {
        return 1;
    }
}
