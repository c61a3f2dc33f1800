package dev.topoxy.filters.topology.diff;

/**
 * The stores and topics that differ between two versions of a topology, or of one subtopology.
 *
 * @param stores local stores, without global stores
 * @param sourceTopics topics that the application reads
 * @param sinkTopics topics that the application writes
 * @param internalTopics repartition topics, which the application both writes and reads
 */
public record ResourceChanges(
        NameChanges stores, NameChanges sourceTopics, NameChanges sinkTopics, NameChanges internalTopics) {

    public boolean isEmpty() {
        return stores.isEmpty() && sourceTopics.isEmpty() && sinkTopics.isEmpty() && internalTopics.isEmpty();
    }
}
