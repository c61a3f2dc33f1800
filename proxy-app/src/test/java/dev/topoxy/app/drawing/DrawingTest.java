package dev.topoxy.app.drawing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Drawing.Edge;
import dev.topoxy.app.drawing.Drawing.Frame;
import dev.topoxy.app.drawing.Drawing.Shape;
import dev.topoxy.app.drawing.Drawing.Step;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.testkit.RandomTopology;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.report.alert.ChatText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Produced;
import org.junit.jupiter.api.Test;

/** What people see in a drawing: positions of shapes, the course of edges, and names. */
class DrawingTest {

    private static final String HOSTILE =
            "<img src=x onerror=alert(1)>&\"'\u0000\u0007\u202egnp.exe\ud800 \ud83d\ude00 ]]> {{x}} `$(id)` %s";

    private static final Consumed<String, String> TEXT = Consumed.with(Serdes.String(), Serdes.String());
    private static final Produced<String, String> WRITTEN = Produced.with(Serdes.String(), Serdes.String());

    private static Drawing draw(Topology topology) {
        return draw(TopologyDiagram.of(Described.pushed(topology.describe())));
    }

    private static Drawing draw(Diagram diagram) {
        return Drawing.of(diagram, "application", Integer.MAX_VALUE);
    }

    private static Topology fulfilment() {
        return Topologies.fulfilment(Topologies.Topics.withPrefix("p-"));
    }

    private static Topology foreignKeyJoin() {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> orders = builder.table("orders", TEXT);
        KTable<String, String> products = builder.table("products", TEXT);
        orders.join(products, order -> order, (order, product) -> order + product)
                .toStream()
                .to("joined", WRITTEN);
        return builder.build();
    }

    private static boolean overlap(Area one, Area other) {
        return one.x() < other.right()
                && other.x() < one.right()
                && one.y() < other.bottom()
                && other.y() < one.bottom();
    }

    private static boolean contains(Area outer, Area inner) {
        return outer.x() < inner.x()
                && outer.y() < inner.y()
                && inner.right() < outer.right()
                && inner.bottom() < outer.bottom();
    }

    private static boolean isOnBorder(Point point, Area area) {
        boolean inWidth = point.x() >= area.x() && point.x() <= area.right();
        boolean inHeight = point.y() >= area.y() && point.y() <= area.bottom();
        boolean onVertical = point.x() == area.x() || point.x() == area.right();
        boolean onHorizontal = point.y() == area.y() || point.y() == area.bottom();
        return (onVertical && inHeight) || (onHorizontal && inWidth);
    }

    private static boolean crosses(Point from, Point to, Area area) {
        return Math.min(from.x(), to.x()) < area.right()
                && Math.max(from.x(), to.x()) > area.x()
                && Math.min(from.y(), to.y()) < area.bottom()
                && Math.max(from.y(), to.y()) > area.y();
    }

    private static void assertIsReadable(Drawing drawing) {
        List<Shape> shapes = drawing.shapes();
        for (int i = 0; i < shapes.size(); i++) {
            Shape shape = shapes.get(i);
            for (Shape other : shapes.subList(0, i)) {
                assertThat(overlap(shape.area(), other.area()))
                        .as("%s is apart from %s", shape, other)
                        .isFalse();
            }
            for (Frame frame : drawing.frames()) {
                if (frame.id().equals(shape.frame())) {
                    assertThat(contains(frame.area(), shape.area()))
                            .as("%s is in its frame", shape)
                            .isTrue();
                } else {
                    assertThat(overlap(frame.area(), shape.area()))
                            .as("%s is not in %s", shape, frame)
                            .isFalse();
                }
            }
        }
        Map<String, Area> areas = shapes.stream().collect(Collectors.toMap(Shape::id, Shape::area));
        for (Edge edge : drawing.edges()) {
            List<Point> points = edge.points();
            assertThat(isOnBorder(points.get(0), Objects.requireNonNull(areas.get(edge.from()))))
                    .as("start of %s", edge)
                    .isTrue();
            assertThat(isOnBorder(points.get(points.size() - 1), Objects.requireNonNull(areas.get(edge.to()))))
                    .as("end of %s", edge)
                    .isTrue();
            for (int i = 1; i < points.size(); i++) {
                Point from = points.get(i - 1);
                Point to = points.get(i);
                assertThat(from.x() == to.x() || from.y() == to.y())
                        .as("right angles of %s", edge)
                        .isTrue();
                assertThat(shapes).as("shapes across %s", edge).noneMatch(shape -> crosses(from, to, shape.area()));
            }
        }
    }

    @Test
    void nothing_overlaps_and_no_edge_crosses_a_shape() {
        assertIsReadable(draw(Topologies.orders(Topologies.Topics.withPrefix("p-"))));
        assertIsReadable(draw(Topologies.wide(Topologies.Topics.withPrefix("p-"), 20, 12)));
        assertIsReadable(draw(fulfilment()));
        assertIsReadable(draw(foreignKeyJoin()));
        for (int seed = 0; seed < 12; seed++) {
            assertIsReadable(draw(RandomTopology.of(seed, 5 + 3 * seed)));
        }
    }

    @Test
    void no_edge_crosses_the_title_of_a_subtopology() {
        for (Topology topology :
                List.of(Topologies.orders(Topologies.Topics.withPrefix("p-")), fulfilment(), foreignKeyJoin())) {
            Drawing drawing = draw(topology);
            for (Frame frame : drawing.frames()) {
                Area title = new Area(frame.titleX(), frame.area().y() + 10, Label.width(frame.label()) * 12 / 13, 16);
                assertThat(contains(frame.area(), title)).isTrue();
                for (Edge edge : drawing.edges()) {
                    for (int i = 1; i < edge.points().size(); i++) {
                        assertThat(crosses(
                                        edge.points().get(i - 1), edge.points().get(i), title))
                                .as("%s crosses the title of %s", edge, frame)
                                .isFalse();
                    }
                }
            }
        }
    }

    @Test
    void topics_are_above_their_readers_and_steps_above_their_successors() {
        for (Topology topology : List.of(fulfilment(), foreignKeyJoin(), RandomTopology.of(1, 30))) {
            Drawing drawing = draw(topology);
            Map<String, Shape> shapes =
                    drawing.shapes().stream().collect(Collectors.toMap(Shape::id, Function.identity()));
            assertThat(drawing.edges())
                    .filteredOn(edge -> edge.toStep() != null)
                    .allSatisfy(edge -> assertThat(Objects.requireNonNull(shapes.get(edge.from()))
                                    .area()
                                    .bottom())
                            .isLessThan(Objects.requireNonNull(shapes.get(edge.to()))
                                    .area()
                                    .y()));
        }
    }

    private static void assertStoresAreBetweenTheirUsers(StreamsBuilder join, int stores) {
        Drawing drawing = draw(join.build());
        assertIsReadable(drawing);
        assertThat(drawing.shapes())
                .filteredOn(shape -> shape.kind() == Drawing.Kind.STORE)
                .hasSize(stores)
                .allSatisfy(store -> assertThat(drawing.edges())
                        .filteredOn(edge -> edge.to().equals(store.id()))
                        .extracting(edge ->
                                edge.points().get(edge.points().size() - 1).x())
                        .as("ends of the lines to %s", store.name())
                        .containsOnly(store.area().x(), store.area().right()));
    }

    @Test
    void the_stores_of_a_join_of_streams_are_between_its_sides() {
        StreamsBuilder builder = new StreamsBuilder();
        JoinWindows window = JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1));
        builder.stream("orders", TEXT)
                .selectKey((key, order) -> order)
                .outerJoin(builder.stream("payments", TEXT), (order, payment) -> order, window)
                .to("paid");
        assertStoresAreBetweenTheirUsers(builder, 3);
    }

    @Test
    void the_stores_of_a_join_of_tables_are_between_its_sides() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.table("customers", TEXT).join(builder.table("addresses", TEXT), String::concat);
        assertStoresAreBetweenTheirUsers(builder, 2);
    }

    @Test
    void the_store_of_a_table_is_between_the_table_and_the_stream_that_joins_it() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders", TEXT)
                .join(builder.table("customers", TEXT), (order, customer) -> order)
                .to("joined");
        assertStoresAreBetweenTheirUsers(builder, 1);
    }

    @Test
    void consecutive_steps_share_a_shape_and_have_short_names() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> stream = builder.stream("in", TEXT).filter((key, value) -> true);
        stream.mapValues(value -> value).to("one", WRITTEN);
        stream.selectKey((key, value) -> value).to("two", WRITTEN);
        List<List<String>> labels = draw(builder.build()).shapes().stream()
                .filter(shape -> shape.kind() == Drawing.Kind.STEPS)
                .map(shape -> Objects.requireNonNull(shape.steps()).stream()
                        .map(Step::label)
                        .toList())
                .toList();
        assertThat(labels)
                .containsExactlyInAnyOrder(
                        List.of("source 0", "filter 1"),
                        List.of("mapValues 2", "sink 3"),
                        List.of("selectKey 4", "sink 5"));
    }

    @Test
    void a_removed_step_has_a_short_name_even_if_a_new_step_has_the_same_name() {
        Diagram diagram = new Diagram();
        OptionalInt frame = OptionalInt.of(diagram.frame(new Diagram.Frame("0", "0", false)));
        diagram.shape(new Diagram.Shape(Kind.SOURCE, "KSTREAM-SOURCE-0000000000 (removed)", "", frame, Mark.REMOVED));
        assertThat(draw(diagram).shapes().get(0).steps())
                .extracting(Step::label)
                .containsExactly("source 0");
    }

    @Test
    void a_topic_that_only_one_subtopology_uses_is_drawn_inside_it() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders", TEXT).merge(builder.stream("retries", TEXT)).to("retries", WRITTEN);
        Drawing drawing = draw(builder.build());
        assertIsReadable(drawing);
        assertThat(drawing.shapes())
                .filteredOn(shape -> shape.kind() == Drawing.Kind.TOPIC)
                .extracting(Shape::name, Shape::frame)
                .containsExactlyInAnyOrder(tuple("orders", null), tuple("retries", "0"));
    }

    private static Diagram hostile() {
        Diagram diagram = new Diagram();
        OptionalInt frame = OptionalInt.of(diagram.frame(new Diagram.Frame(HOSTILE, HOSTILE, false)));
        int one = diagram.shape(new Diagram.Shape(Kind.PROCESSOR, HOSTILE, HOSTILE, frame, Mark.NONE));
        int next = diagram.shape(new Diagram.Shape(Kind.PROCESSOR, "next", "", frame, Mark.NONE));
        int topic =
                diagram.shape(new Diagram.Shape(Kind.TOPIC, "x".repeat(65_536), "", OptionalInt.empty(), Mark.ADDED));
        diagram.line(one, topic, Mark.NONE);
        diagram.line(topic, one, Mark.NONE);
        diagram.line(one, one, Mark.NONE);
        diagram.line(one, next, Mark.NONE);
        diagram.line(next, one, Mark.NONE);
        return diagram;
    }

    @Test
    void hostile_topologies_are_drawn_like_others() {
        Drawing drawing = draw(hostile());
        assertIsReadable(drawing);
        assertThat(drawing.width()).isLessThan(1_000);
        assertThat(drawing.frames().get(0).label()).startsWith("<img src=x").doesNotContain("\u202e", "\u0000");
        assertThat(draw(new Diagram()).shapes()).isEmpty();
    }

    @Test
    void hostile_names_stay_text_in_all_formats() throws Exception {
        StringWriter graph = new StringWriter();
        Dot.write(hostile(), HOSTILE, new PrintWriter(graph));
        String dot = graph.toString();
        assertThat(dot.lines().filter(line -> line.contains("->"))).hasSize(5);
        assertThat(dot.lines().skip(1).filter(line -> line.contains("[label=")))
                .allSatisfy(
                        line -> assertThat(line).matches("\\s+n\\d+ \\[label=\"([^\"\\\\]++|\\\\.)*+\", shape=.*\\];"));
        StringWriter flowchart = new StringWriter();
        Mermaid.write(hostile(), new PrintWriter(flowchart));
        assertThat(flowchart.toString()).doesNotContain("<", "&", "`", "{").contains("#60;img");
        SvgImage image = SvgImage.of(draw(hostile()), HOSTILE + "\uffff\udc00");
        String shown = HOSTILE.replaceAll("[\u0000\u0007\u202e\ud800]", "\ufffd");
        assertThat(image.source()).matches("[ -~\n]*");
        assertThat(image.texts("//title")).contains(shown + "\ufffd\ufffd", shown);
        assertThat(image.texts("//img")).isEmpty();
        assertThat(ChatText.escape(HOSTILE + " <!channel> @here [page](https://example.com)", 1_000))
                .startsWith("&lt;img")
                .doesNotContain("<", ">", "\u0000", "\u202e", "@here", "](", "://");
    }

    @Test
    void the_many_readers_of_a_topic_are_spread_over_rows() {
        Diagram lineage = new Diagram();
        int topic = lineage.shape(
                new Diagram.Shape(Diagram.Kind.TOPIC, "orders", "", OptionalInt.empty(), Diagram.Mark.NONE));
        for (int i = 0; i < 18; i++) {
            var reader = new Diagram.Shape(
                    Diagram.Kind.APPLICATION, "reader-" + i, "", OptionalInt.empty(), Diagram.Mark.NONE);
            lineage.line(topic, lineage.shape(reader), Diagram.Mark.NONE);
        }

        Drawing drawing = draw(lineage);

        assertIsReadable(drawing);
        assertThat(drawing.width())
                .isLessThan(10 * drawing.shapes().get(1).area().width());
    }
}
