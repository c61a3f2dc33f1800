package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.OffsetCurve.Point;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.offset.RecordArrivals.Arrival;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * What is known about the records that waited in a partition before this proxy started. The monitor saves this record
 * by its component names, so do not rename them.
 *
 * @param offset the offset of the first waiting record
 * @param stalledSince since when the group had not advanced, if that is known
 * @param ends the end of the log over time, the earliest first
 * @param lateFor how long the records had been late (see {@link LateTime}). Without this value, a proxy that keeps
 *     restarting would never raise the alarm.
 */
record WaitingRecords(
        String topic,
        int partition,
        long offset,
        Optional<Instant> stalledSince,
        List<End> ends,
        Duration lateFor,
        Optional<CatchUp> catchUp)
        implements PartitionScoped {

    record End(Instant time, long offset) {}

    static WaitingRecords of(Arrival first) {
        TopicPartition name = first.partition();
        return new WaitingRecords(
                name.topic(),
                name.partition(),
                first.offset(),
                Optional.empty(),
                List.of(new End(first.time(), first.offset() + 1)),
                Duration.ZERO,
                Optional.empty());
    }

    /**
     * Returns the waiting records to save. Records that have only waited briefly are left out, because they would
     * change the saved state all the time.
     */
    static Optional<WaitingRecords> of(TopicPartition name, PartitionProgress progress, ClockReading now) {
        long waited = now.millis() - progress.ends().timeAbove(progress.offset(), now.millis());
        boolean isLate =
                !progress.lateFor().isZero() || DiagnosisTimeouts.BEHIND.isOverAfter(Duration.ofMillis(waited));
        if (!progress.holds(Condition.WAITING) || !isLate) {
            return Optional.empty();
        }
        List<End> ends = progress.ends().points().stream()
                .map(point -> new End(now.toInstant(point.time()), point.offset()))
                .toList();
        Optional<Instant> stalledSince = now.toOptional(progress.since(Condition.WAITING));
        return Optional.of(new WaitingRecords(
                name.topic(),
                name.partition(),
                progress.offset(),
                stalledSince,
                ends,
                progress.lateFor(),
                progress.catchUp()));
    }

    /**
     * Extends the history of a partition back to the time before this proxy started, unless the group has already
     * passed these records.
     */
    void extend(PartitionProgress progress, GroupSituation group) {
        // The brokers were only asked for the age of one record. A slow group may have passed that record since, so the
        // age also applies to the other records that were there at first.
        if (!includes(progress.offset()) && !(progress.isDated() && progress.isAmongFirstRecords())) {
            return;
        }
        progress.markDated();
        progress.catchUp(catchUp.or(progress::catchUp));
        ClockReading now = group.now();
        progress.ends()
                .prepend(ends.stream()
                        .map(end -> new Point(now.toMillis(end.time), end.offset))
                        .toList());
        boolean hasShrunk =
                ends.stream().anyMatch(end -> end.offset - offset > progress.firstEnd() - progress.offset());
        if (!hasShrunk) {
            progress.wasLateFor(lateFor);
        }
        boolean hasStood = stalledSince.isPresent() || (group.hasHadMembers() && !group.hasMembers());
        if (hasStood && offset == progress.offset() && progress.advancedAt() == ClockReading.NEVER) {
            long arrivedAt = progress.ends().timeAbove(offset, now.millis());
            progress.notAfter(Condition.WAITING, stalledSince.map(now::toMillis).orElse(arrivedAt));
        }
    }

    /** Returns whether the record at an offset is one of these waiting records. */
    boolean includes(long other) {
        return offset <= other && ends.stream().anyMatch(end -> other < end.offset);
    }
}
