package dev.topoxy.core.session;

import dev.topoxy.core.identity.SaslObserver;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Supports clients that log in with SaslHandshake version 0. These clients send and expect SASL tokens without a Kafka
 * header (KIP-43). During such a login, a handler translates each token to a SaslAuthenticate request, and each
 * response back to a token:
 *
 * <pre>
 * client: [size | token] -> [size | header | size | token]
 * client: [size | token] <- [size | header | error | size | token]
 * </pre>
 */
final class RawSaslTokens implements SaslObserver.RawTokens {

    /** API key, API version, correlation id and an empty client id. */
    private static final int HEADER_BYTES = Short.BYTES + Short.BYTES + Integer.BYTES + Short.BYTES;

    private static final short NULL = -1;

    private final Relay relay;
    private boolean isLast;

    RawSaslTokens(Relay relay) {
        this.relay = relay;
    }

    @Override
    public void start() {
        if (relay.pendingRequests() > 1) {
            // The responses to the other pending requests would be mistaken for SASL responses, and be translated too.
            throw new IllegalSaslStateException("SaslHandshake version 0 requires that no other request is pending.");
        }
        isLast = false;
        relay.translateClient(new CombinedChannelDuplexHandler<>(new TokenDecoder(), new ResponseTranslator()));
    }

    @Override
    public void end() {
        isLast = true;
    }

    /** Inserts a header before each token, and passes the bytes on as they arrive. */
    private static final class TokenDecoder extends ByteToMessageDecoder {

        private int remaining;

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (remaining == 0) {
                if (in.readableBytes() < Integer.BYTES) {
                    return;
                }
                int size = in.getInt(in.readerIndex());
                if (size < 0 || size > SaslObserver.MAX_TOKEN_REQUEST_BYTES) {
                    throw new MalformedFrameException("a SASL token of " + size + " bytes");
                }
                remaining = Integer.BYTES + size;
                out.add(ctx.alloc()
                        .buffer(Integer.BYTES + HEADER_BYTES)
                        .writeInt(HEADER_BYTES + remaining)
                        .writeShort(ApiKeys.SASL_AUTHENTICATE.id)
                        .writeShort(0)
                        .writeInt(0)
                        .writeShort(NULL));
            }
            int count = Math.min(remaining, in.readableBytes());
            remaining -= count;
            out.add(in.readRetainedSlice(count));
        }
    }

    private final class ResponseTranslator extends ChannelOutboundHandlerAdapter {

        private boolean handshakeSent;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (!handshakeSent) {
                handshakeSent = true;
                ctx.write(message, promise);
                return;
            }
            ByteBuf response = (ByteBuf) message;
            response.skipBytes(Integer.BYTES + Integer.BYTES);
            if (response.readShort() != 0) {
                // A raw token cannot express an error, so close the connection, as a broker does.
                response.release();
                ctx.close();
                return;
            }
            response.skipBytes(Math.max(0, response.readShort()));
            ctx.write(response, promise);
            if (isLast) {
                ctx.pipeline().remove(ctx.name());
            }
        }
    }
}
