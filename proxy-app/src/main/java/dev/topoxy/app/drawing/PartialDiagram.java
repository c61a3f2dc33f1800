package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Frame;
import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Line;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.filters.topology.TopicOwners;
import dev.topoxy.filters.topology.TopicOwners.Owner;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Builds the diagram of an application that has no topology description, from the topics that Topoxy has observed. It
 * shows the topics and state stores of each subtopology, but no processors. Topics and state stores whose subtopology
 * is unknown are attached to a separate frame.
 */
public final class PartialDiagram {

    private static final String REPARTITION = "repartition topic";

    private final Diagram diagram = new Diagram();
    private final String applicationId;
    private final Set<String> possibleChangelogs;
    private final Map<String, Integer> frames = new HashMap<>();

    /**
     * Whether each changed topic was added or removed, by topic name. A state store has the mark of its changelog
     * topic.
     */
    private final Map<String, Mark> marks = new HashMap<>();

    /** True while the earlier of two versions is being drawn. Only the removed parts of that version are added. */
    private boolean isEarlier;

    private PartialDiagram(String applicationId, Set<String> possibleChangelogs) {
        this.possibleChangelogs = possibleChangelogs;
        this.applicationId = applicationId;
    }

    /**
     * Returns the diagram of a topology.
     *
     * @param possibleChangelogs the changelogs that may belong to another application, and so are not drawn as stores
     */
    public static Diagram of(PartialTopology topology, String applicationId, Set<String> possibleChangelogs) {
        return new PartialDiagram(applicationId, possibleChangelogs).draw(topology);
    }

    /**
     * Returns a diagram of the later version that marks the added parts, and also shows the removed parts of the
     * earlier version.
     */
    public static Diagram ofChange(PartialTopology before, PartialTopology after, String applicationId) {
        PartialDiagram change = new PartialDiagram(applicationId, Set.of());
        change.mark(after, before, Mark.ADDED);
        change.mark(before, after, Mark.REMOVED);
        change.draw(after);
        change.isEarlier = true;
        return change.draw(before);
    }

    /**
     * Marks the topics that {@code one} has and {@code other} lacks. Output topics are not compared, because they are
     * only known once a version has written to them.
     */
    private void mark(PartialTopology one, PartialTopology other, Mark mark) {
        Set<String> topics = new HashSet<>(one.sourceTopics());
        topics.addAll(one.repartitionTopics());
        if (other.changelogsComplete()) {
            topics.addAll(one.changelogs());
        }
        List.of(other.sourceTopics(), other.repartitionTopics(), other.changelogs())
                .forEach(kept -> kept.forEach(topics::remove));
        topics.forEach(topic -> marks.put(topic, mark));
    }

    private Diagram draw(PartialTopology topology) {
        for (Subtopology each : topology.subtopologies()) {
            Frame frame = Frame.ofSubtopology(each.id());
            if (!isEarlier) {
                steps(frame);
            }
            each.sourceTopics().forEach(topic -> read(frame, Kind.TOPIC, topic, ""));
            each.sourcePatterns().forEach(pattern -> read(frame, Kind.TOPIC, pattern, "pattern"));
            each.repartitionSources().forEach(topic -> read(frame, Kind.REPARTITION_TOPIC, topic, REPARTITION));
            each.unloggedStores().forEach(store -> write(new Owner(each.id(), false), Kind.STORE, store));
        }
        TopicOwners owners = new TopicOwners(applicationId, topology);
        topology.repartitionTopics().forEach(topic -> write(owners, Kind.REPARTITION_TOPIC, topic));
        topology.changelogs().forEach(topic -> write(owners, Kind.STORE, topic));
        topology.outputs().forEach(topic -> write(owners, Kind.TOPIC, topic));
        int number = 0;
        for (String topic : topology.globalTopics()) {
            number++;
            read(
                    new Frame(TopologyDiagram.globalStoreId(number), "Global store " + number, true),
                    Kind.TOPIC,
                    topic,
                    "");
        }
        return diagram;
    }

    private OptionalInt number(Frame frame) {
        return OptionalInt.of(frames.computeIfAbsent(frame.id(), id -> diagram.frame(frame)));
    }

    private int steps(Frame frame) {
        return diagram.shape(Shape.unknownSteps(number(frame)));
    }

    private void read(Frame reader, Kind kind, String topic, String note) {
        Mark mark = marks.getOrDefault(topic, Mark.NONE);
        if (!isEarlier || mark == Mark.REMOVED) {
            int steps = steps(reader);
            diagram.line(diagram.shape(new Shape(kind, topic, note, OptionalInt.empty(), mark)), steps, mark);
        }
    }

    private void write(TopicOwners owners, Kind kind, String topic) {
        if (owners.of(topic).isEmpty()) {
            write(new Owner(Frame.UNKNOWN, false), kind, topic);
        }
        owners.of(topic).forEach(owner -> write(owner, kind, topic));
    }

    private void write(Owner owner, Kind kind, String topic) {
        Mark mark = marks.getOrDefault(topic, Mark.NONE);
        if (isEarlier && mark != Mark.REMOVED) {
            return;
        }
        Frame frame = Frame.ofSubtopology(owner.subtopologyId());
        if (possibleChangelogs.contains(topic)) {
            Shape possible = new Shape(Kind.TOPIC, topic, "possible changelog", OptionalInt.empty(), mark);
            diagram.line(new Line(steps(frame), diagram.shape(possible), mark, true));
            return;
        }
        Shape target = kind == Kind.STORE
                ? new Shape(kind, InternalTopics.store(applicationId, topic), "", number(frame), mark)
                : new Shape(kind, topic, kind == Kind.TOPIC ? "" : REPARTITION, OptionalInt.empty(), mark);
        diagram.line(new Line(steps(frame), diagram.shape(target), mark, owner.inferred()));
    }
}
