package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.DescriptionDigest;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * The differences between two topology descriptions of a group. The result is deterministic. Names are not escaped,
 * except by {@link #toString} and {@link Consequence#sentence}.
 *
 * @param subtopologies all subtopologies, including unchanged ones: those of the new description in their order, then
 *     the removed ones
 * @param globalNodes changes of nodes that belong to global stores
 * @param globalStores changes of global stores
 * @param resources changes of topics and stores in all subtopologies; topics of global stores are source topics
 * @param consequences the consequences for state and topics, the most serious ones first
 */
public record TopologyDiff(
        List<SubtopologyDiff> subtopologies,
        NodeChanges globalNodes,
        NameChanges globalStores,
        ResourceChanges resources,
        List<Consequence> consequences) {

    public TopologyDiff {
        subtopologies = List.copyOf(subtopologies);
        consequences = List.copyOf(consequences);
    }

    /**
     * Compares two descriptions.
     *
     * @param applicationId the {@code application.id}, which is also the group id and the prefix of internal topics
     */
    public static TopologyDiff between(
            String applicationId, StreamsGroupTopologyDescription before, StreamsGroupTopologyDescription after) {
        return between(applicationId, before, after, InternalTopicSettings.UNKNOWN);
    }

    /**
     * Compares two descriptions and the settings of internal topics, which can differ even if the descriptions are
     * equal.
     */
    public static TopologyDiff between(
            String applicationId,
            StreamsGroupTopologyDescription before,
            StreamsGroupTopologyDescription after,
            InternalTopicSettings topics) {
        TopologyGraph newGraph = new TopologyGraph(applicationId, after);
        boolean same = DescriptionDigest.of(before).equals(DescriptionDigest.of(after));
        return new GraphComparison(applicationId, same ? newGraph : new TopologyGraph(applicationId, before), newGraph)
                .diff(topics);
    }

    /** Returns the same differences with other consequences, which may be in any order. */
    public TopologyDiff with(List<Consequence> others) {
        List<Consequence> sorted = others.stream()
                .sorted(Comparator.comparing(Consequence::severity))
                .toList();
        return new TopologyDiff(subtopologies, globalNodes, globalStores, resources, sorted);
    }

    /** Returns the severity of the most serious consequence. */
    public Consequence.Severity severity() {
        return consequences.isEmpty()
                ? Consequence.Severity.GOOD
                : consequences.get(0).severity();
    }

    /** Returns whether the descriptions are equal, apart from the order of their elements. */
    public boolean isEmpty() {
        return subtopologies.stream().allMatch(SubtopologyDiff::isEmpty)
                && globalNodes.isEmpty()
                && globalStores.isEmpty()
                && resources.isEmpty();
    }

    /** Returns the differences as text for a terminal. */
    @Override
    public String toString() {
        return DiffText.format(this);
    }
}
