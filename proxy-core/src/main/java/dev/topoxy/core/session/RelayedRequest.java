package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressRewriters;
import dev.topoxy.core.address.FrameRewriter;
import dev.topoxy.core.broker.ExpectedResponse;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * A request that is forwarded to the broker unchanged. Its response is forwarded to the client as it arrives, with
 * rewritten addresses. Runs on the connection's event loop.
 */
final class RelayedRequest extends PendingRequest implements ExpectedResponse, FrameSink {

    private final Relay relay;
    private final ResponseQueue responses;
    private final short apiVersion;
    private final int correlationId;

    /** Null if the response contains no addresses. */
    private @Nullable FrameRewriter rewriter;

    private RelayedRequest(Relay relay, short apiKey, short apiVersion, int correlationId) {
        super(apiKey);
        this.relay = relay;
        this.responses = relay.responses;
        this.apiVersion = apiVersion;
        this.correlationId = correlationId;
    }

    /**
     * Returns the sink for the frame of a request that has just started.
     *
     * @throws UnsupportedVersionException if the response would have addresses in an unknown format, which would reach
     *     the client without being rewritten
     */
    static FrameSink forward(Relay relay, short apiKey, short apiVersion, int correlationId, int frameBytes) {
        if (!AddressRewriters.canRewrite(apiKey, apiVersion)) {
            throw new UnsupportedVersionException(
                    ApiKeys.forId(apiKey) + " v" + apiVersion + " is not advertised to clients");
        }
        RelayedRequest request = new RelayedRequest(relay, apiKey, apiVersion, correlationId);
        if (apiKey == ApiKeys.PRODUCE.id) {
            return request.new ProduceSink(frameBytes);
        }
        request.expectResponse();
        return relay.broker.beginFrame();
    }

    private void expectResponse() {
        relay.expect(this);
        relay.broker.expect(this);
    }

    @Override
    public int correlationId() {
        return correlationId;
    }

    @Override
    public FrameSink startResponse(int frameBytes) {
        rewriter = AddressRewriters.forResponse(apiKey(), apiVersion, relay.settings.addresses(), relay.client.alloc())
                .orElse(null);
        return this;
    }

    @Override
    public void accept(ByteBuf bytes, boolean last) {
        if (rewriter == null) {
            responses.deliver(this, bytes);
        } else {
            rewriter.rewrite(bytes, new Delivery());
        }
        if (last) {
            // The broker connection refers to this request until the next response, which may take days.
            rewriter = null;
            responses.complete(this);
        }
    }

    @Override
    public void abandon() {
        if (rewriter != null) {
            rewriter.abandon();
        }
    }

    @Override
    boolean awaitsFilter() {
        return false;
    }

    @Override
    public void disconnected() {
        // The client notices this when its own connection is closed.
    }

    /** Delivers rewritten bytes. A capturing lambda would cost a sidecar 1 %, because C1 allocates it natively. */
    private final class Delivery implements Consumer<ByteBuf> {

        @Override
        public void accept(ByteBuf rewritten) {
            responses.deliver(RelayedRequest.this, rewritten);
        }
    }

    /** Forwards a Produce request, and expects a response unless its acks field is 0. */
    private final class ProduceSink implements FrameSink {

        private final FrameSink broker = relay.broker.beginFrame();
        private final ProduceAcksReader acks;
        private boolean known;

        ProduceSink(int frameBytes) {
            acks = new ProduceAcksReader(apiVersion, frameBytes);
        }

        @Override
        public void accept(ByteBuf bytes, boolean last) {
            if (!known) {
                try {
                    readAcks(bytes, last);
                } catch (MalformedFrameException e) {
                    bytes.release();
                    throw e;
                }
            }
            broker.accept(bytes, last);
        }

        private void readAcks(ByteBuf bytes, boolean last) {
            known = acks.advance(bytes);
            if (known && acks.acks() != 0) {
                expectResponse();
            } else if (!known && last) {
                throw new MalformedFrameException("a Produce request ends before its acks field");
            }
        }
    }
}
