package dev.topoxy.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.testkit.LogCapture;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RateLimitedLogTest {

    private final AtomicLong now = new AtomicLong();
    private final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(RateLimitedLogTest.class), Duration.ofNanos(10), 3, now::get);

    @Test
    void repeated_messages_are_counted_and_logged_once_per_interval() {
        try (LogCapture capture = LogCapture.of(RateLimitedLogTest.class)) {
            for (int i = 0; i < 5; i++) {
                log.warn("a", "event {}", i);
            }
            log.warn("b", "event {}", "b");
            now.set(10);
            log.warn("a", "event {}", 5);
            now.set(20);
            log.warn("a", "event {}", 6);
            assertThat(capture.lines())
                    .containsExactly(
                            "WARN event 0", "WARN event b", "WARN event 5 (and 4 more like this)", "WARN event 6");
        }
    }

    @Test
    void a_different_message_with_the_same_key_is_not_a_repeat() {
        try (LogCapture capture = LogCapture.of(RateLimitedLogTest.class)) {
            log.warn("a", "cannot be reached");
            log.warn("a", "answered {}", 500);
            now.set(10);
            log.warn("a", "cannot be reached");
            assertThat(capture.lines())
                    .containsExactly("WARN cannot be reached", "WARN answered 500", "WARN cannot be reached");
        }
    }

    @Test
    void a_flood_of_different_messages_is_limited_and_not_counted_as_repeats() {
        try (LogCapture capture = LogCapture.of(RateLimitedLogTest.class)) {
            for (int i = 0; i < 10_000; i++) {
                log.warn("client " + i, "event {}", i);
            }
            now.set(10);
            log.warn("another", "event {}", "later");
            now.set(20);
            log.warn("another", "event {}", "last");
            assertThat(capture.lines())
                    .containsExactly(
                            "WARN event 0",
                            "WARN event 1",
                            "WARN event 2",
                            "WARN event later (9997 other messages were suppressed)",
                            "WARN event last");
        }
    }
}
