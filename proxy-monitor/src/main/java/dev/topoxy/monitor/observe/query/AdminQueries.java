package dev.topoxy.monitor.observe.query;

import dev.topoxy.monitor.observe.query.BrokerQueries.ShareOffset;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbstractOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeShareGroupsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Implements Topoxy's own queries about offsets, groups and transactions with Kafka's admin client. */
public final class AdminQueries implements BrokerQueries {

    /**
     * Limits the partitions in one ListOffsets request by timestamp. A broker searches them one after another, and must
     * finish before the request times out.
     */
    private static final int SEARCHES_PER_REQUEST = 1_000;

    private final AdminConnection connection;

    /** Empty for the connection's own timeout. Only after that timeout does a query look for the broker at fault. */
    private final Optional<Duration> timeout;

    public AdminQueries(AdminConnection connection) {
        this(connection, Optional.empty());
    }

    private AdminQueries(AdminConnection connection, Optional<Duration> timeout) {
        this.connection = connection;
        this.timeout = timeout;
    }

    @Override
    public BrokerQueries within(Duration limit) {
        return new AdminQueries(connection, Optional.of(limit));
    }

    @Override
    public BrokerQueries separately() {
        return new AdminQueries(connection.separate(), timeout);
    }

    private <T extends AbstractOptions<T>> T timed(T options) {
        timeout.ifPresent(limit -> options.timeoutMs((int) limit.toMillis()));
        return options;
    }

    private <V> Answers<String, V> explained(Answers<String, V> groups) {
        return timeout.isPresent() ? groups : new Leaders(new AdminTopicQueries(this)).explainGroups(groups);
    }

    @Override
    public Optional<String> whyUnavailable() {
        return connection.whyUnavailable();
    }

    @Override
    public void sawClient(SecurityProtocol protocol) {
        connection.sawClient(protocol);
    }

    @Override
    public TopicQueries topics() {
        return new AdminTopicQueries(this);
    }

    @Override
    public ResponseTimes responseTimes() {
        return connection.responseTimes();
    }

    @Override
    public QueryBudget budget() {
        return connection.budget();
    }

    @Override
    public boolean isConnected() {
        return connection.isOpen();
    }

    @Override
    public void disconnectIfIdle() {
        connection.closeIfIdle();
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions) {
        OffsetFetchBatches batches = connection.offsetFetchBatches();
        Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> answers = ask(partitions.keySet(), admin -> {
            Map<String, KafkaFuture<Map<TopicPartition, OffsetAndMetadata>>> futures = new HashMap<>();
            for (Set<String> batch : batches.divide(partitions.keySet())) {
                var result = admin.listConsumerGroupOffsets(
                        batch.stream()
                                .collect(Collectors.toMap(
                                        group -> group, group -> specOf(partitions.getOrDefault(group, Set.of())))),
                        timed(new ListConsumerGroupOffsetsOptions()));
                batch.forEach(group -> futures.put(group, result.partitionsToOffsetAndMetadata(group)));
            }
            return group -> future(futures, group).thenApply(offsets -> mapValues(offsets, Optional::of));
        });
        if (!answers.values().isEmpty() && !answers.timedOut().isEmpty()) {
            connection.admin().ifPresent(admin -> batches.checkSupport(admin, budget()));
        }
        return explained(answers);
    }

    private static ListConsumerGroupOffsetsSpec specOf(Set<TopicPartition> asked) {
        return new ListConsumerGroupOffsetsSpec().topicPartitions(asked.isEmpty() ? null : asked);
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<ShareOffset>>> shareOffsets(
            Map<String, Set<TopicPartition>> partitions) {
        return explained(ask(partitions.keySet(), admin -> {
            Map<String, ListShareGroupOffsetsSpec> specs = new HashMap<>();
            partitions.forEach((group, asked) ->
                    specs.put(group, new ListShareGroupOffsetsSpec().topicPartitions(asked.isEmpty() ? null : asked)));
            var result = admin.listShareGroupOffsets(specs, timed(new ListShareGroupOffsetsOptions()));
            return group -> result.partitionsToOffsetInfo(group)
                    .thenApply(offsets -> mapValues(
                            offsets, each -> each.lag().map(lag -> new ShareOffset(each.startOffset(), lag))));
        }));
    }

    /** The admin client returns null for a partition without an offset. */
    private static <T, R> Map<TopicPartition, Optional<R>> mapValues(
            Map<TopicPartition, T> offsets, Function<T, Optional<R>> convert) {
        return offsets.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        each -> Optional.ofNullable(each.getValue()).flatMap(convert)));
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        Answers<TopicPartition, Long> answers = ask(partitions, admin -> {
            OffsetSpec spec = bound == Bound.START ? OffsetSpec.earliest() : OffsetSpec.latest();
            var result = admin.listOffsets(
                    partitions.stream().collect(Collectors.toMap(each -> each, each -> spec)),
                    timed(new ListOffsetsOptions(
                            bound == Bound.LAST_STABLE
                                    ? IsolationLevel.READ_COMMITTED
                                    : IsolationLevel.READ_UNCOMMITTED)));
            return partition -> result.partitionResult(partition).thenApply(info -> info.offset());
        });
        return timeout.isPresent() ? answers : new Leaders(new AdminTopicQueries(this)).explainPartitions(answers);
    }

    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        return inBatches(times.keySet(), SEARCHES_PER_REQUEST, (admin, batch) -> {
            Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
            batch.forEach(partition -> specs.put(
                    partition,
                    OffsetSpec.forTimestamp(
                            times.getOrDefault(partition, Instant.EPOCH).toEpochMilli())));
            var result = admin.listOffsets(specs);
            return partition -> result.partitionResult(partition)
                    .thenApply(info -> info.offset() < 0
                            ? Optional.empty()
                            : Optional.of(new Stamp(info.offset(), Instant.ofEpochMilli(info.timestamp()))));
        });
    }

    /**
     * Returns the groups in the state {@code EMPTY}, except share groups. Also leaves out the groups of consumers that
     * call {@code assign()}, because such a group is empty even while its consumers run.
     */
    @Override
    public Answers<String, Set<String>> emptyGroups() {
        var options = new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY));
        Optional<Admin> admin = connection.admin();
        if (admin.isEmpty()) {
            return Answers.notAsked();
        }
        budget().spend(1);
        var result = admin.get().listGroups(options);
        Set<String> cluster = Set.of(TopicQueries.CLUSTER);
        return new Answers<>(
                await(cluster, any -> result.valid().thenApply(AdminQueries::idsOfStopped))
                        .values(),
                checked(await(cluster, any -> result.all())).errors());
    }

    private static Set<String> idsOfStopped(Collection<GroupListing> empty) {
        return empty.stream()
                .filter(group -> !group.isSimpleConsumerGroup() && !group.type().equals(Optional.of(GroupType.SHARE)))
                .map(GroupListing::groupId)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<Integer> runningBrokers() {
        return topics().brokers().ofCluster().orElse(Set.of());
    }

    /**
     * Returns whether each group has members. Tries the describe request of each group type in turn, because a request
     * for the wrong type fails as if the group did not exist.
     */
    @Override
    public Answers<String, Boolean> haveMembers(Set<String> groups) {
        Answers<String, Boolean> found = new Answers<>(new HashMap<>(), new HashMap<>());
        Set<String> others = describe(
                groups,
                (admin, ids) -> admin.describeConsumerGroups(ids, timed(new DescribeConsumerGroupsOptions()))
                        .describedGroups(),
                ConsumerGroupDescription::members,
                found);
        others = describe(
                others,
                (admin, ids) -> admin.describeStreamsGroups(ids, timed(new DescribeStreamsGroupsOptions()))
                        .describedGroups(),
                StreamsGroupDescription::members,
                found);
        others = describe(
                others,
                (admin, ids) -> admin.describeShareGroups(ids, timed(new DescribeShareGroupsOptions()))
                        .describedGroups(),
                ShareGroupDescription::members,
                found);
        found.errors().keySet().removeAll(others);
        others.forEach(missing -> found.values().put(missing, false));
        return explained(found);
    }

    /** Adds whether the groups of one kind have members, and returns the groups that are not of this kind. */
    private <D> Set<String> describe(
            Set<String> groups,
            BiFunction<Admin, Set<String>, Map<String, KafkaFuture<D>>> send,
            Function<D, Collection<?>> members,
            Answers<String, Boolean> found) {
        Answers<String, D> answers = ask(groups, admin -> send.apply(admin, groups)::get);
        answers.values()
                .forEach((id, group) ->
                        found.values().put(id, !members.apply(group).isEmpty()));
        found.errors().keySet().removeAll(groups);
        found.errors().putAll(answers.errors());
        return groups.stream()
                .filter(id -> answers.errors().get(id) instanceof GroupIdNotFoundException
                        || answers.errors().get(id) instanceof UnsupportedVersionException)
                .collect(Collectors.toSet());
    }

    @Override
    public Answers<String, RequestedTopics> requestedTopics(Set<String> groups) {
        return inBatches(groups, AdminTopicQueries.NAMES_PER_REQUEST, (admin, batch) -> {
            var result = admin.describeStreamsGroups(batch, timed(new DescribeStreamsGroupsOptions()))
                    .describedGroups();
            return group -> future(result, group).thenApply(AdminQueries::topicsOf);
        });
    }

    private static RequestedTopics topicsOf(StreamsGroupDescription group) {
        if (group.subtopologies().isEmpty()) {
            throw new IllegalStateException("The group has no topology");
        }
        Map<String, CleanupPolicy> changelogs = new HashMap<>();
        Set<String> repartitionTopics = new HashSet<>();
        for (StreamsGroupSubtopologyDescription each : group.subtopologies()) {
            each.stateChangelogTopics()
                    .forEach((name, topic) -> changelogs.put(name, CleanupPolicy.of(topic.topicConfigs())));
            repartitionTopics.addAll(each.repartitionSourceTopics().keySet());
        }
        return new RequestedTopics(changelogs, repartitionTopics);
    }

    static <K, T> KafkaFuture<T> future(Map<K, KafkaFuture<T>> futures, K key) {
        return Optional.ofNullable(futures.get(key)).orElseThrow();
    }

    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        Map<TopicPartition, Long> producers = new HashMap<>();
        ask(firstOffsets.keySet(), admin -> admin.describeProducers(firstOffsets.keySet())::partitionResult)
                .values()
                .forEach((partition, state) -> state.activeProducers().stream()
                        .filter(each -> each.currentTransactionStartOffset()
                                .equals(OptionalLong.of(firstOffsets.getOrDefault(partition, -1L))))
                        .forEach(each -> producers.put(partition, each.producerId())));
        Set<Long> ids = Set.copyOf(producers.values());
        var options = new ListTransactionsOptions().filterProducerIds(ids);
        Map<Long, String> idOfProducer = new HashMap<>();
        if (!ids.isEmpty()) {
            aboutCluster(admin -> admin.listTransactions(options).byBrokerId())
                    .ofCluster()
                    .ifPresent(brokers ->
                            await(brokers.keySet(), broker -> future(brokers, broker)).values().values().stream()
                                    .flatMap(Collection::stream)
                                    .forEach(each -> idOfProducer.put(each.producerId(), each.transactionalId())));
        }
        producers.values().retainAll(idOfProducer.keySet());
        return producers.keySet().stream()
                .collect(Collectors.toMap(each -> each, each -> idOfProducer.get(producers.get(each))));
    }

    /**
     * Sends one query for a batch of keys, and waits for the answer for each key.
     *
     * @param send sends the request, and returns a function that finds the answer for a key
     */
    <K, V> Answers<K, V> ask(Collection<K> keys, Function<Admin, Function<K, KafkaFuture<V>>> send) {
        Optional<Admin> admin = keys.isEmpty() ? Optional.empty() : connection.admin();
        if (admin.isEmpty()) {
            return Answers.notAsked();
        }
        budget().spend(1);
        return checked(await(keys, send.apply(admin.get())));
    }

    private static <K, V> Answers<K, V> await(Collection<K> keys, Function<K, KafkaFuture<V>> futures) {
        Map<K, KafkaFuture<V>> results = new HashMap<>();
        keys.forEach(key -> results.put(key, futures.apply(key)));
        try {
            Answers<K, V> answers = new Answers<>(new HashMap<>(), new HashMap<>(), awaitQuick(results));
            for (Map.Entry<K, KafkaFuture<V>> each : results.entrySet()) {
                try {
                    answers.values().put(each.getKey(), each.getValue().get());
                } catch (ExecutionException e) {
                    answers.errors().put(each.getKey(), e.getCause() == null ? e : e.getCause());
                }
            }
            return answers;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answers.notAsked();
        }
    }

    /** Waits as long as a broker that is not slow may take, and returns the keys that still have no result. */
    private static <K, V> Set<K> awaitQuick(Map<K, KafkaFuture<V>> results) throws InterruptedException {
        var open = new CountDownLatch(results.size());
        for (KafkaFuture<V> result : results.values()) {
            var unused = result.whenComplete((value, error) -> open.countDown());
        }
        return open.await(ResponseTimes.SLOW.toMillis(), TimeUnit.MILLISECONDS)
                ? Set.of()
                : results.keySet().stream()
                        .filter(key -> !future(results, key).isDone())
                        .collect(Collectors.toSet());
    }

    /** Has the connection checked if the errors suggest that it is at fault, and returns the answers. */
    private <K, V> Answers<K, V> checked(Answers<K, V> answers) {
        boolean isRejected = answers.errors().values().stream().anyMatch(AuthenticationException.class::isInstance);
        if (isRejected) {
            connection.onRejected();
        }
        // A short probe is expected to time out.
        boolean isShortProbe = timeout.isPresent() && connection.isSeparate();
        if (answers.values().isEmpty() && (isRejected || (!answers.timedOut().isEmpty() && !isShortProbe))) {
            connection.check();
        }
        return answers;
    }

    /** Like {@link #ask}, but splits the keys into batches of the given size, and sends one query for each batch. */
    <K, V> Answers<K, V> inBatches(
            Set<K> keys, int size, BiFunction<Admin, List<K>, Function<K, KafkaFuture<V>>> send) {
        List<K> all = List.copyOf(keys);
        Map<K, V> values = new HashMap<>();
        Map<K, Throwable> errors = new HashMap<>();
        for (int from = 0; from < all.size(); from += size) {
            List<K> asked = all.subList(from, Math.min(all.size(), from + size));
            Answers<K, V> batch = ask(asked, admin -> send.apply(admin, asked));
            if (!batch.wasAsked()) {
                // The brokers can no longer be asked. Drop the earlier answers too, or they would look like a complete
                // result.
                return batch;
            }
            values.putAll(batch.values());
            errors.putAll(batch.errors());
        }
        return new Answers<>(values, errors);
    }

    /** Asks one question about the whole cluster. */
    <V> Answers<String, V> aboutCluster(Function<Admin, KafkaFuture<V>> send) {
        return ask(Set.of(TopicQueries.CLUSTER), admin -> any -> send.apply(admin));
    }
}
