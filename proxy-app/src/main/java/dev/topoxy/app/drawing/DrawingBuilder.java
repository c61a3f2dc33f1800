package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Line;
import dev.topoxy.app.drawing.Drawing.Edge;
import dev.topoxy.app.drawing.Drawing.Frame;
import dev.topoxy.app.drawing.Drawing.Kind;
import dev.topoxy.app.drawing.Drawing.Role;
import dev.topoxy.app.drawing.Drawing.Shape;
import dev.topoxy.app.drawing.Drawing.Step;
import dev.topoxy.app.drawing.Element.Connection;
import dev.topoxy.app.drawing.Element.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@code Diagram}, which has no positions, into a {@code Drawing}, which has them. Combines the shapes into
 * {@link Element}s, lets a {@link Placement} position these, and creates the records that the web page receives.
 */
final class DrawingBuilder {

    private final List<Diagram.Frame> frames;
    private final List<Element> elements = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private final Map<Element, String> ids = new HashMap<>();

    DrawingBuilder(Diagram diagram, String applicationId) {
        this.frames = diagram.frames();
        Row[] rows = addElements(diagram, applicationId);
        for (Line line : diagram.lines()) {
            Row start = rows[line.from()];
            Row end = rows[line.to()];
            if (!start.element().equals(end.element())) {
                connections.add(Element.connect(start, end, line));
            }
        }
        assignIds();
    }

    /**
     * Creates the elements. Returns an array that gives, for the number of each shape, its element and its row in that
     * element.
     */
    private Row[] addElements(Diagram diagram, String applicationId) {
        List<Diagram.Shape> shapes = diagram.shapes();
        Row[] rows = new Row[shapes.size()];
        Set<Diagram.Shape> withLatency = stepsWithLatency(diagram);
        for (List<Integer> chain : StepChains.of(shapes, diagram.lines())) {
            Element element = Element.ofChain(chain.stream().map(shapes::get).toList(), withLatency);
            elements.add(element);
            for (int i = 0; i < chain.size(); i++) {
                rows[chain.get(i)] = new Row(element, i);
            }
        }
        Map<String, String> labels = Label.shortenAll(shapes.stream()
                .filter(shape -> shape.kind() == Diagram.Kind.TOPIC || shape.kind() == Diagram.Kind.APPLICATION)
                .map(Diagram.Shape::name)
                .toList());
        for (int i = 0; i < shapes.size(); i++) {
            if (!shapes.get(i).kind().isStep()) {
                Element element = Element.of(shapes.get(i), applicationId, labels);
                elements.add(element);
                rows[i] = new Row(element, 0);
            }
        }
        return rows;
    }

    /**
     * Returns the steps beside which the web page may show a latency. Kafka Streams measures it at sources and at steps
     * without a successor. A comparison of versions has no live numbers.
     */
    private static Set<Diagram.Shape> stepsWithLatency(Diagram diagram) {
        if (diagram.showsChanges()) {
            return Set.of();
        }
        List<Diagram.Shape> shapes = diagram.shapes();
        Set<Diagram.Shape> withSuccessor = diagram.lines().stream()
                .filter(line -> shapes.get(line.to()).kind().isStep())
                .map(line -> shapes.get(line.from()))
                .collect(Collectors.toSet());
        return shapes.stream()
                .filter(shape -> shape.kind().isStep())
                .filter(step -> step.kind() == Diagram.Kind.SOURCE || !withSuccessor.contains(step))
                .collect(Collectors.toSet());
    }

    /** Gives each element an id that stays the same if other parts of the topology change. */
    private void assignIds() {
        Set<String> used = new HashSet<>();
        for (Element element : elements) {
            String prefix = switch (kind(element)) {
                case STEPS -> "b";
                case TOPIC -> "t";
                case STORE -> "s";
                case APPLICATION -> "a";
            };
            String id = prefix + ":" + element.first().name();
            for (int i = 2; !used.add(id); i++) {
                id = prefix + i + ":" + element.first().name();
            }
            ids.put(element, id);
        }
    }

    Drawing build(int maxNodes) {
        Placement placement = new Placement(frames.size(), elements, connections, maxNodes);
        Layout layout = placement.layout();
        List<Edge> edges = IntStream.range(0, connections.size())
                .mapToObj(i -> edge(i, placement))
                .toList();
        return new Drawing(
                layout.width(),
                layout.height(),
                frames(layout.frames(), edges),
                elements.stream().map(element -> shape(element, placement)).toList(),
                edges);
    }

    private List<Frame> frames(List<Area> areas, List<Edge> edges) {
        List<FrameHeader> headers = FrameHeader.of(areas, edges);
        List<Frame> drawn = new ArrayList<>();
        for (int i = 0; i < frames.size(); i++) {
            Diagram.Frame frame = frames.get(i);
            String title = Label.shorten(frame.title());
            FrameHeader header = headers.get(i);
            drawn.add(
                    new Frame(frame.id(), title, frame.kind(), header.titleX(title), header.crossings(), areas.get(i)));
        }
        return drawn;
    }

    private Shape shape(Element element, Placement placement) {
        Kind kind = kind(element);
        boolean steps = kind == Kind.STEPS;
        int frame = placement.frame(element);
        return new Shape(
                id(element),
                kind,
                frame == Graph.NO_FRAME ? null : frames.get(frame).id(),
                steps ? null : element.first().name(),
                steps ? null : element.label(),
                role(element),
                element.first().note(),
                element.first().isObservedOutput() ? true : null,
                steps ? steps(element) : null,
                steps ? null : element.first().mark().orNull(),
                placement.area(element));
    }

    private Edge edge(int number, Placement placement) {
        Connection connection = connections.get(number);
        Element end = connection.from().isTopic() ? connection.from() : connection.to();
        return new Edge(
                "e" + number,
                connection.to().isStore() ? "store" : "record",
                id(connection.from()),
                id(connection.to()),
                stepName(connection.start()),
                stepName(connection.end()),
                end.isTopic() ? end.first().name() : null,
                placement.route(connection),
                connection.mark().orNull(),
                connection.inferred() ? true : null);
    }

    private String id(Element element) {
        return Objects.requireNonNull(ids.get(element));
    }

    private static Kind kind(Element element) {
        return switch (element.first().kind()) {
            case SOURCE, PROCESSOR, SINK, UNKNOWN_STEPS -> Kind.STEPS;
            case TOPIC, REPARTITION_TOPIC -> Kind.TOPIC;
            case STORE -> Kind.STORE;
            case APPLICATION -> Kind.APPLICATION;
        };
    }

    private static @Nullable Role role(Element element) {
        return switch (element.first().kind()) {
            case TOPIC -> element.outgoing().isEmpty() ? Role.OUTPUT : Role.INPUT;
            case REPARTITION_TOPIC -> Role.INTERNAL;
            default -> null;
        };
    }

    private static List<Step> steps(Element element) {
        return element.first().kind().isStep()
                ? element.shapes().stream().map(ShortNames::step).toList()
                : List.of();
    }

    private static @Nullable String stepName(Row row) {
        return row.shape().kind().isStep() ? row.shape().name() : null;
    }
}
