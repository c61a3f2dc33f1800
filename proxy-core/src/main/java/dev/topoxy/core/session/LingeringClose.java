package dev.topoxy.core.session;

import dev.topoxy.core.wire.FrameDecoder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a client's connection without losing data that was written to it. If a socket is closed while it has unread
 * input, the kernel resets the connection and drops the output that it has not sent yet. This handler therefore reads
 * and discards the client's input. It shuts down the output after the last flush, and closes the socket when the client
 * has closed its side too. Runs on the event loop.
 */
final class LingeringClose extends ChannelInboundHandlerAdapter {

    /**
     * How long to wait for a client to close its side, if the client sends nothing. Such a client has no requests in
     * flight, so it may not read from its connection for minutes, and it loses nothing when the socket is closed.
     */
    private static final int QUIET_CLIENT_LIMIT_SECONDS = 5;

    private final Channel client;
    private boolean clientEnded;
    private boolean clientSends;
    private boolean outputEnded;
    private @Nullable Future<?> limit;

    private LingeringClose(Channel client, boolean clientEnded) {
        this.client = client;
        this.clientEnded = clientEnded;
    }

    /** Starts to discard the client's input. The output stays open until {@link #endOutput()}. */
    static LingeringClose start(Channel client, boolean clientEnded) {
        LingeringClose closing = new LingeringClose(client, clientEnded);
        if (client.pipeline().get(FrameDecoder.class) != null) {
            client.pipeline().replace(FrameDecoder.class, "lingering-close", closing);
        }
        if (client.isActive() && !((DuplexChannel) client).isInputShutdown()) {
            client.config().setAutoRead(true);
        }
        return closing;
    }

    /**
     * Flushes the output and shuts it down. The caller limits the time that the client may take to read the remaining
     * data.
     */
    void endOutput() {
        client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> {
            if (clientEnded || !client.isActive()) {
                client.close();
                return;
            }
            SslHandler tls = client.pipeline().get(SslHandler.class);
            if (tls != null) {
                tls.closeOutbound();
                // Later input is discarded without being decrypted. If the TLS handler stayed in the pipeline, it would
                // buffer everything that the client sends after the end of the TLS session.
                client.pipeline().remove(tls);
            }
            client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> ((DuplexChannel) client).shutdownOutput());
            outputEnded = true;
            if (!clientSends) {
                limit = client.eventLoop().schedule(() -> client.close(), QUIET_CLIENT_LIMIT_SECONDS, TimeUnit.SECONDS);
                client.closeFuture().addListener(closed -> cancelLimit());
            }
        });
    }

    private void cancelLimit() {
        if (limit != null) {
            limit.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ReferenceCountUtil.release(message);
        // A client that is still sending will notice the end of the output and close its side, so wait for that. If the
        // proxy closed the socket first, the client would get a reset and lose the data that it has not read.
        clientSends = true;
        cancelLimit();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // Not forwarded, because the handlers after this one are no longer in use.
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        // Not forwarded, for the same reason as in channelReadComplete.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (ChannelEvents.isEndOfInput(event)) {
            clientEnded = true;
            if (outputEnded) {
                ctx.close();
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
