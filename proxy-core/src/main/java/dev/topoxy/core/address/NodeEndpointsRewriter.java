package dev.topoxy.core.address;

import dev.topoxy.core.wire.FieldReader;
import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.LayoutWalker;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.MessageLayout;
import dev.topoxy.core.wire.Varints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces or removes the {@code NodeEndpoints} in Fetch, Produce, ShareFetch and ShareAcknowledge responses. This list
 * of broker addresses is at the end of the frame, after all records. Chunks are forwarded immediately and without
 * copying.
 *
 * <p>If the first chunk contains the whole frame, the addresses are replaced. Otherwise the frame's size has already
 * been forwarded when the endpoints arrive, so the frame's length must not change. The endpoints are then overwritten
 * in place by an unknown tagged field of the same length, filled with zeros ({@link NodeEndpointsMask}). Clients skip
 * this field and look up the leader in the metadata. Chunks must be writable.
 *
 * <p>If a frame has extra bytes after its last field, they are forwarded unchanged. No client reads such bytes.
 */
final class NodeEndpointsRewriter extends FrameRewriter {

    /** Position of the endpoints in a response. */
    enum Place {
        /**
         * In tagged field 0 of the response. The layout makes the parser stop (a mark) before the tag and before the
         * payload of each tagged field.
         */
        TAG,
        /**
         * In the last field before the tagged fields. The layout makes the parser stop before that field, and describes
         * nothing after it.
         */
        FIELD
    }

    private static final MessageLayout TAGS = MessageLayout.of(MessageLayout.Builder::markedTags);

    private final LayoutWalker walker;
    private final Place place;
    private final AddressMap map;
    private final ByteBufAllocator allocator;

    /**
     * The reader of the observers, which parses the response up to its tagged fields, so that this rewriter need not.
     * Null if there is no such reader, or once it has reached the tagged fields.
     */
    private @Nullable FieldReader sharedReader;

    private boolean begun;
    private boolean wholeFrame;
    private boolean walked;
    /** Whether the next mark is the payload of a tagged field (true) or its tag (false). */
    private boolean inTag;

    private boolean inEndpointsTag;
    private long bytesLeft;
    private @Nullable NodeEndpointsMask mask;
    private @Nullable Replacement replacement;

    /** Replacement for the chunk's bytes from index {@code from}, inclusive, to {@code to}, exclusive. */
    private record Replacement(int from, int to, ByteBuf bytes) {}

    NodeEndpointsRewriter(MessageLayout layout, Place place, AddressMap map, ByteBufAllocator allocator) {
        this.walker = new LayoutWalker(layout);
        this.place = place;
        this.map = map;
        this.allocator = allocator;
    }

    @Override
    public void follow(FieldReader reader) {
        if (place == Place.TAG && reader.endsAtTags()) {
            sharedReader = reader;
            walker.restart(TAGS);
        }
    }

    @Override
    public void rewrite(ByteBuf chunk, Consumer<ByteBuf> out) {
        try {
            process(chunk);
        } catch (RuntimeException | Error e) {
            chunk.release();
            if (replacement != null) {
                replacement.bytes.release();
            }
            throw e;
        }
        if (replacement == null) {
            out.accept(chunk);
        } else {
            forward(chunk, replacement, out);
        }
    }

    @Override
    public void abandon() {}

    private void process(ByteBuf chunk) {
        int from = chunk.readerIndex();
        int to = chunk.writerIndex();
        int walkFrom = from;
        if (!begun) {
            begun = true;
            bytesLeft = totalBytes(chunk);
            wholeFrame = to - from == bytesLeft;
            walkFrom = from + FrameDecoder.RESPONSE_HEADER_BYTES;
        }
        checkWithin(chunk, bytesLeft);
        if (mask != null) {
            mask.apply(chunk, from, to);
        }
        if (sharedReader != null && sharedReader.hasFinished()) {
            walkFrom = sharedReader.position();
            sharedReader = null;
        }
        if (!walked && sharedReader == null) {
            walk(chunk, walkFrom, to, from + bytesLeft);
        }
        bytesLeft -= to - from;
        if (bytesLeft == 0 && !walked) {
            throw new MalformedFrameException("the response ends within its fields");
        }
    }

    private void walk(ByteBuf chunk, int from, int to, long frameEnd) {
        LayoutWalker.Stop stop = walker.walk(chunk, from, to, frameEnd);
        while (stop == LayoutWalker.Stop.MARKED) {
            int at = walker.position();
            if (place == Place.FIELD) {
                handleEndpointsField(chunk, at, to, frameEnd);
            } else if (inTag) {
                inTag = false;
                handleTagPayload(chunk, at, to);
            } else {
                inTag = true;
                handleTagNumber(chunk, at);
            }
            stop = walker.walk(chunk, at, to, frameEnd);
        }
        walked = stop == LayoutWalker.Stop.DONE;
    }

    /**
     * Handles endpoints in a normal field. The first byte shows if the array has elements: 0 is null and 1 is empty.
     */
    private void handleEndpointsField(ByteBuf chunk, int at, int to, long frameEnd) {
        if ((chunk.getByte(at) & 0xff) <= 1) {
            return;
        }
        if (wholeFrame) {
            replacement = rewritten(chunk, at, at, to);
        } else {
            mask = NodeEndpointsMask.emptyArrayAndTag((int) (frameEnd - at));
            mask.apply(chunk, at, to);
        }
    }

    private void handleTagNumber(ByteBuf chunk, int at) {
        inEndpointsTag = chunk.getByte(at) == 0;
        if (inEndpointsTag && !wholeFrame) {
            chunk.setByte(at, NodeEndpointsMask.UNKNOWN_TAG);
        }
    }

    private void handleTagPayload(ByteBuf chunk, int at, int to) {
        if (!inEndpointsTag) {
            return;
        }
        int size = walker.tagSize();
        if (!wholeFrame) {
            mask = NodeEndpointsMask.payload(size);
            mask.apply(chunk, at, to);
            return;
        }
        if (replacement != null) {
            throw new MalformedFrameException("the tagged field of node endpoints occurs twice");
        }
        int end = at + size;
        Replacement payload = rewritten(chunk, at - Varints.sizeOf(size), at, end);
        if (payload.to != end) {
            payload.bytes.release();
            throw new MalformedFrameException(
                    "node endpoints of " + (payload.to - at) + " bytes in a tagged field of " + size + " bytes");
        }
        replacement = payload;
    }

    /**
     * Returns the replacement for the list at {@code at}. If {@code replaceFrom} is before the list, the replacement
     * starts with the size of the new list.
     */
    private Replacement rewritten(ByteBuf chunk, int replaceFrom, int at, int end) {
        ByteBuf list = chunk.slice(at, end - at);
        ByteBuf bytes = allocator.buffer(Math.max(64, list.readableBytes()));
        try {
            BrokerListFormat.COMPACT.rewrite(list, bytes, map);
            if (replaceFrom < at) {
                ByteBuf sized = allocator.buffer(bytes.readableBytes() + 5);
                Varints.write(sized, bytes.readableBytes());
                sized.writeBytes(bytes);
                bytes.release();
                bytes = sized;
            }
            return new Replacement(replaceFrom, at + list.readerIndex(), bytes);
        } catch (RuntimeException | Error e) {
            bytes.release();
            throw e;
        }
    }

    private static void forward(ByteBuf chunk, Replacement replacement, Consumer<ByteBuf> out) {
        int from = chunk.readerIndex();
        int growth = replacement.bytes.readableBytes() - (replacement.to - replacement.from);
        chunk.setInt(from, chunk.getInt(from) + growth);
        out.accept(chunk.retainedSlice(from, replacement.from - from));
        out.accept(replacement.bytes);
        if (replacement.to == chunk.writerIndex()) {
            chunk.release();
        } else {
            out.accept(chunk.readerIndex(replacement.to));
        }
    }
}
