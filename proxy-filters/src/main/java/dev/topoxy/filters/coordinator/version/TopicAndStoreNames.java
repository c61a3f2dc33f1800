package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.topology.PartialTopology;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The names of the topics and state stores that a group uses, for lineage and search. Lists are sorted.
 *
 * @param described true if the names come from a topology description; false if they were only seen in the traffic, so
 *     that output topics and stores may be missing
 * @param reads topics that the group reads, without internal ones
 * @param writes topics that the group writes, without internal ones
 * @param internal repartition topics, which the group both writes and reads
 */
public record TopicAndStoreNames(
        String group,
        boolean described,
        List<String> reads,
        List<String> writes,
        List<String> internal,
        List<String> stores) {

    static TopicAndStoreNames of(String group, TopologySummary summary) {
        return new TopicAndStoreNames(
                group, true, summary.reads(), summary.writes(), summary.internal(), summary.stores());
    }

    static TopicAndStoreNames of(String group, PartialTopology topology) {
        return new TopicAndStoreNames(
                group,
                false,
                topology.inputs(),
                topology.outputs(),
                topology.repartitionTopics(),
                topology.stores(group));
    }

    static TopicAndStoreNames of(String group, SeenTopology.Topics topics) {
        return new TopicAndStoreNames(group, false, topics.inputs(), topics.outputs(), List.of(), List.of());
    }

    /**
     * Returns whether the name of a topic or store contains a substring, ignoring case.
     *
     * @param part text in lower case
     */
    public boolean hasNameWith(String part) {
        return Stream.of(reads, writes, internal, stores)
                .flatMap(List::stream)
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(part));
    }
}
