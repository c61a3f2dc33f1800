package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopologyMatch;
import dev.topoxy.filters.topology.TopologyNames;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * The size, topics and state stores of a group's current topology description. Lists and searches use this summary so
 * that they need not read the whole description. Its lists are sorted.
 *
 * @param digest digest of the description
 * @param bytes encoded size of the description
 * @param storedAt time when the description was stored
 * @param versions number of stored descriptions of the group
 * @param reads topics that the application reads, without internal ones
 * @param matched those of {@code reads} that no source names, but that were seen to match a published pattern
 * @param writes topics that the application writes, without internal ones
 * @param internal internal topics, which the application both writes and reads
 * @param stores names of state stores, including global ones
 * @param tableInputs the input topic of each source table, by the name of its store
 * @param hasDynamicSink whether a sink chooses its topic for each record, so that {@code writes} may lack outputs
 */
public record TopologySummary(
        String digest,
        int bytes,
        Instant storedAt,
        int versions,
        int subtopologies,
        int nodes,
        List<String> reads,
        Set<String> matched,
        List<String> writes,
        List<String> internal,
        List<String> stores,
        Map<String, String> tableInputs,
        boolean hasDynamicSink,
        TopicFlow flow) {

    public TopologySummary {
        reads = List.copyOf(reads);
        matched = Set.copyOf(matched);
        writes = List.copyOf(writes);
        internal = List.copyOf(internal);
        stores = List.copyOf(stores);
        tableInputs = Map.copyOf(tableInputs);
    }

    /**
     * Creates the summary of a version.
     *
     * @param versions number of versions in the history
     */
    static TopologySummary of(
            String group, DescriptionVersion current, int versions, StreamsGroupTopologyDescription stored) {
        StreamsGroupTopologyDescription description = current.partialTopology()
                .map(running -> TopologyMatch.withMatchedTopics(stored, running))
                .orElse(stored);
        Set<String> matched = new HashSet<>(TopologyNames.allSourceTopics(description));
        matched.removeAll(TopologyNames.allSourceTopics(stored));
        InternalTopics internal = InternalTopics.of(group, description);
        return new TopologySummary(
                current.digest(),
                DescriptionCodec.encode(description).length,
                current.storedAt(),
                versions,
                description.subtopologies().size(),
                (int) TopologyNames.allNodes(description).count(),
                internal.excludeFrom(TopologyNames.allSourceTopics(description)),
                matched,
                internal.excludeFrom(TopologyNames.sinkTopics(description.subtopologies())),
                internal.all().stream().sorted().toList(),
                List.copyOf(TopologyNames.allStores(description)),
                TopologyNames.tableInputs(description.subtopologies()),
                TopologyNames.allNodes(description).anyMatch(TopologyNames::isDynamicSink),
                TopicFlow.of(group, stored));
    }
}
