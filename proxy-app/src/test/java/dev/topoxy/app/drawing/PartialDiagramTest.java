package dev.topoxy.app.drawing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartialDiagramTest {

    private static final Subtopology READS = Subtopology.reading("0", List.of("in"), List.of());
    private static final Subtopology COUNTS = Subtopology.reading("1", List.of(), List.of("shop-counts-repartition"));

    private static PartialTopology of(List<Subtopology> subtopologies, String store, String... outputs) {
        return new PartialTopology(
                subtopologies, List.of("shop-" + store + "-changelog"), true, List.of(outputs), List.of(), true);
    }

    /** Returns the lines as text, with the id of a frame for its steps. Also checks that they can be laid out. */
    private static List<String> lines(Diagram diagram) {
        assertThat(Drawing.of(diagram, "shop", Integer.MAX_VALUE).edges()).hasSameSizeAs(diagram.lines());
        return diagram.lines().stream()
                .map(line -> name(diagram, line.from())
                        + (line.inferred() ? " ~> " : " -> ")
                        + name(diagram, line.to())
                        + (line.mark() == Mark.NONE
                                ? ""
                                : " " + line.mark().name().toLowerCase(Locale.ROOT)))
                .toList();
    }

    private static String name(Diagram diagram, int number) {
        Shape shape = diagram.shapes().get(number);
        return shape.kind() == Kind.UNKNOWN_STEPS
                ? diagram.frames().get(shape.frame().orElseThrow()).id()
                : shape.name();
    }

    @Test
    void everything_belongs_to_the_only_subtopology() {
        assertThat(lines(PartialDiagram.of(of(List.of(READS), "counts", "a", "b"), "shop", Set.of())))
                .containsExactlyInAnyOrder("in -> 0", "0 -> counts", "0 -> a", "0 -> b");
    }

    @Test
    void what_names_and_numbers_suggest_is_marked_as_inferred() {
        assertThat(lines(PartialDiagram.of(of(List.of(READS, COUNTS), "counts", "out"), "shop", Set.of())))
                .containsExactlyInAnyOrder(
                        "in -> 0",
                        "0 ~> shop-counts-repartition",
                        "shop-counts-repartition -> 1",
                        "1 ~> counts",
                        "1 ~> out");
    }

    @Test
    void what_nothing_suggests_belongs_to_an_unknown_subtopology() {
        assertThat(lines(PartialDiagram.of(of(List.of(READS, COUNTS), "other", "a", "b"), "shop", Set.of())))
                .contains("? -> other", "? -> a", "? -> b");
    }

    @Test
    void what_clients_report_overrides_a_guess() {
        var reported = new Subtopology(
                "0",
                List.of("in"),
                List.of(),
                List.of(),
                List.of("shop-counts-repartition"),
                List.of(),
                List.of("out"),
                List.of());

        assertThat(lines(PartialDiagram.of(of(List.of(reported, COUNTS), "counts"), "shop", Set.of())))
                .contains("0 -> out", "0 -> shop-counts-repartition")
                .doesNotContain("1 ~> out");
    }

    @Test
    void a_change_marks_stores_and_topics_but_no_outputs() {
        PartialTopology before = of(List.of(READS, COUNTS), "counts", "old");

        assertThat(lines(PartialDiagram.ofChange(before, of(List.of(READS), "totals", "new"), "shop")))
                .containsExactlyInAnyOrder(
                        "in -> 0",
                        "0 -> totals added",
                        "0 -> new",
                        "0 ~> shop-counts-repartition removed",
                        "shop-counts-repartition -> 1 removed",
                        "1 ~> counts removed");
    }
}
