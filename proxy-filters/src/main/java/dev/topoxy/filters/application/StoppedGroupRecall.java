package dev.topoxy.filters.application;

import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.fleet.Mode;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.offset.OffsetTracker;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.version.GroupCatalog;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;

/** Looks once for the stored groups that had stopped before this proxy started. A sidecar leaves that to others. */
final class StoppedGroupRecall {
    /** The default of {@code offsets.retention.minutes}. */
    private static final Duration RECALLED_FOR = Duration.ofDays(7);

    private static final int MAX_RECALLED = 500;

    private final OffsetTracker tracker;
    private final Fleet fleet;
    private final ModelClock clock;
    private final long startNanos;
    private boolean isDone;

    StoppedGroupRecall(OffsetTracker tracker, Fleet fleet, Mode mode, ModelClock clock) {
        this.tracker = tracker;
        this.fleet = fleet;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.isDone = mode == Mode.SIDECAR;
    }

    /**
     * Looks for the groups, as soon as running ones have connected and other proxies have named theirs.
     *
     * @param known the groups that this proxy or another one already follows
     */
    void runIfDue(GroupCatalog groups, Set<String> known) {
        Duration uptime = Duration.ofNanos(clock.nanoTime() - startNanos);
        if (isDone || !Patience.RESTART.isOverAfter(uptime) || !groups.isLoaded()) {
            return;
        }
        fleet.demandAll();
        if (fleet.whyGroupsAreMissing().isPresent()) {
            return;
        }
        isDone = true;
        Instant start = clock.instant().minus(uptime);
        tracker.recall(groups.allIds().stream()
                .filter(id -> !known.contains(id) && !GroupRegistry.isSingleUse(id))
                .flatMap(id -> groups.summary(id).stream())
                .filter(each ->
                        each.lastSeen().isBefore(start) && each.lastSeen().isAfter(start.minus(RECALLED_FOR)))
                .sorted(Comparator.comparing(GroupSummary::lastSeen).reversed())
                .limit(MAX_RECALLED)
                .collect(Collectors.toMap(GroupSummary::groupId, GroupSummary::lastSeen)));
    }
}
