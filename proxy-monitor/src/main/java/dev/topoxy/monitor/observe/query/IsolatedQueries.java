package dev.topoxy.monitor.observe.query;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Wraps Topoxy's own queries so that a partition, group or broker that does not respond only costs the applications
 * that need its answer. Each kind of query that goes to leaders or coordinators has its own {@link BatchIsolation}.
 * Thread-safe.
 *
 * <p>A key is left out of the queries after five seconds, or up to 13 while the brokers are slow, and its lag returns
 * within about half a minute of the broker's recovery. Until the key at fault is found, the lag of the other stopped
 * applications in its batch can be unknown. A response that is larger than 3 % of the heap counts as no response. Share
 * groups and applications that use no proxy need more requests, and so quicker brokers. A start is slowest with SASL or
 * without a description store.
 */
public final class IsolatedQueries implements BrokerQueries, AutoCloseable {

    /** A round can wait this long for its commits and for its end offsets before the last round's values expire. */
    public static final Duration BATCH_TIMEOUT = Duration.ofSeconds(5);

    private static final String NO_COORDINATOR = "The group's coordinator does not respond to Topoxy's queries.";

    /** Creates the isolation for a kind of query. The arguments are those of a {@link Quarantine}. */
    private interface Isolations {
        <K, V> BatchIsolation<K> create(String subject, Function<K, String> reason, BatchIsolation.Query<K, V> probe);
    }

    private final BrokerQueries brokers;
    private final Optional<TaskQueue> probes;
    private final BatchIsolation<String> commits;
    private final BatchIsolation<String> shareOffsets;
    private final BatchIsolation<String> members;
    private final BatchIsolation<String> topologies;
    private final BatchIsolation<TopicPartition> offsets;

    private IsolatedQueries(BrokerQueries brokers, Optional<TaskQueue> probes, Isolations isolations) {
        this.brokers = brokers;
        this.probes = probes;
        commits = isolations.create(
                "the committed offsets",
                group -> NO_COORDINATOR,
                (to, groups) -> to.commits(partitionsOf(groups, Map.of())));
        shareOffsets = isolations.create(
                "the lag", group -> NO_COORDINATOR, (to, groups) -> to.shareOffsets(partitionsOf(groups, Map.of())));
        members = isolations.create("the members", group -> NO_COORDINATOR, BrokerQueries::haveMembers);
        topologies = isolations.create("the topology", group -> NO_COORDINATOR, BrokerQueries::requestedTopics);
        offsets = isolations.create(
                "the offsets",
                partition -> "The brokers do not respond to Topoxy's queries for " + partition + ".",
                (to, partitions) -> to.offsets(partitions, Bound.END));
    }

    /** Returns the queries of a proxy, which repeats them anyway. No caller waits for the retries. */
    public static IsolatedQueries forMonitor(
            String cluster, BrokerQueries brokers, HeapShare share, TaskRunner runner) {
        TaskQueue probes = runner.newQueue("probes-" + cluster);
        var context = new Quarantine.Context(cluster, brokers, probes, share, runner.clock()::nanoTime);
        return new IsolatedQueries(brokers, Optional.of(probes), new Isolations() {
            @Override
            public <K, V> BatchIsolation<K> create(
                    String subject, Function<K, String> reason, BatchIsolation.Query<K, V> probe) {
                return new Quarantine<>(context, subject, reason, probe);
            }
        });
    }

    /** Returns the queries of a command that asks each question once, and waits for the retries. */
    public static IsolatedQueries forCommand(BrokerQueries brokers) {
        return new IsolatedQueries(brokers, Optional.empty(), new Isolations() {
            @Override
            public <K, V> BatchIsolation<K> create(
                    String subject, Function<K, String> reason, BatchIsolation.Query<K, V> probe) {
                return new ImmediateRetries<>(brokers);
            }
        });
    }

    private static Map<String, Set<TopicPartition>> partitionsOf(
            Set<String> groups, Map<String, Set<TopicPartition>> named) {
        return groups.stream().collect(Collectors.toMap(id -> id, id -> named.getOrDefault(id, Set.of())));
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions) {
        return commits.ask(partitions.keySet(), (to, groups) -> to.commits(partitionsOf(groups, partitions)));
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<ShareOffset>>> shareOffsets(
            Map<String, Set<TopicPartition>> partitions) {
        return shareOffsets.ask(partitions.keySet(), (to, groups) -> to.shareOffsets(partitionsOf(groups, partitions)));
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        return offsets.ask(partitions, (to, some) -> to.offsets(some, bound));
    }

    @Override
    public Answers<String, Boolean> haveMembers(Set<String> groups) {
        return members.ask(groups, BrokerQueries::haveMembers);
    }

    @Override
    public Answers<String, RequestedTopics> requestedTopics(Set<String> groups) {
        return topologies.ask(groups, BrokerQueries::requestedTopics);
    }

    /**
     * Keeps the full timeout, because the brokers may have to read remote storage. A search takes many of these queries, so
     * it moves {@linkplain #forBackground to the background} as soon as a broker turns slow.
     */
    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        return offsets.askResponsive(times.keySet(), partitions -> {
            Map<TopicPartition, Instant> some = new HashMap<>(times);
            some.keySet().retainAll(partitions);
            return (usesSeparate() ? separately() : brokers).firstRecords(some);
        });
    }

    /** Keeps the full timeout, because each transaction is only looked up once. */
    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        return brokers.transactions(firstOffsets);
    }

    @Override
    public Answers<String, Set<String>> emptyGroups() {
        return brokers.emptyGroups();
    }

    @Override
    public Set<Integer> runningBrokers() {
        return brokers.runningBrokers();
    }

    @Override
    public TopicQueries topics() {
        return brokers.topics();
    }

    @Override
    public BrokerQueries within(Duration timeout) {
        return brokers.within(timeout);
    }

    @Override
    public BrokerQueries separately() {
        return brokers.separately();
    }

    /**
     * Returns the separate connections while a broker is slow. A broker handles the requests of a connection one at a time,
     * so the proxy's offsets would expire while they wait behind other queries.
     */
    @Override
    public BrokerQueries forBackground() {
        return usesSeparate() ? separately() : this;
    }

    private boolean usesSeparate() {
        return probes.isPresent() && responseTimes().isAnyBrokerSlow();
    }

    @Override
    public ResponseTimes responseTimes() {
        return brokers.responseTimes();
    }

    @Override
    public Optional<String> whyUnavailable() {
        return brokers.whyUnavailable();
    }

    @Override
    public QueryBudget budget() {
        return brokers.budget();
    }

    @Override
    public void sawClient(SecurityProtocol protocol) {
        brokers.sawClient(protocol);
    }

    @Override
    public boolean isConnected() {
        return brokers.isConnected() || brokers.separately().isConnected();
    }

    @Override
    public void disconnectIfIdle() {
        brokers.disconnectIfIdle();
        BrokerQueries separate = brokers.separately();
        // The caller must not wait for a probe that is connecting.
        probes.filter(queue -> separate.isConnected() && queue.isIdle())
                .ifPresent(queue -> queue.execute(separate::disconnectIfIdle));
    }

    /** Stops the probes. Does not close the wrapped queries. */
    @Override
    public void close() {
        probes.ifPresent(TaskQueue::close);
    }
}
