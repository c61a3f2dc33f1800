package dev.topoxy.core.session;

import dev.topoxy.core.event.RelayListener;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;

/**
 * The pending responses for a client, in the order of its requests. The bytes of the oldest response are written to the
 * client immediately. Each later response is buffered (held) until all responses before it have been written. Runs on
 * the connection's event loop.
 */
final class ResponseQueue {

    private final Channel client;
    private final RelayListener listener;
    private final ArrayDeque<PendingRequest> pending = new ArrayDeque<>(4);
    private long heldBytes;
    private boolean unflushed;
    private boolean ended;

    ResponseQueue(Channel client, RelayListener listener) {
        this.client = client;
        this.listener = listener;
    }

    /** Adds a request. Its response is sent after all responses that are already pending. */
    void expect(PendingRequest request) {
        pending.addLast(request);
    }

    /**
     * Writes part of a response to the client, or buffers that part if an earlier response is incomplete. Takes
     * ownership of the bytes.
     */
    void deliver(PendingRequest request, ByteBuf bytes) {
        if (ended) {
            bytes.release();
        } else if (pending.peekFirst() == request) {
            client.write(bytes, client.voidPromise());
            unflushed = true;
        } else {
            heldBytes += bytes.readableBytes();
            request.hold(bytes);
        }
    }

    /** Marks a response as complete, and writes the buffered part of the next response. */
    void complete(PendingRequest request) {
        request.markComplete();
        while (!pending.isEmpty() && pending.peekFirst().isComplete()) {
            PendingRequest sent = pending.removeFirst();
            listener.responseSent(sent.apiKey(), System.nanoTime() - sent.startNanos());
            writeHeldOfFirst();
        }
    }

    private void writeHeldOfFirst() {
        PendingRequest first = pending.peekFirst();
        if (first == null) {
            return;
        }
        for (ByteBuf bytes = first.pollHeld(); bytes != null; bytes = first.pollHeld()) {
            heldBytes -= bytes.readableBytes();
            client.write(bytes, client.voidPromise());
            unflushed = true;
        }
    }

    void flush() {
        if (unflushed) {
            unflushed = false;
            client.flush();
        }
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    int size() {
        return pending.size();
    }

    /** Returns whether the oldest response has to come from a filter. Later responses may be buffered until then. */
    boolean awaitsFilter() {
        PendingRequest first = pending.peekFirst();
        return first != null && first.awaitsFilter();
    }

    /** Returns whether the connection has ended. If so, responses are dropped. */
    boolean isReleased() {
        return ended;
    }

    /** Returns the number of buffered bytes of responses that are waiting for an earlier response. */
    long heldBytes() {
        return heldBytes;
    }

    /** Drops all buffered responses, and all responses that arrive later. Called when the connection has ended. */
    void release() {
        ended = true;
        for (PendingRequest request = pending.pollFirst(); request != null; request = pending.pollFirst()) {
            for (ByteBuf bytes = request.pollHeld(); bytes != null; bytes = request.pollHeld()) {
                bytes.release();
            }
        }
        heldBytes = 0;
    }
}
