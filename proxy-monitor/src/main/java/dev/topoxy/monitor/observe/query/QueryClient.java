package dev.topoxy.monitor.observe.query;

import java.lang.reflect.InvocationTargetException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Kafka's admin client on top of a {@link QueryNetworkClient}. The admin client has no setting for its network layer, so
 * this class calls a non-public factory method by reflection. Thread-safe.
 */
public final class QueryClient {

    /**
     * A larger response closes its connection before any of it is read. Decoded, a response takes several times its size,
     * and the relay shares the heap.
     */
    private static final int MAX_RESPONSE_BYTES =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 32);

    private final Admin admin;
    private final TimedSelector connections;

    private QueryClient(Admin admin, TimedSelector connections) {
        this.admin = admin;
        this.connections = connections;
    }

    /**
     * Creates a client from the settings of an admin client. Blocks like {@link Admin#create}.
     *
     * @param times gets the time of each response
     * @throws KafkaException if the client cannot be created
     */
    public static QueryClient create(Map<String, Object> settings, ResponseTimes times) {
        try {
            return create(new AdminClientConfig(settings), times);
        } catch (RuntimeException | LinkageError e) {
            throw new KafkaException("Cannot create the client for queries", e);
        }
    }

    private static QueryClient create(AdminClientConfig config, ResponseTimes times) {
        var logContext = new LogContext("[" + config.getString(AdminClientConfig.CLIENT_ID_CONFIG) + "] ");
        AdminMetadataManager metadata = bootstrap(config, logContext);
        ChannelBuilder channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, logContext);
        long maxIdleMs = config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG);
        var connections = new TimedSelector(MAX_RESPONSE_BYTES, maxIdleMs, new Metrics(), channels, times, logContext);
        try {
            var network = new QueryNetworkClient(config, metadata.updater(), connections, times, logContext);
            return new QueryClient(newAdmin(config, metadata, network), connections);
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
    }

    private static AdminMetadataManager bootstrap(AdminClientConfig config, LogContext logContext) {
        List<InetSocketAddress> servers = ClientUtils.parseAndValidateAddresses(
                config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG),
                config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG));
        var metadata = new AdminMetadataManager(
                logContext,
                config.getLong(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG),
                /* usingBootstrapControllers= */ false);
        metadata.update(Cluster.bootstrap(servers), Time.SYSTEM.milliseconds());
        return metadata;
    }

    private static Admin newAdmin(AdminClientConfig config, AdminMetadataManager metadata, KafkaClient network) {
        try {
            var factory = KafkaAdminClient.class.getDeclaredMethod(
                    "createInternal",
                    AdminClientConfig.class,
                    AdminMetadataManager.class,
                    KafkaClient.class,
                    Time.class);
            factory.setAccessible(true);
            return (Admin) factory.invoke(null, config, metadata, network, Time.SYSTEM);
        } catch (InvocationTargetException e) {
            throw new KafkaException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of kafka-clients is not the one that Topoxy needs", e);
        }
    }

    /** Returns the admin client. Closing it releases everything else. */
    public Admin admin() {
        return admin;
    }

    /**
     * Returns whether a broker has kept an accepted connection waiting since the last call. Such a broker is slow or
     * hangs, whereas a broker that rejects the client's settings closes the connection.
     */
    public boolean takeWasKeptWaiting() {
        return connections.takeWasKeptWaiting();
    }
}
