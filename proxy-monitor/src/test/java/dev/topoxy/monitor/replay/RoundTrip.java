package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.WireEvent.Frame;
import dev.topoxy.monitor.recording.WireEvent.Request;
import dev.topoxy.monitor.recording.WireEvent.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/** A recorded request and its response. All replays of a recording share it. */
final class RoundTrip {

    private final Request request;
    private final @Nullable Response response;
    private final ByteBuf requestFrame;
    private final ByteBuf responseFrame;
    private @Nullable Set<Errors> errors;

    RoundTrip(Request request, @Nullable Response response) {
        this.request = request;
        this.response = response;
        requestFrame = withSize(request);
        responseFrame = response == null ? Unpooled.EMPTY_BUFFER : withSize(response);
    }

    /** Returns an exchange that a client would have had at the time of another one. */
    static RoundTrip like(RoundTrip model, ApiMessage request, @Nullable ApiMessage response) {
        Request sent = model.request;
        ByteBuffer requestBytes = RequestUtils.serialize(
                sent.header().data(), sent.api().requestHeaderVersion(sent.version()), request, sent.version());
        return new RoundTrip(
                new Request(sent.at(), sent.connection(), sent.api(), sent.version(), requestBytes),
                response == null ? null : responseTo(sent, response));
    }

    private static Response responseTo(Request sent, ApiMessage body) {
        ByteBuffer bytes = RequestUtils.serialize(
                new ResponseHeaderData().setCorrelationId(sent.correlationId()),
                sent.api().responseHeaderVersion(sent.version()),
                body,
                sent.version());
        return new Response(sent.at(), sent.connection(), sent.api(), sent.version(), bytes);
    }

    /** Wrapped arrays need no release, and Netty does not track them for leaks, which would take most of the time. */
    private static ByteBuf withSize(Frame frame) {
        ByteBuffer bytes = frame.bytes();
        return Unpooled.wrappedBuffer(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array());
    }

    ApiKeys api() {
        return request.api();
    }

    Request request() {
        return request;
    }

    /** Returns the response, or empty if the client never got one. */
    Optional<Response> response() {
        return Optional.ofNullable(response);
    }

    /** Returns whether this is one of the exchanges with which each connection begins. */
    boolean opensConnection() {
        return api() == ApiKeys.API_VERSIONS || api() == ApiKeys.SASL_HANDSHAKE || api() == ApiKeys.SASL_AUTHENTICATE;
    }

    /** Returns the request as it crosses the wire. Its indexes must not change. */
    ByteBuf requestFrame() {
        return requestFrame;
    }

    /** Returns the response as it crosses the wire. Its indexes must not change. */
    ByteBuf responseFrame() {
        return responseFrame;
    }

    /** Returns the errors in the response. */
    Set<Errors> errors() {
        if (errors == null) {
            errors = response == null ? Set.of() : errorsIn(response);
        }
        return errors;
    }

    private static Set<Errors> errorsIn(Response response) {
        ByteBufferAccessor bytes = new ByteBufferAccessor(response.bytes());
        new ResponseHeaderData().read(bytes, response.api().responseHeaderVersion(response.version()));
        return AbstractResponse.parseResponse(response.api(), bytes, response.version()).errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .collect(Collectors.toUnmodifiableSet());
    }
}
