package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Commit;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The highest timestamp that Kafka Streams has processed in one partition, according to its commits. The monitor saves
 * this record by its component names, so do not rename them.
 *
 * @param millis the timestamp, or a negative number if it is unknown
 * @param since when the timestamp was first committed
 * @param jump the last time that a record moved the timestamp into the future
 */
public record PartitionTime(long millis, Instant since, Optional<Jump> jump) {

    public static final PartitionTime UNKNOWN = new PartitionTime(-1, Instant.EPOCH, Optional.empty());

    /**
     * A record whose timestamp was in the future. The record is among the offsets from {@code from} up to {@code to}.
     *
     * @param millis the record's timestamp
     * @param wasSeen whether a proxy saw the timestamp jump. If false, it was ahead at the first known commit, or at the
     *     first one after a break in the input, and may always be ahead.
     */
    public record Jump(long from, long to, long millis, Instant at, boolean wasSeen) {

        /** Returns for how long the timestamp stays in the future. */
        public Duration lead(Instant now) {
            return Duration.ofMillis(millis - now.toEpochMilli());
        }
    }

    public boolean isKnown() {
        return millis >= 0;
    }

    /**
     * Returns the partition time after a commit.
     *
     * @param previous the offset of the previous commit
     * @param start the first offset of the log
     */
    public PartitionTime after(Commit commit, long previous, long start) {
        if (commit.streamTime() == millis) {
            return this;
        } else if (commit.streamTime() < 0) {
            return UNKNOWN;
        }
        boolean advances = isKnown() && commit.streamTime() > millis && commit.offset() > previous;
        long now = commit.since().toEpochMilli();
        // Subtract the usual lead, because a constant skew between the producer's clock and this proxy's clock is not a
        // jump.
        long usualLead = advances ? Math.max(0, millis - Math.min(since.toEpochMilli(), now)) : 0;
        boolean jumps =
                DiagnosisTimeouts.STREAM_TIME.isOverAfter(Duration.ofMillis(commit.streamTime() - now - usualLead));
        // Only a recent timestamp shows the usual lead. An older one, or the first known one, may hide a clock skew.
        boolean followsClosely = !DiagnosisTimeouts.STREAM_TIME.isOverAfter(
                Duration.between(since, commit.since()).abs());
        boolean isSeen = advances && jump.map(Jump::wasSeen).orElse(followsClosely);
        Jump next = new Jump(
                advances ? previous : Math.min(start, commit.offset()),
                commit.offset(),
                commit.streamTime(),
                commit.since(),
                isSeen);
        return new PartitionTime(
                commit.streamTime(),
                commit.since(),
                jumps ? Optional.of(next) : jump.filter(last -> advances && last.wasSeen && last.millis > now));
    }

    /**
     * Returns the last jump if its timestamp is still in the future. A jump that no proxy saw happen only counts once
     * the timestamp has stood still for a while, although later records were processed. With a mere clock skew, these
     * records would have advanced it.
     */
    Optional<Jump> jumpAhead(Instant now, long committed) {
        return jump.filter(last -> last.millis > now.toEpochMilli())
                .filter(last ->
                        last.wasSeen || (committed > last.to && DiagnosisTimeouts.STREAM_TIME.hasPassed(since, now)));
    }
}
