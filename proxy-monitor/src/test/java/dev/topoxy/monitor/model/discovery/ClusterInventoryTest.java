package dev.topoxy.monitor.model.discovery;

import static dev.topoxy.monitor.model.discovery.SimulatedCluster.STREAMS_METADATA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.testkit.DescribedClassicGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Looks once at a simulated cluster. */
class ClusterInventoryTest {

    private final SimulatedCluster cluster = new SimulatedCluster();

    private void add(String id, int partitions, String... members) {
        cluster.topics.put(id + ".input", partitions);
        cluster.add(DescribedClassicGroup.of(id, List.of(members), List.of(id + ".input"), partitions));
        cluster.commit(id, new TopicPartition(id + ".input", 0), 0, STREAMS_METADATA);
    }

    private ClusterInventory look(String... wanted) throws IOException {
        return new ClusterInventory(cluster, cluster, Set.of(wanted), ModelClock.SYSTEM);
    }

    @Test
    void more_groups_and_partitions_than_a_round_takes_are_each_asked_for_once() throws IOException {
        IntStream.range(0, 600).forEach(number -> add("shop" + number, 20, "thread"));
        List<Integer> batches = new ArrayList<>();

        ClusterInventory inventory = look();
        inventory.forEachBatch(batch -> batches.add(batch.stream()
                .mapToInt(item -> item.offsets().partitions().size())
                .sum()));

        assertThat(inventory.ids()).hasSize(600);
        assertThat(inventory.gaps()).isEmpty();
        assertThat(batches).hasSize(6).containsOnly(2_000);
        assertThat(cluster.described.stream().flatMap(List::stream)).doesNotHaveDuplicates();
    }

    @Test
    void a_stopped_application_without_internal_topics_is_found() throws IOException {
        add("filter", 1);

        assertThat(look().ids()).containsExactly("filter");
    }

    @Test
    void a_group_that_cannot_be_described_is_only_a_gap_if_it_is_wanted() throws IOException {
        add("shop", 1, "thread");
        add("secret", 1, "thread");
        cluster.denied.add("secret");

        assertThat(look().gaps()).containsExactly(DiscoveryGap.DENIED.text());
        assertThat(look("shop").gaps()).isEmpty();
    }

    @Test
    void a_description_that_is_too_large_is_a_gap() throws IOException {
        add("giant", 1, "thread");
        cluster.tooLarge.add("giant");

        assertThat(look().gaps()).containsExactly(DiscoveryGap.UNANSWERED.text());
    }
}
