package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.TopologyBuilder.topology;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.NodeChanges.Edge;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeChange;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeMove;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeRef;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;

class TopologyDiffTest {

    private static final StreamsGroupTopologyDescription COUNT = topology()
            .source("KSTREAM-SOURCE-0000000000", "in", "KSTREAM-AGGREGATE-0000000002")
            .processor(
                    "KSTREAM-AGGREGATE-0000000002",
                    "KSTREAM-AGGREGATE-STATE-STORE-0000000001",
                    "KTABLE-TOSTREAM-0000000003")
            .processor("KTABLE-TOSTREAM-0000000003", "", "KSTREAM-SINK-0000000004")
            .sink("KSTREAM-SINK-0000000004", "out")
            .build();

    private static List<String> summary(TopologyDiff diff) {
        return diff.consequences().stream()
                .map(consequence -> consequence.severity() + " " + consequence.title())
                .toList();
    }

    @Test
    void a_topology_is_equal_to_itself() {
        TopologyDiff diff = TopologyDiff.between("app", COUNT, COUNT);

        assertThat(diff.isEmpty()).isTrue();
        assertThat(diff.consequences()).isEmpty();
        assertThat(diff.toString()).isEqualTo("The descriptions do not differ. They do not show code.\n");
    }

    @Test
    void a_long_application_id_is_not_copied_for_each_store() {
        Set<String> stores = IntStream.range(0, 2_000).mapToObj(i -> "s" + i).collect(Collectors.toSet());
        StreamsGroupTopologyDescription before = new StreamsGroupTopologyDescription(
                List.of(new Subtopology("0", List.of(new Processor("p", stores, Set.of())))), List.of());
        String applicationId = "x".repeat(Short.MAX_VALUE);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

        long start = threads.getCurrentThreadAllocatedBytes();
        TopologyDiff diff = TopologyDiff.between(applicationId, before, COUNT);
        long allocated = threads.getCurrentThreadAllocatedBytes() - start;

        assertThat(allocated).isLessThan((long) stores.size() * applicationId.length());
        assertThat(summary(diff)).contains("INFO 2000 topics are left behind");
    }

    @Test
    void indistinguishable_nodes_and_empty_subtopologies_are_not_reported_as_changes() {
        Processor twin = new Processor("KSTREAM-FILTER-0000000001", Set.of(), Set.of());
        Processor same = new Processor("KSTREAM-FILTER-0000000001", Set.of(), Set.of("KSTREAM-FILTER-0000000001"));
        StreamsGroupTopologyDescription odd = new StreamsGroupTopologyDescription(
                List.of(new Subtopology("0", List.of(twin, same, twin)), new Subtopology("1", List.of())), List.of());
        StreamsGroupTopologyDescription more = new StreamsGroupTopologyDescription(
                List.of(new Subtopology("1", List.of()), new Subtopology("2", List.of())), List.of());

        assertThat(TopologyDiff.between("app", odd, odd).isEmpty()).isTrue();
        assertThat(TopologyDiff.between("app", odd, more).subtopologies())
                .filteredOn(SubtopologyDiff::isEmpty)
                .anySatisfy(kept -> assertThat(kept.before()).contains("1"));
    }

    @Test
    void a_new_operator_before_an_aggregation_renumbers_later_nodes_and_loses_state() {
        StreamsGroupTopologyDescription after = topology()
                .source("KSTREAM-SOURCE-0000000000", "in", "KSTREAM-MAPVALUES-0000000001")
                .processor("KSTREAM-MAPVALUES-0000000001", "", "KSTREAM-AGGREGATE-0000000003")
                .processor(
                        "KSTREAM-AGGREGATE-0000000003",
                        "KSTREAM-AGGREGATE-STATE-STORE-0000000002",
                        "KTABLE-TOSTREAM-0000000004")
                .processor("KTABLE-TOSTREAM-0000000004", "", "KSTREAM-SINK-0000000005")
                .sink("KSTREAM-SINK-0000000005", "out")
                .build();

        TopologyDiff diff = TopologyDiff.between("app", COUNT, after);

        NodeChanges nodes = diff.subtopologies().get(0).nodes();
        assertThat(nodes.added()).containsExactly(new NodeRef(NodeKind.PROCESSOR, "KSTREAM-MAPVALUES-0000000001"));
        assertThat(nodes.removed()).isEmpty();
        assertThat(nodes.changed()).isEmpty();
        assertThat(nodes.moved()).hasSize(3).allMatch(NodeMove::renumbered);
        assertThat(nodes.removedEdges())
                .containsExactly(new Edge("KSTREAM-SOURCE-0000000000", "KSTREAM-AGGREGATE-0000000002"));
        assertThat(nodes.addedEdges())
                .containsExactly(
                        new Edge("KSTREAM-SOURCE-0000000000", "KSTREAM-MAPVALUES-0000000001"),
                        new Edge("KSTREAM-MAPVALUES-0000000001", "KSTREAM-AGGREGATE-0000000003"));
        assertThat(summary(diff))
                .containsExactly(
                        "LOSS KSTREAM-AGGREGATE-STATE-STORE-0000000002 will start empty",
                        "INFO 1 topic is left behind");
        assertThat(diff.severity()).isEqualTo(Severity.LOSS);
        assertThat(diff.toString())
                .contains("  LOSS: KSTREAM-AGGREGATE-STATE-STORE-0000000002 will start empty. The contents of"
                        + " KSTREAM-AGGREGATE-STATE-STORE-0000000001 are not carried over")
                .contains("or a rollback: app-KSTREAM-AGGREGATE-STATE-STORE-0000000001-changelog\n")
                .contains("  + processor KSTREAM-MAPVALUES-0000000001\n")
                .contains("  = processor KSTREAM-AGGREGATE-0000000002 -> KSTREAM-AGGREGATE-0000000003\n");
    }

    @Test
    void stores_that_swap_their_generated_names_mix_up_their_state() {
        TopologyDiff diff = TopologyDiff.between("app", twoCounts("a", "b"), twoCounts("b", "a"));

        assertThat(summary(diff))
                .containsExactly(
                        "LOSS KSTREAM-REDUCE-STATE-STORE-0000000001 may contain the wrong data",
                        "LOSS KSTREAM-REDUCE-STATE-STORE-0000000004 may contain the wrong data",
                        "INFO Subtopology 1 becomes subtopology 0",
                        "INFO Subtopology 0 becomes subtopology 1");
        assertThat(Diffs.isMovesOnly(diff)).isTrue();
    }

    private static StreamsGroupTopologyDescription twoCounts(String first, String second) {
        return topology()
                .source("KSTREAM-SOURCE-0000000000", first, "KSTREAM-REDUCE-0000000002")
                .processor("KSTREAM-REDUCE-0000000002", "KSTREAM-REDUCE-STATE-STORE-0000000001", "")
                .subtopology("1")
                .source("KSTREAM-SOURCE-0000000003", second, "KSTREAM-REDUCE-0000000005")
                .processor("KSTREAM-REDUCE-0000000005", "KSTREAM-REDUCE-STATE-STORE-0000000004", "")
                .build();
    }

    @Test
    void unprocessed_records_in_a_renumbered_repartition_topic_are_skipped() {
        TopologyDiff diff = TopologyDiff.between("app", repartition("app", 3), repartition("app", 4));

        assertThat(Diffs.isMovesOnly(diff)).isTrue();
        assertThat(diff.resources().sourceTopics().isEmpty()).isTrue();
        assertThat(diff.resources().sinkTopics().isEmpty()).isTrue();
        assertThat(summary(diff))
                .containsExactly(
                        "LOSS Records in app-KSTREAM-KEY-SELECT-0000000003-repartition will be skipped",
                        "INFO 1 topic is left behind");
    }

    private static StreamsGroupTopologyDescription repartition(String app, int number) {
        String name = "KSTREAM-KEY-SELECT-000000000" + number;
        return topology()
                .source("in", "in", name)
                .processor(name, "", name + "-repartition-sink")
                .sink(name + "-repartition-sink", app + "-" + name + "-repartition")
                .subtopology("1")
                .source(name + "-repartition-source", app + "-" + name + "-repartition", "each")
                .processor("each", "", "")
                .build();
    }

    @Test
    void added_and_removed_topics_are_reported_as_inputs_and_outputs() {
        StreamsGroupTopologyDescription before =
                topology().source("from", "a b", "to").sink("to", "x").build();
        StreamsGroupTopologyDescription after =
                topology().source("from", "b c", "to").sink("to", "y").build();

        TopologyDiff diff = TopologyDiff.between("app", before, after);

        assertThat(summary(diff))
                .containsExactly(
                        "LOSS a will no longer be processed",
                        "WARNING c is a new input topic",
                        "WARNING y is a new output topic",
                        "INFO x will no longer be written");
        assertThat(diff.subtopologies().get(0).nodes().changed())
                .extracting(NodeChange::after)
                .containsExactly("from", "to");
    }

    @Test
    void a_sink_that_becomes_dynamic_is_a_change() {
        StreamsGroupTopologyDescription before =
                topology().source("from", "a", "to").sink("to", "x").build();
        StreamsGroupTopologyDescription after =
                topology().source("from", "a", "to").sink("to", "").build();

        assertThat(TopologyDiff.between("app", before, after)
                        .subtopologies()
                        .get(0)
                        .nodes()
                        .changed())
                .extracting(NodeChange::after)
                .containsExactly("to");
    }

    @Test
    void a_generated_store_that_gets_an_explicit_name_is_renamed_not_replaced() {
        StreamsGroupTopologyDescription after = topology()
                .source("KSTREAM-SOURCE-0000000000", "in", "count")
                .processor("count", "totals", "KTABLE-TOSTREAM-0000000003")
                .processor("KTABLE-TOSTREAM-0000000003", "", "KSTREAM-SINK-0000000004")
                .sink("KSTREAM-SINK-0000000004", "out")
                .build();

        TopologyDiff diff = TopologyDiff.between("app", COUNT, after);

        assertThat(diff.subtopologies().get(0).nodes().moved())
                .extracting(NodeMove::after)
                .containsExactly("count");
        assertThat(summary(diff)).contains("LOSS totals will start empty");
        assertThat(Diffs.isMovesOnly(diff)).isFalse();
    }

    @Test
    void the_changelog_topic_of_a_removed_store_is_orphaned() {
        StreamsGroupTopologyDescription before = topology()
                .source("from", "a", "count")
                .processor("count", "totals", "")
                .build();
        StreamsGroupTopologyDescription after = topology()
                .source("from", "a", "count")
                .processor("count", "", "")
                .build();

        assertThat(summary(TopologyDiff.between("app", before, after)))
                .containsExactly("LOSS totals will be removed", "INFO 1 topic is left behind");
    }

    @Test
    void a_subtopology_with_a_new_id_is_matched_by_its_nodes() {
        StreamsGroupTopologyDescription before = topology()
                .source("from", "a", "count")
                .processor("count", "totals", "")
                .build();
        StreamsGroupTopologyDescription after = topology()
                .source("other", "b", "")
                .subtopology("1")
                .source("from", "a", "count")
                .processor("count", "totals", "")
                .build();

        TopologyDiff diff = TopologyDiff.between("app", before, after);

        assertThat(summary(diff))
                .containsExactly("WARNING b is a new input topic", "INFO Subtopology 0 becomes subtopology 1");
        assertThat(diff.severity().isSafe()).isTrue();
        assertThat(diff.subtopologies().get(0).before()).isEmpty();
        assertThat(diff.subtopologies().get(1).nodes().isEmpty()).isTrue();
        assertThat(diff.toString()).contains("Subtopology 0 (added):").contains("Subtopology 0 -> 1:");
    }

    @Test
    void changes_of_global_stores_have_different_consequences() {
        StreamsGroupTopologyDescription none =
                topology().source("from", "a", "").build();
        StreamsGroupTopologyDescription one = topology()
                .source("from", "a", "")
                .global("KSTREAM-SOURCE-0000000001", "ref", "KTABLE-SOURCE-0000000002", "products")
                .build();
        StreamsGroupTopologyDescription moved = topology()
                .source("from", "a", "")
                .global("KSTREAM-SOURCE-0000000003", "ref2", "KTABLE-SOURCE-0000000004", "products")
                .build();

        assertThat(summary(TopologyDiff.between("app", none, one)))
                .containsExactly("WARNING ref is a new input topic", "INFO products is a new global store");
        assertThat(summary(TopologyDiff.between("app", one, moved)))
                .containsExactly("LOSS products may mix the rows of two topics", "WARNING ref2 is a new input topic");
    }

    @Test
    void stores_are_not_called_safe_if_a_topology_is_too_large_to_follow_their_records() {
        assertThat(summary(TopologyDiff.between("app", chain(100), chain(101))))
                .noneMatch(title -> title.startsWith("LOSS"));
        assertThat(summary(TopologyDiff.between("app", chain(6_000), chain(6_001))))
                .contains("LOSS The inputs of stores cannot be compared");
    }

    private static StreamsGroupTopologyDescription chain(int stores) {
        TopologyBuilder chain = topology().source("from", "a", "p0");
        IntStream.range(0, stores).forEach(i -> chain.processor("p" + i, "s" + i, "p" + (i + 1)));
        return chain.build();
    }

    @Test
    void hostile_names_are_escaped() {
        String name = "\u001b[2Jevil\n\u202e" + "KSTREAM-".repeat(4_000) + "0000000001";
        StreamsGroupTopologyDescription hostile = topology()
                .source(name, name + "t", name + " nowhere")
                .processor(name, name, name)
                .processor(name, name, name)
                .subtopology("../../0\n")
                .sink("", "$(rm)")
                .build();

        TopologyDiff diff = TopologyDiff.between("\n", COUNT, hostile);

        assertThat(diff.toString()).doesNotContain("\u001b", "\u202e", "evil\n");
        assertThat(TopologyDiff.between("app", hostile, hostile).isEmpty()).isTrue();
    }
}
