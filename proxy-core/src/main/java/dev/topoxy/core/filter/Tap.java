package dev.topoxy.core.filter;

import io.netty.buffer.ByteBuf;

/**
 * Shows one relayed request and its response to an observer. It neither consumes nor keeps the buffers. Runs on the
 * connection's event loop.
 */
public interface Tap {
    /** Reads the next bytes of the request, starting with the size field. */
    void request(ByteBuf bytes);

    /** Reads the next bytes of the response, starting with the size field. */
    void response(ByteBuf bytes, boolean last);

    /** Releases all memory, because no more bytes will arrive. Further calls have no effect. */
    void release();
}
