package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Lag;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Latency;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Total;
import dev.topoxy.filters.topology.InternalTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.apache.kafka.common.Uuid;

/**
 * The latest reports of the members of one group, and their history. A report expires if no other one follows. Expired
 * reports are only used to continue the totals of members and processes that report again. Thread-safe.
 */
final class GroupMetrics {

    /** Heap size of an empty group. */
    static final int BYTES = HistoryBuffer.BYTES + 500;

    static final int BYTES_PER_PROCESS = 250;
    private static final int MAX_PROCESSES = 1_000;

    /**
     * Time for which expired reports are kept. Clients that lose their connection during a push report nothing for five
     * minutes.
     */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(10);

    /** The reports that one proxy received, by the ids of members and processes. */
    record Reports(Map<String, MemberMetrics> members, Map<String, ProcessMetrics> processes) {
        private boolean isEmpty() {
            return members.isEmpty() && processes.isEmpty();
        }
    }

    private final String internalTopicPrefix;
    private final long expiryNanos;
    private final Map<String, MemberMetrics> members = new LinkedHashMap<>();
    private final Map<String, ProcessMetrics> processes = new LinkedHashMap<>();
    private final GroupTotals totals = new GroupTotals();
    private final HistoryBuffer history = new HistoryBuffer();
    private long sampledNanos;

    /** Time of the last report to this proxy. */
    private long receivedNanos;

    private long memberBytes;

    /**
     * Creates a group without members.
     *
     * @param expiry time after which a report is ignored
     * @param now current time on the clock of {@link System#nanoTime}, as in all methods
     */
    GroupMetrics(String groupId, Duration expiry, long now) {
        this.internalTopicPrefix = groupId + "-";
        this.expiryNanos = expiry.toNanos();
        this.sampledNanos = now;
        this.receivedNanos = now - expiryNanos - 1;
    }

    /** Returns the heap size in bytes. */
    synchronized long bytes() {
        return BYTES
                + HeapSize.of(internalTopicPrefix)
                + memberBytes
                + totals.bytes()
                + (long) BYTES_PER_PROCESS * processes.size();
    }

    /** Returns the heap size of a member, or 0 if there is no such member. */
    synchronized long bytesOf(String memberId) {
        MemberMetrics member = members.get(memberId);
        return member == null ? 0 : member.bytes() + HeapSize.of(memberId);
    }

    /** Returns how much a report increases the heap size of the totals. */
    synchronized long bytesOfNewTotals(PushedMetrics report) {
        return totals.bytesOfNew(report);
    }

    /**
     * Replaces the latest report of a member. Ignores a report that has waited longer for a broker than a later one,
     * because its lower totals look like those of a restarted member.
     */
    synchronized void report(String memberId, String clientId, PushedMetrics report, long now) {
        advance(now);
        MemberMetrics previous = members.get(memberId);
        if (previous != null && now - previous.reportedNanos() < 0) {
            return;
        }
        receivedNanos = now;
        MemberMetrics current = new MemberMetrics(clientId, report, now, previous, totals::add);
        remove(memberId);
        members.put(memberId, current);
        memberBytes += bytesOf(memberId);
        if (previous == null) {
            boolean isNew = isNew(report);
            report.values().forEach((series, value) -> totals.add(series, isNew ? value : 0));
        }
    }

    /**
     * Returns whether a client that was unknown has just started. An older one has reported its totals before: to
     * another proxy, or before a restart of this one.
     */
    private boolean isNew(PushedMetrics report) {
        return report.ageNanos() < expiryNanos;
    }

    /** Returns the latest reports that this proxy received. */
    synchronized Reports reportsReceivedHere(long now) {
        expire(now);
        Reports here = reporting(now);
        here.members().values().removeIf(member -> !member.isFrom(Uuid.ZERO_UUID));
        here.processes().values().removeIf(process -> !process.proxy().equals(Uuid.ZERO_UUID));
        return here;
    }

    /**
     * Replaces the reports that another proxy received. Ignores those that are older than a report to this proxy. Keeps
     * processes and members that no longer report to the other proxy, because they may continue here. Members whose
     * report has not expired have left.
     */
    synchronized void replace(Uuid proxy, Reports reports, long now) {
        advance(now);
        members.entrySet().stream()
                .filter(known -> known.getValue().isFrom(proxy) && !isExpired(known.getValue(), now))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
        reports.members().forEach((memberId, member) -> {
            MemberMetrics known = members.get(memberId);
            if (known == null || known.reportedNanos() - member.reportedNanos() < 0) {
                remove(memberId);
                members.put(memberId, member);
                memberBytes += bytesOf(memberId);
            }
        });
        reports.processes().forEach((processId, process) -> {
            ProcessMetrics known = processes.get(processId);
            if (known == null || known.reportedNanos() - process.reportedNanos() < 0) {
                processes.put(processId, process);
            }
        });
    }

    /** Removes a member that has left the group. */
    synchronized void remove(String memberId) {
        memberBytes -= bytesOf(memberId);
        members.remove(memberId);
    }

    /**
     * Replaces the latest report of a process, unless that one is newer. Ignores a process until one of its threads
     * has reported.
     */
    synchronized void reportProcess(String clientId, PushedMetrics report, long now) {
        advance(now);
        ProcessMetrics known = processes.get(report.processId());
        boolean isAccepted = known == null
                ? processes.size() < MAX_PROCESSES && hasThreadOf(clientId)
                : now - known.reportedNanos() >= 0;
        if (isAccepted) {
            ProcessMetrics.of(report, known, isNew(report), now).ifPresent(process -> {
                receivedNanos = now;
                processes.put(report.processId(), process);
            });
        }
    }

    /** Returns whether the group has a member whose client id begins like that of the admin client. */
    private boolean hasThreadOf(String adminClientId) {
        return members.values().stream()
                .flatMap(member -> ProcessMetrics.adminClientId(member.clientId()).stream())
                .anyMatch(adminClientId::equals);
    }

    /** Adds the samples that are due to the history, and removes what has expired. */
    private void advance(long now) {
        long step = HistoryBuffer.STEP.toNanos();
        long due = (now - sampledNanos) / step;
        if (due > HistoryBuffer.LENGTH) {
            sampledNanos += (due - HistoryBuffer.LENGTH) * step;
        }
        while (now - sampledNanos >= step) {
            sampledNanos += step;
            expire(sampledNanos);
            history.add(sample(sampledNanos));
        }
        expire(now);
    }

    private void expire(long now) {
        removeExpired(now - MAX_SILENCE.toNanos());
    }

    /** Removes members and processes whose reports expired before the given time. */
    synchronized void removeExpired(long before) {
        List<String> expired = new ArrayList<>(0);
        members.forEach((memberId, member) -> {
            if (isExpired(member, before)) {
                expired.add(memberId);
            }
        });
        expired.forEach(this::remove);
        processes.values().removeIf(process -> before - process.reportedNanos() > expiryNanos);
    }

    /** Returns whether clients have reported to this proxy recently. They may have left since. */
    synchronized boolean isUsedHere(long now) {
        return now - receivedNanos <= expiryNanos;
    }

    private boolean isExpired(MemberMetrics member, long now) {
        return now - member.reportedNanos() > expiryNanos;
    }

    /** Returns the reports that have not expired. */
    private Reports reporting(long now) {
        Reports reports = new Reports(new LinkedHashMap<>(members), new LinkedHashMap<>(processes));
        reports.members().values().removeIf(member -> isExpired(member, now));
        reports.processes().values().removeIf(process -> now - process.reportedNanos() > expiryNanos);
        return reports;
    }

    private HistoryBuffer.Sample sample(long now) {
        ApplicationMetrics metrics = snapshot(reporting(now), nanos -> Instant.EPOCH);
        return new HistoryBuffer.Sample(
                recordsPerSecond(metrics, Direction.CONSUMED),
                recordsPerSecond(metrics, Direction.PRODUCED),
                sum(metrics.lags().stream().mapToDouble(Lag::records)),
                metrics.latencies().stream().mapToDouble(Latency::max).max().orElse(Double.NaN),
                metrics.lags().stream()
                        .collect(Collectors.groupingBy(Lag::topic, Collectors.summingDouble(Lag::records))));
    }

    private double recordsPerSecond(ApplicationMetrics metrics, Direction direction) {
        return sum(metrics.flows().stream()
                .filter(flow -> flow.direction() == direction && isExternal(flow.topic()))
                .flatMapToDouble(flow -> flow.records().stream()));
    }

    private boolean isExternal(String topic) {
        return !(topic.startsWith(internalTopicPrefix) && InternalTopics.looksInternal(topic));
    }

    /** Returns the sum, or {@link Double#NaN} if there are no values. */
    private static double sum(DoubleStream values) {
        DoubleSummaryStatistics statistics = values.summaryStatistics();
        return statistics.getCount() == 0 ? Double.NaN : statistics.getSum();
    }

    private static ApplicationMetrics snapshot(Reports reports, LongFunction<Instant> time) {
        ApplicationMetricsBuilder builder = new ApplicationMetricsBuilder(time);
        reports.members().entrySet().stream()
                .sorted((one, other) -> Long.signum(
                        one.getValue().reportedNanos() - other.getValue().reportedNanos()))
                .forEach(member -> builder.addMember(member.getKey(), member.getValue()));
        reports.processes().forEach(builder::addProcess);
        return builder.build();
    }

    /** Returns whether all reports have expired. */
    synchronized boolean isIdle(long now) {
        expire(now);
        return reporting(now).isEmpty();
    }

    /** Returns the current metrics, or empty if all reports have expired. */
    synchronized Optional<ApplicationMetrics> current(long now) {
        expire(now);
        return current(reporting(now), now);
    }

    /** Returns the current metrics from {@link #reportsReceivedHere}, or empty if there are none. */
    Optional<ApplicationMetrics> receivedHere(long now) {
        return current(reportsReceivedHere(now), now);
    }

    private static Optional<ApplicationMetrics> current(Reports reports, long now) {
        if (reports.isEmpty()) {
            return Optional.empty();
        }
        Instant time = Instant.now();
        return Optional.of(snapshot(reports, nanos -> time.minusNanos(now - nanos)));
    }

    /** Returns the history until now. */
    synchronized MetricsHistory history(long now) {
        advance(now);
        return history.read(Instant.now().minusNanos(now - sampledNanos));
    }

    /** Returns the totals of all members since the group was first seen, including those of former members. */
    synchronized List<Total> totals() {
        return totals.all();
    }
}
