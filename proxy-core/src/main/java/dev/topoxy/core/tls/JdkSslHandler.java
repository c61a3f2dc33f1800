package dev.topoxy.core.tls;

import dev.topoxy.core.log.RateLimitedLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import org.slf4j.LoggerFactory;

/**
 * Handles the server side of TLS with the JDK's provider, and limits key updates. The JDK responds to every key update
 * that a client requests (RFC 8446, 4.6.3). These responses bypass the proxy's flow control, so they pile up in memory
 * if the client does not read them. This handler closes the connection if more than 32 such responses are unsent.
 * BoringSSL has a similar limit.
 */
final class JdkSslHandler extends SslHandler {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(JdkSslHandler.class), Duration.ofSeconds(10));

    private static final int MAX_UNSENT_RESPONSES = 32;

    /** The response to a key update has less than 50 bytes. */
    private static final int MAX_RESPONSE_BYTES = 128;

    /**
     * Whether a flush is in progress. This tells two kinds of writes apart: application data is written during a flush,
     * whereas the TLS engine writes its own responses during a read.
     */
    private boolean flushing;

    JdkSslHandler(SSLEngine engine) {
        super(engine);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
        ctx.pipeline().addBefore(ctx.name(), null, new ResponseLimit());
        super.handlerAdded(ctx);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) throws Exception {
        boolean nested = flushing;
        flushing = true;
        try {
            super.flush(ctx);
        } finally {
            flushing = nested;
        }
    }

    private final class ResponseLimit extends ChannelOutboundHandlerAdapter {

        private int unsent;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (flushing || ((ByteBuf) message).readableBytes() > MAX_RESPONSE_BYTES) {
                ctx.write(message, promise);
                return;
            }
            unsent++;
            ctx.write(message, promise.unvoid()).addListener(sent -> unsent--);
            if (unsent > MAX_UNSENT_RESPONSES) {
                warnings.warn(
                        "key updates",
                        "Closed the connection from {}, because it requested too many TLS key updates.",
                        ctx.channel().remoteAddress());
                ctx.close();
            }
        }
    }
}
