package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.testkit.SplitPositions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;

/**
 * Decodes random bytes in random chunks with random pauses, and compares the frames with those of the complete stream.
 */
class FrameDecoderFuzzTest {

    private static final int MAX_REQUEST_BYTES = 1 << 16;

    /** Records copies of all frames. */
    private static final class Recorder implements FrameRouter, FrameSink {
        final List<ByteBuffer> frames = new ArrayList<>();
        final ByteArrayOutputStream current = new ByteArrayOutputStream();
        int announced;

        @Override
        public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
            announced = frameBytes;
            return this;
        }

        @Override
        public void accept(ByteBuf bytes, boolean last) {
            byte[] copy = new byte[bytes.readableBytes()];
            bytes.readBytes(copy).release();
            current.writeBytes(copy);
            if (last) {
                assertThat(current.size()).isEqualTo(Integer.BYTES + announced);
                frames.add(ByteBuffer.wrap(current.toByteArray()));
                current.reset();
            }
        }
    }

    /** The expected frames of a stream. */
    private record Stream(List<ByteBuffer> frames, ByteBuffer incomplete, boolean malformed) {

        private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

        static Stream of(byte[] bytes, int headerBytes, int maxFrameBytes) {
            ByteBuffer all = ByteBuffer.wrap(bytes);
            List<ByteBuffer> frames = new ArrayList<>();
            int at = 0;
            // The first frame is only checked with its fifth byte.
            while (bytes.length - at >= (at == 0 ? Integer.BYTES + 1 : Integer.BYTES)) {
                int size = all.getInt(at);
                if (size < headerBytes - Integer.BYTES || size > maxFrameBytes) {
                    return new Stream(frames, EMPTY, true);
                }
                if (bytes.length - at < headerBytes) {
                    return new Stream(frames, EMPTY, false);
                }
                if (size > bytes.length - at - Integer.BYTES) {
                    return new Stream(frames, all.slice(at, bytes.length - at), false);
                }
                frames.add(all.slice(at, Integer.BYTES + size));
                at += Integer.BYTES + size;
            }
            return new Stream(frames, EMPTY, false);
        }
    }

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void frames_do_not_depend_on_how_their_bytes_are_split(FuzzedDataProvider data) {
        boolean requests = data.consumeBoolean();
        long pauses = data.consumeLong();
        int[] cuts = SplitPositions.cuts(data, 0, 1);
        byte[] bytes = data.consumeRemainingAsBytes();
        Recorder recorder = new Recorder();
        FrameDecoder decoder =
                requests ? FrameDecoder.forRequests(MAX_REQUEST_BYTES, recorder) : FrameDecoder.forResponses(recorder);
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
        EmbeddedChannel channel = new EmbeddedChannel(decoder);
        channel.config().setAllocator(allocator);

        boolean malformed = feed(channel, decoder, allocator, bytes, cuts, pauses);

        Stream expected = Stream.of(
                bytes,
                requests ? FrameDecoder.REQUEST_HEADER_BYTES : FrameDecoder.RESPONSE_HEADER_BYTES,
                requests ? MAX_REQUEST_BYTES : Integer.MAX_VALUE - Integer.BYTES);
        assertThat(malformed).isEqualTo(expected.malformed());
        assertThat(recorder.frames).isEqualTo(expected.frames());
        if (!malformed) {
            assertThat(ByteBuffer.wrap(recorder.current.toByteArray())).isEqualTo(expected.incomplete());
            assertThat(decoder.withinFrame()).isEqualTo(expected.incomplete().hasRemaining());
        }
        channel.close();
        assertThat(allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory())
                .isZero();
    }

    /** Feeds the decoder until it rejects the stream as malformed. Returns whether it did. */
    private static boolean feed(
            EmbeddedChannel channel,
            FrameDecoder decoder,
            UnpooledByteBufAllocator allocator,
            byte[] bytes,
            int[] cuts,
            long pauses) {
        try {
            int from = 0;
            for (int piece = 0; piece <= cuts.length; piece++) {
                int to = piece < cuts.length ? cuts[piece] : bytes.length;
                if ((pauses & (1L << piece)) != 0) {
                    decoder.pause();
                } else {
                    decoder.resume();
                    channel.checkException();
                }
                channel.writeInbound(
                        allocator.heapBuffer(Math.max(1, to - from)).writeBytes(bytes, from, to - from));
                from = to;
            }
            decoder.resume();
            channel.checkException();
            return false;
        } catch (MalformedFrameException e) {
            return true;
        }
    }
}
