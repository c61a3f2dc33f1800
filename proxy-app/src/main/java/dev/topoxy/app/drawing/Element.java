package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One box in a topology diagram, with its size and its connections. The box is either a chain of consecutive topology
 * nodes (steps), or a single topic, state store or application.
 */
final class Element {

    static final int ROW_HEIGHT = 22;
    private static final int ROWS_PADDING = 4;
    private static final int STORE_HEIGHT = 46;
    private static final int TWO_LINE_STORE_HEIGHT = 59;
    private static final int TOPIC_HEIGHT = 40;
    private static final int APPLICATION_HEIGHT = 44;

    /** Room for the widest latency, such as "119 min", and its distance from the name. */
    private static final int LATENCY_WIDTH = 66;

    /** One of the shapes of an element. Only chains have more than one row. */
    record Row(Element element, int index) {

        Shape shape() {
            return element.shapes.get(index);
        }

        /** Returns the vertical middle of a step, relative to the top of its element. */
        int y() {
            return ROWS_PADDING + ROW_HEIGHT * index + ROW_HEIGHT / 2;
        }
    }

    /** A line of the diagram between two different elements. */
    record Connection(Row start, Row end, Mark mark, boolean inferred) {

        Element from() {
            return start.element;
        }

        Element to() {
            return end.element;
        }
    }

    private final List<Shape> shapes;
    private final String label;
    private final int width;
    private final int height;
    private final List<Connection> incoming = new ArrayList<>();
    private final List<Connection> outgoing = new ArrayList<>();

    private Element(List<Shape> shapes, String label, int width, int height) {
        this.shapes = shapes;
        this.label = label;
        // An even width puts the middle on a whole pixel.
        this.width = width + width % 2;
        this.height = height;
    }

    /**
     * Creates the element of a chain of steps.
     *
     * @param withLatency the steps that get extra width, in which the web page shows their latency
     */
    static Element ofChain(List<Shape> steps, Set<Shape> withLatency) {
        int width = 100;
        for (Shape step : steps) {
            int latency = withLatency.contains(step) ? LATENCY_WIDTH : 0;
            width = Math.max(width, 29 + Label.width(ShortNames.step(step).label()) + latency + 14);
        }
        return new Element(steps, "", width, 2 * ROWS_PADDING + ROW_HEIGHT * steps.size());
    }

    /**
     * Creates the element of a shape that is not a step, such as a topic. The size leaves space for the live numbers
     * and small bars that the web page adds.
     *
     * @param labels the labels of external topics and of applications, by name
     */
    static Element of(Shape shape, String applicationId, Map<String, String> labels) {
        String label = switch (shape.kind()) {
            case STORE -> ShortNames.store(shape.name());
            case REPARTITION_TOPIC -> ShortNames.internalTopic(shape.name(), applicationId);
            case UNKNOWN_STEPS -> "";
            default -> Objects.requireNonNull(labels.get(shape.name()));
        };
        int text = Label.width(label);
        List<Shape> shapes = List.of(shape);
        return switch (shape.kind()) {
            case STORE ->
                text > 120
                        ? new Element(shapes, label, Math.max(text * 2 / 3, 92) + 24, TWO_LINE_STORE_HEIGHT)
                        : new Element(shapes, label, Math.max(text, 92) + 24, STORE_HEIGHT);
            case TOPIC -> new Element(shapes, label, Math.max(text, 84) + 78, TOPIC_HEIGHT);
            case REPARTITION_TOPIC -> new Element(shapes, label, Math.max(text + 16, 84) + 78, TOPIC_HEIGHT);
            case APPLICATION -> new Element(shapes, label, Math.max(text, 120) + 60, APPLICATION_HEIGHT);
            default -> new Element(shapes, label, 150, 2 * ROWS_PADDING + 2 * ROW_HEIGHT);
        };
    }

    /** Adds a connection to the elements at both of its ends, and returns it. */
    static Connection connect(Row start, Row end, Diagram.Line line) {
        Connection connection = new Connection(start, end, line.mark(), line.inferred());
        start.element.outgoing.add(connection);
        end.element.incoming.add(connection);
        return connection;
    }

    List<Shape> shapes() {
        return shapes;
    }

    Shape first() {
        return shapes.get(0);
    }

    String label() {
        return label;
    }

    int width() {
        return width;
    }

    int height() {
        return height;
    }

    List<Connection> incoming() {
        return incoming;
    }

    List<Connection> outgoing() {
        return outgoing;
    }

    boolean isStore() {
        return first().kind() == Kind.STORE;
    }

    boolean isTopic() {
        return first().kind().isTopic();
    }

    /** Returns the elements that send records to this one, or that use this store. */
    List<Element> predecessors() {
        return incoming.stream().map(Connection::from).distinct().toList();
    }

    /** Returns the elements that receive records from this one. */
    List<Element> successors() {
        return outgoing.stream()
                .map(Connection::to)
                .filter(element -> !element.isStore())
                .toList();
    }

    /**
     * Returns the number of the frame (the box around a subtopology) that contains this element. A topic is outside all
     * frames, unless a single subtopology is both its only writer and its only reader.
     */
    int findFrame() {
        if (!isTopic() || incoming.isEmpty() || outgoing.isEmpty()) {
            return declaredFrame();
        }
        int frame = incoming.get(0).from().declaredFrame();
        boolean local = incoming.stream().allMatch(write -> write.from().declaredFrame() == frame)
                && outgoing.stream().allMatch(read -> read.to().declaredFrame() == frame);
        return local ? frame : Graph.NO_FRAME;
    }

    private int declaredFrame() {
        return first().frame().orElse(Graph.NO_FRAME);
    }
}
