package dev.topoxy.monitor.observe.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.LeastLoadedNode;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.RequestCompletionHandler;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * The network layer of a {@link QueryClient}. It asks all brokers without blocking, like Kafka's, but differs in three ways:
 *
 * <ul>
 *   <li>A request that any broker can answer goes to a quick one that has no request in flight.
 *   <li>A query that times out does not close a connection whose broker is only slow. A new connection with TLS and SCRAM
 *       takes seven round trips, so it would never be ready in time.
 *   <li>Requests for coordinators are answered from a {@link CoordinatorCache}.
 * </ul>
 *
 * <p>Only the admin client's thread may use this class.
 */
final class QueryNetworkClient extends NetworkClient {

    /** The time for the handshakes of TLS and SASL together. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofMinutes(1);

    /** If this many connected brokers are all slow, no quicker one is looked for. */
    private static final int MAX_CANDIDATES = 3;

    /** How often the timeouts are checked while a connection waits. */
    private static final long WAITING_POLL_MS = 250;

    private final MetadataUpdater metadata;
    private final TimedSelector connections;
    private final ResponseTimes times;
    private final int responseTimeoutMs;
    private final CoordinatorCache coordinators = new CoordinatorCache();
    private final List<ClientResponse> cachedResponses = new ArrayList<>();

    QueryNetworkClient(
            AdminClientConfig config,
            MetadataUpdater metadata,
            TimedSelector connections,
            ResponseTimes times,
            LogContext logContext) {
        super(
                metadata,
                /* metadata= */ null,
                connections,
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                /* maxInFlightRequestsPerConnection= */ 1,
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                HANDSHAKE_TIMEOUT.toMillis(),
                HANDSHAKE_TIMEOUT.toMillis(),
                Time.SYSTEM,
                /* discoverBrokerVersions= */ true,
                new ApiVersions(),
                /* throttleTimeSensor= */ null,
                logContext,
                new DefaultHostResolver(),
                /* clientTelemetrySender= */ null,
                config.getLong(CommonClientConfigs.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
                MetadataRecoveryStrategy.forName(config.getString(AdminClientConfig.METADATA_RECOVERY_STRATEGY_CONFIG)),
                BootstrapConfiguration.DISABLED,
                config.getBoolean(CommonClientConfigs.METADATA_CLUSTER_CHECK_ENABLE_CONFIG));
        this.metadata = metadata;
        this.connections = connections;
        this.times = times;
        responseTimeoutMs = config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
    }

    /**
     * Returns one of the quickest connected brokers, or none while those are busy. The admin client then asks again after
     * the next poll. Connects to a further broker if no quick one is connected.
     */
    @Override
    public LeastLoadedNode leastLoadedNode(long now) {
        List<Node> brokers = new ArrayList<>(metadata.fetchNodes());
        // One broker may have outdated metadata, so it must not get all requests.
        Collections.shuffle(brokers);
        List<Node> open = open(brokers);
        if (open.size() < MAX_CANDIDATES && open.stream().allMatch(broker -> slowness(broker) > 0)) {
            brokers.stream()
                    .filter(broker -> !open.contains(broker) && connectionDelay(broker, now) == 0)
                    .findFirst()
                    .ifPresent(broker -> ready(broker, now));
        }
        Optional<Node> quickest = open(brokers).stream()
                .min(Comparator.comparingLong(this::slowness).thenComparing(broker -> !isReady(broker, now)));
        return new LeastLoadedNode(
                quickest.filter(broker -> isReady(broker, now)).orElse(null), quickest.isPresent());
    }

    private List<Node> open(List<Node> brokers) {
        return brokers.stream()
                .filter(broker -> connections.isOpen(broker.idString()))
                .toList();
    }

    /** Returns 0 for all brokers that are not slow. */
    private long slowness(Node broker) {
        String id = broker.idString();
        return Collections.max(List.of(times.of(id), connections.waited(id))).dividedBy(ResponseTimes.SLOW);
    }

    /** Gives each request the full timeout. The admin client would deduct the time that connecting has taken. */
    @Override
    public ClientRequest newClientRequest(
            String nodeId,
            AbstractRequest.Builder<?> request,
            long createdTimeMs,
            boolean expectResponse,
            int remainingMs,
            @Nullable RequestCompletionHandler callback) {
        return super.newClientRequest(nodeId, request, createdTimeMs, expectResponse, responseTimeoutMs, callback);
    }

    /**
     * Closes a connection only if its request is overdue. The admin client calls this method when it has waited too long
     * for a connection, and before each poll while the query of a request has timed out.
     */
    @Override
    public void disconnect(String nodeId) {
        if (connections.hasAnswered(nodeId) && times.isOverdue(nodeId, connections.waited(nodeId))) {
            super.disconnect(nodeId);
        }
    }

    @Override
    public void send(ClientRequest request, long now) {
        coordinators
                .respondTo(request.requestBuilder(), this::isInUse, now)
                .ifPresentOrElse(
                        response -> cachedResponses.add(responseTo(request, response, now)),
                        () -> super.send(request, now));
    }

    private boolean isInUse(int nodeId) {
        return connections.hasAnswered(String.valueOf(nodeId))
                && metadata.fetchNodes().stream().anyMatch(broker -> broker.id() == nodeId);
    }

    private static ClientResponse responseTo(ClientRequest request, AbstractResponse body, long now) {
        return new ClientResponse(
                request.makeHeader(request.requestBuilder().latestAllowedVersion()),
                request.callback(),
                request.destination(),
                request.createdTimeMs(),
                now,
                /* disconnected= */ false,
                /* versionMismatch= */ null,
                /* authenticationException= */ null,
                body);
    }

    @Override
    public List<ClientResponse> poll(long timeoutMs, long now) {
        long longestMs = connections.waiting().isEmpty() ? timeoutMs : Math.min(timeoutMs, WAITING_POLL_MS);
        List<ClientResponse> responses = new ArrayList<>(super.poll(cachedResponses.isEmpty() ? longestMs : 0, now));
        responses.stream()
                .filter(ClientResponse::hasResponse)
                .forEach(response -> coordinators.learnFrom(response.responseBody()));
        responses.addAll(cachedResponses);
        cachedResponses.clear();
        // An address that drops all packets must not get the time for handshakes. Its host may have another address.
        connections.waiting().stream()
                .filter(id ->
                        !connections.isAccepted(id) && connections.waited(id).toMillis() > responseTimeoutMs)
                .forEach(id -> giveUpConnecting(id, now));
        return responses;
    }

    /** Also has the metadata refreshed, because the broker may have moved. */
    private void giveUpConnecting(String nodeId, long now) {
        super.disconnect(nodeId);
        metadata.handleServerDisconnect(now, nodeId, Optional.empty());
    }
}
