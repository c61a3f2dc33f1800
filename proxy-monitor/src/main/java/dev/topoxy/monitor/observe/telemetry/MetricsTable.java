package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.telemetry.MetricsCollector.Push;
import dev.topoxy.monitor.observe.telemetry.PushedMetrics.Sender;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * Holds the metrics that clients have pushed (KIP-714) for all groups of a cluster, within a heap share. Thread-safe.
 *
 * <p>A sum without some members would be wrong, so a group has all its metrics or none. When the share gets crowded,
 * whole groups are dropped in the order of their {@link Rank}. An established group is only dropped if it grows beyond
 * the share itself. A dropped group returns with the next push. It is not shown until all its members have had time to
 * report, so it stays hidden for as long as it does not fit.
 */
public final class MetricsTable implements LiveMetrics {

    /** The number of intervals after which a report expires. */
    private static final int INTERVALS_TO_EXPIRY = 3;

    /** The rest of the share is for the growth of established groups. */
    private static final int CROWDED_PERCENT = 88;

    /** What gives way when the share is crowded, in this order. Within a rank, the newest group is first. */
    private enum Rank {
        /** Has only its history. */
        IDLE,
        /** Has only reports of other proxies. */
        ELSEWHERE,
        /** Has reports of this proxy and of others. Loses only the latter. */
        SHARED,
        NEW,
        /** Never gives way to others. */
        ESTABLISHED
    }

    private final Duration expiry;
    private final HeapShare share;
    private final ModelClock clock;
    private final BoundedMap<String, GroupMetrics> groups;

    /** Last time at which current reports were dropped. */
    private long droppedNanos;

    /**
     * Creates an empty table.
     *
     * @param interval time between two reports of a client
     */
    MetricsTable(Duration interval, HeapShare share, ModelClock clock) {
        this.expiry = interval.multipliedBy(INTERVALS_TO_EXPIRY);
        this.share = share;
        this.clock = clock;
        this.groups = new BoundedMap<>(share, RetentionPeriods.RECENT, clock::nanoTime);
        this.droppedNanos = clock.nanoTime() - expiry.toNanos() - 1;
    }

    /** Updates the group of a push. Returns false if the group was dropped because it does not fit. */
    synchronized boolean tryStore(Push push, PushedMetrics pushed) {
        Sender sender = push.sender();
        if (!sender.isMember() && groups.get(sender.groupId()) == null) {
            return true;
        }
        GroupMetrics group = findOrCreate(sender.groupId());
        boolean fits = sender.isMember()
                ? group.tryReport(sender.memberId(), push.clientId(), pushed, push.receivedNanos())
                : group.tryReportProcess(push.clientId(), pushed, push.receivedNanos());
        if (push.terminating()) {
            group.remove(sender.memberId());
        }
        if (!fits || !groups.tryPut(sender.groupId(), group)) {
            droppedNanos = clock.nanoTime();
            remove(sender.groupId(), group);
        }
        makeRoom(group);
        return groups.get(sender.groupId()) != null;
    }

    /** Replaces the reports of a group that another proxy received. */
    public synchronized void replace(String groupId, Uuid proxy, MetricsReports reports) {
        if (reports.isEmpty() && groups.get(groupId) == null) {
            return;
        }
        GroupMetrics group = findOrCreate(groupId);
        if (groups.use(groupId) == null && !groups.tryPut(groupId, group)) {
            droppedNanos = clock.nanoTime();
        } else if (!group.tryReplace(proxy, reports)) {
            group.markSharedMissing();
        }
        makeRoom(group);
    }

    /** Hides a group for a while, because a message with its reports to another proxy was too large for the heap. */
    public synchronized void markSharedMissing(String groupId, long messageBytes) {
        share.reject(messageBytes);
        droppedNanos = clock.nanoTime();
        find(groupId).ifPresent(GroupMetrics::markSharedMissing);
    }

    private GroupMetrics findOrCreate(String groupId) {
        GroupMetrics group = groups.get(groupId);
        if (group == null) {
            group = new GroupMetrics(groupId, expiry, share, clock);
            if (isRecent(droppedNanos)) {
                group.markAnyMissing();
            }
        }
        return group;
    }

    private void makeRoom(GroupMetrics changed) {
        if (excessBytes() > 0) {
            changed.removeExpired();
        }
        Comparator<GroupMetrics> order = Comparator.comparing(this::rank)
                .thenComparing((one, other) -> Long.signum(other.createdNanos() - one.createdNanos()));
        for (long excess = excessBytes(); excess > 0 && groups.size() > 0; excess = excessBytes()) {
            var lowest = Collections.min(groups.entries(), Map.Entry.comparingByValue(order));
            Rank rank = rank(lowest.getValue());
            if (rank == Rank.ESTABLISHED) {
                return;
            }
            if (rank != Rank.IDLE) {
                share.reject(excess);
                droppedNanos = clock.nanoTime();
            }
            if (rank == Rank.SHARED) {
                lowest.getValue().dropShared();
            } else {
                remove(lowest.getKey(), lowest.getValue());
            }
        }
    }

    private long excessBytes() {
        return share.used() - (share.capacity() / 100 * CROWDED_PERCENT);
    }

    private Rank rank(GroupMetrics group) {
        if (!group.isUsedHere()) {
            return group.isUsedElsewhere() ? Rank.ELSEWHERE : Rank.IDLE;
        }
        if (group.isUsedElsewhere()) {
            return Rank.SHARED;
        }
        return isRecent(group.createdNanos()) ? Rank.NEW : Rank.ESTABLISHED;
    }

    private boolean isRecent(long nanos) {
        return clock.nanoTime() - nanos <= expiry.toNanos();
    }

    private void remove(String groupId, GroupMetrics group) {
        groups.remove(groupId);
        group.removeIf(report -> true);
    }

    /** Removes all metrics, so that other clusters can use their memory. */
    synchronized void clear() {
        groups.entries().forEach(group -> remove(group.getKey(), group.getValue()));
    }

    /**
     * Returns the groups whose clients have reported to this proxy recently. All of them may have left since, which
     * other proxies must learn as well.
     */
    public synchronized Collection<String> groupIdsUsedHere() {
        return ids(GroupMetrics::isUsedHere);
    }

    /** Returns the current reports of a group that this proxy received, or empty if the group is not used here. */
    public synchronized Optional<MetricsReports> reportsReceivedHere(String groupId) {
        return find(groupId).filter(GroupMetrics::isUsedHere).map(GroupMetrics::receivedHere);
    }

    @Override
    public synchronized Collection<String> groupIds() {
        return ids(group -> group.isComplete() && !group.current().isEmpty());
    }

    @Override
    public synchronized Collection<String> groupIdsForExport() {
        return ids(group -> group.isCompleteHere() && !group.current().isEmpty());
    }

    @Override
    public Optional<ApplicationMetrics> current(String groupId) {
        return combine(groupId, group -> group.isComplete() ? group.current() : MetricsReports.NONE);
    }

    @Override
    public Optional<ApplicationMetrics> receivedHere(String groupId) {
        return combine(groupId, group -> group.isCompleteHere() ? group.receivedHere() : MetricsReports.NONE);
    }

    @Override
    public synchronized Optional<MetricsHistory> history(String groupId) {
        return find(groupId).map(GroupMetrics::history);
    }

    @Override
    public synchronized List<ApplicationMetrics.Total> totals(String groupId) {
        return find(groupId)
                .filter(GroupMetrics::isCompleteHere)
                .map(GroupMetrics::totals)
                .orElse(List.of());
    }

    /** Combines reports outside the lock, because that takes milliseconds for large groups. */
    private Optional<ApplicationMetrics> combine(String groupId, Function<GroupMetrics, MetricsReports> selection) {
        Optional<MetricsReports> reports;
        synchronized (this) {
            reports = find(groupId).map(selection);
        }
        long now = clock.nanoTime();
        Instant time = clock.instant();
        return reports.filter(each -> !each.isEmpty())
                .map(each -> ApplicationMetricsBuilder.build(each, nanos -> time.minusNanos(now - nanos)));
    }

    private Optional<GroupMetrics> find(String groupId) {
        return Optional.ofNullable(groups.get(groupId));
    }

    private List<String> ids(Predicate<GroupMetrics> condition) {
        return groups.entries().stream()
                .filter(group -> condition.test(group.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
