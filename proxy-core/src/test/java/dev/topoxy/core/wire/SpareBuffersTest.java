package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpareBuffersTest {

    private final SpareBuffers allocator = SpareBuffers.ALLOCATOR;

    @Test
    void lends_a_released_buffer_again_without_its_content() {
        NettyThread.run(() -> {
            ByteBuf first = allocator.ioBuffer(100).writeInt(1);
            first.release();

            ByteBuf second = allocator.ioBuffer(2_000);

            assertThat(second).isSameAs(first);
            assertThat(second.writerIndex()).isZero();
            second.release();
        });
    }

    @Test
    void does_not_lend_a_buffer_while_a_slice_of_it_is_in_use() {
        NettyThread.run(() -> {
            ByteBuf read = allocator.ioBuffer(100).writeInt(7);
            ByteBuf slice = read.readRetainedSlice(Integer.BYTES);
            read.release();

            allocator.ioBuffer(100).writeInt(8).release();

            assertThat(slice.readInt()).isEqualTo(7);
            slice.release();
        });
    }

    @Test
    void a_spare_counts_as_used_only_while_it_is_lent() {
        NettyThread.run(() -> {
            long before = SpareBuffers.usedDirectMemory();
            ByteBuf spare = allocator.ioBuffer(100);
            assertThat(SpareBuffers.usedDirectMemory()).isEqualTo(before + SpareBuffers.BYTES);

            spare.release();

            assertThat(SpareBuffers.usedDirectMemory()).isEqualTo(before);
        });
    }

    @Test
    void a_thread_takes_all_its_spares_from_the_pool_at_once() {
        NettyThread.run(() -> {
            long before = SpareBuffers.heldDirectMemory();

            allocator.ioBuffer(100).release();

            assertThat(SpareBuffers.heldDirectMemory() - before)
                    .isEqualTo(SpareBuffers.PER_THREAD * SpareBuffers.BYTES);
        });
    }

    @Test
    void falls_back_to_the_pool_while_all_spares_are_in_use() {
        NettyThread.run(() -> {
            List<ByteBuf> held = new ArrayList<>();
            for (int i = 0; i < SpareBuffers.PER_THREAD; i++) {
                held.add(SpareBuffers.borrow());
            }
            assertThat(SpareBuffers.borrow()).isNull();

            held.add(allocator.ioBuffer(100));

            assertThat(held.get(SpareBuffers.PER_THREAD).capacity()).isEqualTo(100);
            held.forEach(ByteBuf::release);
        });
    }

    @Test
    void takes_large_and_limited_and_growing_buffers_from_the_pool() {
        NettyThread.run(() -> {
            List<ByteBuf> buffers = List.of(
                    allocator.ioBuffer(SpareBuffers.BYTES + 1), allocator.ioBuffer(10, 20), allocator.buffer(30));

            assertThat(buffers).extracting(ByteBuf::capacity).containsExactly(SpareBuffers.BYTES + 1, 10, 30);
            assertThat(buffers.get(1).maxCapacity()).isEqualTo(20);
            buffers.forEach(ByteBuf::release);
        });
    }

    @Test
    void keeps_a_buffer_that_was_released_twice_from_others() {
        NettyThread.run(() -> {
            ByteBuf spare = allocator.ioBuffer(100);
            spare.release();

            assertThat(spare.release()).as("returned to the pool").isFalse();
            assertThatThrownBy(SpareBuffers::borrow).hasMessageContaining("released twice");
            spare.retain();
        });
    }

    @Test
    void a_thread_that_would_never_return_its_spares_gets_none() {
        assertThat(SpareBuffers.borrow()).isNull();
    }
}
