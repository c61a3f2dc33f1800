package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressRewriters;
import dev.topoxy.core.address.FrameRewriter;
import dev.topoxy.core.broker.ExpectedResponse;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.tap.Tap;
import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * A request that is forwarded to the broker unchanged. Its response is forwarded to the client as it arrives. Any
 * broker addresses in the response are replaced with addresses of the proxy. Runs on the connection's event loop.
 */
final class RelayedRequest extends PendingRequest implements ExpectedResponse, FrameSink {

    private final Relay relay;
    private final short apiVersion;
    private final int correlationId;

    /** Null if the response contains no addresses. */
    private @Nullable FrameRewriter rewriter;

    /**
     * Shows this request and its response to observers. Null if no observer watches the request. Also null after the
     * response has ended, because the tap is then reused for another request.
     */
    private @Nullable Tap tap;

    private RelayedRequest(Relay relay, @Nullable Tap tap, short apiKey, short apiVersion, int correlationId) {
        super(apiKey);
        this.relay = relay;
        this.tap = tap;
        this.apiVersion = apiVersion;
        this.correlationId = correlationId;
    }

    /**
     * Returns the sink for the frame of a request that has just started.
     *
     * @throws UnsupportedVersionException if the response would have addresses in an unknown format, because these
     *     addresses would reach the client without being rewritten
     */
    static FrameSink forward(
            Relay relay, Observers observers, short apiKey, short apiVersion, int correlationId, int frameBytes) {
        if (!AddressRewriters.canRewrite(apiKey, apiVersion)) {
            throw new UnsupportedVersionException(
                    ApiKeys.forId(apiKey) + " v" + apiVersion + " is not advertised to clients");
        }
        Tap tap = observers.tap(apiKey, apiVersion);
        RelayedRequest request = new RelayedRequest(relay, tap, apiKey, apiVersion, correlationId);
        FrameSink sink;
        if (apiKey == ApiKeys.PRODUCE.id) {
            sink = request.new ProduceSink(frameBytes);
        } else {
            relay.expectFromBroker(request);
            sink = relay.forwardFrame();
        }
        return tap == null ? sink : tap.before(sink);
    }

    @Override
    public int correlationId() {
        return correlationId;
    }

    @Override
    public FrameSink startResponse(int frameBytes) {
        rewriter = relay.rewriter(apiKey(), apiVersion);
        FieldReader reader = tap == null ? null : tap.startResponse();
        if (rewriter != null && reader != null) {
            rewriter.follow(reader);
        }
        return this;
    }

    @Override
    public void accept(ByteBuf bytes, boolean last) {
        if (tap != null) {
            tap.response(bytes, last);
            tap = last ? null : tap;
        }
        if (rewriter == null) {
            relay.deliver(this, bytes);
        } else {
            rewriter.rewrite(bytes, new Delivery());
        }
        if (last) {
            // Drop the rewriter to free its memory. The broker connection refers to this request until the next
            // response, which may take days.
            rewriter = null;
            relay.complete(this);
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
        // No error response is needed. The client notices the failure when its own connection is closed.
        releaseTap();
    }

    private void releaseTap() {
        if (tap != null) {
            tap.release();
            tap = null;
        }
    }

    /**
     * Delivers rewritten bytes. This is a class rather than a lambda, because code from the JVM's C1 compiler needs a
     * native call to allocate a capturing lambda.
     */
    private final class Delivery implements Consumer<ByteBuf> {

        @Override
        public void accept(ByteBuf rewritten) {
            relay.deliver(RelayedRequest.this, rewritten);
        }
    }

    /** Forwards a Produce request, and expects a response unless its acks field is 0. */
    private final class ProduceSink implements FrameSink {

        private final FrameSink broker = relay.forwardFrame();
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
            if (last && acks.acks() == 0) {
                releaseTap();
            }
        }

        private void readAcks(ByteBuf bytes, boolean last) {
            known = acks.advance(bytes);
            if (known && acks.acks() != 0) {
                relay.expectFromBroker(RelayedRequest.this);
            } else if (!known && last) {
                throw new MalformedFrameException("a Produce request ends before its acks field");
            }
        }
    }
}
