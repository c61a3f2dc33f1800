package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the chunks of a small frame, and passes the frame on in one piece. With TLS, Kafka sends each part of a
 * message separately. Forwarding each part would cost the proxy a system call and wake up the peer, although the peer
 * cannot use the frame until it is complete.
 *
 * <p>A frame is only collected if one of the event loop's few {@link SpareBuffers} is free. Otherwise, its chunks are
 * forwarded one by one. This limits the memory that slow senders can occupy.
 */
public final class ChunkJoiner implements FrameSink {

    private final FrameSink next;
    private @Nullable ByteBuf joined;

    private ChunkJoiner(FrameSink next, ByteBuf joined) {
        this.next = next;
        this.joined = joined;
    }

    /**
     * Returns the sink for a frame that has just started. This is {@code next} itself if the frame is already complete,
     * if it is too large, or if no buffer is free. The other parameters are those of {@link FrameRouter#route}.
     */
    public static FrameSink before(FrameSink next, ByteBuf bytes, int index, int frameBytes) {
        boolean whole = bytes.writerIndex() - index - Integer.BYTES >= frameBytes;
        ByteBuf spare = whole || frameBytes > SpareBuffers.BYTES - Integer.BYTES ? null : SpareBuffers.borrow();
        return spare == null ? next : new ChunkJoiner(next, spare);
    }

    @Override
    public void accept(ByteBuf bytes, boolean last) {
        ByteBuf frame = Objects.requireNonNull(joined).writeBytes(bytes);
        bytes.release();
        if (last) {
            joined = null;
            next.accept(frame, true);
        }
    }

    @Override
    public void abandon() {
        if (joined != null) {
            joined.release();
            joined = null;
        }
        next.abandon();
    }
}
