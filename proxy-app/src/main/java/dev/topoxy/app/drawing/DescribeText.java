package dev.topoxy.app.drawing;

import dev.topoxy.core.log.LogText;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Writes a topology description in the format of {@code kafka-streams-groups --describe --topology}. This is the format
 * of {@code Topology.describe()} with all lists sorted. Characters that could control a terminal are escaped.
 *
 * <p>The descriptions that clients send (KIP-1331) lack topic patterns, the way in which a sink chooses its topic, and
 * the ids of global stores. Global stores are therefore numbered after the last subtopology.
 */
public final class DescribeText {

    private final PrintWriter out;

    private DescribeText(PrintWriter out) {
        this.out = out;
    }

    public static void write(StreamsGroupTopologyDescription description, PrintWriter out) {
        new DescribeText(out).write(description);
    }

    private void write(StreamsGroupTopologyDescription description) {
        out.append("Topologies:\n");
        for (Subtopology subtopology : description.subtopologies()) {
            block(subtopology.id(), subtopology.nodes());
        }
        int number = description.subtopologies().size();
        for (GlobalStore store : description.globalStores()) {
            block(number++ + " for global store (will not generate tasks)", List.of(store.source(), store.processor()));
        }
    }

    private void block(String title, Collection<? extends Node> nodes) {
        line("   Sub-topology: " + title);
        Map<String, TreeSet<String>> predecessors = new HashMap<>();
        for (Node node : nodes) {
            node.successors()
                    .forEach(successor -> predecessors
                            .computeIfAbsent(successor, first -> new TreeSet<>())
                            .add(node.name()));
        }
        for (Node node : nodes) {
            node(node, predecessors.getOrDefault(node.name(), new TreeSet<>()));
        }
        out.append('\n');
    }

    private void node(Node node, Collection<String> before) {
        if (node instanceof Source source) {
            line("    Source: " + source.name() + " (topics: " + new TreeSet<>(source.topics()) + ")");
        } else if (node instanceof Processor processor) {
            line("    Processor: " + processor.name() + " (stores: " + new TreeSet<>(processor.stores()) + ")");
        } else if (node instanceof Sink sink) {
            line("    Sink: " + sink.name() + " (topic: " + sink.topic().orElse("null") + ")");
        }
        if (!(node instanceof Sink)) {
            line("      --> " + names(node.successors()));
        }
        if (!(node instanceof Source)) {
            line("      <-- " + names(before));
        }
    }

    private void line(String text) {
        out.append(LogText.escape(text)).append('\n');
    }

    private static String names(Collection<String> names) {
        return names.isEmpty() ? "none" : String.join(", ", new TreeSet<>(names));
    }
}
