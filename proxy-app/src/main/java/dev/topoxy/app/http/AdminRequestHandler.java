package dev.topoxy.app.http;

import dev.topoxy.app.http.AdminConnections.Connection;
import dev.topoxy.app.http.RequestDecoder.Complete;
import dev.topoxy.app.http.RequestDecoder.Received;
import dev.topoxy.app.http.RequestDecoder.Refused;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Handles the requests of one HTTP connection to the admin port, one after the other. Passes each complete request to
 * the router, and writes the response with security headers such as Content-Security-Policy.
 */
final class AdminRequestHandler extends SimpleChannelInboundHandler<Received> {

    private static final int MAX_WAITING = 8;
    private static final int ROUTE_CHECK_MILLIS = 50;

    private static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self' data: blob:; connect-src 'self'; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'";

    private final Router router;
    private final EventStreams events;
    private final RequestTimeoutHandler timeouts;
    private final Connection connection;
    private final ArrayDeque<Received> waiting = new ArrayDeque<>(1);
    private Optional<Future<?>> handling = Optional.empty();
    private boolean busy;
    private boolean streaming;

    AdminRequestHandler(Router router, EventStreams events, RequestTimeoutHandler timeouts, Connection connection) {
        this.router = router;
        this.events = events;
        this.timeouts = timeouts;
        this.connection = connection;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Received request) {
        if (waiting.size() >= MAX_WAITING) {
            ctx.close();
            return;
        }
        waiting.addLast(request);
        if (!busy) {
            next(ctx);
        }
    }

    /**
     * Handles the next request, if there is one. The connection is read meanwhile, because only reading reveals that the
     * caller has closed it.
     */
    private void next(ChannelHandlerContext ctx) {
        Received received = waiting.pollFirst();
        busy = received != null;
        ctx.channel().config().setAutoRead(true);
        if (received instanceof Complete complete) {
            handle(ctx, complete);
        } else if (received instanceof Refused refused) {
            refuse(ctx, refused);
        } else {
            timeouts.allResponsesSent();
            connection.allResponsesSent();
        }
    }

    private void handle(ChannelHandlerContext ctx, Complete received) {
        AdminRequest request = received.request();
        if (router.isTooEarly(request)) {
            handling = Optional.of(
                    ctx.executor().schedule(() -> handle(ctx, received), ROUTE_CHECK_MILLIS, TimeUnit.MILLISECONDS));
            return;
        }
        handling = Optional.of(router.handle(request, connection.party(), ctx.executor(), response -> {
            handling = Optional.empty();
            if (request.isChange()) {
                AuditLog.add(request, connection.address(), response.status());
            }
            if (response.status() == 200 && response.type().equals(EventStreams.TYPE) && !received.head()) {
                startEvents(ctx, received, response);
            } else {
                write(ctx, response, received.head(), received.keepAlive() && !timeouts.hasLargeRequest());
            }
        }));
    }

    /**
     * Sends an error for a request that was not read to its end, and lets the client close the connection. Closing it
     * here while the client is still sending would cause a TCP reset, and the client could lose the response.
     */
    private void refuse(ChannelHandlerContext ctx, Refused refused) {
        send(WrittenResponse.of(refused.response()), refused.head(), false).addListener(written -> {
            timeouts.allResponsesSent();
            ((DuplexChannel) ctx.channel()).shutdownOutput();
        });
    }

    /**
     * Turns the connection into a stream of server-sent events. The connection cannot be used for other requests
     * afterwards. The request is kept to be repeated, so its memory stays reserved until the connection is closed.
     */
    private void startEvents(ChannelHandlerContext ctx, Complete request, WrittenResponse response) {
        if (!events.hasRoom()) {
            AdminResponse full = AdminResponse.retryLater(30, "Too many event streams are open. Poll, or raise -Xmx.");
            write(ctx, WrittenResponse.of(full), false, false);
            return;
        }
        streaming = true;
        DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        setHeaders(head.headers(), response);
        // By default, nginx collects small events until its buffer is full.
        head.headers().set("X-Accel-Buffering", "no");
        HttpUtil.setTransferEncodingChunked(head, true);
        ctx.writeAndFlush(head);
        events.add(ctx.channel(), connection, request, response);
    }

    private void write(ChannelHandlerContext ctx, WrittenResponse response, boolean head, boolean wantsMore) {
        // Close the connection after status 401, because a client without valid credentials has nothing else to
        // request.
        boolean keepAlive = wantsMore && response.status() != 401;
        // A client that does not read its responses must not be able to send more requests.
        ctx.channel().config().setAutoRead(false);
        send(response, head, keepAlive).addListener(written -> {
            if (keepAlive && written.isSuccess()) {
                next(ctx);
            } else {
                ctx.close();
            }
        });
    }

    private ChannelFuture send(WrittenResponse response, boolean head, boolean keepAlive) {
        DefaultFullHttpResponse http = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(response.body()));
        setHeaders(http.headers(), response);
        response.tag().ifPresent(tag -> http.headers().set(HttpHeaderNames.ETAG, tag));
        if (response.status() != 304) {
            http.headers().set(HttpHeaderNames.CONTENT_LENGTH, response.body().remaining());
        }
        HttpUtil.setKeepAlive(http, keepAlive);
        return connection
                .send(http)
                .orElseGet(() -> send(WrittenResponse.of(AdminResponse.LOW_MEMORY), head, keepAlive));
    }

    private static void setHeaders(HttpHeaders headers, WrittenResponse response) {
        if (response.status() != 304) {
            headers.set(HttpHeaderNames.CONTENT_TYPE, response.type());
        }
        headers.set(HttpHeaderNames.CACHE_CONTROL, response.tag().isPresent() ? "no-cache" : "no-store");
        headers.set("Content-Security-Policy", CONTENT_SECURITY_POLICY);
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("X-Frame-Options", "DENY");
        headers.set("Referrer-Policy", "no-referrer");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Cross-Origin-Opener-Policy", "same-origin");
        response.headers().forEach(headers::set);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting.clear();
        handling.ifPresent(request -> request.cancel(false));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent && (streaming || connection.isResponding() || !busy)) {
            ctx.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
