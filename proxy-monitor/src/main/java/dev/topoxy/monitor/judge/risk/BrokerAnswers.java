package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.judge.risk.RecordAges.OldRecords;
import dev.topoxy.monitor.judge.risk.RiskQuestions.Subject;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import dev.topoxy.monitor.model.discovery.InternalTopicOwners;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.query.TopicQueries;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks the brokers for the data that the risk rules need, such as the settings, replicas and sizes of topics, and
 * caches the answers. Each kind of query is sent as one batch for all applications. One thread updates, while other
 * threads read.
 */
final class BrokerAnswers {

    private static final String CLUSTER = TopicQueries.CLUSTER;

    /**
     * The refresh interval for settings that an operator changes to remove a risk. The operator then waits to see the
     * risk disappear.
     */
    private static final Duration OFTEN = Duration.ofMinutes(1);

    private static final Duration SOMETIMES = Duration.ofMinutes(5);

    /** The refresh interval for queries about the whole cluster. */
    private static final Duration RARELY = Duration.ofMinutes(10);

    /** The age of waiting records is queried this many times within the retention time of their topic. */
    private static final int LOOKS_PER_RETENTION = 32;

    private static final BrokerAnswer.Why SIDECAR = BrokerAnswer.Why.of(
            Cause.UNANSWERED,
            "A sidecar does not list the topics of the whole cluster. Use a viewer, or `topoxy audit`.");

    private static final BrokerAnswer.Why TIERED = BrokerAnswer.Why.of(
            Cause.UNCERTAIN,
            "These topics are limited in size, and the brokers do not show how much of them is in remote storage.");

    /**
     * The group with the longest id that fits the name of an internal topic.
     *
     * @param groupId empty if no group fits
     * @param seesAllGroups false if the brokers may hide a group with a longer id
     */
    record Owner(String groupId, boolean seesAllGroups) {}

    private final BrokerQueries queries;
    private final boolean listsCluster;
    private final ModelClock clock;

    private final BrokerAnswerCache<Set<Integer>> brokers;
    private final BrokerAnswerCache<Duration> offsetsRetention;
    private final BrokerAnswerCache<LogSettings> settings;
    private final BrokerAnswerCache<Integer> replicas;
    private final BrokerAnswerCache<RequestedTopics> requestedTopics;
    private final BrokerAnswerCache<Set<String>> topicsWithPrefix;
    private final BrokerAnswerCache<Owner> owners;
    private final BrokerAnswerCache<Map<String, Long>> sizes;
    private final BrokerAnswerCache<List<OldRecords>> oldRecords;
    private final BrokerAnswerCache<Double> bytesPerOffset;
    private final ClusterWideQuery<Set<String>> allNames;
    private final ClusterWideQuery<Map<TopicPartition, Long>> allSizes;

    /**
     * The highest number of brokers that was seen. A small cluster is treated as a development cluster, and a broker
     * restart must not cause that.
     */
    private volatile int mostBrokers;

    /**
     * Creates an object that knows nothing yet.
     *
     * @param listsCluster whether to query all topics of the cluster. False for sidecars, which are too numerous and
     *     have too little memory.
     */
    BrokerAnswers(BrokerQueries queries, boolean listsCluster, HeapShare share, ModelClock clock) {
        this.queries = queries;
        this.listsCluster = listsCluster;
        this.clock = clock;
        allNames = new ClusterWideQuery<>(() -> topics().topicNames(), Set::size, clock);
        allSizes = new ClusterWideQuery<>(() -> topics().sizes(brokerIds()), Map::size, clock);
        brokers = new BrokerAnswerCache<>("the list of brokers", "DESCRIBE on the cluster", queries, share, clock);
        offsetsRetention = new BrokerAnswerCache<>(
                "the settings of brokers", "DESCRIBE_CONFIGS on the cluster", queries, share, clock);
        settings = new BrokerAnswerCache<>(
                "the settings of topics", "DESCRIBE_CONFIGS on the topic", queries, share, clock);

        replicas = new BrokerAnswerCache<>("the replicas of topics", "DESCRIBE on the topic", queries, share, clock);
        requestedTopics = new BrokerAnswerCache<>(
                "the topology of the group", "DESCRIBE on the group and its topics", queries, share, clock);
        topicsWithPrefix =
                new BrokerAnswerCache<>("the list of topics", "DESCRIBE on the topic", queries, share, clock);
        owners = new BrokerAnswerCache<>("the list of groups", "DESCRIBE on the cluster", queries, share, clock);
        sizes = new BrokerAnswerCache<>("the sizes of topics", "DESCRIBE on the cluster", queries, share, clock);
        oldRecords = new BrokerAnswerCache<>("the age of records", "DESCRIBE on the topic", queries, share, clock);
        bytesPerOffset =
                new BrokerAnswerCache<>("the sizes of topics", "DESCRIBE on the cluster", queries, share, clock);
    }

    private TopicQueries topics() {
        return queries.forBackground().topics();
    }

    /** Queries the brokers for the answers that are missing or out of date. Blocks if there are any. */
    void update(List<RiskQuestions> questions) {
        brokers.update(cluster(questions, Subject.BROKERS), any -> SOMETIMES, any -> topics().brokers());
        mostBrokers = Math.max(mostBrokers, brokerIds().size());
        updateRequestedTopics(questions);
        updateTopics(questions);
        updateAges(questions);
        if (brokerIds().isEmpty()) {
            return;
        }
        offsetsRetention.update(
                cluster(questions, Subject.OFFSETS_RETENTION), any -> RARELY, any -> askOffsetsRetention());
        if (listsCluster) {
            updateSizes(questions);
            updateOwners(questions);
            allNames.release();
            allSizes.release();
        }
    }

    /** Queries who has created and who owns the topics that earlier versions may have left behind. Blocks. */
    void updateOwners(List<RiskQuestions> questions) {
        Set<String> names =
                questions.stream().flatMap(each -> each.withOwner().stream()).collect(Collectors.toSet());
        settings.update(names, any -> RARELY, topics()::settings);
        owners.update(names, any -> RARELY, due -> {
            Answers<String, Map<String, GroupType>> listed = topics().groups();
            boolean seesAll = listed.errors().isEmpty();
            return forEach(
                    due,
                    listed.values().isEmpty() ? listed : new Answers<>(listed.values(), Map.of()),
                    groups -> topic -> new Owner(
                            InternalTopicOwners.owner(topic, groups.keySet()).orElse(""), seesAll));
        });
    }

    /** Asks one broker after another, until one responds. Blocks. */
    private Answers<String, Duration> askOffsetsRetention() {
        Answers<String, Duration> answer = Answers.notAsked();
        for (int broker : new TreeSet<>(brokerIds())) {
            answer = topics().offsetsRetention(broker);
            if (answer.timedOut().isEmpty()) {
                break;
            }
        }
        return answer;
    }

    /** Queries the topics of the groups with the streams protocol. The other queries depend on these topics. Blocks. */
    void updateRequestedTopics(List<RiskQuestions> questions) {
        requestedTopics.update(
                names(questions, Subject.REQUESTED_TOPICS), any -> OFTEN, queries.forBackground()::requestedTopics);
    }

    /**
     * Returns the cached answers to an application's queries, to be sent to other sidecars. Returns empty while this
     * proxy cannot query the brokers.
     */
    Optional<SidecarAnswerExchange.Answered> answersTo(RiskQuestions questions) {
        if (queries.whyUnavailable().isPresent() || brokerIds().isEmpty()) {
            return Optional.empty();
        }
        Set<String> cluster = Set.of(CLUSTER);
        Set<String> application = Set.of(questions.application());
        Set<String> withSettings = new HashSet<>(questions.withSettings());
        withSettings.addAll(questions.written());
        return Optional.of(new SidecarAnswerExchange.Answered(
                brokers.known(cluster),
                offsetsRetention.known(questions.subjects().contains(Subject.OFFSETS_RETENTION) ? cluster : Set.of()),
                settings.known(withSettings),
                replicas.known(questions.written()),
                requestedTopics.known(application),
                oldRecords.known(questions.unread().isEmpty() ? Set.of() : application)));
    }

    /** Caches the answers that another sidecar has received, so that this proxy does not need to query them. */
    void learn(SidecarAnswerExchange.Answered answers) {
        brokers.learn(answers.brokers());
        offsetsRetention.learn(answers.offsetsRetention());
        settings.learn(answers.settings());
        replicas.learn(answers.replicas());
        requestedTopics.learn(answers.requestedTopics());
        oldRecords.learn(answers.oldRecords());
    }

    private static List<String> names(List<RiskQuestions> questions, Subject subject) {
        return questions.stream()
                .filter(each -> each.subjects().contains(subject))
                .map(RiskQuestions::application)
                .toList();
    }

    private static List<String> cluster(List<RiskQuestions> questions, Subject subject) {
        return names(questions, subject).isEmpty() ? List.of() : List.of(CLUSTER);
    }

    private Set<Integer> brokerIds() {
        return brokers.get(CLUSTER).value().orElse(Set.of());
    }

    private void updateTopics(List<RiskQuestions> questions) {
        Set<String> written = new HashSet<>();
        if (mostBrokers >= ReplicationRules.MIN_BROKERS) {
            questions.forEach(each -> written.addAll(each.written()));
        }
        Set<String> needed = new HashSet<>(written);
        questions.forEach(each -> needed.addAll(each.withSettings()));
        settings.update(needed, any -> OFTEN, topics()::settings);
        replicas.update(written, any -> SOMETIMES, topics()::replicas);
    }

    private Optional<CleanupPolicy> cleanup(String topic) {
        return settings(topic).value().map(LogSettings::cleanup);
    }

    private void updateAges(List<RiskQuestions> questions) {
        Map<String, List<RecordAges.Waiting>> waiting = new HashMap<>();
        Map<String, Duration> intervals = new HashMap<>();
        for (RiskQuestions each : questions) {
            for (UnreadRecords unread : each.unread()) {
                cleanup(unread.topic()).flatMap(CleanupPolicy::retention).ifPresent(retention -> {
                    waiting.computeIfAbsent(each.application(), first -> new ArrayList<>())
                            .add(new RecordAges.Waiting(unread, retention));
                    intervals.merge(
                            each.application(),
                            Collections.min(List.of(SOMETIMES, retention.dividedBy(LOOKS_PER_RETENTION))),
                            BinaryOperator.minBy(Duration::compareTo));
                });
            }
        }
        oldRecords.update(List.copyOf(waiting.keySet()), name -> intervals.getOrDefault(name, SOMETIMES), due -> {
            waiting.keySet().retainAll(due);
            return RecordAges.ask(queries.forBackground(), waiting, clock.instant());
        });
    }

    /**
     * Updates the names and sizes of topics. A response covers the whole cluster, so it refreshes the answers of all
     * applications, including those that are not due yet.
     */
    private void updateSizes(List<RiskQuestions> questions) {
        List<String> running = names(questions, Subject.TOPICS_WITH_PREFIX);
        topicsWithPrefix.update(
                running,
                any -> RARELY,
                due -> forEach(running, allNames.ask(), all -> {
                    NavigableSet<String> sorted = new TreeSet<>(all);
                    return name -> Set.copyOf(withPrefix(sorted, name));
                }));
        List<String> stateful = names(questions, Subject.SIZES);
        Map<String, RiskQuestions> byName = new HashMap<>();
        questions.forEach(each -> byName.put(each.application(), each));
        sizes.update(
                stateful,
                any -> RARELY,
                due -> forEachWithSizes(
                        stateful, name -> internalTopics(Objects.requireNonNull(byName.get(name))), all -> {
                            NavigableMap<String, Long> byTopic = new TreeMap<>();
                            all.forEach((partition, bytes) -> byTopic.merge(partition.topic(), bytes, Long::sum));
                            return name -> withPrefix(byTopic.navigableKeySet(), name).stream()
                                    .collect(
                                            Collectors.toMap(topic -> topic, topic -> byTopic.getOrDefault(topic, 0L)));
                        }));
        Map<String, List<UnreadRecords>> limited = questions.stream()
                .flatMap(each -> each.unread().stream())
                .filter(each -> settings(each.topic())
                        .value()
                        .filter(known -> !known.isTiered() && each.mayOutgrow(known))
                        .isPresent())
                .collect(Collectors.groupingBy(UnreadRecords::topic));
        bytesPerOffset.update(
                limited.keySet(),
                any -> RARELY,
                due -> forEachWithSizes(limited.keySet(), Set::of, all -> bytesPerOffset(limited, all)));
    }

    private Set<String> internalTopics(RiskQuestions questions) {
        Set<String> all = new HashSet<>(withPrefix(new TreeSet<>(questions.withSettings()), questions.application()));
        topicsWithPrefix.get(questions.application()).value().ifPresent(all::addAll);
        return all;
    }

    /**
     * Divides the sizes of the cluster's partitions like {@link #forEach}. If a broker has not responded, a key only
     * fails if the other brokers lack a partition of its topics. Blocks.
     */
    private <V> Answers<String, V> forEachWithSizes(
            Collection<String> keys,
            Function<String, Set<String>> topicsOf,
            Function<Map<TopicPartition, Long>, Function<String, V>> divide) {
        Answers<String, Map<TopicPartition, Long>> cluster = allSizes.ask();
        Answers<String, V> answers = forEach(keys, cluster, divide);
        if (!cluster.values().isEmpty() && !cluster.errors().isEmpty()) {
            Set<TopicPartition> sized = cluster.ofCluster().orElseThrow().keySet();
            Set<String> complete = new HashSet<>();
            topics().partitionCounts(keys.stream()
                            .flatMap(key -> topicsOf.apply(key).stream())
                            .collect(Collectors.toSet()))
                    .values()
                    .forEach((topic, count) -> {
                        if (IntStream.range(0, count)
                                .allMatch(each -> sized.contains(new TopicPartition(topic, each)))) {
                            complete.add(topic);
                        }
                    });
            answers.errors().keySet().removeIf(key -> complete.containsAll(topicsOf.apply(key)));
            answers.values().keySet().removeAll(answers.errors().keySet());
        }
        return answers;
    }

    private Function<String, Double> bytesPerOffset(
            Map<String, List<UnreadRecords>> unread, Map<TopicPartition, Long> bytes) {
        Set<TopicPartition> partitions = unread.values().stream()
                .flatMap(List::stream)
                .map(each -> each.partition().name())
                .collect(Collectors.toSet());
        Map<TopicPartition, Long> starts = queries.forBackground()
                .offsets(partitions, BrokerQueries.Bound.START)
                .values();
        Map<TopicPartition, Long> ends = queries.forBackground()
                .offsets(partitions, BrokerQueries.Bound.END)
                .values();
        return topic -> {
            double size = 0;
            long offsets = 0;
            for (UnreadRecords each : unread.getOrDefault(topic, List.of())) {
                TopicPartition name = each.partition().name();
                size += bytes.getOrDefault(name, 0L);
                offsets += ends.getOrDefault(name, each.end()) - starts.getOrDefault(name, 0L);
            }
            return size / Math.max(1, offsets);
        };
    }

    /** Returns the topics whose names look like those of an application's internal topics. */
    private static List<String> withPrefix(NavigableSet<String> names, String application) {
        return names.subSet(application + '-', application + (char) ('-' + 1)).stream()
                .filter(topic -> InternalTopics.isChangelog(application, topic)
                        || InternalTopics.isRepartitionTopic(application, topic))
                .toList();
    }

    /** Divides an answer about the whole cluster into one for each key. */
    private static <A, V> Answers<String, V> forEach(
            Collection<String> keys, Answers<String, A> cluster, Function<A, Function<String, V>> divide) {
        Map<String, V> values = new HashMap<>();
        Map<String, Throwable> errors = new HashMap<>();
        cluster.ofCluster().map(divide).ifPresent(part -> keys.forEach(key -> values.put(key, part.apply(key))));
        cluster.errors().values().forEach(error -> keys.forEach(key -> errors.put(key, error)));
        return new Answers<>(values, errors);
    }

    /** Returns the number of brokers, including those that have been seen and are down now. */
    BrokerAnswer<Integer> brokers() {
        return brokers.get(CLUSTER) instanceof BrokerAnswer.Unknown<Set<Integer>> unknown
                ? new BrokerAnswer.Unknown<>(unknown.why())
                : new BrokerAnswer.Known<>(Math.max(mostBrokers, brokerIds().size()));
    }

    BrokerAnswer<Duration> offsetsRetention() {
        return offsetsRetention.get(CLUSTER);
    }

    BrokerAnswer<LogSettings> settings(String topic) {
        return settings.get(topic);
    }

    /** Returns the settings of a topic, unless they were asked for before the given time. */
    Optional<LogSettings> settings(String topic, Instant since) {
        return settings.askedSince(topic, since);
    }

    BrokerAnswer<Integer> replicas(String topic) {
        return replicas.get(topic);
    }

    /**
     * Returns the internal topics that an application's topology asks for. They are only known for groups with the
     * streams protocol.
     */
    BrokerAnswer<RequestedTopics> requestedTopics(String application) {
        return requestedTopics.get(application);
    }

    Optional<RequestedTopics> requestedTopics(String application, Instant since) {
        return requestedTopics.askedSince(application, since);
    }

    /** Returns the topics of the cluster whose names look like those of the application's internal topics. */
    BrokerAnswer<Set<String>> topicsWithPrefix(String application) {
        return listsCluster ? topicsWithPrefix.get(application) : new BrokerAnswer.Unknown<>(SIDECAR);
    }

    BrokerAnswer<Owner> owner(String topic) {
        return owners.get(topic);
    }

    /** Returns the size in bytes of one replica of each topic in {@link #topicsWithPrefix}. */
    BrokerAnswer<Map<String, Long>> sizes(String application) {
        return listsCluster ? sizes.get(application) : new BrokerAnswer.Unknown<>(SIDECAR);
    }

    /** Returns the unread records whose age is a large part of their topic's retention time. */
    BrokerAnswer<List<OldRecords>> oldRecords(String application) {
        return oldRecords.get(application);
    }

    /**
     * Returns the average bytes per offset in a topic. The value is only known for topics that have a size limit and
     * waiting records.
     */
    BrokerAnswer<Double> bytesPerOffset(String topic) {
        if (settings(topic).value().filter(LogSettings::isTiered).isPresent()) {
            return new BrokerAnswer.Unknown<>(TIERED);
        }
        return listsCluster ? bytesPerOffset.get(topic) : new BrokerAnswer.Unknown<>(SIDECAR);
    }
}
