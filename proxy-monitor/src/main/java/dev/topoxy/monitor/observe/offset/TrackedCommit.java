package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Optional;

/**
 * The committed offset of one group in one partition, as far as this proxy knows. Also holds the member that made the
 * commit, and when the offset was first and last seen. Not thread-safe.
 */
final class TrackedCommit {
    private long offset = -1;
    private long streamTime = -1;
    private long since = ClockReading.NEVER;
    private long confirmedAt = ClockReading.NEVER;
    private String memberId = "";
    private long passedAt = ClockReading.NEVER;
    private long offeredAt = ClockReading.NEVER;

    long offset() {
        return offset;
    }

    /** Records a commit that this proxy has relayed. Returns whether a different member made the previous commit. */
    boolean accepted(CommittedOffset commit, String member, long now) {
        confirm(commit, now, now);
        passedAt = now;
        offeredAt = ClockReading.NEVER;
        if (member.equals(memberId)) {
            return false;
        }
        memberId = member;
        return true;
    }

    /** Records the offset from an OffsetFetch response whose request has no time of its own. */
    void named(CommittedOffset commit, long time) {
        named(commit, time, time);
    }

    /**
     * Records the offset from an OffsetFetch response. The offset was true at some time between the request and the
     * response. So it is only confirmed as of the request, and may have been committed as late as the response.
     *
     * <p>An offset below the known offset is ignored if a commit was relayed at about the time of the request, because
     * the response may be older than that commit.
     */
    void named(CommittedOffset commit, long askedAt, long answeredAt) {
        if (commit.offset() >= offset || askedAt - passedAt >= ObservedPartition.SAME_TIME.toMillis()) {
            confirm(commit, Math.max(askedAt, confirmedAt), Math.max(answeredAt, confirmedAt));
        }
    }

    private void confirm(CommittedOffset commit, long earliest, long latest) {
        if (since == ClockReading.NEVER || Math.max(-1, commit.offset()) != offset) {
            offset = Math.max(-1, commit.offset());
            streamTime = commit.streamTime();
            since = latest;
        }
        // The commit itself may still have been in the backlog when a query returned its offset.
        since = Math.min(since, latest);
        confirmedAt = earliest;
    }

    /** Records that an open transaction includes an offset. */
    void offered(long now) {
        offeredAt = now;
    }

    void aborted() {
        offeredAt = ClockReading.NEVER;
    }

    Optional<ObservedPartition.Commit> commit(ClockReading now) {
        return now.toOptional(since)
                .map(first -> new ObservedPartition.Commit(offset, streamTime, first, now.toInstant(confirmedAt)));
    }

    Optional<ObservedPartition.Request> committer(ClockReading now) {
        return now.toOptional(passedAt).map(time -> new ObservedPartition.Request(memberId, time));
    }

    Optional<Instant> offeredAt(ClockReading now) {
        return now.toOptional(offeredAt);
    }
}
