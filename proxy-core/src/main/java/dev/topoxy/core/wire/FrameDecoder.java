package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of one direction into Kafka frames. A {@link FrameRouter} chooses a {@link FrameSink} when a frame
 * starts, and the frame's bytes are passed to that sink in chunks as they arrive. The decoder only buffers an
 * incomplete header, and bytes that were read before a pause took effect.
 *
 * <pre>
 * socket bytes -> [size | fixed header | rest] -> FrameRouter.route -> FrameSink.accept*
 * </pre>
 *
 * <p>Chunks are passed on without copying, except for a header that is split over several reads. The sink takes
 * ownership of each chunk. An invalid frame size causes a {@link MalformedFrameException} in the pipeline. All methods
 * must be called on the channel's event loop.
 */
public final class FrameDecoder extends ChannelInboundHandlerAdapter {

    /** Size, API key, API version and correlation id. */
    public static final int REQUEST_HEADER_BYTES = Integer.BYTES + Short.BYTES + Short.BYTES + Integer.BYTES;

    /** Size and correlation id. */
    public static final int RESPONSE_HEADER_BYTES = Integer.BYTES + Integer.BYTES;

    /** The size of a frame together with its size field must fit into an int. */
    private static final int MAX_FRAME_BYTES = Integer.MAX_VALUE - Integer.BYTES;

    private final int headerBytes;
    private final int maxFrameBytes;
    private final String limitName;
    private final FrameRouter router;

    private @Nullable FrameSink sink;
    private int frameRemaining;
    private long readBytes;
    private boolean hasDecodedFrame;
    private @Nullable ByteBuf partialHeader;
    private int framesStarted;
    private boolean paused;
    private boolean decoding;
    private @Nullable ChannelHandlerContext context;
    private final ArrayDeque<ByteBuf> pending = new ArrayDeque<>(0);

    private FrameDecoder(int headerBytes, int maxFrameBytes, String limitName, FrameRouter router) {
        this.headerBytes = headerBytes;
        this.maxFrameBytes = maxFrameBytes;
        this.limitName = limitName;
        this.router = router;
    }

    /** Returns a decoder for the requests of a client. */
    public static FrameDecoder forRequests(int maxFrameBytes, FrameRouter router) {
        int limit = Math.min(maxFrameBytes, MAX_FRAME_BYTES);
        return new FrameDecoder(REQUEST_HEADER_BYTES, limit, "socket.request.max.bytes", router);
    }

    /** Returns a decoder for the responses of a broker. */
    public static FrameDecoder forResponses(FrameRouter router) {
        return new FrameDecoder(RESPONSE_HEADER_BYTES, MAX_FRAME_BYTES, "the largest possible frame", router);
    }

    /** Stops decoding at the end of the current frame until {@link #resume()} is called. */
    public void pause() {
        paused = true;
    }

    /** Continues with the bytes that were read before the pause. Errors in these bytes are reported to the pipeline. */
    public void resume() {
        paused = false;
        ChannelHandlerContext ctx = context;
        // If a sink resumes the decoder, decode() is already running and simply continues.
        if (decoding || ctx == null) {
            return;
        }
        try {
            decode();
        } catch (RuntimeException | Error e) {
            ctx.fireExceptionCaught(e);
        }
    }

    /** Returns whether a frame has started but not ended. */
    public boolean withinFrame() {
        return sink != null;
    }

    /** Returns whether at least one frame has ended. */
    public boolean hasDecodedFrame() {
        return hasDecodedFrame;
    }

    /** Returns whether all received bytes have been decoded. Always false while decoding. */
    public boolean hasDecodedAll() {
        return !decoding && pending.isEmpty();
    }

    /** Returns the number of bytes received since the last call. */
    public long getAndResetReadBytes() {
        long bytes = readBytes;
        readBytes = 0;
        return bytes;
    }

    /** Returns whether part of a frame has arrived, even if it is only part of the header. */
    public boolean hasPartialFrame() {
        return sink != null || partialHeader != null;
    }

    /** Returns the number of bytes left in the current frame. */
    public int missingBytes() {
        return frameRemaining;
    }

    /** Returns the number of frames that have started. The counter may overflow. */
    public int framesStarted() {
        return framesStarted;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        readBytes += in.readableBytes();
        pending.addLast(in);
        if (!decoding) {
            decode();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        context = null;
        if (sink != null) {
            FrameSink abandoned = sink;
            sink = null;
            abandoned.abandon();
        }
        if (partialHeader != null) {
            partialHeader.release();
            partialHeader = null;
        }
        if (!decoding) {
            releasePending();
        }
    }

    private void decode() {
        decoding = true;
        try {
            while (!pending.isEmpty() && isOpen() && mayContinue()) {
                decodeBuffer(pending.removeFirst());
            }
        } finally {
            decoding = false;
            if (!isOpen()) {
                releasePending();
            }
        }
    }

    /**
     * Returns whether the channel is still open. A sink may close the channel, and no more bytes are routed after that.
     */
    private boolean isOpen() {
        return context != null && context.channel().isOpen();
    }

    /** A pause only takes effect between frames. */
    private boolean mayContinue() {
        return sink != null || !paused;
    }

    private void releasePending() {
        for (ByteBuf in = pending.pollFirst(); in != null; in = pending.pollFirst()) {
            in.release();
        }
    }

    /** Routes the bytes of a buffer. If the decoder is paused, the rest returns to the front of the queue. */
    private void decodeBuffer(ByteBuf in) {
        try {
            while (in.isReadable() && isOpen()) {
                if (!mayContinue()) {
                    pending.addFirst(in.retain());
                    return;
                }
                if (sink == null && !tryStartFrame(in)) {
                    continue;
                }
                if (in.readableBytes() <= frameRemaining) {
                    deliver(in.retain(), in.readableBytes());
                    return;
                }
                deliver(in.readRetainedSlice(frameRemaining), frameRemaining);
            }
        } finally {
            in.release();
        }
    }

    /** Starts the next frame, unless its header is split over several read buffers and must be aggregated first. */
    private boolean tryStartFrame(ByteBuf in) {
        if (partialHeader != null || in.readableBytes() < headerBytes) {
            aggregateHeader(in);
            return false;
        }
        startFrame(in, in.readerIndex());
        return true;
    }

    private void aggregateHeader(ByteBuf in) {
        ByteBuf header = partialHeader;
        if (header == null) {
            header = in.alloc().buffer(headerBytes, headerBytes);
            partialHeader = header;
        }
        in.readBytes(header, Math.min(header.writableBytes(), in.readableBytes()));
        // Check the size field as soon as it is complete. In the first frame, wait for a fifth byte, which the router
        // needs to recognize other protocols.
        if (header.readableBytes() >= (hasDecodedFrame ? Integer.BYTES : Integer.BYTES + 1)) {
            readSize(header, 0);
        }
        if (!header.isWritable()) {
            startFrame(header, 0);
            partialHeader = null;
            deliver(header, headerBytes);
        }
    }

    private void startFrame(ByteBuf bytes, int index) {
        int frameBytes = readSize(bytes, index);
        framesStarted++;
        sink = router.route(bytes, index, frameBytes);
        frameRemaining = Integer.BYTES + frameBytes;
    }

    private int readSize(ByteBuf bytes, int index) {
        if (!hasDecodedFrame) {
            router.checkFirstBytes(bytes, index);
        }
        int frameBytes = bytes.getInt(index);
        if (frameBytes < headerBytes - Integer.BYTES) {
            throw new MalformedFrameException("frame size " + frameBytes + " is too small for a header of "
                    + (headerBytes - Integer.BYTES) + " bytes");
        }
        if (frameBytes > maxFrameBytes) {
            throw new MalformedFrameException(
                    "frame size " + frameBytes + " exceeds " + limitName + " of " + maxFrameBytes);
        }
        return frameBytes;
    }

    private void deliver(ByteBuf bytes, int count) {
        FrameSink current = sink;
        if (current == null) {
            bytes.release();
            return;
        }
        frameRemaining -= count;
        boolean last = frameRemaining == 0;
        if (last) {
            sink = null;
            hasDecodedFrame = true;
        }
        try {
            current.accept(bytes, last);
        } catch (RuntimeException | Error e) {
            sink = null;
            current.abandon();
            throw e;
        }
    }
}
