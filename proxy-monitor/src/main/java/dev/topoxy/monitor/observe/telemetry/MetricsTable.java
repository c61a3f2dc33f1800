package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Member;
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
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * Holds the client metrics (KIP-714) of all groups of a cluster, within a fixed memory budget. Thread-safe.
 *
 * <p>A sum that lacks some members would be wrong, so the table shows either all metrics of a group or none. When the
 * budget is nearly used up, whole groups are dropped in the order of their {@link Rank}. A group that has been
 * reporting for a while is never dropped to make room for other groups. It is only dropped if its own growth exceeds
 * the budget.
 *
 * <p>A dropped group is added again when one of its clients next sends metrics. The group is not shown until all its
 * members have had time to report. So a group that keeps being dropped stays hidden.
 */
public final class MetricsTable implements LiveMetrics {

    /** The number of intervals after which a report expires. */
    private static final int INTERVALS_TO_EXPIRY = 3;

    /**
     * Groups are dropped when this percentage of the budget is used. The rest is for the growth of established groups.
     */
    private static final int CROWDED_PERCENT = 88;

    /** The order in which groups are dropped when memory is short. Within a rank, the newest group is dropped first. */
    private enum Rank {
        /** The group has no recent reports, only its history. */
        IDLE,
        /** The group's clients only report to other proxies. */
        ELSEWHERE,
        /**
         * The group's clients report to this proxy and to other proxies. Only the reports from other proxies are
         * dropped.
         */
        SHARED,
        NEW,
        /**
         * The group has been reporting to this proxy for a while. It is never dropped to make room for other groups.
         */
        ESTABLISHED
    }

    private final Duration expiry;
    private final HeapShare share;
    private final ModelClock clock;
    private final BoundedMap<String, GroupMetrics> groups;
    private final BoundedMap<String, ClientBug> clientBugs;

    /** Last time at which current reports were dropped. */
    private long droppedNanos;

    /**
     * Creates an empty table.
     *
     * @param interval time between two reports of a client
     */
    MetricsTable(Duration interval, HeapShare share, ModelClock clock) {
        this.expiry = Duration.ofMillis(interval.toMillis() * INTERVALS_TO_EXPIRY);
        this.share = share;
        this.clock = clock;
        this.groups = new BoundedMap<>(share, RetentionPeriods.RECENT, clock::nanoTime);
        this.clientBugs = new BoundedMap<>(share, Member.ASSUMED_SESSION_TIMEOUT.plus(interval), clock::nanoTime);
        this.droppedNanos = clock.nanoTime() - expiry.toNanos() - 1;
    }

    /** Notes the heartbeat of a member that is not asked for metrics. */
    void heartbeatWithBug(String groupId, ClientBug bug) {
        clientBugs.tryPutQuietly(groupId, bug);
    }

    @Override
    public Optional<ClientBug> clientBug(String groupId) {
        return clientBugs.find(groupId);
    }

    /** Updates the group of a push. Returns false if the group was dropped because it does not fit. */
    synchronized boolean tryStore(Push push, PushedMetrics pushed) {
        Sender sender = push.sender();
        GroupMetrics group = findOrCreate(sender.groupId());
        boolean fits = sender.isMember()
                ? group.tryReport(sender.memberId(), push.clientId(), pushed, push.receivedNanos())
                : group.tryReportProcess(pushed, push.receivedNanos());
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

    /**
     * Hides a group for a while, because another proxy's message with the group's reports was too large for the heap.
     */
    public synchronized void markSharedMissing(String groupId, long messageBytes) {
        share.reject(messageBytes);
        droppedNanos = clock.nanoTime();
        groups.find(groupId).ifPresent(GroupMetrics::markSharedMissing);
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
        clientBugs.clear();
        groups.entries().forEach(group -> remove(group.getKey(), group.getValue()));
    }

    /**
     * Returns the groups whose clients have reported to this proxy recently. That includes groups whose clients have
     * all left since, because other proxies must learn that they have left.
     */
    public synchronized Collection<String> groupIdsUsedHere() {
        return ids(GroupMetrics::isUsedHere);
    }

    /** Returns the current reports of a group that this proxy received, or empty if the group is not used here. */
    public synchronized Optional<MetricsReports> reportsReceivedHere(String groupId) {
        return groups.find(groupId).filter(GroupMetrics::isUsedHere).map(GroupMetrics::receivedHere);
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
        return current(groupId, (member, time) -> true);
    }

    @Override
    public Optional<ApplicationMetrics> current(String groupId, BiPredicate<String, Instant> counts) {
        return combine(groupId, group -> group.isComplete() ? group.current() : MetricsReports.NONE, counts);
    }

    @Override
    public Optional<ApplicationMetrics> receivedHere(String groupId, BiPredicate<String, Instant> counts) {
        return combine(groupId, group -> group.isCompleteHere() ? group.receivedHere() : MetricsReports.NONE, counts);
    }

    @Override
    public synchronized Optional<MetricsHistory> history(String groupId) {
        return groups.find(groupId).map(GroupMetrics::history);
    }

    @Override
    public synchronized List<ApplicationMetrics.Total> totals(String groupId) {
        return groups.find(groupId)
                .filter(GroupMetrics::isCompleteHere)
                .map(GroupMetrics::totals)
                .orElse(List.of());
    }

    /** Combines reports outside the lock, because that takes milliseconds for large groups. */
    private Optional<ApplicationMetrics> combine(
            String groupId, Function<GroupMetrics, MetricsReports> selection, BiPredicate<String, Instant> counts) {
        Optional<MetricsReports> reports;
        synchronized (this) {
            reports = groups.find(groupId).map(selection);
        }
        long now = clock.nanoTime();
        Instant time = clock.instant();
        LongFunction<Instant> toInstant = nanos -> time.minusNanos(now - nanos);
        return reports.map(
                        all -> all.ofMembers((id, report) -> counts.test(id, toInstant.apply(report.reportedNanos()))))
                .filter(each -> !each.isEmpty())
                .map(each -> ApplicationMetricsBuilder.build(each, toInstant));
    }

    private List<String> ids(Predicate<GroupMetrics> condition) {
        return groups.entries().stream()
                .filter(group -> condition.test(group.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
