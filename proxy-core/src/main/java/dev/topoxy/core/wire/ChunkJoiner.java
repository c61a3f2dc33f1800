package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the chunks of a small frame, and passes the frame on in one piece. With TLS, Kafka sends each part of a
 * message separately. Forwarding each part would cost the proxy a system call and wake up the peer, which needs the
 * whole frame anyway.
 *
 * <p>It only waits if it can borrow one of the {@link SpareBuffers}, which bounds what slow senders hold.
 */
public final class ChunkJoiner implements FrameSink {

    private final FrameSink next;
    private @Nullable ByteBuf joined;

    private ChunkJoiner(FrameSink next, ByteBuf joined) {
        this.next = next;
        this.joined = joined;
    }

    /** Returns the sink for a frame that starts. The other parameters are those of {@link FrameRouter#route}. */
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
