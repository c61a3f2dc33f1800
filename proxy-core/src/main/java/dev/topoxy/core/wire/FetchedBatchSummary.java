package dev.topoxy.core.wire;

/**
 * A summary of the record batches of one partition in a Fetch response. The summary says which offsets the batches
 * cover. It also says how many of these offsets hold records for the application, and how many hold transaction markers
 * or aborted records. {@link BatchHeaders} fills in the summary.
 *
 * <p>A method that returns an offset returns -1 if the response has no batch of that kind.
 */
public final class FetchedBatchSummary {
    private static final FetchedBatchSummary EMPTY = new FetchedBatchSummary();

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

    /**
     * Returns whether a transaction marker is still to come, because the batches contain transactional records after
     * the last marker or aborted batch.
     */
    public boolean expectsMarker() {
        return expectsMarker;
    }

    /**
     * Returns whether the summarized batches are followed by bytes in an unknown format. Those bytes may be records.
     */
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
        copyFrom(EMPTY);
    }

    void copyFrom(FetchedBatchSummary other) {
        from = other.from;
        to = other.to;
        recordsTo = other.recordsTo;
        abortedTo = other.abortedTo;
        recordOffsets = other.recordOffsets;
        emptyOffsets = other.emptyOffsets;
        expectsMarker = other.expectsMarker;
        hasUnreadRest = other.hasUnreadRest;
    }
}
