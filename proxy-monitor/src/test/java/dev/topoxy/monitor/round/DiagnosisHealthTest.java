package dev.topoxy.monitor.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiagnosisHealthTest {

    private long nanos;
    private final DiagnosisHealth health = new DiagnosisHealth("main", () -> nanos);

    @Test
    void the_duration_is_that_of_the_last_run_that_skipped_no_application() {
        health.measure(() -> {
            nanos += Duration.ofSeconds(2).toNanos();
            health.completed(false);
        });
        health.measure(() -> health.completed(true));

        assertThat(health.duration()).hasSeconds(2);
    }

    @Test
    void ticks_that_keep_failing_are_counted_and_leave_no_verdict_after_a_minute() {
        Runnable failing = () -> {
            nanos += Duration.ofSeconds(30).toNanos();
            throw new IllegalStateException("broken");
        };

        health.measure(failing);
        assertThat(health.whyOverdue()).isEmpty();
        health.measure(failing);

        assertThat(health.whyOverdue().orElseThrow()).contains("has not completed a diagnosis");
        assertThat(health.failures()).isEqualTo(2);
        assertThat(health.duration()).hasSeconds(30);
        health.measure(() -> health.completed(false));
        assertThat(health.whyOverdue()).isEmpty();
    }
}
