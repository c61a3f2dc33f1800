package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;

/** Chooses the destination of each frame, based only on the fixed part of its header. */
@FunctionalInterface
public interface FrameRouter {

    /**
     * Returns the sink for a frame that has just started.
     *
     * @param bytes contains the size field and the fixed part of the header from {@code index} on; read-only, and only
     *     valid during this call
     * @param index position of the size field
     * @param frameBytes value of the size field, already checked against the decoder's limits
     */
    FrameSink route(ByteBuf bytes, int index, int frameBytes);

    /**
     * Checks the first bytes of a connection, before the first size field is validated. An implementation that
     * recognizes another protocol throws a {@link MalformedFrameException} that names the protocol.
     *
     * @param bytes as in {@link #route}
     */
    default void checkFirstBytes(ByteBuf bytes, int index) {}
}
