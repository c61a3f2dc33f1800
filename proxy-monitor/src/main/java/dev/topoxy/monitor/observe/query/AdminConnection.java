package dev.topoxy.monitor.observe.query;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Manages the Kafka admin client that sends Topoxy's own {@link BrokerQueries}. The client is created when it is first
 * needed. The client is closed when it is idle or has failed, because an open admin client keeps reconnecting. A client
 * that still waits for a slow broker stays open, because a new one would have to start over. Thread-safe.
 */
public final class AdminConnection implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(AdminConnection.class), Duration.ofHours(1));

    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The extra time that a query gets for connecting and retrying, on top of the timeout for one response. */
    private static final Duration RETRIES = Duration.ofSeconds(3);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /** The time after which a proxy's query fails, unless the query sets another timeout. */
    static final Duration QUERY_TIMEOUT = RESPONSE_TIMEOUT.plus(RETRIES);

    /**
     * The admin client looks up a missing leader or coordinator again without any backoff, so only a number of retries
     * keeps it from sending thousands of requests.
     */
    private static final int MAX_RETRIES = 15;

    /** The separate connection mostly asks for leaders and coordinators that are still missing. */
    private static final int MAX_SEPARATE_RETRIES = 3;

    /** A probe that times out ends its connection. The next probe must not use up its timeout before it may connect. */
    private static final int SEPARATE_RECONNECT_MS = 100;

    /** Connecting takes six requests, and twelve with a login. With slow brokers, one timeout is too short for that. */
    private static final int SLOW_CONNECT_RETRIES = 3;

    /** A client is replaced after this many checks in a row that brokers have kept waiting. */
    private static final int MAX_WAITING_CHECKS = 7;

    private static final Map<String, Object> SETTINGS = Map.of(
            AdminClientConfig.CLIENT_ID_CONFIG,
            "topoxy-queries",
            AdminClientConfig.RETRIES_CONFIG,
            MAX_RETRIES,
            AdminClientConfig.RETRY_BACKOFF_MS_CONFIG,
            500,
            AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG,
            2_000,
            AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG,
            10_000,
            AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG,
            "");

    /** The backoff for brokers that are slow, or that have answered before and are probably restarting. */
    private static final Backoff OUTAGE = Backoff.of(5_000, 30_000, 0.2);

    /**
     * The backoff for brokers that have never accepted the client, or that reject the login. It is longer, because each
     * attempt leaves a line in the broker's log.
     */
    private static final Backoff REJECTION = Backoff.of(15_000, 600_000, 0.2);

    private static final String OFF = "Topoxy does not ask the brokers. Set `broker.queries: true`.";
    private static final String NO_CREDENTIALS =
            "Topoxy has no credentials to ask the brokers. Set `upstream.command.config` or `--command-config`.";

    private final String cluster;
    private final Map<String, Object> settings = new HashMap<>(SETTINGS);
    private final LongSupplier nanoTime;
    private final QueryBudget budget;
    private final ResponseTimes responseTimes;
    private final OffsetFetchBatches offsetFetchBatches = new OffsetFetchBatches();

    /** Empty if this is the separate connection. */
    private final Optional<AdminConnection> separate;

    private volatile Optional<KafkaAccess> access = Optional.empty();
    private volatile boolean loginRequired;
    private volatile boolean hasSeenClient;
    private volatile @Nullable Failure failure;

    private volatile @Nullable Open open;
    private @Nullable KafkaAccess answered;
    private long usedAt;
    private int waitingChecks;

    private record Open(KafkaAccess access, int generation, int retryTrigger, QueryClient client) {}

    private record Failure(KafkaAccess access, int retryTrigger, String reason, int attempt, long retryAt) {

        boolean allowsRetry(long now) {
            return now - retryAt >= 0 || retryTrigger != access.recovery().retryTrigger();
        }
    }

    /**
     * Creates a connection for a running proxy. Its timeout is short, because the proxy repeats its queries soon anyway,
     * but leaves a sidecar that is short of CPU the time to log in.
     */
    public AdminConnection(String cluster, LongSupplier nanoTime) {
        this(cluster, RESPONSE_TIMEOUT, nanoTime);
    }

    /**
     * Creates a connection that waits for each response up to the timeout. It is off until {@code configure} is called.
     */
    public AdminConnection(String cluster, Duration timeout, LongSupplier nanoTime) {
        this.cluster = cluster;
        this.nanoTime = nanoTime;
        budget = new QueryBudget(nanoTime);
        responseTimes = new ResponseTimes(timeout.plus(RETRIES), nanoTime);
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) timeout.toMillis());
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int)
                timeout.plus(RETRIES).toMillis());
        separate = Optional.of(new AdminConnection(this));
    }

    private AdminConnection(AdminConnection first) {
        cluster = first.cluster;
        nanoTime = first.nanoTime;
        budget = first.budget;
        responseTimes = first.responseTimes;
        settings.putAll(first.settings);
        settings.put(AdminClientConfig.RETRIES_CONFIG, MAX_SEPARATE_RETRIES);
        settings.put(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG, SEPARATE_RECONNECT_MS);
        separate = Optional.empty();
    }

    /** Returns a second connection with its own client. It is configured and closed together with this one. */
    AdminConnection separate() {
        return separate.orElse(this);
    }

    boolean isSeparate() {
        return separate.isEmpty();
    }

    /** Sets how to reach the brokers, or turns the connection off. Does not block. */
    public void configure(Optional<KafkaAccess> next) {
        access = next;
        separate.ifPresent(other -> other.configure(next));
    }

    /**
     * Learns from a relayed client whether the brokers require a SASL login. If they do, this class does not try to
     * connect without credentials.
     */
    void sawClient(SecurityProtocol protocol) {
        loginRequired = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        hasSeenClient = true;
        separate.ifPresent(other -> other.sawClient(protocol));
    }

    public QueryBudget budget() {
        return budget;
    }

    ResponseTimes responseTimes() {
        return responseTimes;
    }

    OffsetFetchBatches offsetFetchBatches() {
        return offsetFetchBatches;
    }

    boolean isOpen() {
        return open != null;
    }

    /** Returns why there is no client. Does not block. */
    Optional<String> whyUnavailable() {
        Optional<KafkaAccess> current = access;
        if (current.isEmpty()) {
            return Optional.of(OFF);
        }
        return lacksLogin(current.get())
                ? Optional.of(NO_CREDENTIALS)
                : failureOf(current.get()).map(Failure::reason);
    }

    private boolean lacksLogin(KafkaAccess current) {
        return loginRequired && current.login().isEmpty();
    }

    private Optional<Failure> failureOf(KafkaAccess current) {
        return Optional.ofNullable(failure).filter(last -> last.access.equals(current));
    }

    /** Returns the client, and connects if necessary. Empty if the brokers must not be asked now. */
    synchronized Optional<Admin> admin() {
        closeIfIdle();
        access.ifPresent(current -> current.recovery().checkChangedCredentials(settings));
        usedAt = nanoTime.getAsLong();
        if (working().isEmpty()) {
            access.filter(current -> !lacksLogin(current))
                    .filter(current -> failureOf(current).stream().allMatch(last -> last.allowsRetry(usedAt)))
                    .ifPresent(this::connect);
        }
        return working().map(current -> current.client.admin());
    }

    private Optional<Open> working() {
        return Optional.ofNullable(open).filter(any -> failure == null);
    }

    private void connect(KafkaAccess current) {
        if (!hasSeenClient && current.lacksLogin().orElse(false)) {
            loginRequired = true;
            return;
        }
        int retryTrigger = current.recovery().retryTrigger();
        try {
            if (open == null) {
                int generation = current.recovery().generation();
                QueryClient client = current.create(settings, all -> QueryClient.create(all, responseTimes));
                open = new Open(current, generation, retryTrigger, client);
            }
            check(open, SLOW_CONNECT_RETRIES);
        } catch (KafkaException e) {
            fail(current, retryTrigger, e, false);
        }
    }

    /** Checks whether the brokers answer at all. If they do not, no query is sent until a later check has succeeded. */
    synchronized void check() {
        working().ifPresent(current -> check(current, 0));
    }

    /** @param retries how often the check is repeated at once if the brokers respond, but too slowly */
    private void check(Open checked, int retries) {
        boolean unused = checked.client.takeWasKeptWaiting();
        try {
            budget.spend(1);
            checked.client.admin().describeCluster().nodes().get();
            answered = checked.access;
            failure = null;
            waitingChecks = 0;
        } catch (ExecutionException e) {
            boolean isWaiting = checked.client.takeWasKeptWaiting() && e.getCause() instanceof TimeoutException;
            if (isWaiting && retries > 0 && responseTimes.isAnyBrokerSlow()) {
                check(checked, retries - 1);
            } else {
                fail(checked.access, checked.retryTrigger, e, isWaiting);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @param isWaiting whether a broker has accepted the connection, but has not responded in time */
    private void fail(KafkaAccess current, int retryTrigger, Exception error, boolean isWaiting) {
        boolean mayBeSlow = isWaiting && ++waitingChecks < MAX_WAITING_CHECKS;
        if (!mayBeSlow) {
            closeClient();
        }
        Throwable cause = error.getCause() == null ? error : error.getCause();
        // The separate connection is opened after the first one has worked, and often while a broker hangs.
        boolean outage =
                (mayBeSlow || isSeparate() || current.equals(answered)) && !(cause instanceof AuthenticationException);
        if (outage) {
            current.recovery().searchForBrokers(settings);
        } else {
            current.recovery().checkCredentials(settings);
        }
        int attempt =
                mayBeSlow ? 0 : failureOf(current).map(last -> last.attempt + 1).orElse(0);
        String reason = outage
                ? "The brokers do not answer Topoxy's queries."
                : cause instanceof AuthenticationException
                        ? "Topoxy's login or TLS handshake fails. Check its credentials with `topoxy doctor`."
                        : "Topoxy cannot connect to the brokers to ask them. `topoxy doctor` finds out why.";
        long delay = (outage ? OUTAGE : REJECTION).delayMs(attempt);
        failure = new Failure(
                current, retryTrigger, reason, attempt, nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(delay));
        if (outage && isSeparate()) {
            // No lag is lost, because the keys of a probe that cannot be sent return to the first connection.
            return;
        }
        log.log(
                outage ? Level.INFO : Level.WARN,
                cluster + outage,
                "The lag of stopped and blocked applications in cluster {} is unknown. {} Cause: {}",
                cluster,
                reason,
                cause.toString());
    }

    /** Closes the client if it has not been used for a while, or if its settings or its generation have changed. */
    synchronized void closeIfIdle() {
        Open current = open;
        if (current != null
                && (nanoTime.getAsLong() - usedAt > IDLE_NANOS
                        || !access.equals(Optional.of(current.access))
                        || current.generation != current.access.recovery().generation())) {
            closeClient();
        }
    }

    /**
     * Has the credentials renewed. Call this when a broker has rejected them. A {@link #check} would not notice, as long as
     * another broker answers on an older connection.
     */
    void onRejected() {
        access.ifPresent(current -> current.recovery().checkCredentials(settings));
    }

    /** Closes the clients. The next query opens another one. */
    @Override
    public void close() {
        closeClient();
        separate.ifPresent(AdminConnection::close);
    }

    private synchronized void closeClient() {
        Open closing = open;
        open = null;
        waitingChecks = 0;
        offsetFetchBatches.reset();
        if (closing != null) {
            closing.client.admin().close(Duration.ZERO);
        }
    }
}
