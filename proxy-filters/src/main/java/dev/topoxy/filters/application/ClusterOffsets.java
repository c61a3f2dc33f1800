package dev.topoxy.filters.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.fleet.Mode;
import dev.topoxy.filters.fleet.Shared;
import dev.topoxy.filters.fleet.Shared.Snapshot;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.offset.GroupOffsets;
import dev.topoxy.filters.offset.OffsetTracker;
import dev.topoxy.filters.offset.PartitionOffsets;
import dev.topoxy.filters.telemetry.MetricsHistory;
import dev.topoxy.filters.version.GroupCatalog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets of a cluster's groups as all proxies see them, and their history. One proxy follows each partition: the
 * one that has its member or had it last, or any other if that one is gone. Thread-safe.
 */
public final class ClusterOffsets {

    /** Time within which a running group has given the partitions of a lost instance to others. */
    private static final Duration TAKEOVER = Duration.ofMinutes(2);

    /** Time after the start within which running groups have connected, and other proxies have named their groups. */
    private static final Duration RECALL_AFTER = Duration.ofMinutes(1);

    /** The default of {@code offsets.retention.minutes}. */
    private static final Duration RECALLED_FOR = Duration.ofDays(7);

    private static final int MAX_RECALLED = 500;

    private final OffsetTracker tracker;
    private final Runnable ticker;
    private final Fleet fleet;
    private final Mode mode;
    private final Shared<GroupOffsets> shared;
    private final BoundedMap<String, LagHistory> histories;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final long startNanos;
    private boolean hasRecalled;

    /**
     * Combines a tracker with those of other proxies.
     *
     * @param ticker lets time pass in the tracker
     * @param share holds the histories; applications that do not fit have none
     */
    public ClusterOffsets(
            OffsetTracker tracker,
            Runnable ticker,
            Fleet fleet,
            Mode mode,
            HeapShare share,
            LongSupplier nanoTime,
            InstantSource clock) {
        this.tracker = tracker;
        this.ticker = ticker;
        this.fleet = fleet;
        this.mode = mode;
        this.shared = fleet.share("offsets", GroupOffsets.class, new Shared.Source<>(tracker::groupIds, tracker::find));
        this.histories = new BoundedMap<>(share, Duration.ofHours(1), nanoTime);
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Returns the groups that this proxy follows. */
    public List<String> groupIds() {
        return tracker.groupIds();
    }

    /** Returns the partitions that this proxy answers for. Adding up those of all proxies counts each one once. */
    public GroupOffsets here(String group) {
        return tracker.find(group).orElse(GroupOffsets.NONE).only(each -> !each.readElsewhere());
    }

    public GroupOffsets find(String group) {
        List<GroupOffsets> parts = new ArrayList<>(shared.current(group));
        tracker.find(group).ifPresent(parts::add);
        GroupOffsets followed = GroupOffsets.of(parts);
        List<GroupOffsets> all = new ArrayList<>(List.of(followed));
        for (Snapshot<GroupOffsets> orphan : orphans(group, followed)) {
            all.add(orphan.value().unwatchedSince(timeOf(orphan), tracker.whyNoQueries()));
        }
        return GroupOffsets.of(all).after(shared.all(group));
    }

    /** Returns the partitions of proxies that are gone, as far as they still belong to the group and nobody follows them. */
    private List<Snapshot<GroupOffsets>> orphans(String group, GroupOffsets followed) {
        List<Snapshot<GroupOffsets>> snapshots = shared.snapshots(group);
        if (snapshots.stream().noneMatch(Snapshot::old)) {
            return List.of();
        }
        Set<TopicPartition> names =
                followed.partitions().stream().map(PartitionOffsets::name).collect(Collectors.toSet());
        Instant lastRead = Stream.concat(Stream.of(followed), snapshots.stream().map(Snapshot::value))
                .flatMap(each -> each.partitions().stream())
                .map(PartitionOffsets::readAt)
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH);
        Instant deleted = tracker.deletedAt(group).orElse(Instant.EPOCH);
        return snapshots.stream()
                .filter(each -> each.old()
                        && timeOf(each).isAfter(deleted)
                        && timeOf(each).plus(TAKEOVER).isAfter(lastRead))
                .map(each -> new Snapshot<>(
                        each.value().only(partition -> !names.contains(partition.name())), each.age(), true))
                .filter(each -> !each.value().partitions().isEmpty())
                .toList();
    }

    private Instant timeOf(Snapshot<GroupOffsets> snapshot) {
        return clock.instant().minus(snapshot.age());
    }

    /** Returns whether a group has been deleted or has expired, and has not been used since. */
    public boolean isDeleted(String group) {
        return tracker.deletedAt(group).isPresent() && shared.current(group).isEmpty();
    }

    /** Lets time pass. Called before each diagnosis. */
    public void tick() {
        ticker.run();
    }

    /**
     * Looks once for the stored groups that had stopped before this proxy started. A sidecar leaves that to others.
     *
     * @param known the groups that this proxy or another one already follows
     */
    public void recall(GroupCatalog groups, Set<String> known) {
        Duration uptime = Duration.ofNanos(nanoTime.getAsLong() - startNanos);
        if (hasRecalled
                || mode == Mode.SIDECAR
                || uptime.compareTo(RECALL_AFTER) < 0
                || !groups.isLoaded()
                || fleet.watchAll().isPresent()) {
            return;
        }
        hasRecalled = true;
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

    /** Settles which partitions of a group this proxy follows. */
    public void divide(String group) {
        List<Snapshot<GroupOffsets>> snapshots = shared.snapshots(group);
        if (snapshots.isEmpty()
                || fleet.mayBeOutdated(group)
                || (mode == Mode.SIDECAR && !fleet.hasClientsHere(group))) {
            return;
        }
        GroupOffsets others = GroupOffsets.of(shared.current(group));
        tracker.yieldTo(group, others);
        GroupOffsets followed =
                GroupOffsets.of(List.of(others, tracker.find(group).orElse(GroupOffsets.NONE)));
        boolean runs =
                followed.partitions().stream().anyMatch(each -> each.member().isPresent());
        GroupOffsets orphaned = GroupOffsets.of(
                orphans(group, followed).stream().map(Snapshot::value).toList());
        if (!runs && !orphaned.partitions().isEmpty()) {
            tracker.adopt(group, orphaned.partitions());
        }
        snapshots.forEach(each -> tracker.inherit(group, each.value(), each.age()));
    }

    /** Adds the present numbers of an application to its history. */
    public void record(Application application) {
        String name = application.name();
        LagHistory history = histories.use(name);
        if (history == null && application.offsets().lag().isEmpty()) {
            return;
        }
        LagHistory current = history == null ? new LagHistory() : history;
        boolean grown = current.add(application, nanoTime.getAsLong());
        if ((history == null || grown) && !histories.tryPut(name, current)) {
            histories.remove(name);
        }
    }

    /** Returns the last hour of a group whose lag has been known, with the latency that its clients have reported. */
    public Optional<MetricsHistory> lastHour(String group, Optional<MetricsHistory> reported) {
        return Optional.ofNullable(histories.get(group))
                .map(history -> history.lastHour(reported, clock.instant(), nanoTime.getAsLong()));
    }
}
