package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Mark;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongConsumer;

/** A diagram that has been laid out for the web page. Labels are shortened names that contain only printable text. */
public record Drawing(int width, int height, List<Frame> frames, List<Shape> shapes, List<Edge> edges) {

    /**
     * A subtopology or a global store.
     *
     * @param id id of the subtopology
     */
    public record Frame(String id, String label, boolean global, Area area) {}

    /** The type of a shape. */
    public enum Kind {
        /** Consecutive steps of a subtopology. The list of steps is empty if they are unknown. */
        STEPS,
        TOPIC,
        STORE,
        APPLICATION
    }

    /** The role of a topic in the drawn application. */
    public enum Role {
        /** Read by the application, and perhaps written by it as well. */
        INPUT,
        /** Only written by the application. */
        OUTPUT,
        /** Created by Kafka Streams. */
        INTERNAL
    }

    /**
     * A shape.
     *
     * @param frame id of the frame that contains the shape
     * @param name complete name; empty for steps
     * @param role role of a topic
     */
    public record Shape(
            String id,
            Kind kind,
            Optional<String> frame,
            String name,
            String label,
            Optional<Role> role,
            List<Step> steps,
            Mark mark,
            Area area) {

        public Shape {
            steps = List.copyOf(steps);
        }
    }

    /**
     * A source, processor or sink.
     *
     * @param name complete name
     * @param icon name of the icon that shows what the step does
     * @param generated whether Kafka Streams generated the name
     */
    public record Step(String name, String label, String icon, boolean generated, Mark mark) {}

    /**
     * A connection of two shapes.
     *
     * @param from id of the first shape
     * @param store whether the second shape is a store that the first one uses
     * @param fromStep name of the step that the edge starts from
     * @param topic name of the topic at one of the ends
     */
    public record Edge(
            String from,
            String to,
            boolean store,
            Optional<String> fromStep,
            Optional<String> toStep,
            Optional<String> topic,
            List<Point> points,
            Mark mark) {

        public Edge {
            points = List.copyOf(points);
        }
    }

    public Drawing {
        frames = List.copyOf(frames);
        shapes = List.copyOf(shapes);
        edges = List.copyOf(edges);
    }

    /**
     * Lays out a diagram. This may take seconds.
     *
     * @param applicationId id of the drawn application, which internal topics have as a prefix; empty for diagrams of
     *     several applications
     * @param memory receives a number of bytes before they are allocated; may throw to stop the layout
     * @param layoutMemory receives the total number of bytes that ELK needs for its next step; may throw to stop it
     */
    public static Drawing of(Diagram diagram, String applicationId, LongConsumer memory, LongConsumer layoutMemory) {
        return new DrawingBuilder(diagram, applicationId, memory).build(layoutMemory);
    }

    /** Lays out a small diagram, so that Java loads the classes for it. The next layout is then a second faster. */
    public static void prepare() {
        LongConsumer unlimited = bytes -> {};
        // Starts with ELK. If a drawing is requested meanwhile, its thread loads the other classes in parallel.
        Graph.Box box = new Graph.Box(0, 1, 1, false);
        GraphLayout.of(new Graph(1, List.of(box), List.of()), unlimited);
        Diagram diagram = new Diagram(unlimited);
        int topic = diagram.shape(shape(Diagram.Kind.REPARTITION_TOPIC, OptionalInt.empty()));
        for (String id : List.of("0", "1")) {
            OptionalInt frame = OptionalInt.of(diagram.frame(new Diagram.Frame(id, id, false)));
            int source = diagram.shape(shape(Diagram.Kind.SOURCE, frame));
            int processor = diagram.shape(shape(Diagram.Kind.PROCESSOR, frame));
            int sink = diagram.shape(shape(Diagram.Kind.SINK, frame));
            diagram.line(topic, source, Mark.NONE);
            diagram.line(source, processor, Mark.NONE);
            diagram.line(processor, diagram.shape(shape(Diagram.Kind.STORE, frame)), Mark.NONE);
            diagram.line(processor, sink, Mark.NONE);
            diagram.line(sink, topic, Mark.NONE);
        }
        of(diagram, "", unlimited, unlimited);
    }

    private static Diagram.Shape shape(Diagram.Kind kind, OptionalInt frame) {
        return new Diagram.Shape(kind, kind.name(), "", frame, Mark.NONE);
    }
}
