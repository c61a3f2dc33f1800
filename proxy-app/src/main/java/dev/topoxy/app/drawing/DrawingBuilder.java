package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Line;
import dev.topoxy.app.drawing.Diagram.Mark;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Converts a diagram to a drawing: combines its shapes into {@link Element}s, lets a {@link Placement} position them,
 * and describes the result for the page.
 */
final class DrawingBuilder {

    /** Heap sizes of a shape and a line during the conversion. */
    private static final int SHAPE_BYTES = 700;

    private static final int LINE_BYTES = 400;

    private final List<Diagram.Frame> frames;
    private final List<Element> elements = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private final Map<Element, String> ids = new HashMap<>();

    DrawingBuilder(Diagram diagram, String applicationId, LongConsumer memory) {
        this.frames = diagram.frames();
        List<Diagram.Shape> shapes = diagram.shapes();
        List<Line> lines = diagram.lines();
        memory.accept((long) SHAPE_BYTES * shapes.size() + (long) LINE_BYTES * lines.size());
        Row[] rows = addElements(shapes, lines, applicationId);
        for (Line line : lines) {
            Row start = rows[line.from()];
            Row end = rows[line.to()];
            if (!start.element().equals(end.element())) {
                connections.add(Element.connect(start, end, line.mark()));
            }
        }
        assignIds();
    }

    /** Adds the elements, and returns the row of each shape. */
    private Row[] addElements(List<Diagram.Shape> shapes, List<Line> lines, String applicationId) {
        Row[] rows = new Row[shapes.size()];
        for (List<Integer> chain : StepChains.of(shapes, lines)) {
            Element element = Element.ofChain(chain.stream().map(shapes::get).toList());
            elements.add(element);
            for (int i = 0; i < chain.size(); i++) {
                rows[chain.get(i)] = new Row(element, i);
            }
        }
        for (int i = 0; i < shapes.size(); i++) {
            if (!shapes.get(i).kind().isStep()) {
                Element element = Element.of(shapes.get(i), applicationId);
                elements.add(element);
                rows[i] = new Row(element, 0);
            }
        }
        return rows;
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

    Drawing build(LongConsumer layoutMemory) {
        Placement placement = new Placement(frames.size(), elements, connections, layoutMemory);
        Layout layout = placement.layout();
        return new Drawing(
                layout.width(),
                layout.height(),
                frames(layout.frames()),
                elements.stream().map(element -> shape(element, placement)).toList(),
                connections.stream().map(each -> edge(each, placement)).toList());
    }

    private List<Frame> frames(List<Area> areas) {
        List<Frame> drawn = new ArrayList<>();
        for (int i = 0; i < frames.size(); i++) {
            Diagram.Frame frame = frames.get(i);
            drawn.add(new Frame(frame.id(), Label.shorten(frame.title()), frame.global(), areas.get(i)));
        }
        return drawn;
    }

    private Shape shape(Element element, Placement placement) {
        Kind kind = kind(element);
        int frame = placement.frame(element);
        return new Shape(
                id(element),
                kind,
                frame == Graph.NO_FRAME
                        ? Optional.empty()
                        : Optional.of(frames.get(frame).id()),
                kind == Kind.STEPS ? "" : element.first().name(),
                element.label(),
                role(element),
                steps(element),
                kind == Kind.STEPS ? Mark.NONE : element.first().mark(),
                placement.area(element));
    }

    private Edge edge(Connection connection, Placement placement) {
        return new Edge(
                id(connection.from()),
                id(connection.to()),
                connection.to().isStore(),
                stepName(connection.start()),
                stepName(connection.end()),
                topicName(connection),
                placement.route(connection),
                connection.mark());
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

    private static Optional<Role> role(Element element) {
        return switch (element.first().kind()) {
            case TOPIC -> Optional.of(element.outgoing().isEmpty() ? Role.OUTPUT : Role.INPUT);
            case REPARTITION_TOPIC -> Optional.of(Role.INTERNAL);
            default -> Optional.empty();
        };
    }

    private static List<Step> steps(Element element) {
        return element.first().kind().isStep()
                ? element.shapes().stream().map(ShortNames::step).toList()
                : List.of();
    }

    private static Optional<String> stepName(Row row) {
        return row.shape().kind().isStep() ? Optional.of(row.shape().name()) : Optional.empty();
    }

    private static Optional<String> topicName(Connection connection) {
        Element end = connection.from().isTopic() ? connection.from() : connection.to();
        return end.isTopic() ? Optional.of(end.first().name()) : Optional.empty();
    }
}
