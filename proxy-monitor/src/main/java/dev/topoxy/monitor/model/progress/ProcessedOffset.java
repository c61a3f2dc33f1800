package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Instant;

/**
 * The offset up to which a group has processed a partition, according to its latest commit and fetch. It also knows the
 * fetched offsets that held no records, such as transaction markers, so that they do not count as lag. Unknown offsets
 * are negative.
 *
 * @param processedTo its committed offset, unless it has none or the log no longer has it
 * @param isCommit whether that is the committed offset
 * @param emptyFrom the start of the last offsets that its consumer has fetched without getting a record
 * @param emptyTo the offset after them
 * @param seek the offset at which its consumer began to fetch
 */
record ProcessedOffset(long processedTo, boolean isCommit, long emptyFrom, long emptyTo, long seek) {
    static final int LIKELY_MARKERS = ObservedPartition.LIKELY_MARKERS;

    static ProcessedOffset of(ObservedPartition facts, boolean groupCommits) {
        long committed = facts.committed();
        Instant committedSince =
                facts.commit().map(ObservedPartition.Commit::since).orElse(Instant.EPOCH);
        if (facts.fetch().isEmpty()) {
            return new ProcessedOffset(committed >= 0 ? committed : endIfUnused(facts), committed >= 0, -1, -1, -1);
        }
        ObservedPartition.Fetch fetch = facts.fetch().get();
        boolean isCommit = committed >= 0
                && !(fetch.seek().afterError() && fetch.seek().at().isAfter(committedSince));
        // After a reset, the next consumer starts below what this one was seen to fetch.
        boolean isOutdated = isCommit
                && fetch.recordsTo() < 0
                && committedSince.isAfter(fetch.at().plus(ObservedPartition.SAME_TIME));
        return new ProcessedOffset(
                isCommit ? committed : groupCommits ? fetch.seek().offset() : fetch.offset(),
                isCommit,
                fetch.recordsTo(),
                isOutdated ? -1 : fetch.offset(),
                fetch.seek().offset());
    }

    /** Nothing can wait in a partition that has neither records nor a commit. */
    private static long endIfUnused(ObservedPartition facts) {
        return facts.log()
                .filter(log ->
                        facts.commit().isPresent() && log.end() == log.start().orElse(0))
                .map(ObservedPartition.Log::end)
                .orElse(-1L);
    }

    /** Returns the first offset from the given one on that may hold a record. */
    long skipEmpty(long offset) {
        return offset >= emptyFrom && offset < emptyTo ? emptyTo : offset;
    }

    /** Returns the number of offsets in a range that may hold records. */
    long records(long from, long to) {
        long empty = Math.max(0, Math.min(to, emptyTo) - Math.max(from, emptyFrom));
        return Math.max(0, to - from - empty);
    }
}
