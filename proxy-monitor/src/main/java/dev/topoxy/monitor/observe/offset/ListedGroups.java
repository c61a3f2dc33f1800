package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.offset.RecordArrivals.Arrival;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Stamp;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.query.RecordTimestampSearch.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses which stopped groups to monitor, among the groups that the proxy only knows from a ListGroups response. A
 * cluster may have thousands of stopped groups that never used the proxy. So the chosen groups may have at most 2,000
 * partitions in total. Half of this limit is reserved for groups that stopped shortly before the proxy started. Not
 * thread-safe.
 */
final class ListedGroups {
    private static final Logger log = LoggerFactory.getLogger(ListedGroups.class);

    private static final int MAX_PARTITIONS = 2_000;

    /**
     * Each group counts as this many extra partitions, for the memory that its diagnosed problem and its timeline take.
     */
    private static final int GROUP_WEIGHT = 5;

    /** The number of partitions per group in which the age of unread records is looked up. */
    private static final int SAMPLES = 2;

    /**
     * The exact age of records that are older than this is not looked up, because brokers may have to read remote
     * storage to answer.
     */
    private static final Duration RECENT = Duration.ofHours(1);

    /**
     * A stopped group.
     *
     * @param waiting the committed offsets of the partitions with unread records, the highest lag first
     */
    record Group(String id, int partitions, List<Place> waiting) {
        Group {
            waiting = waiting.stream().limit(SAMPLES).toList();
        }
    }

    private final int capacity;
    private int used;
    private volatile boolean hasLeftOut;

    /** Limits the chosen groups to a quarter of the partitions that fit into the heap. */
    ListedGroups(int partitionsInHeap) {
        capacity = Math.min(MAX_PARTITIONS, partitionsInHeap / 4);
    }

    /**
     * Returns the groups to monitor, each with the times by which its first unread records had been written. Blocks.
     *
     * @param start when this proxy started. A group is only chosen if it has unread records from before that time.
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

    /** Returns whether a group did not fit. Any thread may call this method. */
    boolean hasLeftOut() {
        return hasLeftOut;
    }

    /** Returns whether a group fits within a limit. Logs a message the first time that a group does not fit. */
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

    /** Returns the groups whose first unread records are older than the given time. Sends one query for all groups. */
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
