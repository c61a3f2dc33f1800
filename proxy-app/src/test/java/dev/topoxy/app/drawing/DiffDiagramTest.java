package dev.topoxy.app.drawing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Line;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.List;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;

/** What the diagram of two versions marks as new or removed. */
class DiffDiagramTest {

    private static Diagram diagram(Topology before, Topology after) {
        StreamsGroupTopologyDescription older = Described.pushed(before.describe());
        StreamsGroupTopologyDescription newer = Described.pushed(after.describe());
        return DiffDiagram.of(TopologyDiff.between("orders", older, newer), older, newer);
    }

    /** Returns a topology that copies the first topic to the second one, the second one to the third one, and so on. */
    private static Topology copying(String... topics) {
        StreamsBuilder builder = new StreamsBuilder();
        for (int i = 1; i < topics.length; i++) {
            builder.stream(topics[i - 1]).to(topics[i]);
        }
        return builder.build();
    }

    private static List<String> topics(Diagram diagram, Mark mark) {
        return diagram.shapes().stream()
                .filter(shape -> shape.kind() == Kind.TOPIC && shape.mark() == mark)
                .map(Shape::name)
                .toList();
    }

    @Test
    void a_topic_that_is_still_read_is_not_removed_if_it_is_no_longer_written() {
        Topology before = copying("orders", "copies", "reports");
        Topology after = copying("copies", "reports");

        Diagram diagram = diagram(before, after);
        assertThat(topics(diagram, Mark.REMOVED)).containsExactly("orders");
        assertThat(topics(diagram, Mark.NONE)).containsExactlyInAnyOrder("copies", "reports");
        assertThat(diagram.lines())
                .filteredOn(line -> diagram.shapes().get(line.to()).name().equals("copies"))
                .extracting(Line::mark)
                .containsExactly(Mark.REMOVED);
        assertThat(topics(diagram(after, before), Mark.ADDED)).containsExactly("orders");
    }

    @Test
    void a_comparison_leaves_no_room_for_latencies() {
        Topology topology = copying("orders", "copies");
        Diagram running = TopologyDiagram.of(Described.pushed(topology.describe()));

        assertThat(widthOfSteps(diagram(copying("orders", "drafts"), topology))).isLessThan(widthOfSteps(running));
    }

    private static int widthOfSteps(Diagram diagram) {
        return Drawing.of(diagram, "orders", Integer.MAX_VALUE).shapes().stream()
                .filter(shape -> shape.kind() == Drawing.Kind.STEPS)
                .mapToInt(shape -> shape.area().width())
                .max()
                .orElseThrow();
    }

    /** Returns the names of all nodes, stores and topics with a mark. */
    private static List<String> marked(Diagram diagram, Mark mark) {
        return diagram.shapes().stream()
                .filter(shape -> shape.mark() == mark)
                .map(Shape::name)
                .toList();
    }

    @Test
    void a_global_store_is_marked_with_its_nodes_and_topic_if_it_is_new_or_removed() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders").to("copies");
        builder.globalTable("places", Materialized.as("place-names"));
        Topology with = builder.build();
        Topology without = copying("orders", "copies");

        // Besides the topic and the store, there are a source and a processor.
        assertThat(marked(diagram(without, with), Mark.ADDED)).hasSize(4).contains("places", "place-names");
        assertThat(marked(diagram(with, without), Mark.REMOVED)).hasSize(4).contains("places", "place-names");
    }

    @Test
    void a_store_whose_name_passes_to_another_operator_is_not_new() {
        StreamsBuilder before = new StreamsBuilder();
        before.stream("orders").groupByKey().count();
        before.stream("clicks").groupByKey().count();
        StreamsBuilder after = new StreamsBuilder();
        after.stream("clicks").groupByKey().count();
        after.stream("orders").groupByKey().count();

        assertThat(diagram(before.build(), after.build()).shapes())
                .filteredOn(shape -> shape.kind() == Kind.STORE)
                .extracting(Shape::mark)
                .containsExactly(Mark.CHANGED, Mark.CHANGED);
    }

    @Test
    void a_store_that_becomes_global_or_local_is_removed_and_added_again() {
        StreamsBuilder local = new StreamsBuilder();
        local.table("places", Materialized.as("place-names"));
        StreamsBuilder global = new StreamsBuilder();
        global.globalTable("places", Materialized.as("place-names"));
        Topology before = local.build();
        Topology after = global.build();

        for (Diagram diagram : List.of(diagram(before, after), diagram(after, before))) {
            assertThat(diagram.shapes())
                    .filteredOn(shape -> shape.kind() == Kind.STORE)
                    .extracting(Shape::mark)
                    .containsExactlyInAnyOrder(Mark.ADDED, Mark.REMOVED);
        }
    }
}
