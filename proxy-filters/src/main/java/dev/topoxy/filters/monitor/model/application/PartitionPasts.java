package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.model.application.PartitionProgress.Condition;
import dev.topoxy.filters.monitor.model.application.WaitingRecords.End;
import dev.topoxy.filters.monitor.observe.offset.OffsetCurve.Point;
import dev.topoxy.filters.monitor.observe.offset.Uptime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Extends the progress of a group's partitions to the time before this proxy started, so that their records have waited
 * as long as they really have. It comes from a checkpoint, or else from the brokers. Not thread-safe.
 */
final class PartitionPasts {

    /** What waits until the offsets of its partition are known. */
    private final Map<TopicPartition, WaitingRecords> unapplied = new HashMap<>();

    /** The partitions whose past is known, or has been asked for. */
    private final Set<TopicPartition> settled = new HashSet<>();

    PartitionPasts copy() {
        PartitionPasts copy = new PartitionPasts();
        copy.unapplied.putAll(unapplied);
        copy.settled.addAll(settled);
        return copy;
    }

    /** Adds a past, unless its partition has one. That of a checkpoint comes first, and does not rest on timestamps. */
    void add(WaitingRecords past) {
        unapplied.merge(past.name(), past, (first, later) -> first.includes(later.offset()) ? first : later);
    }

    /** Gives a partition its past, as soon as its present is known. */
    void applyTo(PartitionProgress progress, TopicPartition name, GroupSituation group) {
        boolean isKnown = progress.offset() >= 0 && progress.firstEnd() >= 0;
        WaitingRecords past = isKnown ? unapplied.remove(name) : null;
        // A group that has gone on since the brokers were asked is still among the records that this proxy found
        // waiting.
        if (past == null
                || !(past.includes(progress.offset()) || (settled.contains(name) && progress.isAmongFirstRecords()))) {
            return;
        }
        settled.add(name);
        Uptime now = group.now();
        List<Point> ends = past.ends().stream()
                .map(end -> new Point(now.toMillis(end.time()), end.offset()))
                .toList();
        progress.ends().prepend(ends);
        boolean isStopped = group.hasHadMembers() && !group.hasMembers();
        past.stalledSince()
                .map(now::toMillis)
                .or(() -> Optional.of(progress.ends().timeAbove(progress.offset(), now.millis()))
                        .filter(any -> isStopped))
                .filter(any -> past.offset() == progress.offset() && progress.advancedAt() == Uptime.NEVER)
                .ifPresent(time -> progress.notAfter(Condition.WAITING, time));
    }

    /** Returns the offsets to ask the brokers about: overdue records that were there when this proxy first looked. */
    Map<TopicPartition, Long> takeQuestions(List<PartitionFigures> partitions) {
        Map<TopicPartition, Long> questions = new HashMap<>();
        for (PartitionFigures each : partitions) {
            // A group that keeps up has passed them with its next commit.
            boolean isOverdue = each.minimumBacklog()
                    .filter(backlog -> backlog.overdue() > 0
                            && Patience.COMMIT.isOverAfter(backlog.age().minus(Application.INTERVAL)))
                    .isPresent();
            if (each.progress().isAmongFirstRecords()
                    && isOverdue
                    && settled.add(each.partition().name())) {
                questions.put(each.partition().name(), each.progress().offset());
            }
        }
        return questions;
    }

    /** Returns what a checkpoint must keep. Records that have only waited briefly would change it all the time. */
    Stream<WaitingRecords> toSave(Map<TopicPartition, PartitionProgress> partitions, Uptime now) {
        Stream<WaitingRecords> known = partitions.entrySet().stream()
                .filter(each -> hasWaitedLong(each.getValue(), now.millis()) && !unapplied.containsKey(each.getKey()))
                .map(each -> describe(each.getKey(), each.getValue(), now));
        return Stream.concat(known, unapplied.values().stream());
    }

    private static boolean hasWaitedLong(PartitionProgress progress, long now) {
        return progress.holds(Condition.WAITING)
                && Patience.BEHIND.isOverAfter(
                        Duration.ofMillis(now - progress.ends().timeAbove(progress.offset(), now)));
    }

    private static WaitingRecords describe(TopicPartition name, PartitionProgress progress, Uptime now) {
        return new WaitingRecords(
                name.topic(),
                name.partition(),
                progress.offset(),
                Optional.of(now.toInstant(progress.since(Condition.WAITING))),
                progress.ends().points().stream()
                        .map(point -> new End(now.toInstant(point.time()), point.offset()))
                        .toList());
    }
}
