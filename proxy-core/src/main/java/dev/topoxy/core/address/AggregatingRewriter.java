package dev.topoxy.core.address;

import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the broker addresses in a small response, such as that of DescribeCluster. This class collects the whole
 * frame and decodes the message. It then changes the addresses and encodes the message again. The response header is
 * not changed.
 */
class AggregatingRewriter<M extends ApiMessage> extends FrameRewriter {

    /**
     * Maximum size of a frame. The limit is low, because a decoded message takes many times the frame's size in heap.
     */
    static final int MAX_FRAME_BYTES = 512 << 10;

    private final int maxFrameBytes;
    private final short version;
    private final short headerVersion;
    private final M message;
    private final Consumer<M> change;
    private final ByteBufAllocator allocator;

    private long bytesLeft = -1;
    private @Nullable ByteBuf aggregated;

    /**
     * @param message an empty message to decode into
     * @param change function that replaces the addresses in the decoded message
     */
    AggregatingRewriter(short version, M message, Consumer<M> change, ByteBufAllocator allocator) {
        this(MAX_FRAME_BYTES, version, message, change, allocator);
    }

    AggregatingRewriter(int maxFrameBytes, short version, M message, Consumer<M> change, ByteBufAllocator allocator) {
        this.maxFrameBytes = maxFrameBytes;
        this.version = version;
        this.headerVersion = ApiKeys.forId(message.apiKey()).responseHeaderVersion(version);
        this.message = message;
        this.change = change;
        this.allocator = allocator;
    }

    @Override
    public void rewrite(ByteBuf chunk, Consumer<ByteBuf> out) {
        ByteBuf response;
        try {
            response = process(chunk);
        } finally {
            chunk.release();
        }
        if (response != null) {
            out.accept(response);
        }
    }

    @Override
    public void abandon() {
        if (aggregated != null) {
            aggregated.release();
            aggregated = null;
        }
    }

    private @Nullable ByteBuf process(ByteBuf chunk) {
        if (bytesLeft < 0) {
            bytesLeft = totalBytes(chunk);
            if (bytesLeft > maxFrameBytes) {
                throw new MalformedFrameException(message.getClass().getSimpleName() + " of " + bytesLeft
                        + " bytes; at most " + maxFrameBytes + " are allowed");
            }
        }
        checkWithin(chunk, bytesLeft);
        bytesLeft -= chunk.readableBytes();
        if (bytesLeft == 0 && aggregated == null) {
            return rewriteFrame(chunk);
        }
        if (aggregated == null) {
            aggregated = allocator.buffer(chunk.readableBytes());
        }
        aggregated.writeBytes(chunk);
        if (bytesLeft > 0) {
            return null;
        }
        ByteBuf response = rewriteFrame(aggregated);
        abandon();
        return response;
    }

    /** Encodes the message. This can fail, because kafka-clients decodes some values that it refuses to encode. */
    private ByteBuf encodeMessage() {
        try {
            return Unpooled.wrappedBuffer(
                    MessageUtil.toByteBufferAccessor(message, version).buffer());
        } catch (RuntimeException e) {
            throw new MalformedFrameException(
                    "a " + message.getClass().getSimpleName() + " v" + version + " that cannot be encoded: "
                            + e.getMessage(),
                    e);
        }
    }

    private ByteBuf rewriteFrame(ByteBuf frame) {
        int headerAt = frame.readerIndex() + Integer.BYTES;
        frame.skipBytes(Integer.BYTES);
        Messages.read(new ResponseHeaderData(), frame, headerVersion);
        int headerBytes = frame.readerIndex() - headerAt;
        ByteBuf body = rewriteBody(frame);
        try {
            int size = headerBytes + body.readableBytes() + frame.readableBytes();
            return allocator
                    .buffer(Integer.BYTES + size)
                    .writeInt(size)
                    .writeBytes(frame, headerAt, headerBytes)
                    .writeBytes(body)
                    .writeBytes(frame);
        } finally {
            body.release();
        }
    }

    /** Decodes the body in the frame and returns the rewritten body. The caller must release the returned buffer. */
    ByteBuf rewriteBody(ByteBuf frame) {
        Messages.read(message, frame, version);
        change.accept(message);
        return encodeMessage();
    }
}
