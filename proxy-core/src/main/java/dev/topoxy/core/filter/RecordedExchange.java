package dev.topoxy.core.filter;

import dev.topoxy.core.wire.FetchedBatchSummary;
import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Carries one request and its response to observers that must not run on the event loop. The event loop copies each
 * chunk, and a {@link Playback} appends the copy to a queue, the backlog. Later, the thread that processes the backlog
 * shows the copies to the observers.
 */
final class RecordedExchange {
    private static final FrameSink NOWHERE = (bytes, last) -> {};

    /**
     * The heap to reserve in addition to the bytes of each copy. It covers this object, or the summary of the record
     * batches that precede the copy.
     */
    private static final int BYTES = 96;

    /** The copy of a part of a response, linked to the next part of the same chunk. */
    static final class Piece {

        /** The summary of the records that were skipped since the previous piece; null if none were skipped. */
        private final @Nullable FetchedBatchSummary omitted;

        private final byte[] bytes;
        private @Nullable Piece next;

        Piece(@Nullable FetchedBatchSummary omitted, byte[] bytes) {
            this.omitted = omitted;
            this.bytes = bytes;
        }

        void followWith(Piece piece) {
            next = piece;
        }
    }

    private final Playback playback;
    private final ApiKeys api;
    private final short version;

    // Only used on the event loop.
    private final @Nullable RecordRemover remover;
    private boolean isComplete;

    // Only used by the thread that processes the backlog.
    private @Nullable Tap tap;
    private boolean hasRequest;
    private boolean hasResponse;

    /** Starts the request. The remover is null for an API without records. */
    RecordedExchange(Playback playback, ApiKeys api, short version, @Nullable RecordRemover remover) {
        this.playback = playback;
        this.api = api;
        this.version = version;
        this.remover = remover;
        if (remover != null && api == ApiKeys.PRODUCE) {
            remover.startRequest(version);
        }
    }

    void request(ByteBuf chunk, boolean last) {
        int to = remover != null && api == ApiKeys.PRODUCE ? remover.request(chunk) : chunk.writerIndex();
        if (playback.isRecording() && (last || to > chunk.readerIndex())) {
            byte[] piece = copy(chunk, chunk.readerIndex(), to);
            playback.append((long) BYTES + piece.length, () -> playRequest(piece, last));
        }
    }

    /** Returns the reader that will parse the response to skip its records, or null if the whole response is copied. */
    @Nullable
    FieldReader startResponse() {
        return remover == null || api == ApiKeys.PRODUCE ? null : remover.startResponse(api, version);
    }

    void response(ByteBuf chunk, boolean last) {
        if (remover != null && api != ApiKeys.PRODUCE) {
            append(remover.response(chunk, last), last);
        } else if (playback.isRecording()) {
            append(new Piece(null, copy(chunk, chunk.readerIndex(), chunk.writerIndex())), last);
        }
        isComplete = last;
    }

    /** Appends all pieces of a chunk as one entry, because each entry costs the event loop several atomic writes. */
    private void append(@Nullable Piece first, boolean last) {
        long bytes = 0;
        for (Piece each = first; each != null; each = each.next) {
            bytes += BYTES + each.bytes.length;
        }
        if (first != null) {
            playback.append(bytes, () -> playResponse(first, last));
        }
    }

    /** Stops copying. If the response was missing or incomplete, also makes the playback release the observers' tap. */
    void release() {
        if (!isComplete) {
            playback.append(0, this::releaseTap);
        }
    }

    static byte[] copy(ByteBuf chunk, int from, int to) {
        byte[] piece = new byte[to - from];
        chunk.getBytes(from, piece);
        return piece;
    }

    private void playRequest(byte[] piece, boolean last) {
        if (!hasRequest) {
            hasRequest = true;
            tap = playback.tap(api, version);
            if (tap != null) {
                tap.before(NOWHERE);
            }
        }
        if (tap != null) {
            tap.accept(Unpooled.wrappedBuffer(piece), last);
        }
    }

    private void playResponse(Piece first, boolean last) {
        if (tap == null) {
            return;
        }
        if (!hasResponse) {
            hasResponse = true;
            var unused = tap.startResponse();
        }
        for (Piece piece = first; piece != null; piece = piece.next) {
            if (piece.omitted != null) {
                tap.omitRecords(piece.omitted);
            }
            tap.response(Unpooled.wrappedBuffer(piece.bytes), last && piece.next == null);
        }
        if (last) {
            releaseTap();
        }
    }

    private void releaseTap() {
        if (tap != null) {
            playback.release(tap);
            tap = null;
        }
    }
}
