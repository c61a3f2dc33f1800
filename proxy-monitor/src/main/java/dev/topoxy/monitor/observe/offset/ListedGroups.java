package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.support.FeatureLoggers;
import dev.topoxy.monitor.observe.offset.BrokerQueries.Stamp;
import dev.topoxy.monitor.observe.offset.RecordArrivals.Arrival;
import dev.topoxy.monitor.observe.offset.RecordTimestampSearch.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;

/**
 * Chooses which stopped groups the proxy monitors, among those that it only knows from ListGroups. A cluster may have
 * thousands of such groups that never used the proxy, so together they get a budget of at most 2,000 partitions. Half
 * of the budget is reserved for groups that stopped shortly before the proxy started. Not thread-safe.
 */
final class ListedGroups {
    private static final Logger log = FeatureLoggers.of(ListedGroups.class);

    private static final int MAX_PARTITIONS = 2_000;

    /** A group takes as much memory as this many partitions, with its problem and its timeline. */
    private static final int GROUP_WEIGHT = 5;

    /** The partitions of a group in which the age of records is looked up. */
    private static final int SAMPLES = 2;

    /** The age of older records is not searched for, because brokers may have to read remote storage for that. */
    private static final Duration RECENT = Duration.ofHours(1);

    /**
     * A stopped group.
     *
     * @param waiting where records wait for it, the longest backlog first
     */
    record Group(String id, int partitions, List<Place> waiting) {
        Group {
            waiting = waiting.stream().limit(SAMPLES).toList();
        }
    }

    private final int capacity;
    private int used;
    private boolean hasLeftOut;

    /** Creates a choice for a quarter of the partitions that fit into the heap. */
    ListedGroups(int partitionsInHeap) {
        capacity = Math.min(MAX_PARTITIONS, partitionsInHeap / 4);
    }

    /**
     * Returns the groups to follow, with the latest times at which their records can have arrived. Blocks.
     *
     * @param start when this proxy started. A group only counts if records have waited since before then.
     */
    Map<String, List<Arrival>> choose(BrokerQueries brokers, List<Group> groups, Instant start, Instant now) {
        List<Group> fitting = groups.stream()
                .filter(group -> !group.waiting.isEmpty() && fits(group, capacity))
                .toList();
        Map<Group, List<Arrival>> waiting = olderThan(start, fitting, brokers);
        Map<Group, List<Arrival>> abandoned = olderThan(start.minus(RECENT), waiting.keySet(), brokers);
        Map<String, List<Arrival>> chosen = new HashMap<>();
        Map<String, List<Place>> recent = new HashMap<>();
        waiting.forEach((group, arrivals) -> {
            boolean isRecent = !abandoned.containsKey(group);
            if (fits(group, isRecent ? capacity : capacity / 2)) {
                used += group.partitions + GROUP_WEIGHT;
                chosen.put(group.id, abandoned.getOrDefault(group, arrivals));
                if (isRecent) {
                    recent.put(group.id, group.waiting);
                }
            }
        });
        Map<String, List<Arrival>> exact = RecordArrivals.search(brokers, recent, QueryBudget.Priority.OTHER, now);
        exact.values().removeIf(List::isEmpty);
        chosen.putAll(exact);
        return chosen;
    }

    /** Returns whether a group stays within a limit. Logs the first one that does not. */
    private boolean fits(Group group, int limit) {
        boolean fits = used + group.partitions + GROUP_WEIGHT <= limit;
        if (!fits && !hasLeftOut) {
            hasLeftOut = true;
            log.info(
                    "The brokers list more stopped groups than Topoxy follows, so some are missing until they run again."
                            + " With the file or kafka store, Topoxy remembers which ones are its own.");
        }
        return fits;
    }

    /** Returns the groups whose first waiting records are older than a time. One query serves them all. */
    private static Map<Group, List<Arrival>> olderThan(Instant time, Collection<Group> groups, BrokerQueries brokers) {
        Map<TopicPartition, Instant> questions = new HashMap<>();
        groups.forEach(group -> group.waiting.forEach(place -> questions.put(place.partition(), time)));
        Map<TopicPartition, Long> firstYounger = new HashMap<>();
        brokers.firstRecords(questions)
                .values()
                .forEach((partition, first) ->
                        firstYounger.put(partition, first.map(Stamp::offset).orElse(Long.MAX_VALUE)));
        Map<Group, List<Arrival>> found = new HashMap<>();
        groups.forEach(group -> found.put(
                group,
                group.waiting.stream()
                        .filter(place -> place.offset() < firstYounger.getOrDefault(place.partition(), -1L))
                        .map(place -> new Arrival(place.partition(), place.offset(), time))
                        .toList()));
        found.values().removeIf(List::isEmpty);
        return found;
    }
}
