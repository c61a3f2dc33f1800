package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** Converts the message classes of kafka-clients to and from Netty buffers. */
public final class Messages {

    private static final int FIRST_FLEXIBLE_REQUEST_HEADER = 2;

    private Messages() {}

    /** Reads {@code ByteBuffer} fields as copies, because the message may outlive the buffer. */
    private static final class CopyingReader extends ByteBufferAccessor {
        CopyingReader(ByteBuffer bytes) {
            super(bytes);
        }

        @Override
        public ByteBuffer readByteBuffer(int length) {
            return ByteBuffer.wrap(readArray(length));
        }
    }

    /**
     * Decodes a message and advances the reader index past it. The buffer still belongs to the caller.
     *
     * @throws MalformedFrameException if the bytes are not a valid message
     */
    public static <M extends Message> M read(M message, ByteBuf from, short version) {
        ByteBuffer bytes = from.nioBuffer();
        try {
            message.read(new CopyingReader(bytes), version);
        } catch (RuntimeException e) {
            throw new MalformedFrameException(
                    "invalid " + message.getClass().getSimpleName() + " v" + version + ": " + e.getMessage(), e);
        }
        from.skipBytes(bytes.position());
        return message;
    }

    /**
     * Decodes a request header and advances the reader index past it. Skips tagged fields without allocating anything,
     * because a client can send any number of them, although Kafka defines none for the request header.
     *
     * @throws MalformedFrameException if the header is invalid
     */
    public static RequestHeaderData readRequestHeader(ApiKeys api, ByteBuf from) {
        try {
            short apiKey = from.readShort();
            short version = from.readShort();
            RequestHeaderData header = new RequestHeaderData()
                    .setRequestApiKey(apiKey)
                    .setRequestApiVersion(version)
                    .setCorrelationId(from.readInt());
            short length = from.readShort();
            if (length > from.readableBytes()) {
                // The buffer may be larger than the frame and contain data of other connections.
                throw new MalformedFrameException(api + " request has a client id that is longer than the request");
            }
            header.setClientId(
                    length < 0
                            ? null
                            : from.readCharSequence(length, StandardCharsets.UTF_8)
                                    .toString());
            if (api.requestHeaderVersion(version) >= FIRST_FLEXIBLE_REQUEST_HEADER) {
                Varints.skipTaggedFields(from);
            }
            return header;
        } catch (IndexOutOfBoundsException e) {
            throw new MalformedFrameException(api + " request ends within its header", e);
        }
    }

    /** Encodes a request frame, including the size field. The caller must release it. */
    public static ByteBuf requestFrame(ByteBufAllocator allocator, RequestHeaderData header, ApiMessage body) {
        ApiKeys api = ApiKeys.forId(header.requestApiKey());
        short version = header.requestApiVersion();
        return frame(allocator, header, api.requestHeaderVersion(version), body, version);
    }

    /** Decodes a response frame without its size field. The buffer still belongs to the caller. */
    public static ApiMessage readResponse(ApiKeys api, short version, ByteBuf from) {
        read(new ResponseHeaderData(), from, api.responseHeaderVersion(version));
        if (api == ApiKeys.API_VERSIONS && from.readableBytes() >= Short.BYTES) {
            return read(
                    api.messageType.newResponse(),
                    from,
                    apiVersionsBodyVersion(from.getShort(from.readerIndex()), version));
        }
        return read(api.messageType.newResponse(), from, version);
    }

    /**
     * Returns the version in which an ApiVersions response is encoded. A broker that does not support the requested
     * version responds with version 0, which every client can decode (KIP-35).
     */
    private static short apiVersionsBodyVersion(short errorCode, short version) {
        return errorCode == Errors.UNSUPPORTED_VERSION.code() ? 0 : version;
    }

    /** Encodes a response frame, including the size field. The caller must release it. */
    public static ByteBuf responseFrame(
            ByteBufAllocator allocator, ApiKeys api, short version, int correlationId, ApiMessage body) {
        if (body instanceof ApiVersionsResponseData apiVersions) {
            version = apiVersionsBodyVersion(apiVersions.errorCode(), version);
        }
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
        return frame(allocator, header, api.responseHeaderVersion(version), body, version);
    }

    private static ByteBuf frame(
            ByteBufAllocator allocator, Message header, short headerVersion, Message body, short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int size = header.size(cache, headerVersion) + body.size(cache, version);
        ByteBuf frame = allocator.directBuffer(Integer.BYTES + size, Integer.BYTES + size);
        try {
            frame.writeInt(size);
            ByteBufferAccessor writable = new ByteBufferAccessor(frame.nioBuffer(Integer.BYTES, size));
            header.write(writable, cache, headerVersion);
            body.write(writable, cache, version);
            frame.writerIndex(Integer.BYTES + size);
            return frame;
        } catch (RuntimeException e) {
            frame.release();
            throw e;
        }
    }
}
