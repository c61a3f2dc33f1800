package dev.topoxy.filters.topology.diff;

/**
 * Changes of the topics and stores that nodes use.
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
