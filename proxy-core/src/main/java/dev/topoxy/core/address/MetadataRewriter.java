package dev.topoxy.core.address;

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
 * Replaces the broker addresses in a Metadata response with addresses of the proxy. Only the front of the response is
 * rewritten, which means the fields up to and including the list of brokers and the cluster id. The topics and
 * partitions that follow are forwarded without copying.
 *
 * <p>A response arrives in chunks. If the first chunk contains the whole front, the front is parsed in that chunk.
 * Otherwise, its bytes are collected in a buffer first.
 */
final class MetadataRewriter extends FrameRewriter {

    /** Maximum size of the front. Enough for about ten thousand brokers with host names of the maximum length. */
    static final int MAX_FRONT_BYTES = 4 << 20;

    private static final short FLEXIBLE = 9;

    private static final MessageLayout[] FRONTS = new MessageLayout[FLEXIBLE + 1];

    static {
        for (short version = 0; version < FRONTS.length; version++) {
            FRONTS[version] = front(version);
        }
    }

    private final short version;
    private final AddressMap map;
    private final ByteBufAllocator allocator;
    private final LayoutWalker walker;

    private boolean begun;
    private boolean frontDone;
    private long bytesLeft;
    private @Nullable ByteBuf aggregated;

    MetadataRewriter(short version, AddressMap map, ByteBufAllocator allocator) {
        this.version = version;
        this.map = map;
        this.allocator = allocator;
        this.walker = new LayoutWalker(FRONTS[Math.min(version, FLEXIBLE)]);
    }

    private static MessageLayout front(short version) {
        if (version >= FLEXIBLE) {
            return MessageLayout.of(front -> front.tags()
                    .skip(4)
                    .compactArray(
                            broker -> broker.skip(4).compact().skip(4).compact().tags())
                    .compact());
        }
        return MessageLayout.of(front -> {
            if (version >= 3) {
                front.skip(4);
            }
            front.classicArray(broker -> {
                broker.skip(4).classicString().skip(4);
                if (version >= 1) {
                    broker.classicString();
                }
            });
            if (version >= 2) {
                front.classicString();
            }
        });
    }

    @Override
    public void rewrite(ByteBuf chunk, Consumer<ByteBuf> out) {
        ByteBuf front;
        try {
            front = process(chunk);
        } catch (RuntimeException | Error e) {
            chunk.release();
            throw e;
        }
        if (front != null) {
            out.accept(front);
        }
        if (chunk.isReadable()) {
            out.accept(chunk);
        } else {
            chunk.release();
        }
    }

    @Override
    public void abandon() {
        if (aggregated != null) {
            aggregated.release();
            aggregated = null;
        }
    }

    /** Removes the front's bytes from the chunk. Returns the rewritten front when it is complete, otherwise null. */
    private @Nullable ByteBuf process(ByteBuf chunk) {
        int from = chunk.readerIndex();
        int walkFrom = from;
        if (!begun) {
            begun = true;
            bytesLeft = totalBytes(chunk);
            walkFrom = from + FrameDecoder.RESPONSE_HEADER_BYTES;
        }
        checkWithin(chunk, bytesLeft);
        long frameEnd = from + bytesLeft;
        bytesLeft -= chunk.readableBytes();
        if (frontDone) {
            return null;
        }
        frontDone = walker.walk(chunk, walkFrom, chunk.writerIndex(), frameEnd) == LayoutWalker.Stop.DONE;
        if (!frontDone && bytesLeft == 0) {
            throw new MalformedFrameException("the response ends within its brokers");
        }
        int frontBytes = walker.position() - from;
        int before = aggregated == null ? 0 : aggregated.readableBytes();
        if (frontBytes > MAX_FRONT_BYTES - before) {
            throw new MalformedFrameException("more than " + MAX_FRONT_BYTES + " bytes of brokers");
        }
        if (frontDone && aggregated == null) {
            return newFront(chunk.readSlice(frontBytes));
        }
        if (aggregated == null) {
            aggregated = allocator.buffer(chunk.readableBytes());
        }
        aggregated.writeBytes(chunk, frontBytes);
        if (!frontDone) {
            return null;
        }
        ByteBuf front = newFront(aggregated);
        abandon();
        return front;
    }

    private ByteBuf newFront(ByteBuf front) {
        int oldBytes = front.readableBytes();
        int size = front.getInt(front.readerIndex());
        ByteBuf out = allocator.buffer(oldBytes + 64);
        try {
            int start = front.readerIndex();
            front.skipBytes(FrameDecoder.RESPONSE_HEADER_BYTES);
            if (version >= FLEXIBLE) {
                Varints.skipTaggedFields(front);
            }
            if (version >= 3) {
                front.skipBytes(Integer.BYTES);
            }
            out.writeBytes(front, start, front.readerIndex() - start);
            BrokerListFormat format = brokerFormat();
            ByteBuf ahead = front.duplicate();
            int[] nodeIds = format.readNodeIds(ahead);
            // Read ahead to the cluster id. It follows the brokers in the response, but must be checked before their
            // addresses are learned.
            if (version >= 2) {
                format.readString(ahead)
                        .filter(id -> !id.isEmpty())
                        .ifPresent(id -> map.learnClusterId(id, () -> format.readAddresses(front.duplicate())));
            }
            map.learnRunningNodes(nodeIds);
            format.rewrite(front, out, map);
            out.writeBytes(front, front.readerIndex(), front.readableBytes());
            out.setInt(0, size + out.readableBytes() - oldBytes);
            return out;
        } catch (RuntimeException | Error e) {
            out.release();
            throw e;
        }
    }

    private BrokerListFormat brokerFormat() {
        if (version >= FLEXIBLE) {
            return BrokerListFormat.COMPACT;
        }
        return version == 0 ? BrokerListFormat.CLASSIC_WITHOUT_RACK : BrokerListFormat.CLASSIC;
    }
}
