package dev.topoxy.app.http;

import dev.topoxy.app.http.AdminConnections.Connection;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Handles the requests of one HTTP connection one after the other. Receives aggregated requests and writes full
 * responses, with headers that restrict what browsers may do with them.
 */
final class AdminRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final int MAX_WAITING = 8;

    private static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self' data: blob:; connect-src 'self'; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'";

    private final Router router;
    private final EventStreams events;
    private final RequestTimeoutHandler timeouts;
    private final Connection connection;
    private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>(1);
    private boolean busy;
    private boolean streaming;

    AdminRequestHandler(Router router, EventStreams events, RequestTimeoutHandler timeouts, Connection connection) {
        this.router = router;
        this.events = events;
        this.timeouts = timeouts;
        this.connection = connection;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        timeouts.requestRead();
        if (request.decoderResult().isFailure()) {
            timeouts.logOnce(
                    RequestTimeoutHandler.Fault.WRONG_PROTOCOL, "received an invalid or too large HTTP request");
        }
        if (waiting.size() >= MAX_WAITING) {
            ctx.close();
            return;
        }
        waiting.addLast(request.retain());
        if (!busy) {
            next(ctx);
        }
    }

    /**
     * Handles the next request, if there is one. Nothing is read while a request is handled, so a client that does not
     * read its responses cannot request more of them.
     */
    private void next(ChannelHandlerContext ctx) {
        FullHttpRequest http = waiting.pollFirst();
        busy = http != null;
        ctx.channel().config().setAutoRead(!busy);
        if (http == null) {
            timeouts.allResponsesSent();
            return;
        }
        boolean keepAlive =
                HttpUtil.isKeepAlive(http) && http.decoderResult().isSuccess() && !timeouts.hasLargeRequest();
        boolean head = http.method().equals(HttpMethod.HEAD);
        Optional<AdminRequest> request = read(http);
        http.release();
        if (request.isEmpty()) {
            WrittenResponse response =
                    WrittenResponse.of(AdminResponse.problem(400, "The HTTP request is invalid or too large."));
            write(ctx, response, head, keepAlive);
            return;
        }
        connection.requested(router.isAuthenticated(request.get()));
        router.handle(request.get(), ctx.executor(), response -> {
            if (response.status() == 200 && response.type().equals(EventStreams.TYPE) && !head) {
                startEvents(ctx, request.get(), response);
            } else {
                write(ctx, response, head, keepAlive);
            }
        });
    }

    private static Optional<AdminRequest> read(FullHttpRequest http) {
        if (http.decoderResult().isFailure()) {
            return Optional.empty();
        }
        try {
            return Optional.of(AdminRequest.of(http));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Keeps the connection open for events. It cannot be used for other requests afterwards. The request is kept, so it
     * stays charged to the heap share until the connection is closed.
     */
    private void startEvents(ChannelHandlerContext ctx, AdminRequest request, WrittenResponse response) {
        if (!events.hasRoom()) {
            AdminResponse full = AdminResponse.retryLater(30, "Too many event streams are open. Close some pages.");
            write(ctx, WrittenResponse.of(full), false, false);
            return;
        }
        streaming = true;
        // Without reading, the end of the connection would go unnoticed.
        ctx.channel().config().setAutoRead(true);
        DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        setHeaders(head.headers(), response);
        // By default, nginx collects small events until its buffer is full.
        head.headers().set("X-Accel-Buffering", "no");
        HttpUtil.setTransferEncodingChunked(head, true);
        ctx.writeAndFlush(head);
        events.add(ctx.channel(), connection, request, response);
    }

    private void write(ChannelHandlerContext ctx, WrittenResponse response, boolean head, boolean wantsMore) {
        // A client without the token has nothing else to request.
        boolean keepAlive = wantsMore && response.status() != 401;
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
        Optional<ChannelFuture> sending = connection.send(http);
        if (sending.isEmpty()) {
            write(ctx, WrittenResponse.of(AdminResponse.LOW_MEMORY), head, keepAlive);
            return;
        }
        sending.get().addListener(written -> {
            if (keepAlive && written.isSuccess()) {
                next(ctx);
            } else {
                ctx.close();
            }
        });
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
        for (FullHttpRequest next = waiting.pollFirst(); next != null; next = waiting.pollFirst()) {
            next.release();
        }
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
