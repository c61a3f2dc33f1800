package dev.topoxy.core.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import org.jspecify.annotations.Nullable;

/**
 * Copies small writes into one buffer if several buffers are already waiting to be sent. Each waiting buffer needs
 * about 200 bytes of heap, even if it contains only one byte. Without this handler, tiny frames for a peer that does
 * not read would fill megabytes of heap before the channel became unwritable.
 *
 * <p>Only writes with a void promise are copied. The order of all writes is kept. Runs on the channel's event loop.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {

    private static final int MAX_SEPARATE_WRITES = 4;
    private static final int MAX_BATCH_BYTES = 64 * 1024;
    private static final int SMALL_BYTES = MAX_BATCH_BYTES / 2;

    private @Nullable ByteBuf batch;
    private int unflushedWrites;
    private boolean awaitsDrain;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        boolean congested = batch != null || unflushedWrites + UnsentData.buffers(ctx.channel()) >= MAX_SEPARATE_WRITES;
        if (congested && promise.isVoid() && bytes.readableBytes() < SMALL_BYTES) {
            append(ctx, bytes);
        } else {
            writeBatch(ctx);
            unflushedWrites++;
            ctx.write(bytes, promise);
        }
    }

    private void append(ChannelHandlerContext ctx, ByteBuf bytes) {
        try {
            if (batch != null && batch.maxWritableBytes() < bytes.readableBytes()) {
                writeBatch(ctx);
            }
            if (batch == null) {
                batch = ctx.alloc().ioBuffer(bytes.readableBytes(), MAX_BATCH_BYTES);
            }
            batch.writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    private void writeBatch(ChannelHandlerContext ctx) {
        ByteBuf full = batch;
        if (full != null) {
            batch = null;
            ctx.write(full, ctx.voidPromise());
        }
    }

    /**
     * Flushes the channel. While earlier data is waiting, the batch of small writes is kept back and can grow further,
     * because the socket could not take the batch anyway.
     */
    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (batch != null && UnsentData.buffers(ctx.channel()) > 0) {
            flushAfterDrain(ctx);
        } else {
            writeBatch(ctx);
        }
        unflushedWrites = 0;
        ctx.flush();
    }

    private void flushAfterDrain(ChannelHandlerContext ctx) {
        if (!awaitsDrain) {
            awaitsDrain = true;
            ctx.write(Unpooled.EMPTY_BUFFER).addListener(sent -> {
                awaitsDrain = false;
                if (sent.isSuccess()) {
                    flush(ctx);
                }
            });
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (batch != null) {
            batch.release();
            batch = null;
        }
    }
}
