package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Frame;
import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopologyNames;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Converts a topology description to a diagram. Each subtopology becomes a frame around its nodes and state stores, and
 * each topic becomes a shape outside the frames.
 */
public final class TopologyDiagram {

    private static final String REPARTITION = "repartition topic";
    private static final String DYNAMIC_SINK = "topic chosen per record";

    private final Diagram diagram;
    private final InternalTopics internal;
    private final Marks marks;

    /**
     * Tells which nodes, lines, topics and state stores were added, removed or changed since another version of the
     * topology.
     */
    interface Marks {
        Marks NONE = new Marks() {};

        default Mark node(String subtopologyId, String name) {
            return Mark.NONE;
        }

        default Mark line(String subtopologyId, String from, String to) {
            return Mark.NONE;
        }

        default Mark topic(String name) {
            return Mark.NONE;
        }

        /** Returns the mark of a store. A local and a global store can have the same name. */
        default Mark store(Frame frame, String name) {
            return Mark.NONE;
        }
    }

    private TopologyDiagram(InternalTopics internal, Marks marks) {
        this.diagram = new Diagram();
        this.internal = internal;
        this.marks = marks;
    }

    /** Returns the diagram of a description. */
    public static Diagram of(StreamsGroupTopologyDescription description) {
        return of(description, Marks.NONE);
    }

    /**
     * Returns the diagram of a description, with the topics that the application is seen to write although the
     * description lacks them. If exactly one sink chooses its topic for each record, it is inferred to write them.
     * Otherwise their writers are unknown, and they are attached to a separate frame.
     */
    public static Diagram of(StreamsGroupTopologyDescription description, List<String> observedOutputs) {
        Diagram diagram = of(description);
        if (observedOutputs.isEmpty()) {
            return diagram;
        }
        List<Shape> dynamicSinks = diagram.shapes().stream()
                .filter(shape -> shape.note().equals(DYNAMIC_SINK))
                .toList();
        boolean isInferred = dynamicSinks.size() == 1;
        int writer = diagram.shape(
                isInferred
                        ? dynamicSinks.get(0)
                        : Shape.unknownSteps(OptionalInt.of(diagram.frame(Frame.ofSubtopology(Frame.UNKNOWN)))));
        for (String topic : observedOutputs) {
            diagram.line(new Diagram.Line(writer, diagram.shape(Shape.observedOutput(topic)), Mark.NONE, isInferred));
        }
        return diagram;
    }

    static Diagram of(StreamsGroupTopologyDescription description, Marks marks) {
        TopologyDiagram made = new TopologyDiagram(InternalTopics.of(description), marks);
        for (Subtopology subtopology : description.subtopologies()) {
            made.frame(new Frame(subtopology.id(), "Subtopology " + subtopology.id(), false), subtopology.nodes(), "");
        }
        int number = 0;
        for (GlobalStore store : description.globalStores()) {
            number++;
            made.frame(
                    new Frame(globalStoreId(number), "Global store " + number, true),
                    List.of(store.source(), store.processor()),
                    "global store");
        }
        return made.diagram;
    }

    /** Returns the id of the frame of a global store. The first store has the number 1. */
    static String globalStoreId(int number) {
        return "global-" + number;
    }

    private void frame(Frame subtopology, Collection<? extends Node> nodes, String storeNote) {
        String id = subtopology.id();
        OptionalInt frame = OptionalInt.of(diagram.frame(subtopology));
        Map<String, Integer> numbers = new HashMap<>();
        for (Node node : nodes) {
            numbers.put(
                    node.name(),
                    diagram.shape(new Shape(kind(node), node.name(), note(node), frame, marks.node(id, node.name()))));
        }
        for (Node node : nodes) {
            int number = numbers.getOrDefault(node.name(), 0);
            Mark mark = marks.node(id, node.name());
            for (String successor : node.successors()) {
                Integer to = numbers.get(successor);
                if (to != null) {
                    diagram.line(number, to, marks.line(id, node.name(), successor));
                }
            }
            if (node instanceof Source source) {
                source.topics().forEach(topic -> diagram.line(topic(topic), number, line(mark, marks.topic(topic))));
            } else if (node instanceof Sink sink) {
                sink.topic().ifPresent(topic -> diagram.line(number, topic(topic), line(mark, marks.topic(topic))));
            } else if (node instanceof Processor processor) {
                for (String store : processor.stores()) {
                    Mark storeMark = marks.store(subtopology, store);
                    int cylinder = diagram.shape(new Shape(Kind.STORE, store, storeNote, frame, storeMark));
                    diagram.line(number, cylinder, storeMark);
                }
            }
        }
    }

    /** Returns the mark of the line between a node and a topic. All lines of an added node are new. */
    private static Mark line(Mark node, Mark topic) {
        return node == Mark.ADDED || node == Mark.REMOVED ? node : topic;
    }

    private int topic(String name) {
        boolean isInternal = internal.contains(name);
        return diagram.shape(new Shape(
                isInternal ? Kind.REPARTITION_TOPIC : Kind.TOPIC,
                name,
                isInternal ? REPARTITION : "",
                OptionalInt.empty(),
                marks.topic(name)));
    }

    private static Kind kind(Node node) {
        if (node instanceof Source) {
            return Kind.SOURCE;
        }
        return node instanceof Sink ? Kind.SINK : Kind.PROCESSOR;
    }

    /**
     * Returns a note for a source with a topic pattern or a sink with a dynamic topic, because the descriptions that
     * clients send do not name their topics.
     */
    private static String note(Node node) {
        if (TopologyNames.isPatternSource(node)) {
            return "topics by pattern";
        }
        if (TopologyNames.isDynamicSink(node)) {
            return DYNAMIC_SINK;
        }
        return "";
    }
}
