package dev.topoxy.monitor.model.progress;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds a {@link PositionHistory} for each application of a cluster, with the application's positions in its inputs and
 * changelogs. The histories are part of the monitor's saved state, so that lost records are also noticed across a
 * restart of the proxy. One thread updates the histories, while other threads read them.
 */
final class PositionHistories {
    private static final int SHARE_BYTES_PER_PARTITION = 700;

    /** The number of partitions that fit into the saved state of one application. */
    private static final int MAX_SAVED = 1_000;

    /**
     * A position history, and whether its application ran at the last update.
     *
     * @param outdatedAt the time of a restored checkpoint after which proxies may have seen more, or {@link Instant#EPOCH}
     */
    private record Entry(PositionHistory positionHistory, boolean runs, Instant outdatedAt) {
        static final Entry EMPTY = new Entry(PositionHistory.EMPTY, false, Instant.EPOCH);
    }

    private final BoundedMap<String, Packed<Entry>> entries;
    private final int maxPartitions;

    /**
     * Is called with the name of an application whose history has an important change, which must be saved soon to
     * survive a crash.
     */
    private volatile Consumer<String> onNews = name -> {};

    PositionHistories(HeapShare share, ModelClock clock) {
        entries = BoundedMap.firstCome(share, RetentionPeriods.BEYOND_OFFSETS, clock::nanoTime);
        maxPartitions = (int) Math.min(Integer.MAX_VALUE, share.capacity() / SHARE_BYTES_PER_PARTITION);
    }

    /**
     * Adds the histories to the monitor's saved state. After a restart, a restored history is updated with the
     * observations that it lacks.
     */
    void keepIn(Checkpoints checkpoints) {
        checkpoints.register(
                "ledger",
                PositionHistory.class,
                name -> find(name).map(positionHistory -> positionHistory.limitedTo(MAX_SAVED)),
                (name, saved, savedAt) -> replace(name, saved, checkpoints.wasFinal(name) ? Instant.EPOCH : savedAt));
        onNews = checkpoints::saveSoon;
    }

    Optional<PositionHistory> find(String name) {
        return entries.find(name).map(entry -> entry.get().positionHistory);
    }

    private Entry entryOf(String name) {
        return Optional.ofNullable(entries.use(name)).map(Packed::get).orElse(Entry.EMPTY);
    }

    private void replace(String name, PositionHistory positionHistory, Instant outdatedAt) {
        entries.put(name, Packed.of(new Entry(positionHistory, false, outdatedAt)));
    }

    void update(GroupSituation group, GroupOffsets offsets) {
        String name = group.application().name();
        Entry last = entryOf(name);
        Entry next = new Entry(
                PositionHistoryUpdate.after(last.positionHistory, group, offsets, maxPartitions, last.outdatedAt),
                group.hasLiveMembers(),
                last.outdatedAt);
        if (next.positionHistory.bookmarks().isEmpty() || (GroupRegistry.isSingleUse(name) && !group.hasMembers())) {
            entries.remove(name);
        } else if (!next.equals(last)) {
            entries.put(name, Packed.of(next));
            if ((last.runs && !next.runs) || hasNews(last.positionHistory, next.positionHistory)) {
                onNews.accept(name);
            }
        }
    }

    private static boolean hasNews(PositionHistory last, PositionHistory next) {
        return begun(next) > begun(last)
                || next.breaks().stream()
                        .anyMatch(each -> each.cause() != OffsetBreak.Cause.INTERRUPTED
                                && !last.breaks().contains(each));
    }

    private static long begun(PositionHistory positionHistory) {
        return positionHistory.bookmarks().stream()
                .filter(each -> each.reached().offset() > 0)
                .map(PartitionPosition::topic)
                .distinct()
                .count();
    }

    /**
     * Records that a tool has deleted committed offsets of an application. This needs its own method, because the
     * application may not be diagnosed any more.
     */
    void deletedByTool(String name, Instant time) {
        // Other proxies repeat a deletion in several summaries.
        find(name)
                .filter(known -> known.clearedAt().plusSeconds(1).isBefore(time))
                .ifPresent(positionHistory -> {
                    replace(name, positionHistory.clearedAt(time), entryOf(name).outdatedAt);
                    onNews.accept(name);
                });
    }
}
