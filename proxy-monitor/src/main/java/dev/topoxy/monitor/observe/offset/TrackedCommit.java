package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Optional;

/**
 * The committed offset of one group in one partition as this proxy knows it, with the member that committed it and the
 * times at which it was seen. Not thread-safe.
 */
final class TrackedCommit {
    private long offset = -1;
    private long streamTime = -1;
    private long since = Uptime.NEVER;
    private long confirmedAt = Uptime.NEVER;
    private String memberId = "";
    private long passedAt = Uptime.NEVER;
    private long offeredAt = Uptime.NEVER;

    long offset() {
        return offset;
    }

    /** Records a commit that has passed this proxy. Returns whether it is from another member than the last one. */
    boolean accepted(CommittedOffset commit, String member, long now) {
        confirm(commit, now);
        passedAt = now;
        offeredAt = Uptime.NEVER;
        if (member.equals(memberId)) {
            return false;
        }
        memberId = member;
        return true;
    }

    /**
     * Records the offset from an OffsetFetch response. A lower offset than the known one is ignored if a commit has
     * passed at about the time of the request, because the response may be older than that commit.
     */
    void named(CommittedOffset commit, long askedAt) {
        if (commit.offset() >= offset || askedAt - passedAt >= PartitionFacts.SAME_TIME.toMillis()) {
            confirm(commit, Math.max(askedAt, confirmedAt));
        }
    }

    private void confirm(CommittedOffset commit, long time) {
        if (since == Uptime.NEVER || Math.max(-1, commit.offset()) != offset) {
            offset = Math.max(-1, commit.offset());
            streamTime = commit.streamTime();
            since = time;
        }
        confirmedAt = time;
    }

    /** Records that an open transaction includes an offset. */
    void offered(long now) {
        offeredAt = now;
    }

    void aborted() {
        offeredAt = Uptime.NEVER;
    }

    Optional<PartitionFacts.Commit> commit(Uptime now) {
        return now.toOptional(since)
                .map(first -> new PartitionFacts.Commit(offset, streamTime, first, now.toInstant(confirmedAt)));
    }

    Optional<PartitionFacts.Request> committer(Uptime now) {
        return now.toOptional(passedAt).map(time -> new PartitionFacts.Request(memberId, time));
    }

    Optional<Instant> offeredAt(Uptime now) {
        return now.toOptional(offeredAt);
    }
}
