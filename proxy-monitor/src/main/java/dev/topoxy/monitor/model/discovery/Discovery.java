package dev.topoxy.monitor.model.discovery;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.GroupPresence;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.share.fleet.Fleet;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Streams applications of a cluster that use no known proxy, by querying the brokers every few seconds. The
 * known proxies are this proxy and those with which it exchanges observations. The results are not sent to other
 * proxies. Thread-safe; only {@link #round} blocks.
 */
public final class Discovery implements DiscoveredGroups, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Discovery.class);

    private static final long ROUND_MS = 5_000;

    /** The backoff after a failed round. It grows because brokers log each failed login. */
    private static final Backoff AFTER_FAILURE = Backoff.of(ROUND_MS, 120_000, 0.2);

    /**
     * The maximum size of a response is the memory budget divided by this number. A response takes several times more
     * memory when it is decoded.
     */
    private static final int RESPONSE_DIVISOR = 8;

    private static final int MAX_CAUSES = 10;

    private final String cluster;
    private final Fleet fleet;
    private final Brokers.Connector connector;
    private final int maxResponseBytes;
    private final DiscoveryGap whenUnreachable;
    private final GroupScan scan;
    private final QueryBudget budget;
    private final TaskQueue queue;

    private volatile Set<DiscoveryGap> gaps = Set.of(DiscoveryGap.STARTING);

    /** Whether the last round has succeeded, and every broker has listed its groups. */
    private volatile boolean hasAllGroups;

    private @Nullable Brokers brokers;
    private List<Node> nodes = List.of();
    private int failures;
    private boolean hasReachedBrokers;

    /**
     * Creates a discovery that does nothing until it is started.
     *
     * @param share the memory budget for groups, of which discovered groups may use a part
     */
    public Discovery(
            String cluster,
            Fleet fleet,
            Brokers.Connector connector,
            BrokerQueries queries,
            HeapShare share,
            TaskRunner runner) {
        this.maxResponseBytes = (int) Math.min(Integer.MAX_VALUE, share.capacity() / RESPONSE_DIVISOR);
        this.cluster = cluster;
        this.fleet = fleet;
        this.budget = queries.budget();
        this.connector = connector;
        this.whenUnreachable = connector.hasCredentials() ? DiscoveryGap.UNREACHABLE : DiscoveryGap.NO_CREDENTIALS;
        this.scan = new GroupScan(queries, fleet::membership, share.part(MonitorHeapParts.DISCOVERY), runner.clock());
        this.queue = runner.newQueue("discovery-" + cluster);
    }

    /** Starts to look for applications in the background. */
    public void start() {
        queue.execute(() -> {
            round();
            queue.repeat(this::pause, this::round);
        });
    }

    private Duration pause() {
        return Duration.ofMillis(failures == 0 ? ROUND_MS : AFTER_FAILURE.delayMs(failures - 1));
    }

    /** Queries the brokers once, unless the rate limit for queries is reached. Only one thread calls this method. */
    void round() {
        // Read the observations of all other proxies. A sidecar would otherwise not know which applications use those
        // proxies.
        fleet.demandAll();
        if (!budget.allows(QueryBudget.Priority.OTHER)) {
            return;
        }
        try {
            if (brokers == null) {
                brokers = connector.open(maxResponseBytes);
            }
            List<Node> addresses = new ArrayList<>(nodes);
            addresses.addAll(brokers.bootstrapServers());
            ClusterQueries queries = ClusterQueries.start(brokers, addresses);
            nodes = queries.addresses();
            hasReachedBrokers = true;
            report(scan.run(queries), "");
            hasAllGroups = scan.hasAllGroups();
            budget.spend(queries.queries());
            failures = 0;
        } catch (IOException | RuntimeException e) {
            // The next client gets renewed credentials, and resolves the addresses again.
            disconnect();
            hasAllGroups = false;
            failures++;
            if ((hasReachedBrokers && e instanceof IOException) || isOfLogin(e)) {
                connector.searchForBrokers();
            }
            if (!queue.isClosed()) {
                report(Set.of(isOfLogin(e) ? DiscoveryGap.LOGIN_FAILED : whenUnreachable), " Cause: " + e);
            }
        }
    }

    /**
     * Returns whether a failure is a failed login. The causes are searched too, because a client gets its token or
     * ticket while it is being created, and wraps any failure of that step.
     */
    private static boolean isOfLogin(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof AuthenticationException || cause instanceof LoginException);
    }

    private void report(Set<DiscoveryGap> next, String cause) {
        next.stream()
                .filter(gap -> gap != DiscoveryGap.NO_GROUPS && !gaps.contains(gap))
                .forEach(gap -> log.warn("Cluster {}: {}{}", cluster, gap.text(), cause));
        gaps = Set.copyOf(next);
    }

    private void disconnect() {
        if (brokers != null) {
            brokers.close();
            brokers = null;
        }
        nodes = List.of();
    }

    @Override
    public List<String> ids() {
        return scan.ids().stream().filter(id -> find(id).isPresent()).toList();
    }

    @Override
    public Optional<DiscoveredGroup> find(String groupId) {
        return scan.find(groupId).filter(found -> isNewerThan(fleet.membership(groupId), found));
    }

    /**
     * Returns whether the data from the brokers should replace the data from the proxies. The proxies' data is more
     * detailed, so it is only replaced if the application has since run without a proxy.
     */
    private static boolean isNewerThan(Membership proxied, DiscoveredGroup found) {
        Instant lastChange = proxied.rebalances().stream()
                .map(Rebalance::time)
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH);
        Instant expiry = lastChange.plus(Member.ASSUMED_SESSION_TIMEOUT);
        boolean ranLater = found.lastRunning().filter(expiry::isBefore).isPresent();
        return proxied.equals(Membership.NONE) || (proxied.members().isEmpty() && ranLater);
    }

    /**
     * While the brokers do not answer, a group that was last listed with members still counts as running. Proxies without
     * discovery would otherwise delete its descriptions.
     */
    @Override
    public GroupPresence presence(String groupId) {
        if (scan.hasMembers(groupId)) {
            return GroupPresence.RUNNING;
        }
        return hasAllGroups ? GroupPresence.NOT_SEEN : GroupPresence.UNKNOWN;
    }

    @Override
    public ObservedOffsets offsets(String groupId) {
        return scan.offsets().find(groupId);
    }

    @Override
    public List<String> gaps() {
        return gaps.stream().sorted().map(DiscoveryGap::text).toList();
    }

    /** Stops the queries. Closes the connections and releases the memory in the background. */
    @Override
    public void close() {
        queue.closeWith(() -> {
            disconnect();
            scan.clear();
        });
    }
}
