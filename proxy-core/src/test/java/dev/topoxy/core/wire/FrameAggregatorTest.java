package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.testkit.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameAggregatorTest {

    private static final byte[] FRAME = Frames.opaqueRequest(1, 2, 3, 3000);

    private final List<byte[]> aggregated = new ArrayList<>();

    private FrameAggregator aggregator(UnpooledByteBufAllocator allocator, int bytes) {
        return new FrameAggregator(allocator, bytes, FrameAggregator.MemoryListener.NONE, frame -> {
            aggregated.add(ByteBufUtil.getBytes(frame));
            frame.release();
        });
    }

    private static ByteBuf chunk(int from, int to) {
        return Unpooled.copiedBuffer(FRAME, from, to - from);
    }

    @Test
    void a_frame_that_arrives_in_chunks_is_aggregated() {
        FrameAggregator aggregator = aggregator(UnpooledByteBufAllocator.DEFAULT, 1 << 24);
        aggregator.accept(chunk(0, 12), false);
        aggregator.accept(chunk(12, 2000), false);
        aggregator.accept(chunk(2000, FRAME.length), true);
        assertThat(aggregated).containsExactly(FRAME);
    }

    @Test
    void a_frame_that_arrives_in_one_chunk_is_not_copied() {
        ByteBuf whole = chunk(0, FRAME.length);
        new FrameAggregator(
                        UnpooledByteBufAllocator.DEFAULT, FRAME.length, FrameAggregator.MemoryListener.NONE, frame -> {
                            assertThat(frame).isSameAs(whole);
                            frame.release();
                        })
                .accept(whole, true);
        assertThat(whole.refCnt()).isZero();
    }

    @Test
    void a_larger_frame_is_truncated() {
        for (int cutAt = 1; cutAt < 200; cutAt++) {
            FrameAggregator aggregator = aggregator(UnpooledByteBufAllocator.DEFAULT, 100);
            aggregator.accept(chunk(0, cutAt), false);
            aggregator.accept(chunk(cutAt, FRAME.length), true);
        }
        aggregator(UnpooledByteBufAllocator.DEFAULT, 100).accept(chunk(0, FRAME.length), true);
        assertThat(aggregated).hasSize(200).allSatisfy(kept -> assertThat(kept).isEqualTo(Arrays.copyOf(FRAME, 100)));
    }

    @Test
    void memory_is_allocated_for_received_bytes_not_for_the_announced_size() {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
        FrameAggregator aggregator = aggregator(allocator, 16 << 20);
        aggregator.accept(chunk(0, 10), false);
        assertThat(allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory())
                .isLessThanOrEqualTo(1024);
        aggregator.abandon();
        aggregator.abandon();
        assertThat(allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory())
                .isZero();
    }
}
