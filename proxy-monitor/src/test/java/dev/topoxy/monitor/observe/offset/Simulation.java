package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TrafficSource;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.query.TopicQueries;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.FleetExchange;
import dev.topoxy.monitor.share.fleet.FleetLink;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.FakeQueries;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/** Brokers, the consumers of the group {@code shop} and a proxy, on a clock that advances in steps. */
final class Simulation implements FakeQueries {

    static final String GROUP = "shop";
    static final String TOPIC = "payments";
    static final Instant START = Instant.parse("2026-01-05T14:00:00Z");

    final Map<TopicPartition, SimulatedLog> logs = new HashMap<>();
    final Map<TopicPartition, Long> committed = new HashMap<>();
    final List<SimulatedConsumer> consumers = new ArrayList<>();

    /** The topics that another group than {@link #GROUP} reads, with that group. */
    final Map<String, String> readers = new HashMap<>();

    /** The seconds in one step of the clock, which is 1 or a multiple of 5. */
    int step = 1;

    /** The seconds between two diagnoses. */
    int diagnosisInterval = 5;

    /** Runs in each step, and gets the seconds since the start. */
    IntConsumer input = second -> {};

    Optional<String> whyUnavailable = Optional.empty();
    boolean denied;

    /** The error with which a query for the start or the end of a topic fails. */
    final Map<String, Errors> topicErrors = new HashMap<>();

    /** Whether consumers have {@code auto.offset.reset=latest}. */
    boolean resetsToLatest;

    /** Answers the queries about topics, if a test needs them. */
    Optional<TopicQueries> topics = Optional.empty();

    int queries;

    /** Runs once, while the next query for commits waits for its response. */
    Optional<Runnable> duringNextQuery = Optional.empty();

    Duration clockError = Duration.ZERO;
    Mode mode = Mode.GATEWAY;
    Protocol protocol = Protocol.CONSUMER;

    /** The offsets of stopped groups that have never used a proxy. */
    final Map<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> foreign = new HashMap<>();

    /** The partitions that were searched by time, with repeats. */
    int searches;

    /** What the next proxy discovers, and exports. */
    DiscoveredGroups discovered = DiscoveredGroups.NONE;

    /** Empty for the {@code memory} store. */
    Optional<GroupRecords> checkpoints = Optional.empty();

    Proxy proxy = new Proxy();

    /** Further proxies, with which it shares what it knows. */
    final List<Proxy> peers = new ArrayList<>();

    private int second;

    /** The parts of Topoxy that lag passes through. */
    final class Proxy {
        final HeapShare share = new HeapShare("groups", 20_000_000, "Members are missing");
        final HeapShare verdictsShare = HeapShare.unlimited();
        final GroupRegistry groups = new GroupRegistry(share, Simulation.this::nanos, Simulation.this::now);
        final Fleet fleet = new Fleet(groups, Duration.ofSeconds(10), share, Simulation.this::nanos);
        final FleetExchange exchange = new FleetExchange(
                fleet, Mode.GATEWAY, Optional.empty(), share, Simulation.this::nanos, Simulation.this::now);
        final TrafficTracker traffic = new TrafficTracker(share, Simulation.this::nanos, Simulation.this::now);
        final OffsetFeature offsets;
        final StubbedModel.Running model;
        final Applications applications;

        Proxy() {
            groups.subscribe(traffic::record);
            offsets = new OffsetFeature(
                    "main",
                    traffic,
                    Simulation.this,
                    share,
                    Clocks.inline(Clocks.of(Simulation.this::nanos, Simulation.this::now)));

            ModelClock clock = Clocks.of(Simulation.this::nanos, Simulation.this::now);
            TrafficSource seen = new TrafficSource(traffic, fleet);
            ClusterOffsets cluster = new ClusterOffsets(offsets, fleet, mode, share, clock);
            model = new StubbedModel(groups, clock)
                    .fleet(fleet)
                    .mode(mode)
                    .store(new StoredGroups(checkpoints), 0, new TopologySummaryCache(share, new Throttle()))
                    .traffic(seen, cluster)
                    .discovered(discovered)
                    .exportsDiscovered()
                    .heap(share, share)
                    .verdictsIn(verdictsShare)
                    .start();
            applications = model.applications();
        }
    }

    private long nanos() {
        return Duration.ofSeconds(second).toNanos();
    }

    Instant now() {
        return START.plusSeconds(second).plus(clockError);
    }

    String groupOf(TopicPartition partition) {
        return readers.getOrDefault(partition.topic(), GROUP);
    }

    SimulatedLog log(int partition) {
        return log(new TopicPartition(TOPIC, partition));
    }

    SimulatedLog log(TopicPartition partition) {
        return logs.computeIfAbsent(partition, first -> new SimulatedLog(this::now));
    }

    /** Lets this many records arrive per second in each of the first two partitions. */
    void input(int records) {
        input = any -> List.of(0, 1).forEach(partition -> log(partition).append(records));
    }

    SimulatedConsumer start(int... partitions) {
        return start(IntStream.of(partitions)
                .mapToObj(each -> new TopicPartition(TOPIC, each))
                .toList());
    }

    SimulatedConsumer start(List<TopicPartition> partitions) {
        return add(true, partitions);
    }

    /** Starts a consumer that calls {@code assign()}. It commits for the group without joining it. */
    SimulatedConsumer assign(TopicPartition partition) {
        return add(false, List.of(partition));
    }

    private SimulatedConsumer add(boolean isMember, List<TopicPartition> partitions) {
        String id = (partitions.isEmpty() ? GROUP : groupOf(partitions.get(0))) + "-" + second + "-" + consumers.size();
        SimulatedConsumer consumer = new SimulatedConsumer(this, id, isMember, partitions);
        consumers.add(consumer);
        return consumer;
    }

    void restartProxy() {
        proxy = new Proxy();
        consumers.forEach(each -> each.connect(proxy));
    }

    /** Lets time pass while the proxy and its clients stand still. */
    void pause(int seconds) {
        IntStream.range(0, seconds).forEach(any -> input.accept(++second));
    }

    void run(int seconds) {
        run(seconds, () -> {});
    }

    /** Lets time pass, and runs a check after each diagnosis. */
    void run(int seconds, Runnable check) {
        for (int i = 0; i < seconds; i += step) {
            second += step;
            input.accept(second);
            consumers.forEach(each -> each.run(second));
            if (second % diagnosisInterval == 0) {
                proxies().forEach(each -> each.model.diagnose());
                if (second % 10 == 0 && !peers.isEmpty()) {
                    proxies().forEach(this::share);
                }
                check.run();
            }
        }
    }

    List<Proxy> proxies() {
        return Stream.concat(Stream.of(proxy), peers.stream()).toList();
    }

    /** Diagnoses without letting time pass. That shows what has arrived since the last time, such as answers to its queries. */
    void diagnoseNow() {
        for (Proxy each : proxies()) {
            List<Verdict> before = each.applications.diagnosed();
            each.model.diagnose();
            // The run may have skipped steady applications, which the next one never does.
            if (each.applications.diagnosed().stream().anyMatch(before::contains)) {
                each.model.diagnose();
            }
        }
    }

    private void share(Proxy sender) {
        FleetLink.send(
                sender.exchange,
                proxies().stream()
                        .filter(each -> each != sender)
                        .map(each -> each.exchange)
                        .toList());
    }

    /** Returns the seconds until a condition holds, or those of an hour if it does not. */
    int secondsUntil(BooleanSupplier condition) {
        int seconds = 0;
        for (; seconds < 3_600 && !condition.getAsBoolean(); seconds++) {
            run(1);
        }
        return seconds;
    }

    Application shop() {
        return proxy.applications.find(GROUP).orElseThrow().application();
    }

    List<Problem> problems() {
        return proxy.applications.verdictOn(GROUP).problems();
    }

    /** Returns the lag as Kafka's tools calculate it. */
    long toolLag() {
        return committed.entrySet().stream()
                .mapToLong(each -> log(each.getKey()).end() - each.getValue())
                .sum();
    }

    @Override
    public Optional<String> whyUnavailable() {
        return whyUnavailable;
    }

    @Override
    public TopicQueries topics() {
        return topics.orElseGet(FakeQueries.super::topics);
    }

    private boolean answers(Set<?> keys) {
        boolean answers = whyUnavailable.isEmpty() && !keys.isEmpty();
        queries += answers ? 1 : 0;
        return answers;
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions) {
        if (!answers(partitions.keySet())) {
            return Answers.notAsked();
        }
        Optional<Runnable> meanwhile = duringNextQuery;
        duringNextQuery = Optional.empty();
        meanwhile.ifPresent(Runnable::run);
        if (denied) {
            return new Answers<>(Map.of(), Map.of(GROUP, new GroupAuthorizationException("denied")));
        }
        Map<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> all = new HashMap<>();
        partitions.forEach((group, asked) ->
                all.put(group, foreign.containsKey(group) ? foreign.get(group) : commitsOf(group, asked)));
        return new Answers<>(all, Map.of());
    }

    private Map<TopicPartition, Optional<OffsetAndMetadata>> commitsOf(String group, Set<TopicPartition> asked) {
        return (asked.isEmpty() ? committed.keySet() : asked)
                .stream()
                        .filter(each -> groupOf(each).equals(group))
                        .collect(Collectors.toMap(
                                each -> each,
                                each -> Optional.ofNullable(committed.get(each)).map(OffsetAndMetadata::new)));
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        Map<TopicPartition, Throwable> errors = new HashMap<>();
        partitions.forEach(each -> Optional.ofNullable(topicErrors.get(each.topic()))
                .ifPresent(error -> errors.put(each, error.exception())));
        Map<TopicPartition, Long> offsets = partitions.stream()
                .filter(each -> !errors.containsKey(each))
                .collect(Collectors.toMap(each -> each, each -> switch (bound) {
                    case START -> log(each).start();
                    case LAST_STABLE -> log(each).lastStable();
                    case END -> log(each).end();
                }));
        return answers(partitions) ? new Answers<>(offsets, errors) : Answers.notAsked();
    }

    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        searches += times.size();
        Map<TopicPartition, Optional<Stamp>> found = new HashMap<>();
        times.forEach((partition, time) -> found.put(partition, log(partition).firstFrom(time)));
        return answers(times.keySet()) ? new Answers<>(found, Map.of()) : Answers.notAsked();
    }

    @Override
    public Answers<String, Set<String>> emptyGroups() {
        Set<String> all = new HashSet<>(foreign.keySet());
        if (!denied && !committed.isEmpty() && consumers.isEmpty()) {
            all.add(GROUP);
        }
        return whyUnavailable.isEmpty()
                ? new Answers<>(Map.of(TopicQueries.CLUSTER, all), Map.of())
                : Answers.notAsked();
    }

    @Override
    public Answers<String, Boolean> haveMembers(Set<String> groups) {
        return answers(groups)
                ? new Answers<>(
                        groups.stream()
                                .collect(Collectors.toMap(
                                        id -> id,
                                        id -> consumers.stream()
                                                .anyMatch(each -> each.group().equals(id)))),
                        Map.of())
                : Answers.notAsked();
    }

    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        return answers(firstOffsets.keySet())
                ? firstOffsets.keySet().stream().collect(Collectors.toMap(each -> each, each -> "importer-1"))
                : Map.of();
    }
}
