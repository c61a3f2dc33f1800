package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.filters.application.TopologySummary;
import dev.topoxy.filters.group.PartialTopology;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongConsumer;

/** A diagram of all applications of a cluster and the topics between them. Internal topics and stores are omitted. */
public final class LineageDiagram {

    private final Diagram diagram;

    /** Creates a diagram without applications. For {@code memory}, see {@link Diagram#Diagram}. */
    public LineageDiagram(LongConsumer memory) {
        diagram = new Diagram(memory);
    }

    public Diagram diagram() {
        return diagram;
    }

    /** Adds an application with a stored description. */
    public void add(String id, TopologySummary summary) {
        add(id, "", summary.reads(), summary.writes());
    }

    /** Adds an application whose topology is only partly known. */
    public void add(String id, PartialTopology topology) {
        add(id, "partial", topology.sourceTopics(), List.of());
    }

    private void add(String id, String note, Collection<String> reads, Collection<String> writes) {
        int application = diagram.shape(new Shape(Kind.APPLICATION, id, note, OptionalInt.empty(), Mark.NONE));
        reads.stream().sorted().forEach(topic -> diagram.line(topic(topic), application, Mark.NONE));
        writes.stream().sorted().forEach(topic -> diagram.line(application, topic(topic), Mark.NONE));
    }

    private int topic(String name) {
        return diagram.shape(new Shape(Kind.TOPIC, name, "", OptionalInt.empty(), Mark.NONE));
    }
}
