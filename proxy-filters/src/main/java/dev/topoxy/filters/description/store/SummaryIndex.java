package dev.topoxy.filters.description.store;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The summaries of the groups in a store, as far as memory allows. Thread-safe and non-blocking. */
final class SummaryIndex {

    /** Heap bytes per group, excluding its id. Includes what a store may keep in addition to the summary. */
    private static final int BYTES_PER_GROUP = 460;

    private final ConcurrentHashMap<String, GroupSummary> summaries = new ConcurrentHashMap<>();
    private final StoreMemory memory;

    SummaryIndex(StoreMemory memory) {
        this.memory = memory;
    }

    Optional<GroupSummary> find(String groupId) {
        return Optional.ofNullable(summaries.get(groupId));
    }

    boolean has(String groupId) {
        return summaries.containsKey(groupId);
    }

    /** Adds or replaces the summary of a group. Returns false if there is no memory for another group. */
    boolean put(GroupSummary summary) {
        String groupId = summary.groupId();
        if (summaries.replace(groupId, summary) != null) {
            return true;
        }
        if (!memory.tryAcquireForStorage(size(groupId))) {
            return false;
        }
        if (summaries.put(groupId, summary) != null) {
            memory.release(size(groupId));
        }
        return true;
    }

    /** Removes the summary of a group. Returns whether there was one. */
    boolean remove(String groupId) {
        boolean removed = summaries.remove(groupId) != null;
        if (removed) {
            memory.release(size(groupId));
        }
        return removed;
    }

    void clear() {
        summaries.keySet().forEach(this::remove);
    }

    void seen(String groupId, Instant when) {
        summaries.computeIfPresent(groupId, (group, summary) -> summary.seen(when));
    }

    List<String> groups() {
        return List.copyOf(summaries.keySet());
    }

    List<String> groups(Predicate<GroupSummary> which) {
        return summaries.values().stream()
                .filter(which)
                .map(GroupSummary::groupId)
                .toList();
    }

    /** Returns the approximate heap size of a group's summary in bytes. */
    static long size(String groupId) {
        return BYTES_PER_GROUP + (long) Character.BYTES * groupId.length();
    }
}
