package dev.topoxy.filters.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TaskQueueTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualTime time = new VirtualTime(Instant.EPOCH);
    private final TaskQueue queue = time.newRunner().newQueue("test");
    private final List<String> ran = new ArrayList<>();

    @Test
    void tasks_run_in_the_order_in_which_they_are_due() {
        queue.schedule(SECOND, () -> ran.add("late"));
        queue.execute(() -> ran.add("first"));
        queue.execute(() -> ran.add("second"));
        assertThat(queue.isIdle()).isFalse();

        time.advance(SECOND);

        assertThat(ran).containsExactly("first", "second", "late");
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    void a_task_is_repeated_after_a_failure_until_the_queue_is_closed() {
        queue.repeat(() -> SECOND, () -> {
            ran.add("at " + time.instant().getEpochSecond());
            throw new IllegalStateException("broken");
        });

        try (LogLines log = new LogLines(TaskQueue.class)) {
            time.advance(Duration.ofSeconds(2));
            assertThat(log.warnings()).singleElement().asString().contains("queue test failed");
        }
        queue.close();
        time.advance(Duration.ofMinutes(1));

        assertThat(ran).containsExactly("at 1", "at 2");
    }

    @Test
    void a_blocked_task_only_delays_its_own_queue_and_closing_interrupts_it() throws Exception {
        TaskQueue blocked = TaskRunner.SYSTEM.newQueue("blocked");
        CountDownLatch started = new CountDownLatch(1);
        blocked.execute(() -> {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                ran.add("interrupted");
                Thread.currentThread().interrupt();
            }
        });
        blocked.execute(() -> ran.add("dropped"));
        started.await();

        blocked.executeAndWait(() -> ran.add("too late"), Duration.ofMillis(10));
        TaskRunner.SYSTEM
                .newQueue("other")
                .executeAndWait(() -> ran.add(Thread.currentThread().getName()), Duration.ofMinutes(1));
        CompletableFuture<Boolean> lastWasInterrupted = new CompletableFuture<>();
        blocked.closeWith(
                () -> lastWasInterrupted.complete(Thread.currentThread().isInterrupted()));

        assertThat(lastWasInterrupted.get(1, TimeUnit.MINUTES)).isFalse();
        assertThat(ran).containsExactly("other", "interrupted");
    }
}
