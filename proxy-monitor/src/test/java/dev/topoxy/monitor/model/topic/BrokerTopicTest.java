package dev.topoxy.monitor.model.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.monitor.testkit.StubbedTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerTopicTest {

    private final StubbedTopics brokers = new StubbedTopics();

    @BeforeEach
    void withholdTheEnd() {
        brokers.groups.add("shop");
        brokers.ends.put(new TopicPartition("orders", 0), 5L);
        brokers.errors.put("ends", new TimeoutException());
    }

    @Test
    void a_silent_leader_costs_one_timeout_and_the_answer_says_what_is_missing() {
        brokers.failsLate = true;

        BrokerTopic topic = BrokerTopic.ask(brokers, "orders", () -> {});

        assertThat(brokers.asked).extracting(StubbedTopics.Batch::subject).containsExactly("partitions", "ends");
        assertThat(topic.gaps()).anyMatch(gap -> gap.contains("the end")).anyMatch(gap -> gap.contains("all groups"));
    }

    @Test
    void the_groups_are_listed_although_a_partition_has_no_leader() {
        assertThat(BrokerTopic.ask(brokers, "orders", () -> {}).groups()).containsOnlyKeys("shop");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 200, 201, 5_000})
    void the_number_of_requests_and_their_size_do_not_grow_with_the_partitions(int count) {
        var cluster = new Coordinators(count);
        Set<String> readers = new HashSet<>();
        for (int i = 0; i < 300; i++) {
            cluster.commit("other-" + i, "payments", 0, 50);
            cluster.commit("reader-" + i, "orders", 0, count);
            readers.add("reader-" + i);
        }
        cluster.commit("first", "orders", 0, 1);
        cluster.commit("last", "orders", count - 1, count);
        cluster.commit("similar", "orders-2", 0, count);
        cluster.commit("idle", "orders", 0, 0);
        readers.addAll(Set.of("first", "last"));

        assertThat(BrokerTopic.ask(cluster, "orders", () -> {}).withOffsets()).containsOnlyKeys(readers);
        // At 50 ms each, and with as many lookups of coordinators, 40 requests take 4 seconds.
        assertThat(cluster.responseSizes).hasSizeLessThan(40).allMatch(offsets -> offsets <= 10_000);
    }

    @Test
    void no_query_follows_a_cancellation() {
        var cluster = new Coordinators(5_000);
        IntStream.range(0, 600).forEach(i -> cluster.commit("other-" + i, "payments", 0, 1));
        Runnable cancelledAfterTwo = () -> {
            if (cluster.responseSizes.size() == 2) {
                throw new CancellationException();
            }
        };

        assertThatThrownBy(() -> BrokerTopic.ask(cluster, "orders", cancelledAfterTwo))
                .isInstanceOf(CancellationException.class);
        assertThat(cluster.responseSizes).hasSize(2);
    }

    /** Responds as group coordinators do: with an entry for each named partition, or else with all offsets of a group. */
    private static final class Coordinators extends StubbedTopics {
        private record Range(String topic, int from, int to) {}

        private final Map<String, Range> committed = new HashMap<>();
        private final List<Integer> responseSizes = new ArrayList<>();

        Coordinators(int count) {
            partitions = count;
        }

        void commit(String group, String topic, int from, int to) {
            groups.add(group);
            committed.put(group, new Range(topic, from, to));
        }

        @Override
        public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
                Map<String, Set<TopicPartition>> named) {
            Map<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> response = new HashMap<>();
            named.forEach((group, wanted) -> {
                Range range = Objects.requireNonNull(committed.get(group));
                Map<TopicPartition, Optional<OffsetAndMetadata>> offsets = new HashMap<>();
                wanted.forEach(partition -> offsets.put(partition, Optional.empty()));
                IntStream.range(range.from, range.to)
                        .mapToObj(number -> new TopicPartition(range.topic, number))
                        .filter(partition -> wanted.isEmpty() || wanted.contains(partition))
                        .forEach(partition -> offsets.put(partition, Optional.of(new OffsetAndMetadata(1))));
                response.put(group, offsets);
            });
            responseSizes.add(response.values().stream().mapToInt(Map::size).sum());
            return new Answers<>(response, Map.of());
        }
    }
}
