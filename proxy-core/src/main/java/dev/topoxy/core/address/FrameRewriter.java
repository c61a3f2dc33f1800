package dev.topoxy.core.address;

import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Replaces the broker addresses in one response frame while its chunks arrive. Each frame needs a new instance. */
public abstract class FrameRewriter {

    /**
     * Rewrites the next chunk of the frame. The first chunk contains at least the size field and the correlation id. A
     * chunk never contains bytes of another frame.
     *
     * @param chunk the next bytes; the buffer must be writable, because some bytes are changed in place; this method
     *     takes ownership, even if it throws
     * @param out consumer of the buffers to forward, in order; it takes ownership of each; after the call with the
     *     frame's last byte, no bytes may be held back
     * @throws MalformedFrameException if the bytes are not a response in the expected format; the connection is then
     *     closed
     */
    public abstract void rewrite(ByteBuf chunk, Consumer<ByteBuf> out);

    /**
     * Tells this rewriter about a reader that parses each chunk just before {@link #rewrite} gets the chunk. The
     * rewriter can then continue where the reader stops, instead of parsing the same fields again. Called before the
     * first chunk.
     */
    public void follow(FieldReader reader) {}

    /** Releases all buffers, because the rest of the frame will not arrive or {@link #rewrite} has failed. */
    public abstract void abandon();

    /** Returns the frame's length in bytes, including the size field, from its first chunk. */
    static long totalBytes(ByteBuf first) {
        if (first.readableBytes() < FrameDecoder.RESPONSE_HEADER_BYTES) {
            throw new MalformedFrameException("a response of " + first.readableBytes() + " bytes has no header");
        }
        int size = first.getInt(first.readerIndex());
        if (size < Integer.BYTES) {
            throw new MalformedFrameException("a response of size " + size);
        }
        return (long) Integer.BYTES + size;
    }

    /** Throws an exception if a chunk contains more bytes than the frame has left. */
    static void checkWithin(ByteBuf chunk, long bytesLeft) {
        if (chunk.readableBytes() > bytesLeft) {
            throw new MalformedFrameException(
                    chunk.readableBytes() + " bytes, but the frame has only " + bytesLeft + " bytes left");
        }
    }
}
