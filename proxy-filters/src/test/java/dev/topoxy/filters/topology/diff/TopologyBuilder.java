package dev.topoxy.filters.topology.diff;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Builds topology descriptions. Names of topics, stores and successors are separated by spaces. */
final class TopologyBuilder {

    private final Map<String, List<Node>> subtopologies = new LinkedHashMap<>();
    private final List<GlobalStore> globals = new ArrayList<>();
    private List<Node> current = new ArrayList<>();

    static TopologyBuilder topology() {
        return new TopologyBuilder().subtopology("0");
    }

    /** Adds the following nodes to a subtopology. */
    TopologyBuilder subtopology(String id) {
        current = subtopologies.computeIfAbsent(id, unknown -> new ArrayList<>());
        return this;
    }

    TopologyBuilder source(String name, String topics, String successors) {
        current.add(new Source(name, words(topics), words(successors)));
        return this;
    }

    TopologyBuilder processor(String name, String stores, String successors) {
        current.add(new Processor(name, words(stores), words(successors)));
        return this;
    }

    /** Adds a sink. If the topic is empty, the sink chooses a topic for each record. */
    TopologyBuilder sink(String name, String topic) {
        current.add(new Sink(name, topic.isEmpty() ? Optional.empty() : Optional.of(topic), Set.of()));
        return this;
    }

    TopologyBuilder global(String source, String topic, String processor, String store) {
        globals.add(new GlobalStore(
                new Source(source, Set.of(topic), Set.of(processor)),
                new Processor(processor, Set.of(store), Set.of())));
        return this;
    }

    StreamsGroupTopologyDescription build() {
        List<Subtopology> built = new ArrayList<>();
        subtopologies.forEach((id, nodes) -> {
            if (!nodes.isEmpty()) {
                built.add(new Subtopology(id, List.copyOf(nodes)));
            }
        });
        return new StreamsGroupTopologyDescription(built, List.copyOf(globals));
    }

    private static Set<String> words(String text) {
        return text.isEmpty() ? Set.of() : Set.of(text.split(" "));
    }
}
