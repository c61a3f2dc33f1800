package dev.topoxy.core.wire;

/**
 * A summary of the record batches of one partition in a Fetch response: which offsets they cover, and how many of these
 * are records for the application rather than transaction markers or aborted records. {@link BatchHeaders} fills it. An
 * offset is -1 if there is no such batch.
 */
public final class FetchedBatchSummary {
    private long from = -1;
    private long to = -1;
    private long recordsTo = -1;
    private long abortedTo = -1;
    private long recordOffsets;
    private long emptyOffsets;
    private boolean expectsMarker;
    private boolean hasUnreadRest;

    /** Returns the first offset of the first batch. */
    public long from() {
        return from;
    }

    /** Returns the offset after the last batch. */
    public long to() {
        return to;
    }

    /** Returns the offset after the last batch that the consumer passes to its application. */
    public long recordsTo() {
        return recordsTo;
    }

    /** Returns the offset after the last batch of aborted records. */
    public long abortedTo() {
        return abortedTo;
    }

    /** Returns the number of offsets in the batches that the consumer passes to its application. */
    public long recordOffsets() {
        return recordOffsets;
    }

    /** Returns the number of offsets of markers and aborted records. */
    public long emptyOffsets() {
        return emptyOffsets;
    }

    /** Returns whether records of a transaction follow the last marker or aborted batch. */
    public boolean expectsMarker() {
        return expectsMarker;
    }

    /** Returns whether bytes in an unknown format follow, which may be records. */
    public boolean hasUnreadRest() {
        return hasUnreadRest;
    }

    void addRecords(long first, long next, boolean isTransactional) {
        extend(first, next);
        recordsTo = next;
        recordOffsets += next - first;
        expectsMarker |= isTransactional;
    }

    void addAborted(long first, long next) {
        addEmpty(first, next);
        abortedTo = next;
    }

    void addEmpty(long first, long next) {
        extend(first, next);
        emptyOffsets += next - first;
        expectsMarker = false;
    }

    private void extend(long first, long next) {
        from = from < 0 ? first : from;
        to = next;
    }

    void addUnreadRest() {
        hasUnreadRest = true;
    }

    void clear() {
        from = -1;
        to = -1;
        recordsTo = -1;
        abortedTo = -1;
        recordOffsets = 0;
        emptyOffsets = 0;
        expectsMarker = false;
        hasUnreadRest = false;
    }
}
