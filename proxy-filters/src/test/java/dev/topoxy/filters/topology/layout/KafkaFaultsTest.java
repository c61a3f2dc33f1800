package dev.topoxy.filters.topology.layout;

import static org.apache.kafka.common.GroupType.CLASSIC;
import static org.apache.kafka.common.GroupType.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.testkit.UnevenTopologies;
import dev.topoxy.filters.topology.layout.KafkaLayout.Assignment;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.processor.internals.StreamThread;
import org.apache.kafka.streams.state.HostInfo;
import org.junit.jupiter.api.Test;

/** Shows the faults of Kafka that Topoxy predicts. If a test fails, Kafka has fixed one: see docs/kafka-assumptions.md. */
class KafkaFaultsTest {

    @Test
    void a_task_gets_a_partition_that_the_smaller_of_two_merged_inputs_lacks() {
        KafkaLayout kafka = new KafkaLayout("shop", UnevenTopologies.merge("shop"));

        assertThat(kafka.assign(inputs("shop"), CLASSIC).map(Assignment::stalls))
                .contains(false);
        assertThat(kafka.assign(inputs("shop"), STREAMS).map(Assignment::stalls))
                .contains(true);
    }

    @Test
    void a_leader_does_not_check_a_join_unless_the_topology_has_repartition_topics() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>table("shop-large").join(builder.<String, String>table("shop-small"), String::concat);
        KafkaLayout kafka = new KafkaLayout("shop", builder.build());

        assertThat(kafka.assign(inputs("shop"), CLASSIC)).isPresent();
        assertThat(kafka.assign(inputs("shop"), STREAMS)).isEmpty();
    }

    @Test
    void the_coordinator_applies_an_unrelated_fixed_size_to_a_join() {
        assertThat(afterSwitch("shop", new KafkaLayout("shop", UnevenTopologies.joinBesideFixedSize("shop"))))
                .isEmpty();
    }

    @Test
    void the_names_decide_whether_leader_and_coordinator_derive_the_same_size() {
        Map<Boolean, Set<String>> bySurvival = IntStream.range(0, 8)
                .mapToObj(number -> "check-views-" + number)
                .collect(Collectors.partitioningBy(
                        id -> afterSwitch(id, new KafkaLayout(id, UnevenTopologies.pageViews(id)))
                                .isPresent(),
                        Collectors.toSet()));

        assertThat(bySurvival.values()).noneMatch(Set::isEmpty);
    }

    @Test
    void a_client_cannot_join_with_a_cogroup_of_a_stream_whose_key_has_changed() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .groupBy((key, value) -> value)
                .<String>cogroup((key, value, all) -> value)
                .cogroup(builder.<String, String>stream("returns").groupByKey(), (key, value, all) -> value)
                .aggregate(() -> "");

        assertThatThrownBy(() -> new KafkaLayout("shop", builder.build()))
                .hasStackTraceContaining("Not all copartition groups were converted");
    }

    /** A lookup hashes a key over these partitions, so it finds the wrong one while a task has no owner. */
    @Test
    void a_client_only_knows_the_partitions_that_have_an_owner() throws Exception {
        Method known = StreamThread.class.getDeclaredMethod("getTopicPartitionInfo", Map.class);
        known.setAccessible(true);
        Set<TopicPartition> owned = Set.of(new TopicPartition("orders", 0), new TopicPartition("orders", 3));

        Map<?, ?> partitions = (Map<?, ?>) known.invoke(null, Map.of(new HostInfo("host", 80), owned));

        assertThat(partitions.keySet()).isEqualTo(owned);
    }

    private static Map<String, Integer> inputs(String id) {
        return Map.of(id + "-large", 4, id + "-small", 2);
    }

    private static Optional<Assignment> afterSwitch(String id, KafkaLayout kafka) {
        Map<String, Integer> topics = new HashMap<>(inputs(id));
        topics.putAll(kafka.assign(topics, CLASSIC).orElseThrow().internalTopics());
        return kafka.assign(topics, STREAMS);
    }
}
