package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.group.Lateness;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Total;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * The client metrics (KIP-714) of one group: the latest report of each member and process, the totals of all members,
 * and an hour of history. A report holds the metrics from one push, which is one PushTelemetry request.
 *
 * <p>A report expires if its client sends no newer report in time. An expired report is no longer shown. It is kept for
 * a while, so that the totals can be continued if the client reports again. Not thread-safe.
 */
final class GroupMetrics {

    private static final int MAX_PROCESSES = 1_000;

    /**
     * Time for which expired reports are kept. Clients that lose their connection during a push report nothing for five
     * minutes.
     */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(10);

    /**
     * A longer push interval makes reports expire later, but only up to this interval, which is the brokers' default.
     */
    private static final Duration MAX_PERIOD = Duration.ofMinutes(5);

    private final long minExpiryNanos;
    private final transient ModelClock clock;
    private final transient LatestReports<MemberMetrics> members;
    private final transient LatestReports<ProcessMetrics> processes;
    private final GroupTotals totals = new GroupTotals();
    private final transient String groupId;
    private final HistoryBuffer history = HistoryBuffer.forReports();
    private final long createdNanos;

    /** The age at which a report expires. It grows if the brokers ask for metrics less often than Topoxy would. */
    private long expiryNanos;

    /** Time of the last value in the history. */
    private long sampledNanos;

    /** Time of the last push to this proxy. */
    private long receivedNanos;

    /**
     * Last time at which a member has reported again after its report had expired, as after an outage of the brokers or
     * a pause of the proxy. An average over that silence does not describe the present, and the first reports after it
     * may have waited. So they only continue the totals.
     */
    private long resumedNanos;

    /** Last time at which another proxy has sent reports. */
    private long sharedNanos;

    /** Last time at which reports of other proxies were dropped. */
    private long droppedSharedNanos;

    /** Last time at which any report may have been dropped, including reports that clients sent to this proxy. */
    private long droppedAnyNanos;

    /**
     * Creates a group without members.
     *
     * @param expiry time after which a report is ignored
     * @param share the memory budget for the reports
     */
    GroupMetrics(String groupId, Duration expiry, HeapShare share, ModelClock clock) {
        this.minExpiryNanos = expiry.toNanos();
        this.expiryNanos = minExpiryNanos;
        this.clock = clock;
        members = new LatestReports<>(share, expiry.plus(MAX_SILENCE), clock::nanoTime);
        processes = new LatestReports<>(share, expiry.plus(MAX_SILENCE), clock::nanoTime);
        this.groupId = groupId;
        createdNanos = clock.nanoTime();
        sampledNanos = createdNanos;
        receivedNanos = longAgo();
        resumedNanos = longAgo();
        sharedNanos = longAgo();
        droppedSharedNanos = longAgo();
        droppedAnyNanos = longAgo();
    }

    /**
     * Replaces the latest report of a member. Ignores a push that is older than the latest report, because its lower
     * totals would look as if the member had restarted.
     *
     * @return false if the report does not fit
     */
    boolean tryReport(String memberId, String clientId, PushedMetrics sent, long pushedNanos) {
        advanceHistory(pushedNanos);
        if (!members.isLatest(memberId, pushedNanos)) {
            return true;
        }
        receivedNanos = pushedNanos;
        MemberMetrics previous = members.get(memberId);
        if (previous != null && nanosCovered(sent, previous, pushedNanos) > expiryNanos) {
            resumedNanos = pushedNanos;
        }
        boolean followsSilence = pushedNanos - resumedNanos < Lateness.USUAL.toNanos();
        if (sent.periodNanos() > 0) {
            expectReportsEvery(sent.periodNanos());
        }
        PushedMetrics pushed = sent.addedTo(
                series -> previous == null ? 0 : previous.value(series).orElse(0));
        pushed.values().forEach((series, total) -> {
            double firstIncrease = isNew(pushed) ? total : 0;
            totals.add(series, previous == null ? firstIncrease : previous.increaseUntil(series, total), pushedNanos);
        });
        return members.tryPut(
                memberId, MemberMetrics.of(clientId, pushed, previous, isNew(pushed), followsSilence, pushedNanos));
    }

    private static long nanosCovered(PushedMetrics sent, MemberMetrics previous, long pushedNanos) {
        return sent.periodNanos() > 0 ? sent.periodNanos() : pushedNanos - previous.reportedNanos();
    }

    /**
     * Replaces the latest report of a process.
     *
     * @return false if the report does not fit
     */
    boolean tryReportProcess(PushedMetrics pushed, long pushedNanos) {
        advanceHistory(pushedNanos);
        ProcessMetrics known = processes.get(pushed.processId());
        boolean isAccepted =
                known == null ? processes.size() < MAX_PROCESSES : processes.isLatest(pushed.processId(), pushedNanos);
        PushedMetrics total = pushed.addedTo(series -> known == null ? 0 : known.failedSinceStart());
        Optional<ProcessMetrics> process = ProcessMetrics.of(total, known, isNew(pushed), pushedNanos);
        if (!isAccepted || process.isEmpty()) {
            return true;
        }
        receivedNanos = pushedNanos;
        return processes.tryPut(pushed.processId(), process.get());
    }

    /**
     * Returns whether a client that was unknown has just started. A client that has run for longer has already reported
     * its totals, either to another proxy or to this proxy before a restart.
     */
    private boolean isNew(PushedMetrics pushed) {
        return pushed.ageNanos() < expiryNanos;
    }

    /**
     * Replaces the reports that another proxy has received. Ignores a report if a newer one from the same client is
     * known. A member that the other proxy no longer lists is removed if its last report has not expired, because that
     * member has left the group. Processes and members with an expired report are kept, because they may continue to
     * report to this proxy.
     *
     * @return false if some of the reports do not fit
     */
    boolean tryReplace(Uuid proxy, MetricsReports reports) {
        advanceHistory(clock.nanoTime());
        if (!reports.isEmpty()) {
            sharedNanos = clock.nanoTime();
        }
        // The other proxy only sends reports that it considers current.
        reports.members().values().stream()
                .filter(report -> !isRecent(report.reportedNanos()))
                .forEach(report -> expectReportsEvery(clock.nanoTime() - report.reportedNanos()));
        members.removeIf(report -> report.isFrom(proxy) && isRecent(report.reportedNanos()));
        Map<String, ProcessMetrics> continued = new LinkedHashMap<>(reports.processes());
        continued.replaceAll((id, process) -> process.after(processes.get(id)));
        return members.tryMerge(reports.members()) && processes.tryMerge(continued);
    }

    private void expectReportsEvery(long periodNanos) {
        expiryNanos = minExpiryNanos + 2 * Math.min(periodNanos, MAX_PERIOD.toNanos());
    }

    /** Removes a member that has left the group. */
    void remove(String memberId) {
        members.remove(memberId);
    }

    void removeIf(Predicate<MetricsReport> condition) {
        members.removeIf(condition);
        processes.removeIf(condition);
    }

    void removeExpired() {
        removeIf(report -> !isRecent(report.reportedNanos()));
    }

    /** Removes the reports of other proxies. */
    void dropShared() {
        markSharedMissing();
        sharedNanos = longAgo();
        removeIf(report -> !report.isFrom(MetricsReport.HERE));
    }

    /** Marks the group's metrics as incomplete until all other proxies have had time to send their reports again. */
    void markSharedMissing() {
        advanceHistory(clock.nanoTime());
        droppedSharedNanos = clock.nanoTime();
    }

    /** Marks a new group's metrics as incomplete until all its clients have had time to report. */
    void markAnyMissing() {
        droppedAnyNanos = clock.nanoTime();
    }

    /** Returns whether no report to any proxy has been dropped recently. */
    boolean isComplete() {
        return isCompleteAt(clock.nanoTime());
    }

    private boolean isCompleteAt(long nanos) {
        return nanos - droppedAnyNanos > expiryNanos && nanos - droppedSharedNanos > expiryNanos;
    }

    /** Returns whether no report to this proxy has been dropped recently. */
    boolean isCompleteHere() {
        return !isRecent(droppedAnyNanos);
    }

    /** Returns whether clients have reported to this proxy recently. They may have left since. */
    boolean isUsedHere() {
        return isRecent(receivedNanos);
    }

    /** Returns whether other proxies have sent reports recently. */
    boolean isUsedElsewhere() {
        return isRecent(sharedNanos);
    }

    long createdNanos() {
        return createdNanos;
    }

    private boolean isRecent(long nanos) {
        return clock.nanoTime() - nanos <= expiryNanos;
    }

    private long longAgo() {
        return clock.nanoTime() - minExpiryNanos - 2 * MAX_PERIOD.toNanos() - 1;
    }

    /** Returns the reports that have not expired. */
    MetricsReports current() {
        return matching(report -> isRecent(report.reportedNanos()));
    }

    /** Returns the reports to this proxy that have not expired. */
    MetricsReports receivedHere() {
        return matching(report -> isRecent(report.reportedNanos()) && report.isFrom(MetricsReport.HERE));
    }

    private MetricsReports matching(Predicate<MetricsReport> condition) {
        return new MetricsReports(members.matching(condition), processes.matching(condition));
    }

    /** Returns the history until now. It has no values for times at which the group was incomplete. */
    MetricsHistory history() {
        long now = clock.nanoTime();
        advanceHistory(now);
        return history.read(sampledStep(), clock.instant().minusNanos(now - sampledNanos));
    }

    private long sampledStep() {
        return (sampledNanos - createdNanos) / HistoryBuffer.STEP.toNanos();
    }

    /** Adds the values that are due to the history. Must be called before the reports change. */
    private void advanceHistory(long now) {
        long step = HistoryBuffer.STEP.toNanos();
        sampledNanos += Math.max(0, ((now - sampledNanos) / step) - HistoryBuffer.LENGTH) * step;
        while (now - sampledNanos >= step) {
            sampledNanos += step;
            MetricsReports reports = isCompleteAt(sampledNanos)
                    ? matching(report -> !report.isOlderThan(sampledNanos - expiryNanos))
                    : MetricsReports.NONE;
            ApplicationMetrics metrics = ApplicationMetricsBuilder.build(reports, nanos -> Instant.EPOCH);
            history.put(sampledStep(), MetricsSample.reported(groupId, metrics));
        }
    }

    /** Returns the totals of all members since the group was first seen, including those of former members. */
    List<Total> totals() {
        totals.expire(clock.nanoTime());
        return totals.all();
    }
}
