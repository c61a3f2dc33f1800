package dev.topoxy.monitor.replay;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.testkit.TestConnection;
import dev.topoxy.monitor.observe.query.TopicQueries;
import dev.topoxy.monitor.recording.Truth;
import dev.topoxy.monitor.testkit.FakeQueries;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;

/** Answers what a proxy asks the brokers itself, from the truth of a recording. */
final class RecordedBrokers implements FakeQueries {

    /** What brokers 4.3 support. Recorded responses have the versions that the proxy offered instead. */
    static final BrokerApis APIS = apisOfBrokers();

    /** Time after which a truth contains the effect of a response. */
    private static final long TRUTH_DELAY = 1_500;

    private static final Set<ApiKeys> COMMITTING = Set.of(ApiKeys.OFFSET_COMMIT, ApiKeys.END_TXN);
    private static final Set<ApiKeys> SHOWING_LOGS = Set.of(ApiKeys.FETCH, ApiKeys.PRODUCE);
    private static final Set<ApiKeys> CHANGING_MEMBERS = Set.of(
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT);

    private final Tape tape;
    private final Plan.Rights rights;
    private final LongSupplier time;

    /**
     * Creates the brokers of one proxy.
     *
     * @param time returns the time up to which the proxy has got the frames
     */
    RecordedBrokers(Tape tape, Plan.Rights rights, LongSupplier time) {
        this.tape = tape;
        this.rights = rights;
        this.time = time;
    }

    private static BrokerApis apisOfBrokers() {
        Map<Short, ApiVersionRange> ranges = new HashMap<>(BrokerApis.ALL_SUPPORTED.ranges());
        ranges.remove(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS.id);
        ranges.remove(ApiKeys.PUSH_TELEMETRY.id);
        ranges.remove(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id);
        ranges.put(ApiKeys.STREAMS_GROUP_HEARTBEAT.id, ApiVersionRange.of(0, 0));
        ranges.put(ApiKeys.STREAMS_GROUP_DESCRIBE.id, ApiVersionRange.of(0, 0));
        return new BrokerApis(ranges);
    }

    private Truth truth() {
        return tape.recording().truthAt(time.getAsLong());
    }

    /** A real answer is never older than a response that has passed, so this looks ahead if one has just passed. */
    private Truth truthAfter(Set<ApiKeys> apis) {
        long now = time.getAsLong();
        return tape.recording().truthAt(Math.max(now, tape.lastResponse(apis, now) + TRUTH_DELAY));
    }

    @Override
    public Set<Integer> runningBrokers() {
        return whyUnavailable().isPresent() ? Set.of() : truth().brokers();
    }

    /** Answers a request that the proxy sends over a client's connection. */
    ApiMessage answer(ApiMessage request, short version) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        if (request instanceof MetadataRequestData metadata) {
            return metadata(metadata);
        } else if (api == ApiKeys.HEARTBEAT) {
            // It has no member id, and only shows that the client may read the group.
            return error(request, version, Errors.UNKNOWN_MEMBER_ID);
        } else if (Truth.DESCRIBE_VERSIONS.containsKey(api)) {
            ApiMessage description = truthAfter(CHANGING_MEMBERS).descriptions().get(api);
            return description == null
                    ? error(request, version, Errors.COORDINATOR_NOT_AVAILABLE)
                    : (ApiMessage) description.duplicate();
        }
        throw new UnsupportedOperationException("Recordings have no answer to " + api);
    }

    private static ApiMessage error(ApiMessage request, short version, Errors error) {
        return AbstractRequest.parseRequest(
                        ApiKeys.forId(request.apiKey()), version, MessageUtil.toByteBufferAccessor(request, version))
                .request
                .getErrorResponse(0, error.exception())
                .data();
    }

    MetadataResponseData metadata(MetadataRequestData request) {
        Truth truth = truthAfter(SHOWING_LOGS);
        MetadataResponseData response = new MetadataResponseData().setClusterId(TestConnection.CLUSTER_ID);
        request.topics().forEach(asked -> response.topics().add(topic(asked, truth)));
        return response;
    }

    private static MetadataResponseTopic topic(MetadataRequestTopic asked, Truth truth) {
        for (Map.Entry<String, Truth.Topic> topic : truth.topics().entrySet()) {
            if (topic.getKey().equals(asked.name()) || topic.getValue().id().equals(asked.topicId())) {
                return new MetadataResponseTopic()
                        .setName(topic.getKey())
                        .setTopicId(topic.getValue().id())
                        .setPartitions(IntStream.range(0, topic.getValue().partitions())
                                .mapToObj(index -> new MetadataResponsePartition().setPartitionIndex(index))
                                .toList());
            }
        }
        return new MetadataResponseTopic()
                .setName(asked.name())
                .setTopicId(asked.topicId())
                .setErrorCode(
                        (asked.name() == null ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION).code());
    }

    @Override
    public Optional<String> whyUnavailable() {
        if (rights == Plan.Rights.NO_CREDENTIALS) {
            return Optional.of("Topoxy has no credentials to ask the brokers.");
        }
        return truth().brokers().isEmpty()
                ? Optional.of("The brokers do not answer Topoxy's queries.")
                : Optional.empty();
    }

    /** Answers a batch. Kafka's admin client retries a question that no broker answers until its time is up. */
    private <K, V> Answers<K, V> ask(Set<K> keys, Errors denial, Function<K, Optional<V>> answer) {
        if (whyUnavailable().isPresent()) {
            return Answers.notAsked();
        }
        Map<K, V> values = new HashMap<>();
        Map<K, Throwable> errors = new HashMap<>();
        for (K key : keys) {
            if (rights == Plan.Rights.DENIED) {
                errors.put(key, denial.exception());
            } else {
                answer.apply(key)
                        .ifPresentOrElse(
                                value -> values.put(key, value),
                                () -> errors.put(key, Errors.REQUEST_TIMED_OUT.exception()));
            }
        }
        return new Answers<>(values, errors);
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions) {
        return ask(
                partitions.keySet(),
                Errors.GROUP_AUTHORIZATION_FAILED,
                group -> truthAfter(COMMITTING)
                        .commits()
                        .map(all -> group.equals(tape.recording().name()) && !isShareGroup()
                                ? all
                                : Map.<TopicPartition, OffsetAndMetadata>of())
                        .map(all -> select(all, partitions.getOrDefault(group, Set.of()))));
    }

    /** Of the queries about topics, a recording only has answers to that for the numbers of partitions. */
    @Override
    @SuppressWarnings("unchecked")
    public TopicQueries topics() {
        TopicQueries unanswered = FakeQueries.super.topics();
        return (TopicQueries) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TopicQueries.class},
                (proxy, method, arguments) -> method.getName().equals("partitionCounts")
                        ? partitionCounts((Set<String>) arguments[0])
                        : method.invoke(unanswered, arguments));
    }

    private Answers<String, Integer> partitionCounts(Set<String> topics) {
        return ask(
                topics,
                Errors.TOPIC_AUTHORIZATION_FAILED,
                topic -> Optional.ofNullable(truth().topics().get(topic)).map(Truth.Topic::partitions));
    }

    private boolean isShareGroup() {
        return tape.lastResponse(Set.of(ApiKeys.SHARE_GROUP_HEARTBEAT), Long.MAX_VALUE) > 0;
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<ShareOffset>>> shareOffsets(
            Map<String, Set<TopicPartition>> partitions) {
        Truth truth = truthAfter(SHOWING_LOGS);
        return ask(
                partitions.keySet(),
                Errors.GROUP_AUTHORIZATION_FAILED,
                group -> truth.commits()
                        .map(all -> select(all, partitions.getOrDefault(group, Set.of())).entrySet().stream()
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey,
                                        each -> each.getValue()
                                                .flatMap(done -> Optional.ofNullable(
                                                                truth.logs().get(each.getKey()))
                                                        .map(log -> new ShareOffset(
                                                                done.offset(), log.end() - done.offset())))))));
    }

    private static Map<TopicPartition, Optional<OffsetAndMetadata>> select(
            Map<TopicPartition, OffsetAndMetadata> all, Set<TopicPartition> asked) {
        return (asked.isEmpty() ? all.keySet() : asked)
                .stream()
                        .collect(Collectors.toMap(
                                partition -> partition, partition -> Optional.ofNullable(all.get(partition))));
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        Truth truth = truthAfter(SHOWING_LOGS);
        return ask(
                partitions,
                Errors.TOPIC_AUTHORIZATION_FAILED,
                partition -> Optional.ofNullable(truth.logs().get(partition)).map(log -> switch (bound) {
                    case START -> log.start();
                    case LAST_STABLE -> log.lastStable();
                    case END -> log.end();
                }));
    }

    /** Recordings have no timestamps, so a record has the time at which the truth first had it. */
    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        return ask(
                times.keySet(),
                Errors.TOPIC_AUTHORIZATION_FAILED,
                partition -> Optional.of(firstRecord(partition, times.getOrDefault(partition, Instant.MAX))));
    }

    private Optional<Stamp> firstRecord(TopicPartition partition, Instant from) {
        long end = 0;
        for (Truth truth : tape.recording().truths()) {
            Truth.Log log = truth.logs().get(partition);
            Instant at = tape.recording().start().plusMillis(truth.at());
            if (log != null && truth.at() <= time.getAsLong()) {
                if (log.end() > end && !at.isBefore(from)) {
                    return Optional.of(new Stamp(end, at));
                }
                end = log.end();
            }
        }
        return Optional.empty();
    }

    @Override
    public Answers<String, Set<String>> emptyGroups() {
        String group = tape.recording().name();
        boolean isEmpty = !isShareGroup()
                && !haveMembers(Set.of(group)).values().getOrDefault(group, true)
                && tape.lastResponse(CHANGING_MEMBERS, time.getAsLong()) > 0;
        return whyUnavailable().isPresent()
                ? Answers.notAsked()
                : new Answers<>(Map.of(TopicQueries.CLUSTER, isEmpty ? Set.of(group) : Set.of()), Map.of());
    }

    @Override
    public Answers<String, Boolean> haveMembers(Set<String> groups) {
        Collection<ApiMessage> descriptions =
                truthAfter(CHANGING_MEMBERS).descriptions().values();
        return ask(
                groups,
                Errors.GROUP_AUTHORIZATION_FAILED,
                group -> descriptions.stream()
                        .filter(any -> group.equals(tape.recording().name()))
                        .map(RecordedBrokers::hasMembers)
                        .reduce(Boolean::logicalOr));
    }

    private static boolean hasMembers(ApiMessage description) {
        if (description instanceof DescribeGroupsResponseData classic) {
            return !classic.groups().get(0).members().isEmpty();
        } else if (description instanceof ConsumerGroupDescribeResponseData consumers) {
            return !consumers.groups().get(0).members().isEmpty();
        } else if (description instanceof ShareGroupDescribeResponseData sharing) {
            return !sharing.groups().get(0).members().isEmpty();
        }
        return !((StreamsGroupDescribeResponseData) description)
                .groups()
                .get(0)
                .members()
                .isEmpty();
    }

    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        Truth truth = truth();
        return ask(
                        firstOffsets.keySet(),
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        partition -> Optional.ofNullable(truth.logs().get(partition))
                                .filter(log -> log.lastStable() == firstOffsets.getOrDefault(partition, -1L))
                                .map(log -> truth.transactions().get(partition)))
                .values();
    }
}
