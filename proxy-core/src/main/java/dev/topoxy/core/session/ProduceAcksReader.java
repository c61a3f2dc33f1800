package dev.topoxy.core.session;

import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.LayoutWalker;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.MessageLayout;
import io.netty.buffer.ByteBuf;

/**
 * Reads the acks field of a Produce request while the first bytes of its frame stream by. If {@code acks=0}, the broker
 * sends no response. The frame may be split into chunks at any byte. Sources: RequestHeader.json and
 * ProduceRequest.json.
 */
final class ProduceAcksReader {

    private static final int FLEXIBLE_SINCE = 9;
    private static final int TRANSACTIONAL_ID_SINCE = 3;

    private static final MessageLayout WITHOUT_TRANSACTIONS =
            MessageLayout.of(request -> header(request).int16());
    private static final MessageLayout CLASSIC =
            MessageLayout.of(request -> header(request).classicString().int16());
    private static final MessageLayout FLEXIBLE =
            MessageLayout.of(request -> header(request).tags().compact().int16());

    private final LayoutWalker walker;
    private long bytesLeft;

    /**
     * @param frameBytes value of the size field
     */
    ProduceAcksReader(short version, int frameBytes) {
        walker = new LayoutWalker(
                version >= FLEXIBLE_SINCE
                        ? FLEXIBLE
                        : version >= TRANSACTIONAL_ID_SINCE ? CLASSIC : WITHOUT_TRANSACTIONS);
        bytesLeft = (long) Integer.BYTES + frameBytes;
    }

    private static MessageLayout.Builder header(MessageLayout.Builder request) {
        return request.skip(FrameDecoder.REQUEST_HEADER_BYTES).classicString(); // ClientId
    }

    /**
     * Reads the frame's next bytes without consuming them. Returns true as soon as {@link #acks()} is known.
     *
     * @throws MalformedFrameException if a length exceeds the frame
     */
    boolean advance(ByteBuf bytes) {
        int from = bytes.readerIndex();
        LayoutWalker.Stop stop;
        try {
            stop = walker.walk(bytes, from, bytes.writerIndex(), from + bytesLeft);
        } catch (MalformedFrameException e) {
            throw new MalformedFrameException("invalid Produce request: " + e.getMessage(), e);
        }
        bytesLeft -= bytes.readableBytes();
        return stop == LayoutWalker.Stop.MARKED;
    }

    short acks() {
        return walker.int16();
    }
}
