package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Sets up the tracking of offsets for one cluster. Offsets come from two sources, which both fill the
 * {@link OffsetTracker}. For each connection, this class creates observers that read the relayed commits, fetches and
 * writes. It also regularly starts Topoxy's own queries to the brokers. Thread-safe.
 */
public final class OffsetFeature implements ObservingFeature, AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(OffsetFeature.class), Duration.ofHours(1));

    private final String cluster;

    private final TrafficTracker traffic;
    private final OffsetTracker tracker;
    private final PendingCommits pending;
    private final EarlyFetches early;

    private final BrokerQueries queries;
    private final PartitionCountQuery partitionCounts;
    private final List<QueryLane> lanes;

    /**
     * Asks about the time before this proxy started, and closes idle connections. Both can take long, and must not delay
     * the lag.
     */
    private final TaskQueue recaller;

    public OffsetFeature(
            String cluster, TrafficTracker traffic, BrokerQueries queries, HeapShare share, TaskRunner runner) {

        this.cluster = cluster;

        this.traffic = traffic;
        this.queries = queries;
        partitionCounts = new PartitionCountQuery(traffic);
        recaller = runner.newQueue("recall-" + cluster);
        ModelClock clock = runner.clock();
        LongSupplier nanoTime = clock::nanoTime;
        // Offsets get their own memory budget, because stopped groups are kept for days and must not evict members.
        HeapShare part = share.part(MonitorHeapParts.OFFSETS);
        tracker = new OffsetTracker(part, queries::whyUnavailable, nanoTime, clock);
        pending = new PendingCommits(part.part(MonitorHeapParts.PENDING_COMMITS), nanoTime);
        early = new EarlyFetches(part.part(MonitorHeapParts.EARLY_FETCHES), nanoTime);
        lanes = List.of(
                newLane("queries-" + cluster, QueryRound.Pace.QUICK, runner),
                newLane("queries-slow-" + cluster, QueryRound.Pace.SLOW, runner));
    }

    private QueryLane newLane(String name, QueryRound.Pace pace, TaskRunner runner) {
        return new QueryLane(
                () -> new QueryRound(tracker, queries, traffic.transactions(), partitionCounts, pace),
                runner.newQueue(name),
                runner.newQueue(name + "-details"),
                this::ask);
    }

    public OffsetTracker tracker() {
        return tracker;
    }

    @Override
    public List<Observer> observers(ClientConnection client) {
        ClientAttribution.Link link = traffic.attribution().of(client);
        List<Observer> observers =
                new ArrayList<>(new OffsetObservers(tracker, pending, queries::sawClient, traffic, client, link).all());
        observers.add(new FetchObserver(tracker, traffic.names(), early, client, link));
        observers.add(new ProduceObserver(tracker, traffic.names(), link));
        return observers;
    }

    /**
     * Does the periodic upkeep of the tracker, and starts a round of queries if any values are missing. One thread
     * calls this every five seconds.
     *
     * @param hasMembers returns whether a group has members at any proxy
     * @param questions the values to ask the brokers for, by group. Questions that do not fit into this round are not
     *     remembered, so pass them again.
     */
    public void tick(Predicate<String> hasMembers, Map<String, OffsetQuestions> questions) {
        tracker.tick(hasMembers);
        lanes.forEach(lane -> lane.offer(questions));
        if (recaller.isIdle()
                && (tracker.stopped().isDue() || tracker.arrivals().isDue() || queries.isConnected())) {
            recaller.execute(() -> ask(this::recall));
        }
    }

    private void recall() {
        tracker.stopped().ask(queries.forBackground(), partitionCounts);
        tracker.arrivals().ask(queries, tracker.now().wall());
        queries.disconnectIfIdle();
    }

    private void ask(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            log.warn(
                    cluster,
                    "Cannot ask the brokers of cluster {} for offsets. Some lags are unknown. Cause: {}",
                    cluster,
                    e.toString());
        }
    }

    @Override
    public void close() {
        lanes.forEach(QueryLane::close);
        recaller.close();
    }
}
