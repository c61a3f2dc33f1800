package dev.topoxy.core.tap;

import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Copies a request and its response while the proxy relays them. When both are complete, this class decodes them for
 * each {@code MessageObserver}. The copies count against a heap share, which is a bounded part of the heap. If they do
 * not fit, the observers miss this request.
 */
final class MessageTap {
    /**
     * The combined size of a request and its response that may be exempt from the heap share, because the heap that is
     * reserved for every connection covers it. Heartbeats are smaller than this size.
     */
    static final int SMALL_BYTES = 2048;

    /** The heap to reserve per copied byte. A growing buffer has up to twice the capacity that it needs. */
    private static final int HEAP_PER_BYTE = 2;

    /** The capacity of the heap share is divided by this number to get the limit for one request and its response. */
    private static final int LARGEST_PART = 4;

    /** Gets the decoded request and response. */
    interface Receiver {
        void accept(RequestHeaderData header, ApiMessage request, ApiMessage response);
    }

    private final ApiKeys api;
    private final HeapShare memory;
    private final int freeBytes;
    private final Receiver receiver;

    /** The request, followed by the response. Null after the release. */
    private @Nullable ByteBuf copy = Unpooled.buffer(0);

    private int requestBytes;
    private long reserved;

    /**
     * @param freeBytes the combined size of request and response up to which the heap share is not charged
     */
    MessageTap(ApiKeys api, HeapShare memory, int freeBytes, Receiver receiver) {
        this.api = api;
        this.memory = memory;
        this.freeBytes = freeBytes;
        this.receiver = receiver;
    }

    void request(ByteBuf bytes) {
        requestBytes += bytes.readableBytes();
        append(bytes);
    }

    void response(ByteBuf bytes, boolean last) {
        append(bytes);
        ByteBuf both = copy;
        if (last && both != null && (reserved == 0 || tryReserve(DecodeBudget.cost(both)))) {
            ByteBuf sent = both.readSlice(requestBytes).skipBytes(Integer.BYTES);
            RequestHeaderData header = Messages.readRequestHeader(api, sent);
            short version = header.requestApiVersion();
            receiver.accept(
                    header,
                    Messages.read(api.messageType.newRequest(), sent, version),
                    Messages.readResponse(api, version, both.skipBytes(Integer.BYTES)));
        }
    }

    private void append(ByteBuf bytes) {
        ByteBuf both = copy;
        if (both == null) {
            return;
        }
        long total = (long) both.writerIndex() + bytes.readableBytes();
        if (total <= freeBytes || tryReserve(HEAP_PER_BYTE * total - reserved)) {
            both.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
        }
    }

    /** Reserves more memory. If too little is free, drops the copies and returns false. */
    private boolean tryReserve(long bytes) {
        if (reserved + bytes > memory.capacity() / LARGEST_PART || !memory.tryAcquireQuietly(bytes)) {
            memory.reject(bytes);
            release();
            return false;
        }
        reserved += bytes;
        return true;
    }

    void release() {
        copy = null;
        memory.release(reserved);
        reserved = 0;
    }
}
