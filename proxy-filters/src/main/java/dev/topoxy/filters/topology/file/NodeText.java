package dev.topoxy.filters.topology.file;

import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.file.Statement.Arrow;
import dev.topoxy.filters.topology.file.Statement.Definition;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;

/**
 * One node in the output of {@code Topology#describe()}: the line that defines it, and the lines with the arrows to its
 * successors and predecessors. It validates these lines and converts them to a node of a topology description.
 */
final class NodeText {

    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]+");
    private static final Pattern LIST = Pattern.compile("\\[[^\\[\\]]*+]");

    private final Definition definition;
    private final Map<String, Arrow> arrows = new HashMap<>();

    NodeText(Definition definition) {
        this.definition = definition;
    }

    String name() {
        return definition.name();
    }

    Line line() {
        return definition.line();
    }

    void add(Arrow arrow) throws TopologyFormatException {
        if (!needs(arrow.direction()) || arrows.putIfAbsent(arrow.direction(), arrow) != null) {
            throw arrow.line().error("belongs to no node: the line with its node is missing");
        }
    }

    /** Returns an arrow, or empty if this type of node has none in that direction. */
    Optional<Arrow> arrow(String direction) throws TopologyFormatException {
        if (needs(direction) && !arrows.containsKey(direction)) {
            throw line().error("is not followed by its line with " + direction + ": the text is cut off or damaged");
        }
        return Optional.ofNullable(arrows.get(direction));
    }

    private boolean needs(String direction) {
        return definition.type()
                != (direction.equals(Arrow.SUCCESSORS) ? Definition.Type.SINK : Definition.Type.SOURCE);
    }

    Node node(Set<String> successors, boolean isGlobal) throws TopologyFormatException {
        String value = definition.value().orElse("");
        return switch (definition.type()) {
            case SOURCE -> new Source(name(), sourceTopics(value, isGlobal), successors);
            case PROCESSOR -> new Processor(name(), stores(value), successors);
            case SINK -> new Sink(name(), sinkTopic(), successors);
        };
    }

    /**
     * Returns the topics or the pattern of a source. Brackets alone do not tell the two apart: Kafka 2.0 prints the
     * topic of a global store without brackets, and a pattern can start and end with a character class.
     */
    private Set<String> sourceTopics(String value, boolean isGlobal) throws TopologyFormatException {
        boolean isList = LIST.matcher(value).matches();
        List<String> names = isList ? elements(value) : split(value);
        if ((isList || isGlobal || names.size() != 1) && names.stream().allMatch(TOPIC.asMatchPredicate())) {
            return new TreeSet<>(names);
        }
        if (isList || value.isEmpty() || !isBalanced(value)) {
            throw line().error("has neither a list of topics nor a valid pattern");
        }
        return Set.of(TopicPatterns.asTopic(value));
    }

    /**
     * Returns whether the brackets and parentheses are balanced. If they are not, the value is a damaged line, not a
     * pattern.
     */
    private static boolean isBalanced(String value) {
        return count(value, '[') == count(value, ']') && count(value, '(') == count(value, ')');
    }

    private static long count(String text, char wanted) {
        return text.chars().filter(each -> each == wanted).count();
    }

    private Set<String> stores(String value) throws TopologyFormatException {
        if (!value.startsWith("[") || !value.endsWith("]") || elements(value).contains("")) {
            throw line().error("has no valid list of stores, such as [totals]");
        }
        return new TreeSet<>(elements(value));
    }

    /**
     * Returns the topic of a sink, or empty if a {@code TopicNameExtractor} chooses the topic. Kafka 2.0 and
     * {@code topoxy describe} print "null" for such a sink.
     */
    private Optional<String> sinkTopic() throws TopologyFormatException {
        Optional<String> topic = definition.value().filter(value -> !value.equals("null"));
        if (topic.isPresent() && !TOPIC.matcher(topic.get()).matches()) {
            throw line().error("has no valid name of a topic");
        }
        return topic;
    }

    private static List<String> elements(String list) {
        String content = list.substring(1, list.length() - 1);
        return content.isBlank() ? List.of() : split(content);
    }

    /**
     * Splits a text at commas. The space after a comma is optional, because Streamiz (Kafka Streams for .NET) omits it.
     */
    static List<String> split(String names) {
        return Arrays.stream(names.split(",", -1)).map(String::strip).toList();
    }
}
