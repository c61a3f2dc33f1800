package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.testkit.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameDecoderTest {

    private static final byte[] THREE_FRAMES = Frames.concat(
            Frames.opaqueRequest(1, 2, 3, 0), Frames.opaqueRequest(4, 5, 6, 1), Frames.opaqueRequest(7, 8, 9, 30));

    /** Records frames and runs an action on each chunk. */
    private static final class Recorder implements FrameRouter, FrameSink {
        final List<byte[]> frames = new ArrayList<>();
        final List<ByteBuf> instances = new ArrayList<>();
        final ByteArrayOutputStream current = new ByteArrayOutputStream();
        int started;
        int abandoned;
        Runnable onStart = () -> {};
        Runnable onAccept = () -> {};

        @Override
        public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
            started++;
            onStart.run();
            return this;
        }

        @Override
        public void accept(ByteBuf bytes, boolean last) {
            try {
                assertThat(bytes.isReadable()).isTrue();
                instances.add(bytes);
                current.writeBytes(ByteBufUtil.getBytes(bytes));
                if (last) {
                    frames.add(current.toByteArray());
                    current.reset();
                }
                onAccept.run();
            } finally {
                bytes.release();
            }
        }

        @Override
        public void abandon() {
            abandoned++;
        }
    }

    private final Recorder recorder = new Recorder();
    private final FrameDecoder decoder = FrameDecoder.forRequests(1000, recorder);
    private final EmbeddedChannel channel = new EmbeddedChannel(decoder);

    private static ByteBuf direct(byte[] bytes, int from, int to) {
        return Unpooled.directBuffer(Math.max(1, to - from)).writeBytes(bytes, from, to - from);
    }

    private void assertThreeFrames() {
        assertThat(Frames.concat(recorder.frames.toArray(byte[][]::new))).isEqualTo(THREE_FRAMES);
        assertThat(recorder.frames).hasSize(3);
        assertThat(decoder.withinFrame()).isFalse();
    }

    @Test
    void requests_split_at_any_two_positions_are_decoded() {
        for (int first = 0; first <= THREE_FRAMES.length; first++) {
            for (int second = first; second <= THREE_FRAMES.length; second++) {
                Recorder result = new Recorder();
                EmbeddedChannel input = new EmbeddedChannel(FrameDecoder.forRequests(1000, result));
                input.writeInbound(
                        direct(THREE_FRAMES, 0, first),
                        direct(THREE_FRAMES, first, second),
                        direct(THREE_FRAMES, second, THREE_FRAMES.length));
                assertThat(result.frames).hasSize(3);
                assertThat(Frames.concat(result.frames.toArray(byte[][]::new))).isEqualTo(THREE_FRAMES);
                input.finishAndReleaseAll();
            }
        }
    }

    @Test
    void responses_split_at_any_position_are_decoded() {
        byte[] two = Frames.concat(Frames.opaqueResponse(1, 0), Frames.opaqueResponse(2, 20));
        for (int splitAt = 0; splitAt <= two.length; splitAt++) {
            Recorder result = new Recorder();
            EmbeddedChannel input = new EmbeddedChannel(FrameDecoder.forResponses(result));
            input.writeInbound(direct(two, 0, splitAt), direct(two, splitAt, two.length));
            assertThat(result.frames).hasSize(2);
            input.finishAndReleaseAll();
        }
    }

    @Test
    void several_frames_in_one_buffer_are_decoded() {
        channel.writeInbound(direct(THREE_FRAMES, 0, THREE_FRAMES.length));
        assertThreeFrames();
    }

    @Test
    void frames_that_arrive_byte_by_byte_are_decoded() {
        for (int i = 0; i < THREE_FRAMES.length; i++) {
            channel.writeInbound(direct(THREE_FRAMES, i, i + 1));
        }
        assertThreeFrames();
    }

    @Test
    void a_read_buffer_within_one_frame_is_passed_on_without_a_copy() {
        byte[] frame = Frames.opaqueRequest(1, 2, 3, 600);
        ByteBuf first = direct(frame, 0, 300);
        ByteBuf second = direct(frame, 300, frame.length);
        channel.writeInbound(first, second);
        assertThat(recorder.instances).hasSize(2);
        assertThat(recorder.instances.get(0)).isSameAs(first);
        assertThat(recorder.instances.get(1)).isSameAs(second);
        assertThat(first.refCnt()).isZero();
    }

    @Test
    void a_pause_takes_effect_at_the_end_of_the_current_frame() {
        int firstFrame = 12;
        for (int splitAt = 1; splitAt < THREE_FRAMES.length; splitAt++) {
            Recorder result = new Recorder();
            FrameDecoder paused = FrameDecoder.forRequests(1000, result);
            EmbeddedChannel input = new EmbeddedChannel(paused);
            input.writeInbound(direct(THREE_FRAMES, 0, splitAt));
            int startedBefore = result.started;
            paused.pause();
            input.writeInbound(direct(THREE_FRAMES, splitAt, THREE_FRAMES.length));
            assertThat(result.started).as("split at %d", splitAt).isEqualTo(startedBefore);
            assertThat(result.frames).hasSize(startedBefore);
            assertThat(splitAt >= firstFrame).isEqualTo(startedBefore > 0);
            paused.resume();
            assertThat(result.frames).hasSize(3);
            assertThat(Frames.concat(result.frames.toArray(byte[][]::new))).isEqualTo(THREE_FRAMES);
            input.finishAndReleaseAll();
        }
    }

    @Test
    void a_sink_can_resume_the_decoder_without_recursion() {
        recorder.onStart = decoder::pause;
        recorder.onAccept = decoder::resume;
        channel.writeInbound(direct(THREE_FRAMES, 0, THREE_FRAMES.length));
        assertThreeFrames();
    }

    @Test
    void a_sink_can_pause_the_decoder_before_the_next_frame_in_the_same_buffer() {
        recorder.onAccept = decoder::pause;
        channel.writeInbound(direct(THREE_FRAMES, 0, THREE_FRAMES.length));
        for (int frames = 1; frames <= 3; frames++) {
            assertThat(recorder.frames).hasSize(frames);
            decoder.resume();
        }
        assertThreeFrames();
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 4, 7})
    void a_size_that_is_too_small_for_a_header_is_rejected(int size) {
        byte[] frame = Frames.opaqueRequest(1, 2, 3, 0);
        ByteBuffer.wrap(frame).putInt(size);
        assertThatThrownBy(() -> channel.writeInbound(direct(frame, 0, frame.length)))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessage("frame size " + size + " is too small for a header of 8 bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {1001, Integer.MAX_VALUE})
    void a_size_above_the_limit_is_rejected_before_the_rest_of_the_header_arrives(int size) {
        byte[] frame = Frames.opaqueRequest(1, 2, 3, 0);
        ByteBuffer.wrap(frame).putInt(size);
        channel.writeInbound(direct(frame, 0, 3));
        assertThatThrownBy(() -> channel.writeInbound(direct(frame, 3, 5)))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessage("frame size " + size + " exceeds socket.request.max.bytes of 1000");
        channel.finishAndReleaseAll();
    }

    @Test
    void the_limit_can_be_the_largest_int() {
        EmbeddedChannel unlimited = new EmbeddedChannel(FrameDecoder.forRequests(Integer.MAX_VALUE, recorder));
        byte[] frame = Frames.opaqueRequest(1, 2, 3, 0);
        ByteBuffer.wrap(frame).putInt(Integer.MAX_VALUE);
        assertThatThrownBy(() -> unlimited.writeInbound(direct(frame, 0, frame.length)))
                .isInstanceOf(MalformedFrameException.class);
        ByteBuffer.wrap(frame).putInt(Integer.MAX_VALUE - 4);
        EmbeddedChannel another = new EmbeddedChannel(FrameDecoder.forRequests(Integer.MAX_VALUE, recorder));
        another.writeInbound(direct(frame, 0, frame.length));
        assertThat(recorder.started).isEqualTo(1);
        another.finishAndReleaseAll();
    }

    @Test
    void closing_the_channel_releases_all_buffers_and_abandons_the_current_frame() {
        byte[] frame = Frames.opaqueRequest(1, 2, 3, 10);
        for (int splitAt = 1; splitAt <= frame.length; splitAt++) {
            Recorder result = new Recorder();
            EmbeddedChannel input = new EmbeddedChannel(FrameDecoder.forRequests(1000, result));
            input.writeInbound(direct(frame, 0, splitAt));
            input.close();
            assertThat(result.abandoned)
                    .as("split at %d", splitAt)
                    .isEqualTo(splitAt >= 12 && splitAt < frame.length ? 1 : 0);
        }
    }

    @Test
    void closing_a_paused_channel_releases_pending_buffers() {
        decoder.pause();
        ByteBuf pending = direct(THREE_FRAMES, 0, THREE_FRAMES.length);
        channel.writeInbound(pending);
        channel.close();
        assertThat(pending.refCnt()).isZero();
        assertThat(recorder.started).isZero();
    }

    @Test
    void a_sink_that_closes_the_channel_receives_no_more_frames() {
        recorder.onAccept = channel::close;
        ByteBuf all = direct(THREE_FRAMES, 0, THREE_FRAMES.length);
        channel.writeInbound(all);
        assertThat(all.refCnt()).isZero();
        assertThat(recorder.frames).hasSize(1);
    }

    @Test
    void an_exception_in_a_sink_releases_all_buffers() {
        for (int splitAt = 1; splitAt <= THREE_FRAMES.length; splitAt++) {
            Recorder result = new Recorder();
            result.onAccept = () -> {
                throw new IllegalStateException("failed");
            };
            EmbeddedChannel input = new EmbeddedChannel(FrameDecoder.forRequests(1000, result));
            ByteBuf first = direct(THREE_FRAMES, 0, splitAt);
            ByteBuf second = direct(THREE_FRAMES, splitAt, THREE_FRAMES.length);
            assertThatThrownBy(() -> {
                        input.writeInbound(first);
                        input.writeInbound(second);
                    })
                    .hasMessage("failed");
            input.close();
            assertThat(first.refCnt()).as("split at %d", splitAt).isZero();
            assertThat(result.abandoned).isEqualTo(1);
            if (splitAt >= 12) {
                second.release();
            }
            assertThat(second.refCnt()).as("split at %d", splitAt).isZero();
        }
    }

    @Test
    void an_error_in_a_sink_releases_all_buffers() {
        recorder.onAccept = () -> {
            throw new OutOfMemoryError("simulated");
        };
        ByteBuf all = direct(THREE_FRAMES, 0, THREE_FRAMES.length);
        assertThatThrownBy(() -> channel.writeInbound(all)).isInstanceOf(OutOfMemoryError.class);
        channel.close();
        assertThat(all.refCnt()).isZero();
        assertThat(recorder.abandoned).isEqualTo(1);
    }

    @Test
    void an_exception_in_the_router_releases_all_buffers() {
        recorder.onStart = () -> {
            throw new MalformedFrameException("rejected");
        };
        ByteBuf all = direct(THREE_FRAMES, 0, THREE_FRAMES.length);
        assertThatThrownBy(() -> channel.writeInbound(all)).hasMessage("rejected");
        assertThat(all.refCnt()).isZero();
        channel.close();
    }

    @Test
    void an_error_after_resuming_is_reported_to_the_pipeline() {
        decoder.pause();
        channel.writeInbound(Unpooled.copyInt(-1, 0, 0));
        decoder.resume();
        assertThatThrownBy(channel::checkException).isInstanceOf(MalformedFrameException.class);
    }
}
