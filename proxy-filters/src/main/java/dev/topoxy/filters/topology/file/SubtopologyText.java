package dev.topoxy.filters.topology.file;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.file.Statement.Arrow;
import dev.topoxy.filters.topology.file.Statement.Heading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;

/**
 * One subtopology or global store in the output of {@code Topology#describe()}. This class collects the nodes and
 * checks their edges. The output lists each edge twice, once with {@code -->} and once with {@code <--}. Checking that
 * the two lists agree reveals most missing or damaged lines.
 */
final class SubtopologyText {

    private static final String NO_NODES = "none";

    private final Heading heading;
    private final List<NodeText> nodes = new ArrayList<>();

    /**
     * The node names, keyed by the name split at its commas. The Processor API allows commas in names, so a list of
     * names cannot simply be split.
     */
    private final Map<List<String>, String> names = new HashMap<>();

    private int mostParts;

    SubtopologyText(Heading heading) {
        this.heading = heading;
    }

    Heading heading() {
        return heading;
    }

    void add(NodeText node) {
        nodes.add(node);
        List<String> parts = NodeText.split(node.name());
        names.put(parts, node.name());
        mostParts = Math.max(mostParts, parts.size());
    }

    /** Adds an arrow to the last node. */
    void add(Arrow arrow) throws TopologyFormatException {
        if (nodes.isEmpty()) {
            throw arrow.line().error("belongs to no node: the line with its node is missing");
        }
        nodes.get(nodes.size() - 1).add(arrow);
    }

    /** Returns the nodes sorted by name, which is the order in the descriptions that clients send. */
    List<Node> nodes() throws TopologyFormatException {
        if (nodes.isEmpty()) {
            throw heading.line().error("has no nodes: the text is cut off or damaged");
        }
        Map<String, Set<String>> successors = successorsByPredecessors();
        List<Node> result = new ArrayList<>();
        for (NodeText node : nodes) {
            Set<String> expected = successors.getOrDefault(node.name(), Set.of());
            requireSuccessors(node, expected);
            result.add(node.node(expected, heading.isGlobal()));
        }
        result.sort(Comparator.comparing(Node::name));
        return result;
    }

    /** Returns the successors of the nodes according to the lines with {@code <--}. */
    private Map<String, Set<String>> successorsByPredecessors() throws TopologyFormatException {
        Map<String, Set<String>> successors = new HashMap<>();
        for (NodeText node : nodes) {
            Optional<Arrow> arrow = node.arrow(Arrow.PREDECESSORS);
            for (String predecessor : arrow.isPresent() ? resolve(arrow.get()) : Set.<String>of()) {
                successors.computeIfAbsent(predecessor, any -> new TreeSet<>()).add(node.name());
            }
        }
        return successors;
    }

    private void requireSuccessors(NodeText node, Set<String> expected) throws TopologyFormatException {
        Optional<Arrow> arrow = node.arrow(Arrow.SUCCESSORS);
        // "none" can also be the name of a node.
        if (expected.isEmpty() && arrow.map(Arrow::names).orElse(NO_NODES).equals(NO_NODES)) {
            return;
        }
        if (arrow.isEmpty() || !resolve(arrow.get()).equals(expected)) {
            String listed = expected.isEmpty() ? NO_NODES : LogText.quoted(String.join(", ", expected));
            throw arrow.map(Arrow::line)
                    .orElse(node.line())
                    .error("contradicts the lines with <--, by which the successors of " + LogText.quoted(node.name())
                            + " are " + listed);
        }
    }

    /** Returns the nodes that an arrow names. If commas in names make the list ambiguous, the longest name wins. */
    private Set<String> resolve(Arrow arrow) throws TopologyFormatException {
        List<String> parts = NodeText.split(arrow.names());
        if (arrow.names().equals(NO_NODES) && !names.containsKey(parts)) {
            return Set.of();
        }
        Set<String> resolved = new TreeSet<>();
        int start = 0;
        while (start < parts.size()) {
            int end = Math.min(start + mostParts, parts.size());
            while (end > start && !names.containsKey(parts.subList(start, end))) {
                end--;
            }
            String name = names.get(parts.subList(start, end));
            if (name == null) {
                throw arrow.line()
                        .error("names " + LogText.quoted(parts.get(start))
                                + ", which its subtopology does not define: the text is cut off or damaged");
            }
            resolved.add(name);
            start = end;
        }
        return resolved;
    }
}
