package dev.topoxy.filters.client;

import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the brokers for their cluster id, which the relay only learns while clients are connected. */
public final class ClusterIdQuery {

    private static final int ASK_TIMEOUT_MS = 5_000;

    private static final Logger log = LoggerFactory.getLogger(ClusterIdQuery.class);

    private ClusterIdQuery() {}

    /** Returns false if the settings show that Topoxy's own clients cannot connect to the brokers. */
    public static boolean isPossible(KafkaAccess access, UpstreamSettings upstream) {
        return !upstream.sendsProxyHeader() && (upstream.tls().isEmpty() || access.hasCredentials());
    }

    /** Asks once, and calls the listener if the brokers respond. Only blocks to create the client. */
    public static void start(KafkaAccess access, Consumer<String> listener) {
        try {
            Admin admin = access.admin(Map.of(
                    AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG,
                    ASK_TIMEOUT_MS / 2,
                    AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG,
                    ASK_TIMEOUT_MS,
                    AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
                    ASK_TIMEOUT_MS,
                    AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
                    ASK_TIMEOUT_MS));
            CompletableFuture<Void> unused = admin.describeCluster()
                    .clusterId()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .thenAccept(listener)
                    .whenCompleteAsync(
                            (learned, failure) -> {
                                if (failure != null) {
                                    access.recovery().checkCredentials(Map.of());
                                }
                                admin.close(Duration.ZERO);
                            },
                            TaskRunner.SYSTEM.executor("close-client"));
        } catch (KafkaException e) {
            log.debug("Cannot ask {} for the cluster id", access, e);
        }
    }
}
