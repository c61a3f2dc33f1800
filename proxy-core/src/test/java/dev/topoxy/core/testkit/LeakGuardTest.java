package dev.topoxy.core.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;

class LeakGuardTest {

    private static int leakBuffer() {
        ByteBuf lost = PooledByteBufAllocator.DEFAULT.directBuffer(10).writeInt(1);
        return lost.readableBytes();
    }

    @Test
    void a_leaked_buffer_is_detected() throws InterruptedException {
        assertThat(leakBuffer()).isEqualTo(4);
        assertThat(LeakGuard.leaks()).hasSize(1);
        assertThat(LeakGuard.leaks()).isEmpty();
    }
}
