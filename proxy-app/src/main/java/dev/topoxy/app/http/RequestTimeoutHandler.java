package dev.topoxy.app.http;

import dev.topoxy.app.http.AdminConnections.Connection;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the time and the memory that requests on one connection to the admin port may take. A client must finish the
 * TLS handshake and send its first request within the timeout. Each later request gets the same time, counted from its
 * first byte.
 *
 * <p>A connection that exceeds a limit or uses the wrong protocol is closed with one log line. A connection that has
 * sent nothing is closed silently. In the pipeline, this handler must come after the TLS handler. Runs on the event
 * loop of the channel.
 */
final class RequestTimeoutHandler extends ChannelInboundHandlerAdapter {

    /** The bytes of a request that need no memory reservation, so that health checks can always be read. */
    private static final int FREE_BYTES = 2 * 1024;

    /**
     * The bytes to reserve for each received byte, because a request exists in memory as bytes, as text, and in decoded
     * form.
     */
    private static final int COPIES = 4;

    /**
     * A connection whose pending requests have more bytes than this is closed after the response, because the HTTP
     * decoder would keep a buffer as large as the longest line.
     */
    private static final int MAX_KEPT_BYTES = 8 * 1024;

    private static final Logger log = LoggerFactory.getLogger(RequestTimeoutHandler.class);

    /** Reasons to close a connection. Each reason is logged at most once per client in a few seconds. */
    enum Fault {
        WRONG_PROTOCOL,
        TOO_SLOW,
        HANDSHAKE_FAILED,
        TOO_LARGE
    }

    private final Duration timeout;
    private final RateLimitedLog warnings;
    private final Connection connection;
    private long reserved;
    private long received;
    private boolean anyBytesReceived;
    private boolean handshakeDue;
    private boolean rejected;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable ChannelHandlerContext context;

    /**
     * @param secured whether the connection starts with a TLS handshake
     * @param warnings log for closed connections
     * @param connection holds the memory reservation for requests until their responses have been sent
     */
    RequestTimeoutHandler(Duration timeout, boolean secured, RateLimitedLog warnings, Connection connection) {
        this.timeout = timeout;
        this.handshakeDue = secured;
        this.warnings = warnings;
        this.connection = connection;
    }

    /**
     * Returns the size of the largest body that fits into the admin port's heap budget, together with the head of its
     * request.
     */
    static long maxBodyBytes(HeapShare share) {
        return share.capacity() / (COPIES + 1);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        startTimer(ctx);
    }

    private void startTimer(ChannelHandlerContext ctx) {
        timer = ctx.executor().schedule(() -> timeOut(ctx), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void timeOut(ChannelHandlerContext ctx) {
        if (anyBytesReceived) {
            reject(
                    Fault.TOO_SLOW,
                    "no complete " + (handshakeDue ? "TLS handshake" : "request") + " within handshake.timeout.ms of "
                            + timeout.toMillis());
        }
        ctx.close();
    }

    /** Records that the first byte has arrived. */
    void bytesReceived() {
        anyBytesReceived = true;
    }

    /** Records that a complete request has arrived, and stops the timeout. */
    void requestRead() {
        stopTimer();
    }

    /** Drops all further input without buffering it, until the client closes the connection or the time is up. */
    void discardInput() {
        rejected = true;
        if (timer == null && context != null) {
            startTimer(context);
        }
    }

    /** Releases the memory of requests. Must be called when all of them have received their response. */
    void allResponsesSent() {
        received = 0;
        connection.release(reserved);
        reserved = 0;
    }

    /** Returns whether the connection must be closed to free the memory that its requests use. */
    boolean hasLargeRequest() {
        return received > MAX_KEPT_BYTES;
    }

    /** Logs a problem, unless one was already logged for this connection, and closes the connection. */
    void reject(Fault fault, String reason) {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            logOnce(fault, reason);
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Logs a problem, unless one was already logged for this connection. The caller must close the connection. */
    void logOnce(Fault fault, String reason) {
        stopTimer();
        if (!rejected && context != null && context.channel().remoteAddress() instanceof InetSocketAddress address) {
            warnings.warn(
                    fault + address.getHostString(),
                    "Connection from {} to the admin port closed: {}",
                    address,
                    reason);
        }
        rejected = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        anyBytesReceived = true;
        if (rejected) {
            ReferenceCountUtil.release(bytes);
            return;
        }
        if (timer == null) {
            startTimer(ctx);
        }
        if (bytes instanceof ByteBuf buffer && !reserve(buffer.readableBytes())) {
            buffer.release();
            ctx.write(WrittenResponse.of(AdminResponse.LOW_MEMORY).toBytes());
            reject(Fault.TOO_LARGE, "not enough memory for the request: raise -Xmx");
            return;
        }
        ctx.fireChannelRead(bytes);
    }

    private boolean reserve(int more) {
        received += more;
        long needed = COPIES * Math.max(0, received - FREE_BYTES);
        if (!connection.tryAcquire(needed - reserved)) {
            return false;
        }
        reserved = needed;
        return true;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            handshakeDue = false;
            if (!handshake.isSuccess()) {
                failed(ctx, handshake.cause());
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        failed(ctx, cause);
    }

    private void failed(ChannelHandlerContext ctx, Throwable thrown) {
        Throwable cause = thrown.getCause() instanceof SSLException within ? within : thrown;
        if (cause instanceof SSLException || cause instanceof TooLongFrameException) {
            reject(Fault.HANDSHAKE_FAILED, "TLS handshake failed: " + LogText.quotedCause(cause));
        } else {
            log.debug(
                    "Connection from {} to the admin port ended: {}",
                    ctx.channel().remoteAddress(),
                    cause.toString());
            ctx.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
        allResponsesSent();
        ctx.fireChannelInactive();
    }
}
