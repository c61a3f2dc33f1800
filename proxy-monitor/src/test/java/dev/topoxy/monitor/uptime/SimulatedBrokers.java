package dev.topoxy.monitor.uptime;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.monitor.observe.query.BrokerQueries.Stamp;
import dev.topoxy.monitor.testkit.FakeQueries;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The groups and offsets of a cluster whose topics have one partition each. */
final class SimulatedBrokers {

    /** What a proxy gets when it queries the brokers. */
    enum Access {
        ALLOWED,
        DENIED,
        NO_QUERIES
    }

    private static final Duration OFFSETS_RETENTION = Duration.ofDays(7);

    boolean areDown;

    private final InstantSource clock;
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final Map<String, Map<TopicPartition, Long>> commits = new HashMap<>();
    private final Map<String, Instant> lastHeartbeats = new HashMap<>();

    SimulatedBrokers(InstantSource clock) {
        this.clock = clock;
    }

    /** Appends records to each topic, and expires the offsets of empty groups. */
    void step() {
        ends.replaceAll((partition, end) -> end + 10);
        commits.keySet().removeIf(group -> !hasHeartbeatWithin(OFFSETS_RETENTION, group));
    }

    private boolean hasHeartbeatWithin(Duration time, String group) {
        return lastHeartbeats.getOrDefault(group, Instant.EPOCH).plus(time).isAfter(clock.instant());
    }

    /** Returns the end offset of a topic, which is created if necessary. */
    long end(String topic) {
        return ends.computeIfAbsent(new TopicPartition(topic, 0), created -> 0L);
    }

    void heartbeat(String group) {
        lastHeartbeats.put(group, clock.instant());
    }

    void commit(String group, String topic) {
        commits.computeIfAbsent(group, first -> new HashMap<>()).put(new TopicPartition(topic, 0), end(topic));
    }

    long committed(String group, String topic) {
        return commits.getOrDefault(group, Map.of()).getOrDefault(new TopicPartition(topic, 0), -1L);
    }

    /** Returns false once the periodic cleanup has deleted an empty group without offsets. */
    boolean hasGroup(String group) {
        return !commits.getOrDefault(group, Map.of()).isEmpty() || hasHeartbeatWithin(Duration.ofMinutes(10), group);
    }

    void deleteGroup(String group) {
        commits.remove(group);
    }

    void deleteTopic(String topic) {
        ends.remove(new TopicPartition(topic, 0));
        commits.values().forEach(offsets -> offsets.keySet().retainAll(ends.keySet()));
    }

    /** Returns the connection of one proxy, which reports the subject of each request. */
    BrokerQueries queries(Access access, Consumer<String> requests) {
        return new Queries(access, requests);
    }

    private final class Queries implements FakeQueries {

        private final Access access;
        private final Consumer<String> requests;

        Queries(Access access, Consumer<String> requests) {
            this.access = access;
            this.requests = requests;
        }

        private <K, V> Answers<K, V> respond(Set<K> keys, Function<K, Optional<V>> value) {
            Answers<K, V> answers = new Answers<>(new HashMap<>(), new HashMap<>());
            for (K key : whyUnavailable().isEmpty() ? keys : Set.<K>of()) {
                requests.accept(key.toString());
                if (access == Access.DENIED) {
                    answers.errors().put(key, new AuthorizationException("denied"));
                } else {
                    value.apply(key)
                            .ifPresentOrElse(
                                    found -> answers.values().put(key, found),
                                    () -> answers.errors().put(key, new UnknownTopicOrPartitionException()));
                }
            }
            return answers;
        }

        @Override
        public Optional<String> whyUnavailable() {
            return Optional.of("Topoxy cannot query the brokers.")
                    .filter(any -> areDown || access == Access.NO_QUERIES);
        }

        @Override
        public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
                Map<String, Set<TopicPartition>> partitions) {
            return respond(partitions.keySet(), group -> {
                Map<TopicPartition, Long> all = commits.getOrDefault(group, Map.of());
                Set<TopicPartition> named = partitions.getOrDefault(group, Set.of());
                Map<TopicPartition, Optional<OffsetAndMetadata>> found = new HashMap<>();
                for (TopicPartition each : named.isEmpty() ? all.keySet() : named) {
                    found.put(each, Optional.ofNullable(all.get(each)).map(OffsetAndMetadata::new));
                }
                return Optional.of(found);
            });
        }

        @Override
        public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
            return respond(
                    partitions, each -> Optional.ofNullable(ends.get(each)).map(end -> bound == Bound.START ? 0 : end));
        }

        @Override
        public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
            return respond(times.keySet(), any -> Optional.of(Optional.empty()));
        }

        @Override
        public Answers<String, Boolean> haveMembers(Set<String> groups) {
            return respond(groups, group -> Optional.of(hasHeartbeatWithin(Duration.ofSeconds(45), group)));
        }

        @Override
        public Answers<String, Set<String>> emptyGroups() {
            return Answers.notAsked();
        }

        @Override
        public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
            return Map.of();
        }
    }
}
