package dev.topoxy.monitor.recording;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Something that happened between a client and the proxy. Frames are those that the client sent and received, without
 * their size prefix. Records are overwritten with zeros, so batches keep their headers and sizes, and transaction markers
 * stay. A login has the user's name and no password. Pushed metrics are not compressed.
 */
public sealed interface WireEvent {

    /** The broker of a connection to the bootstrap address. */
    int BOOTSTRAP = -1;

    long at();

    /** Returns the number of the connection, which is unique in its recording. */
    int connection();

    /**
     * A client has connected.
     *
     * @param instance number of the application's process, from 0; it stays the same when the process restarts
     * @param broker node id, or {@link #BOOTSTRAP}
     * @param clientPort port of the client, whose host is 127.0.0.1
     * @param user who logs in with SASL PLAIN, perhaps in vain; empty on a plaintext listener
     */
    record Opened(long at, int connection, int instance, int broker, int clientPort, Optional<String> user)
            implements WireEvent {}

    /** The connection has ended. Requests without a response by now get none. */
    record Closed(long at, int connection, boolean byClient) implements WireEvent {}

    /** A request, or the response to one. */
    sealed interface Frame extends WireEvent {

        ApiKeys api();

        short version();

        /** Returns the header and the body, in a buffer that belongs to the caller. Its content must not change. */
        ByteBuffer bytes();

        int correlationId();

        /** Parses the body. */
        ApiMessage body();
    }

    record Request(long at, int connection, ApiKeys api, short version, ByteBuffer bytes) implements Frame {

        @Override
        public ByteBuffer bytes() {
            return bytes.duplicate();
        }

        @Override
        public int correlationId() {
            return bytes.getInt(2 * Short.BYTES);
        }

        public RequestHeader header() {
            return RequestHeader.parse(bytes());
        }

        /** Returns a copy with the same header and another body. */
        public Request withBody(ApiMessage body) {
            ByteBuffer buffer = bytes();
            RequestHeader.parse(buffer);
            return new Request(at, connection, api, version, join(buffer.flip(), body, version));
        }

        @Override
        public ApiMessage body() {
            ByteBuffer buffer = bytes();
            RequestHeader.parse(buffer);
            ApiMessage body = api.messageType.newRequest();
            body.read(new ByteBufferAccessor(buffer), version);
            return body;
        }
    }

    record Response(long at, int connection, ApiKeys api, short version, ByteBuffer bytes) implements Frame {

        @Override
        public ByteBuffer bytes() {
            return bytes.duplicate();
        }

        @Override
        public int correlationId() {
            return bytes.getInt(0);
        }

        /** Returns a copy with the same header and another body. */
        public Response withBody(ApiMessage body) {
            ByteBuffer buffer = bytes();
            new ResponseHeaderData().read(new ByteBufferAccessor(buffer), api.responseHeaderVersion(version));
            return new Response(at, connection, api, version, join(buffer.flip(), body, version));
        }

        @Override
        public ApiMessage body() {
            ByteBufferAccessor buffer = new ByteBufferAccessor(bytes());
            new ResponseHeaderData().read(buffer, api.responseHeaderVersion(version));
            ApiMessage body = api.messageType.newResponse();
            body.read(buffer, version);
            return body;
        }
    }

    private static ByteBuffer join(ByteBuffer header, ApiMessage body, short version) {
        ByteBuffer encoded = MessageUtil.toByteBufferAccessor(body, version).buffer();
        return ByteBuffer.allocate(header.remaining() + encoded.remaining())
                .put(header)
                .put(encoded)
                .flip();
    }
}
