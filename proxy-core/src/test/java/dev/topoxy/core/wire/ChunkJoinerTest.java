package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChunkJoinerTest {

    private final Recorder next = new Recorder();

    @Test
    void whole_and_large_frames_need_no_joiner() {
        NettyThread.run(() -> {
            assertThat(ChunkJoiner.before(next, chunk(114), 10, 100)).isSameAs(next);
            assertThat(sinkFor(SpareBuffers.BYTES + 1, next)).isSameAs(next);
        });
    }

    @Test
    void any_chunks_of_a_small_frame_arrive_as_one() {
        NettyThread.run(() -> {
            for (int seed = 0; seed < 200; seed++) {
                Random random = new Random(seed);
                byte[] frame = new byte[seed == 0 ? SpareBuffers.BYTES : 13 + random.nextInt(SpareBuffers.BYTES - 13)];
                random.nextBytes(frame);
                Recorder recorder = new Recorder();
                FrameSink joiner = sinkFor(frame.length, recorder);
                for (int from = 0; from < frame.length; ) {
                    int size = Math.min(frame.length - from, 1 + random.nextInt(1 << random.nextInt(16)));
                    joiner.accept(Unpooled.wrappedBuffer(frame, from, size), from + size == frame.length);
                    from += size;
                }
                assertThat(recorder.chunks).as("seed %d", seed).containsExactly(frame);
                assertThat(recorder.ended).isTrue();
            }
        });
    }

    @Test
    void stalled_senders_hold_no_more_than_the_spare_buffers() {
        NettyThread.run(() -> {
            List<FrameSink> stalled = new ArrayList<>();
            for (int i = 0; i < SpareBuffers.PER_THREAD + 3; i++) {
                stalled.add(sinkFor(100, next));
                stalled.get(i).accept(chunk(20), false);
            }
            assertThat(next.chunks).hasSize(3);

            stalled.forEach(FrameSink::abandon);

            assertThat(next.abandoned).isEqualTo(stalled.size());
            assertThat(SpareBuffers.borrow()).isNotNull().satisfies(ByteBuf::release);
        });
    }

    /** Returns the sink for a frame of which only the header has arrived. */
    private static FrameSink sinkFor(int totalBytes, FrameSink sink) {
        return ChunkJoiner.before(sink, chunk(12), 0, totalBytes - Integer.BYTES);
    }

    private static ByteBuf chunk(int bytes) {
        return Unpooled.wrappedBuffer(new byte[bytes]);
    }

    private static final class Recorder implements FrameSink {
        final List<byte[]> chunks = new ArrayList<>();
        boolean ended;
        int abandoned;

        @Override
        public void accept(ByteBuf bytes, boolean last) {
            chunks.add(ByteBufUtil.getBytes(bytes));
            bytes.release();
            ended = last;
        }

        @Override
        public void abandon() {
            abandoned++;
        }
    }
}
