package dev.topoxy.filters.deploy;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Builds an approximate topology description from the topics of a version, so that versions can be compared although
 * their clients have sent no description. State stores are derived from their changelog topics. Stores without a
 * changelog, output topics and global stores are unknown.
 */
final class TopologyFromTopics {

    private TopologyFromTopics() {}

    static StreamsGroupTopologyDescription of(String applicationId, PartialTopology topology) {
        List<Subtopology> subtopologies = topology.subtopologies().stream()
                .map(topics -> subtopology(applicationId, topics))
                .toList();
        return new StreamsGroupTopologyDescription(subtopologies, List.of());
    }

    /**
     * Builds a subtopology that connects all sources to one processor, and that processor to all stores and sinks. The
     * comparison treats nodes with equal names as the same node. Node names are therefore derived from topics, and
     * never from the subtopology's number, which can change.
     */
    private static Subtopology subtopology(String applicationId, PartialTopology.Subtopology topics) {
        List<Node> nodes = new ArrayList<>();
        Set<String> sources = new TreeSet<>(topics.sourceTopics());
        sources.addAll(topics.repartitionSources());
        String hub = "merge " + sources;
        for (String topic : sources) {
            // Each topic gets its own named processor, so that the comparison notices a store that moves from one
            // repartition topic to another.
            String branch = "records of " + topic;
            nodes.add(new Source("read " + topic, Set.of(topic), Set.of(branch)));
            nodes.add(new Processor(branch, Set.of(), Set.of(hub)));
        }
        Set<String> successors = new LinkedHashSet<>();
        List<Node> ends = new ArrayList<>();
        for (String changelog : new LinkedHashSet<>(topics.changelogs())) {
            String store = InternalTopics.store(applicationId, changelog);
            // If the input topic of a table is also its changelog, the name of the store is unknown.
            if (!store.equals(changelog)) {
                successors.add("update " + store);
                ends.add(new Processor("update " + store, Set.of(store), Set.of()));
            }
        }
        for (String topic : new LinkedHashSet<>(topics.repartitionSinks())) {
            successors.add("write " + topic);
            ends.add(new Sink("write " + topic, Optional.of(topic), Set.of()));
        }
        nodes.add(new Processor(hub, Set.of(), successors));
        nodes.addAll(ends);
        return new Subtopology(topics.id(), nodes);
    }
}
