package dev.topoxy.app.http;

import dev.topoxy.core.tls.ServerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.Mapping;
import java.util.List;
import java.util.Optional;

/**
 * Detects clients that use TLS on a plain admin port, or plain text on a TLS admin port, by the first byte of the
 * connection. Logs the mistake and closes the connection. A client that has sent plain HTTP first gets an error
 * response that explains the mistake.
 */
final class TlsMismatchHandler extends ByteToMessageDecoder {

    private static final int TLS_HANDSHAKE = 0x16;
    private static final int MAX_CLIENT_HELLO_BYTES = 16 * 1024;

    private final Optional<ServerTls> tls;
    private final RequestTimeoutHandler timeouts;
    private boolean rejected;

    TlsMismatchHandler(Optional<ServerTls> tls, RequestTimeoutHandler timeouts) {
        this.tls = tls;
        this.timeouts = timeouts;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!in.isReadable()) {
            return;
        }
        byte first = in.getByte(in.readerIndex());
        if (tls.isPresent() == (first == TLS_HANDSHAKE)) {
            timeouts.bytesReceived();
            tls.ifPresent(context -> ctx.pipeline().addAfter(ctx.name(), null, handshake(context)));
            ctx.pipeline().remove(this);
            return;
        }
        in.skipBytes(in.readableBytes());
        if (!rejected) {
            rejected = true;
            reject(ctx, first);
        }
    }

    private void reject(ChannelHandlerContext ctx, byte first) {
        if (tls.isEmpty()) {
            timeouts.reject(
                    RequestTimeoutHandler.Fault.WRONG_PROTOCOL,
                    "received a TLS handshake, but admin.tls is not set: use an http:// URL, or set admin.tls");
        } else if (Character.isUpperCase(first)) {
            ctx.write(WrittenResponse.of(AdminResponse.problem(400, "This port requires TLS. Use an https:// URL."))
                    .toBytes());
            timeouts.reject(
                    RequestTimeoutHandler.Fault.WRONG_PROTOCOL,
                    "received a plain HTTP request, but this port requires TLS: use an https:// URL");
        } else {
            timeouts.reject(
                    RequestTimeoutHandler.Fault.WRONG_PROTOCOL,
                    "received neither TLS nor HTTP, but this port requires TLS: use an https:// URL");
        }
    }

    private static SniHandler handshake(ServerTls tls) {
        Mapping<String, SslContext> byHost = host -> host == null ? tls.context() : tls.context(host);
        // No timeout here, because RequestTimeoutHandler already limits the time.
        return new SniHandler(byHost, MAX_CLIENT_HELLO_BYTES, 0) {
            @Override
            protected SslHandler newSslHandler(SslContext context, ByteBufAllocator allocator) {
                SslHandler handler = ServerTls.newHandler(context, allocator);
                handler.setHandshakeTimeoutMillis(0);
                return handler;
            }
        };
    }
}
