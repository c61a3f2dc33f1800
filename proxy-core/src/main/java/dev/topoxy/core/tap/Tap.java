package dev.topoxy.core.tap;

import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Shows one relayed request and its response to the observers that watch them, chunk by chunk, while the bytes pass
 * through the proxy. A tap neither consumes nor keeps the buffers, and never throws. Do not use it after the end of the
 * response or {@link #release}, because it may be reused. Runs on the same thread as its {@link Observers}.
 */
public sealed interface Tap permits ObserverTap, RecordingTap {

    /**
     * Returns the sink for the request. That sink shows each chunk to the observers, and then passes the chunk to the
     * given sink.
     */
    FrameSink before(FrameSink sink);

    /**
     * Starts the response. Returns the reader that {@link #response} passes each chunk to, or null if there is none.
     */
    @Nullable
    FieldReader startResponse();

    /** Reads the next bytes of the response, starting with the size field. */
    void response(ByteBuf bytes, boolean last);

    /** Releases all memory, because no more bytes will arrive. */
    void release();
}
