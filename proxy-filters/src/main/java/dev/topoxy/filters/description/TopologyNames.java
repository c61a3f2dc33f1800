package dev.topoxy.filters.description;

import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Finds the topics in a topology description. */
public final class TopologyNames {

    private TopologyNames() {}

    /** Returns the topics that a topology reads or writes, sorted by name. */
    public static Set<String> allTopics(StreamsGroupTopologyDescription description) {
        Set<String> topics = new TreeSet<>();
        for (Subtopology subtopology : description.subtopologies()) {
            for (Node node : subtopology.nodes()) {
                if (node instanceof Source source) {
                    topics.addAll(source.topics());
                } else if (node instanceof Sink sink) {
                    sink.topic().ifPresent(topics::add);
                }
            }
        }
        description.globalStores().forEach(store -> topics.addAll(store.source().topics()));
        return topics;
    }
}
