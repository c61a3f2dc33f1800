package dev.topoxy.core.session;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A client request whose response is not complete yet. Responses are sent in the order of the requests. If parts of
 * this request's response arrive before all earlier responses have been sent, this object buffers those parts.
 */
class PendingRequest {

    private final short apiKey;
    private final long startNanos = System.nanoTime();
    private boolean complete;
    private boolean unanswerable;
    private @Nullable ArrayDeque<ByteBuf> held;

    PendingRequest(short apiKey) {
        this.apiKey = apiKey;
    }

    public short apiKey() {
        return apiKey;
    }

    long startNanos() {
        return startNanos;
    }

    boolean isComplete() {
        return complete;
    }

    void markComplete() {
        complete = true;
    }

    /** Marks the request as one that no filter will respond to. The connection must then be closed. */
    void markWithoutResponse() {
        unanswerable = true;
    }

    /**
     * Returns whether a filter still has to respond. A filter may be able to respond even after the broker's connection
     * has closed.
     */
    boolean awaitsFilter() {
        return !unanswerable;
    }

    void hold(ByteBuf bytes) {
        if (held == null) {
            held = new ArrayDeque<>(2);
        }
        held.addLast(bytes);
    }

    /**
     * Removes and returns the next buffered part of the response, or null if there is none. The caller takes ownership.
     */
    @Nullable
    ByteBuf pollHeld() {
        return held == null ? null : held.pollFirst();
    }
}
