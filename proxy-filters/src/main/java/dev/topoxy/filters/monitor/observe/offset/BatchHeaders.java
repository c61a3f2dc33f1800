package dev.topoxy.filters.monitor.observe.offset;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds out which batches of a fetched partition the consumer passes to its application. Like the consumer, it needs only
 * their headers and the broker's list of aborted transactions. Records are skipped, and nothing is allocated.
 */
public final class BatchHeaders {

    /** What a batch holds for the application. */
    public enum Content {
        RECORDS,
        /** Records that a marker follows sooner or later. */
        RECORDS_OF_TRANSACTION,
        /** Records that the consumer skips. */
        ABORTED,
        MARKER;

        public boolean isDelivered() {
            return this == RECORDS || this == RECORDS_OF_TRANSACTION;
        }
    }

    /** Gets the batches in order. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Gets one batch.
         *
         * @param to the offset after it
         */
        void batch(long from, long to, Content content);
    }

    // The positions of fields in the header of a record batch.
    private static final int BASE_OFFSET = 0;
    private static final int LENGTH = 8;
    private static final int AFTER_LENGTH = 12;
    private static final int MAGIC = 16;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int PRODUCER_ID = 43;
    private static final int HEADER_BYTES = 51;

    private static final int TRANSACTIONAL = 0x10;
    private static final int CONTROL = 0x20;

    /** After so many plain batches in a row, the rest is taken for records, so that most topics cost next to nothing. */
    private static final int MAX_PLAIN_BATCHES = 8;

    /** Further aborted transactions in one response count as records. */
    private static final int MAX_ABORTED = 64;

    private static final long[] NONE = {};

    private final Listener listener;
    private final int maxPlainBatches;
    private final byte[] bytes = new byte[HEADER_BYTES];
    private final ByteBuffer header = ByteBuffer.wrap(bytes);

    /** Pairs of a producer id and a first offset. */
    private long[] aborted = NONE;

    private int abortedEnd;
    private int filled;
    private long skip;
    private int plainBatches;

    BatchHeaders(Listener listener) {
        this(listener, MAX_PLAIN_BATCHES);
    }

    private BatchHeaders(Listener listener, int maxPlainBatches) {
        this.listener = listener;
        this.maxPlainBatches = maxPlainBatches;
    }

    /** Returns a reader that skips no batch. */
    public static BatchHeaders ofAll(Listener listener) {
        return new BatchHeaders(listener, Integer.MAX_VALUE);
    }

    /** Starts with the next partition. */
    public void reset() {
        abortedEnd = 0;
        filled = 0;
        skip = 0;
        plainBatches = 0;
    }

    /** Returns whether the rest of the partition's batches was skipped, and counts as records. */
    boolean hasSkippedRest() {
        return skip > Integer.MAX_VALUE;
    }

    /** Adds a transaction that the broker has listed as aborted. It only lists them for {@code read_committed}. */
    void aborted(long producerId, long firstOffset) {
        if (abortedEnd == aborted.length && abortedEnd < 2 * MAX_ABORTED) {
            aborted = Arrays.copyOf(aborted, Math.max(8, 2 * abortedEnd));
        }
        if (abortedEnd < aborted.length) {
            aborted[abortedEnd++] = producerId;
            aborted[abortedEnd++] = firstOffset;
        }
    }

    /** Reads the next part of the partition's records, without changing the buffer. */
    public void read(ByteBuf chunk, int from, int to) {
        int at = from;
        while (skip < to - at) {
            at += (int) skip;
            skip = 0;
            int count = Math.min(HEADER_BYTES - filled, to - at);
            chunk.getBytes(at, bytes, filled, count);
            at += count;
            filled += count;
            if (filled == HEADER_BYTES) {
                filled = 0;
                skip = finishHeader();
            }
        }
        skip -= to - at;
    }

    /** Reports the batch, and returns the number of bytes until the next header of interest. */
    private long finishHeader() {
        long rest = (long) header.getInt(LENGTH) + AFTER_LENGTH - HEADER_BYTES;
        long first = header.getLong(BASE_OFFSET);
        int delta = header.getInt(LAST_OFFSET_DELTA);
        if (header.get(MAGIC) != 2 || rest < 0 || first < 0 || delta < 0) {
            return Long.MAX_VALUE;
        }
        int attributes = header.getShort(ATTRIBUTES);
        boolean control = (attributes & CONTROL) != 0;
        boolean isTransactional = (attributes & TRANSACTIONAL) != 0;
        int transaction = isTransactional ? findAborted(header.getLong(PRODUCER_ID), first + delta) : -1;
        if (control && transaction >= 0) {
            // The producer's next marker ends its aborted transaction.
            aborted[transaction + 1] = Long.MAX_VALUE;
        }
        Content records = isTransactional ? Content.RECORDS_OF_TRANSACTION : Content.RECORDS;
        listener.batch(
                first, first + delta + 1, control ? Content.MARKER : transaction >= 0 ? Content.ABORTED : records);
        plainBatches = isTransactional ? 0 : plainBatches + 1;
        return plainBatches >= maxPlainBatches && abortedEnd == 0 ? Long.MAX_VALUE : rest;
    }

    private int findAborted(long producerId, long lastOffset) {
        for (int i = 0; i < abortedEnd; i += 2) {
            if (aborted[i] == producerId && aborted[i + 1] <= lastOffset) {
                return i;
            }
        }
        return -1;
    }
}
