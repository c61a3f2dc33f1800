package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.wire.FetchedBatchSummary;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fetch position of one group in one partition, as this proxy has seen it. This class records which client fetches
 * from which offset, and at which offset that client began. It also records whether the returned batches held records,
 * or only transaction markers and aborted records. Recording a fetch allocates nothing. Not thread-safe.
 */
final class TrackedFetch {
    /** The factor by which each tick reduces the counts of offsets with and without records. */
    private static final float DECAY = 0.9f;

    private String clientId = "";
    private transient @Nullable FetchSession session;

    /** The fetch session of the last request, even if the partition has been removed from that session since. */
    private transient @Nullable FetchSession lastSession;

    /**
     * Whether the consumer has started or jumped to a new position, and the broker has not served a fetch there yet.
     */
    private boolean isBeginning;

    private long offset = -1;
    private long fetchedAt = ClockReading.NEVER;

    private long seekOffset = -1;
    private long seekAt = ClockReading.NEVER;
    private boolean seekAfterError;

    /** The offset that the broker has rejected as out of range. Reset to -1 when the broker serves a fetch. */
    private long rejected = -1;

    private long recordsTo = -1;
    private long abortedTo;
    private boolean expectsMarker;
    private float recordOffsets;
    private float emptyOffsets;

    boolean hasOffset() {
        return offset >= 0;
    }

    /** Records a Fetch request. Returns whether a different client sent the previous request. */
    boolean requested(long from, String client, FetchSession in, long now) {
        boolean jumped = rejected >= 0 && from != offset && from != rejected;
        isBeginning |= jumped || in != lastSession || from < offset;
        if (jumped || offset < 0 || from < seekOffset) {
            seekOffset = from;
            seekAt = now;
            seekAfterError = jumped;
            recordsTo = Math.min(recordsTo, from);
        }
        offset = from;
        // Writing even the same reference makes the next garbage collection scan this object.
        if (session != in || lastSession != in) {
            session = in;
            lastSession = in;
        }
        fetchedAt = now;
        if (client.equals(clientId)) {
            return false;
        }
        clientId = client;
        return true;
    }

    long offset() {
        return offset;
    }

    /** Returns whether the consumer has just begun, or has jumped. */
    boolean isBeginning() {
        return isBeginning;
    }

    /**
     * Records that a consumer has looked up its committed offset. Its next fetch then counts as a new start, unless the
     * partition is still in a fetch session.
     */
    void lookedUp() {
        lastSession = session;
    }

    /** Records an error. The next fetch counts as a new start, because the topic may have been recreated. */
    void failed(boolean outOfRange) {
        lastSession = null;
        rejected = outOfRange ? offset : rejected;
    }

    /** Records that the broker has served a fetch. Returns the offset that it had rejected before, or -1. */
    long served() {
        long before = rejected;
        rejected = -1;
        isBeginning = false;
        return before;
    }

    /** Records the batches of a response, from a log that can be read up to the given end. */
    void received(FetchedBatchSummary batches, long end) {
        if (batches.hasUnreadRest()) {
            recordsTo = end;
        } else if (batches.recordsTo() >= 0) {
            recordsTo = batches.recordsTo();
        }
        abortedTo = batches.abortedTo() < 0 ? abortedTo : batches.abortedTo();
        recordOffsets += (float) batches.recordOffsets();
        emptyOffsets += (float) batches.emptyOffsets();
        expectsMarker = batches.expectsMarker() || (expectsMarker && batches.emptyOffsets() == 0);
    }

    /** Returns when the fetch session last got a response, which would have reported any change of the partition. */
    long confirmedAt() {
        return session == null ? ClockReading.NEVER : session.answeredAt();
    }

    /** Returns the last time at which a fetch included the partition. */
    long fetchedAt() {
        return Math.max(fetchedAt, confirmedAt());
    }

    /** Records that a session no longer includes the partition. */
    void leave(FetchSession left) {
        if (session == left) {
            fetchedAt = fetchedAt();
            session = null;
        }
    }

    /** Reduces the weight of older batches in the fraction of offsets that hold records. */
    void tick() {
        if (recordOffsets + emptyOffsets > 10) {
            recordOffsets *= DECAY;
            emptyOffsets *= DECAY;
        }
    }

    Optional<ObservedPartition.Fetch> fetch(ClockReading now) {
        return now.toOptional(fetchedAt())
                .map(time -> new ObservedPartition.Fetch(
                        clientId,
                        offset,
                        time,
                        time.toEpochMilli(),
                        new ObservedPartition.Seek(seekOffset, now.toInstant(seekAt), seekAfterError),
                        recordsTo,
                        emptyOffsets == 0 ? 1 : recordOffsets / (recordOffsets + emptyOffsets),
                        expectsMarker,
                        abortedTo));
    }
}
