package dev.topoxy.monitor.testkit;

import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.ClusterFeatures;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.query.TopicQueries;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Brokers whose topics a test sets, and that note each batch of questions. */
public class StubbedTopics implements FakeQueries, TopicQueries {

    /** One batch, with the number of its questions. */
    public record Batch(String subject, int size) {}

    public final Map<String, Map<String, String>> configs = new HashMap<>();
    public final Map<String, RequestedTopics> requested = new HashMap<>();
    public final Set<String> deleted = new HashSet<>();
    public final Set<String> groups = new HashSet<>();
    public final Map<TopicPartition, Long> bytes = new HashMap<>();

    public final Map<TopicPartition, Long> ends = new HashMap<>();

    /** The committed offsets of each group. */
    public final Map<TopicPartition, Optional<OffsetAndMetadata>> commits = new HashMap<>();

    /** The error for all questions about a subject. */
    public final Map<String, Throwable> errors = new HashMap<>();

    /** Whether the {@link #errors} only come after a long wait. */
    public boolean failsLate;

    public final List<Batch> asked = new ArrayList<>();
    public final Set<Instant> searchedTimes = new HashSet<>();
    public Optional<String> whyUnavailable = Optional.empty();
    public boolean createsTopics;
    public int brokers = 3;
    public int replicas = 3;
    public int partitions = 1;

    /** Whether Topoxy may not describe the cluster, so that the list of groups may be incomplete. */
    public boolean hidesGroups;

    /** Whether one broker does not return the sizes of its replicas. */
    public boolean hasSilentBroker;

    /** The timestamp of offset 0 in each partition. Each further record is a second younger. */
    public Instant firstRecord = Instant.MAX;

    private <K, V> Answers<K, V> answer(String subject, Set<K> keys, Function<K, V> value) {
        if (whyUnavailable.isPresent()) {
            return Answers.notAsked();
        }
        asked.add(new Batch(subject, keys.size()));
        Throwable error = errors.get(subject);
        return error == null
                ? new Answers<>(keys.stream().collect(Collectors.toMap(key -> key, value)), Map.of())
                : new Answers<>(
                        Map.of(),
                        keys.stream().collect(Collectors.toMap(key -> key, key -> error)),
                        failsLate ? keys : Set.of());
    }

    @Override
    public TopicQueries topics() {
        return this;
    }

    @Override
    public Optional<String> whyUnavailable() {
        return whyUnavailable;
    }

    @Override
    public Answers<String, LogSettings> settings(Set<String> topics) {
        return answer("settings", topics, topic -> {
            Map<String, String> own = configs.getOrDefault(topic, Map.of());
            Map<String, String> all = new HashMap<>(Map.of("retention.ms", "604800000", "min.insync.replicas", "2"));
            all.putAll(own);
            return new LogSettings(
                    CleanupPolicy.of(all),
                    own.containsKey("retention.ms"),
                    own.containsKey("message.timestamp.type"),
                    Optional.ofNullable(all.get("min.insync.replicas")).map(Integer::valueOf),
                    Optional.of(false),
                    all.containsKey("remote.storage.enable"),
                    Optional.of(Integer.valueOf(all.getOrDefault("max.message.bytes", "1048588"))));
        });
    }

    @Override
    public Answers<String, Config> configs(Set<String> topics) {
        return answer(
                "settings",
                topics,
                topic -> new Config(configs.getOrDefault(topic, Map.of()).entrySet().stream()
                        .map(setting -> new ConfigEntry(setting.getKey(), setting.getValue()))
                        .toList()));
    }

    @Override
    public Answers<String, Integer> replicas(Set<String> topics) {
        return answer("replicas", topics, any -> replicas);
    }

    @Override
    public Answers<String, RequestedTopics> requestedTopics(Set<String> groups) {
        return answer(
                "requested",
                groups,
                group -> Optional.ofNullable(requested.get(group)).orElseThrow());
    }

    @Override
    public Answers<String, Set<Integer>> brokers() {
        return answer(
                "brokers",
                Set.of(CLUSTER),
                any -> IntStream.range(0, brokers).boxed().collect(Collectors.toSet()));
    }

    @Override
    public Answers<String, ClusterFeatures> features() {
        return Answers.notAsked();
    }

    @Override
    public Answers<String, Boolean> createsTopics() {
        return answer("createsTopics", Set.of(CLUSTER), any -> createsTopics);
    }

    @Override
    public Answers<String, Duration> offsetsRetention(int broker) {
        return answer("offsets", Set.of(CLUSTER), any -> Duration.ofDays(7));
    }

    @Override
    public Answers<String, Map<String, GroupType>> groups() {
        Map<String, GroupType> types = groups.stream().collect(Collectors.toMap(id -> id, id -> GroupType.CLASSIC));
        return hidesGroups
                ? new Answers<>(Map.of(CLUSTER, types), Map.of(CLUSTER, new ClusterAuthorizationException("")))
                : answer("groups", Set.of(CLUSTER), any -> types);
    }

    @Override
    public Answers<String, Set<String>> topicNames() {
        return answer("names", Set.of(CLUSTER), any -> Set.copyOf(configs.keySet()));
    }

    @Override
    public Answers<String, Map<TopicPartition, Long>> sizes(Set<Integer> ids) {
        return hasSilentBroker
                ? new Answers<>(Map.of(CLUSTER, bytes), Map.of(CLUSTER, new TimeoutException()))
                : answer("sizes", Set.of(CLUSTER), any -> bytes);
    }

    @Override
    public Answers<String, Integer> partitionCounts(Set<String> topics) {
        Answers<String, Integer> all = answer("partitions", topics, any -> partitions);
        Map<String, Integer> counts = new HashMap<>(all.values());
        Map<String, Throwable> failures = new HashMap<>(all.errors());
        deleted.stream()
                .filter(topic -> counts.remove(topic) != null)
                .forEach(topic -> failures.put(topic, new UnknownTopicOrPartitionException(topic)));
        return new Answers<>(counts, failures, all.late());
    }

    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        searchedTimes.addAll(times.values());
        return answer("ages", times.keySet(), partition -> {
            Instant time = times.getOrDefault(partition, Instant.MIN);
            return Optional.of(new Stamp(Math.max(0, time.getEpochSecond() - firstRecord.getEpochSecond()), time));
        });
    }

    @Override
    public Answers<String, Set<String>> emptyGroups() {
        return Answers.notAsked();
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions) {
        return commits.isEmpty() ? Answers.notAsked() : answer("commits", partitions.keySet(), any -> commits);
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        return ends.isEmpty() ? Answers.notAsked() : answer("ends", partitions, each -> ends.getOrDefault(each, 0L));
    }

    @Override
    public Answers<String, Boolean> haveMembers(Set<String> groups) {
        return Answers.notAsked();
    }

    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        return Map.of();
    }
}
