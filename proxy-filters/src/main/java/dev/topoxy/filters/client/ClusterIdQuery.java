package dev.topoxy.filters.client;

import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the brokers for their cluster id, which the relay only learns while clients are connected, and reports it to the
 * {@link ProxiedClusterId}. Not thread-safe.
 *
 * <p>An idle proxy repeats the query for as long as it runs, so the query must never be one that the brokers reject.
 * Without a login, it is only sent to brokers that are known to need none. After a failure with a login, it waits for
 * the {@link CredentialsCheck}, whose backoff protects the account.
 */
public final class ClusterIdQuery {

    static final int ASK_TIMEOUT_MS = 5_000;

    private static final Backoff BACKOFF = Backoff.of(1_000, 15_000, 0.2);

    static final Map<String, Object> SETTINGS = Map.of(
            AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG, ASK_TIMEOUT_MS / 2,
            AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, ASK_TIMEOUT_MS,
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ASK_TIMEOUT_MS,
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ASK_TIMEOUT_MS);

    private static final Logger log = LoggerFactory.getLogger(ClusterIdQuery.class);

    private final KafkaAccess access;
    private final UpstreamSettings upstream;

    /** Completes when the last query allows another one. */
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    private int count;
    private long nextNanos = System.nanoTime();

    public ClusterIdQuery(KafkaAccess access, UpstreamSettings upstream) {
        this.access = access;
        this.upstream = upstream;
    }

    /** Returns whether this query connects with these settings. */
    public boolean uses(KafkaAccess otherAccess, UpstreamSettings otherUpstream) {
        return access.equals(otherAccess) && upstream.equals(otherUpstream);
    }

    /** Asks in the background, unless it is too soon, or Topoxy's own clients cannot connect. Does not block. */
    public void startIfDue() {
        boolean isPossible = !upstream.sendsProxyHeader() && (upstream.tls().isEmpty() || access.hasCredentials());
        if (isPossible && last.isDone() && System.nanoTime() - nextNanos >= 0) {
            nextNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BACKOFF.delayMs(count++));
            last = CompletableFuture.completedFuture(true)
                    .thenComposeAsync(any -> askAndReport(), TaskRunner.SYSTEM.executor("cluster-id"));
        }
    }

    private CompletableFuture<Void> askAndReport() {
        try {
            if (!access.lacksLogin().orElse(true)) {
                ask().filter(access.recovery()::isProxiedCluster).ifPresent(access.clusterId()::report);
            }
            return CompletableFuture.completedFuture(null);
        } catch (KafkaException | CompletionException e) {
            log.debug("Cannot ask {} for the cluster id", access, e);
            return access.recovery().awaitUsableCredentials(Map.of());
        }
    }

    private Optional<String> ask() {
        Admin admin = access.admin(SETTINGS);
        try {
            return Optional.ofNullable(admin.describeCluster()
                    .clusterId()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join());
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
