package dev.topoxy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiagnosisHealthTest {

    private long nanos;
    private final DiagnosisHealth health = new DiagnosisHealth("main", () -> nanos);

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
        health.measure(health::completed);
        assertThat(health.whyOverdue()).isEmpty();
    }
}
