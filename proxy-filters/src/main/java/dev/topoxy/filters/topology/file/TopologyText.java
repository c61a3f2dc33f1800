package dev.topoxy.filters.topology.file;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.diff.GeneratedName;
import dev.topoxy.filters.topology.file.Statement.Arrow;
import dev.topoxy.filters.topology.file.Statement.Definition;
import dev.topoxy.filters.topology.file.Statement.Heading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Parses the output of {@code Topology#describe()}. The command {@code topoxy describe} and Streamiz (Kafka Streams for
 * .NET) print the same format. The parser rejects a text that is visibly incomplete, because a comparison of topologies
 * could overlook a loss of state in the missing part.
 *
 * <p>The parser has two limits. It cannot detect that a text was cut off between two independent subtopologies. And it
 * reads a pattern that looks like a topic name, such as {@code orders.v1}, as that topic.
 */
final class TopologyText {

    private static final String ONE_TOPOLOGY = "keep only the topology of this application. With Spring Boot, get"
            + " /actuator/kafkastreamstopology/<application id>";

    private final List<SubtopologyText> parts = new ArrayList<>();
    private final Map<String, Line> definitions = new HashMap<>();

    private TopologyText() {}

    /**
     * Parses a text with one topology. The same topology may occur several times, as in the log of a restarted
     * application.
     */
    static StreamsGroupTopologyDescription parse(String text) throws TopologyFormatException {
        List<List<Statement>> found = DescriptionFinder.find(PrintedLines.of(text));
        if (found.isEmpty()) {
            throw new TopologyFormatException(
                    "there is no subtopology: the text must contain the output of Topology#describe()");
        }
        StreamsGroupTopologyDescription first = parse(found.get(0));
        for (List<Statement> other : found.subList(1, found.size())) {
            if (!parse(other).equals(first)) {
                throw other.get(0).line().error("starts a second, different topology: " + ONE_TOPOLOGY);
            }
        }
        return first;
    }

    private static StreamsGroupTopologyDescription parse(List<Statement> statements) throws TopologyFormatException {
        TopologyText topology = new TopologyText();
        for (Statement statement : statements) {
            topology.add(statement);
        }
        return topology.description();
    }

    private void add(Statement statement) throws TopologyFormatException {
        if (statement instanceof Heading heading) {
            parts.add(new SubtopologyText(heading));
        } else if (statement instanceof Definition definition) {
            Line earlier = definitions.putIfAbsent(definition.name(), definition.line());
            if (earlier != null) {
                throw definition.line().error("repeats the node of line " + earlier.number() + ": " + ONE_TOPOLOGY);
            }
            parts.get(parts.size() - 1).add(new NodeText(definition));
        } else if (statement instanceof Arrow arrow) {
            parts.get(parts.size() - 1).add(arrow);
        }
    }

    private StreamsGroupTopologyDescription description() throws TopologyFormatException {
        // Streamiz prints the highest id first.
        parts.sort(Comparator.comparingInt(part -> part.heading().id()));
        List<Subtopology> subtopologies = new ArrayList<>();
        List<GlobalStore> globalStores = new ArrayList<>();
        for (SubtopologyText part : parts) {
            if (part.heading().isGlobal()) {
                globalStores.add(globalStore(part));
            } else {
                subtopologies.add(new Subtopology(String.valueOf(part.heading().id()), part.nodes()));
            }
        }
        requireAllIds();
        requireReadersOfRepartitionTopics(subtopologies);
        return new StreamsGroupTopologyDescription(subtopologies, globalStores);
    }

    private static GlobalStore globalStore(SubtopologyText part) throws TopologyFormatException {
        List<Node> nodes = part.nodes();
        Optional<Source> source = first(nodes, Source.class);
        Optional<Processor> processor = first(nodes, Processor.class);
        if (nodes.size() != 2 || source.isEmpty() || processor.isEmpty()) {
            throw part.heading().line().error("must be followed by one source and one processor");
        }
        return new GlobalStore(source.get(), processor.get());
    }

    private static <T extends Node> Optional<T> first(List<Node> nodes, Class<T> type) {
        return nodes.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /**
     * Fails if an id is repeated or left out. Kafka Streams numbers subtopologies and global stores together, from 0.
     * But {@code topoxy describe} numbers global stores differently, so a global store may have the same id as a
     * subtopology.
     */
    private void requireAllIds() throws TopologyFormatException {
        int previous = -1;
        for (SubtopologyText part : parts) {
            Heading heading = part.heading();
            if (!heading.isGlobal()) {
                if (heading.id() == previous) {
                    throw heading.line().error("repeats an id: " + ONE_TOPOLOGY);
                }
                previous = heading.id();
            }
            if (heading.id() >= parts.size()) {
                throw heading.line().error("has an id that shows that another subtopology is missing from the text");
            }
        }
    }

    /**
     * Fails if a repartition topic is written but never read. Kafka Streams reads each repartition topic that it
     * writes, so the file must have been cut off between two subtopologies.
     */
    private void requireReadersOfRepartitionTopics(List<Subtopology> subtopologies) throws TopologyFormatException {
        Set<String> read = TopologyNames.sourceTopics(subtopologies);
        for (Subtopology subtopology : subtopologies) {
            for (Node node : subtopology.nodes()) {
                if (node instanceof Sink sink
                        && sink.topic().filter(topic -> !read.contains(topic)).isPresent()
                        && isRepartitioning(sink, subtopology)) {
                    throw Objects.requireNonNull(definitions.get(sink.name()))
                            .error("writes a repartition topic that no source reads: the text is cut off");
                }
            }
        }
    }

    /**
     * Returns whether Kafka Streams has added this sink for a repartition topic. The topic name alone is not enough,
     * because an application can name its own output topic "a-repartition".
     */
    private static boolean isRepartitioning(Sink sink, Subtopology subtopology) {
        String topic = sink.topic().orElse("");
        GeneratedName name = GeneratedName.of(sink.name());
        // Only the sink of a repartition topic is numbered before its predecessor.
        return InternalTopics.looksInternal(topic)
                && (GeneratedName.of(topic).generated()
                        || sink.name().equals(topic + "-sink")
                        || (name.generated()
                                && subtopology.nodes().stream()
                                        .filter(node -> node.successors().contains(sink.name()))
                                        .anyMatch(node ->
                                                GeneratedName.of(node.name()).number() > name.number())));
    }
}
