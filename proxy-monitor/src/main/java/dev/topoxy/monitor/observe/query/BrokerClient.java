package dev.topoxy.monitor.observe.query;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends the requests with which Topoxy discovers applications that use no proxy. It uses Kafka's {@link NetworkClient},
 * which provides TLS and SASL.
 *
 * <p>Kafka's admin client is unsuitable for two reasons. It drops the user data of classic members, which contains
 * their tasks, and it accepts responses of any size.
 */
final class BrokerClient implements Brokers {

    private static final String CLIENT_ID = "topoxy-discovery";
    private static final int CONNECT_TIMEOUT_MS = 10_000;
    private static final int RECONNECT_MS = 1_000;
    private static final int IDLE_MS = 300_000;

    /**
     * The requests are sent one after another, so a broker that does not respond delays those to all other brokers.
     * After it has used up a full timeout, it gets half of that for this long, which is enough if it is merely slow.
     */
    private static final Duration SUSPECTED_FOR = Duration.ofMinutes(2);

    /** When each address has last used up a full timeout, by {@link Time#nanoseconds}. */
    private final Map<String, Long> timedOutAt = new HashMap<>();

    private final Duration timeout;
    private final List<Node> bootstrapServers;
    private final Metrics metrics;
    private final NetworkClient client;

    /** Creates a client that only connects to a broker when it sends the first request to that broker. */
    BrokerClient(AdminClientConfig config, Duration timeout, int maxResponseBytes) {
        this.timeout = timeout;
        List<InetSocketAddress> addresses = ClientUtils.parseAndValidateAddresses(
                config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG), ClientDnsLookup.USE_ALL_DNS_IPS);
        bootstrapServers = Cluster.bootstrap(addresses).nodes();
        LogContext logContext = new LogContext("[" + CLIENT_ID + "] ");
        var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, logContext);
        metrics = new Metrics();
        client = new NetworkClient(
                new Selector(
                        maxResponseBytes,
                        IDLE_MS,
                        metrics,
                        Time.SYSTEM,
                        CLIENT_ID,
                        Map.of(),
                        false,
                        channels,
                        logContext),
                new ManualMetadataUpdater(),
                CLIENT_ID,
                /* maxInFlightRequestsPerConnection= */ 1,
                RECONNECT_MS,
                RECONNECT_MS,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                (int) timeout.toMillis(),
                CONNECT_TIMEOUT_MS,
                CONNECT_TIMEOUT_MS,
                Time.SYSTEM,
                /* discoverBrokerVersions= */ true,
                new ApiVersions(),
                logContext,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                /* metadataClusterCheckEnable= */ false);
    }

    @Override
    public List<Node> bootstrapServers() {
        return bootstrapServers;
    }

    @Override
    public <R extends ApiMessage> R ask(Node broker, AbstractRequest.Builder<?> request, Class<R> type)
            throws IOException {
        String address = addressOf(broker);
        long start = Time.SYSTEM.nanoseconds();
        int responseMs = (int) timeoutOf(broker).toMillis();
        int connectMs = Math.min(CONNECT_TIMEOUT_MS, responseMs);
        try {
            if (!NetworkClientUtils.awaitReady(client, broker, Time.SYSTEM, connectMs)) {
                throw new IOException("Cannot connect to " + address);
            }
            var sent = client.newClientRequest(
                    broker.idString(), request, Time.SYSTEM.milliseconds(), true, responseMs, null);
            return type.cast(NetworkClientUtils.sendAndReceive(client, sent, Time.SYSTEM)
                    .responseBody()
                    .data());
        } catch (IOException e) {
            // Without this close, the network client would remember the failure, and fail the next request during its
            // backoff.
            client.close(broker.idString());
            if (Time.SYSTEM.nanoseconds() - start > timeout.dividedBy(2).toNanos()) {
                timedOutAt.putIfAbsent(address, Time.SYSTEM.nanoseconds());
            }
            throw e;
        }
    }

    /** Returns how long the next request to a broker waits for its response. */
    Duration timeoutOf(Node broker) {
        timedOutAt.values().removeIf(time -> Time.SYSTEM.nanoseconds() - time > SUSPECTED_FOR.toNanos());
        return timedOutAt.containsKey(addressOf(broker)) ? timeout.dividedBy(2) : timeout;
    }

    private static String addressOf(Node broker) {
        return broker.host() + ":" + broker.port();
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
