package dev.topoxy.app.drawing;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A diagram that has been laid out for the web page and for images, as the API returns it. Labels are shortened names
 * that contain only printable text.
 */
public record Drawing(int width, int height, List<Frame> frames, List<Shape> shapes, List<Edge> edges) {

    /**
     * A subtopology or a global store.
     *
     * @param id id of the subtopology
     * @param kind {@code subtopology}, {@code global}, or {@code unknown} for what belongs to any of the subtopologies
     * @param titleX where the title starts, so that no edge crosses it if there is room
     * @param crossings the x of each edge that passes through the strip with the title
     */
    public record Frame(
            String id,
            String label,
            String kind,
            int titleX,
            List<Integer> crossings,
            @JsonUnwrapped Area area) {}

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
     * @param name complete name; null for steps
     * @param role role of a topic
     * @param note text below the name in images, where the page shows live numbers; may be empty
     */
    public record Shape(
            String id,
            Kind kind,
            @Nullable String frame,
            @Nullable String name,
            @Nullable String label,
            @Nullable Role role,
            @JsonIgnore String note,
            @Nullable List<Step> steps,
            @Nullable Mark change,
            @JsonUnwrapped Area area) {}

    /**
     * A source, processor or sink.
     *
     * @param id complete name
     * @param icon name of the icon that shows what the step does
     * @param generated whether Kafka Streams generated the name
     */
    public record Step(
            String id,
            String label,
            String icon,
            boolean generated,
            @Nullable Mark change) {}

    /**
     * A connection of two shapes.
     *
     * @param from id of the first shape
     * @param kind {@code store} if the second shape is a store that the first one uses, otherwise {@code record}
     * @param fromStep name of the step that the edge starts from
     * @param topic name of the topic at one of the ends
     * @param inferred true if the edge is likely, but was not seen
     */
    public record Edge(
            String id,
            String kind,
            String from,
            String to,
            @Nullable String fromStep,
            @Nullable String toStep,
            @Nullable String topic,
            List<Point> points,
            @Nullable Mark change,
            @Nullable Boolean inferred) {}

    /**
     * Lays out a diagram. This may take seconds.
     *
     * @param applicationId id of the drawn application, which internal topics have as a prefix; empty for diagrams of
     *     several applications
     * @param maxNodes limit for the nodes that ELK works with at once; a long edge has one in each layer that it crosses
     * @throws DescriptionUnavailableException if the diagram is too large
     */
    public static Drawing of(Diagram diagram, String applicationId, int maxNodes) {
        requireAtMost(
                2L * maxNodes, (long) diagram.shapes().size() + diagram.lines().size());
        return new DrawingBuilder(diagram, applicationId).build(maxNodes);
    }

    /** Stops a layout that has too many nodes. Public, because ELK's side has another class loader. */
    public static void requireAtMost(long maxNodes, long nodes) {
        if (nodes > maxNodes) {
            throw new DescriptionUnavailableException(
                    "The drawing needs more memory than it may use. Raise -Xmx.", false);
        }
    }

    /** Lays out a small diagram, so that Java loads the classes for it. The next layout is then a second faster. */
    public static void prepare() {
        // Starts with ELK. If a drawing is requested meanwhile, its thread loads the other classes in parallel.
        Graph.Box box = new Graph.Box(0, 1, 1, false);
        GraphLayout.of(new Graph(1, List.of(box), List.of()), Integer.MAX_VALUE);
        Diagram diagram = new Diagram();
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
        of(diagram, "", Integer.MAX_VALUE);
    }

    private static Diagram.Shape shape(Diagram.Kind kind, OptionalInt frame) {
        return new Diagram.Shape(kind, kind.name(), "", frame, Mark.NONE);
    }
}
