package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The parts of a topology that appear in the client metrics of Kafka Streams 4.0 and newer: source and sink nodes,
 * written topics and RocksDB stores. These names add detail to the topology of an application whose clients send no
 * topology description.
 *
 * @param nodes the names of sources and sinks
 * @param written the topics that each subtopology has written, by its id
 * @param stores the RocksDB stores of each subtopology, by its id
 */
public record TopologyFromMetrics(
        Set<String> nodes, Map<String, Set<String>> written, Map<String, Set<String>> stores) {

    public static final TopologyFromMetrics NONE = new TopologyFromMetrics(Set.of(), Map.of(), Map.of());

    /** Returns the given topology, with each subtopology extended by the topics and stores in its metrics. */
    PartialTopology addTo(PartialTopology topology, String applicationId) {
        List<Subtopology> placed = topology.subtopologies().stream()
                .map(each -> addTo(each, topology, applicationId))
                .toList();
        return PartialTopologies.merge(
                topology, new PartialTopology(placed, List.of(), false, List.of(), List.of(), topology.classic()));
    }

    private Subtopology addTo(Subtopology subtopology, PartialTopology topology, String applicationId) {
        Set<String> topics = written.getOrDefault(subtopology.id(), Set.of());
        Set<String> owned = stores.getOrDefault(subtopology.id(), Set.of());
        Set<String> logged = Set.copyOf(topology.loggedStores(applicationId));
        Set<String> repartitioned = Set.copyOf(topology.repartitionTopics());
        return new Subtopology(
                subtopology.id(),
                List.of(),
                List.of(),
                List.of(),
                only(topics, repartitioned::contains),
                only(owned, logged::contains).stream()
                        .map(store -> InternalTopics.changelog(applicationId, store))
                        .toList(),
                only(
                        topics,
                        topic -> !repartitioned.contains(topic) && !InternalTopics.isChangelog(applicationId, topic)),
                only(owned, store -> !logged.contains(store)));
    }

    private static List<String> only(Set<String> names, Predicate<String> condition) {
        return names.stream().filter(condition).toList();
    }
}
