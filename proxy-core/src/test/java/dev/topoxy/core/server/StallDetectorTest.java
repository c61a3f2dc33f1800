package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.concurrent.DefaultEventExecutorGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    @Test
    void one_blocked_event_loop_is_stuck_for_the_seconds_that_another_thread_counts() {
        var loops = new DefaultEventExecutorGroup(2);
        var released = new CompletableFuture<Void>();
        try {
            loops.execute(released::join);
            var reported = new CopyOnWriteArrayList<Duration>();
            StallDetector stalls = new StallDetector(loops, reported::add);
            var otherLoopRan = new CompletableFuture<Long>();

            IntStream.rangeClosed(0, 60).forEach(second -> stalls.countSecond());
            stalls.onDelay(otherLoopRan::complete);
            await().until(otherLoopRan::isDone);
            assertThat(stalls.stuckFor()).hasSeconds(60);
            assertThat(reported).contains(Duration.ofSeconds(60));

            released.complete(null);
            await().until(() -> stalls.stuckFor().isZero());
        } finally {
            released.complete(null);
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
