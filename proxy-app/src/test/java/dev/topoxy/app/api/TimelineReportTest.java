package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.api.TimelineReport.Lag;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.report.timeline.ApplicationTimeline;
import dev.topoxy.monitor.report.timeline.DayOfLag;
import dev.topoxy.monitor.report.timeline.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimelineReportTest {

    private static final Instant NOW = Instant.parse("2026-12-17T03:12:40Z");
    private static final Lag SAMPLES = new Lag(NOW.minusSeconds(27), 10_000, false, List.of(20L, 34_000L, 170L));

    /** Returns the report of a proxy that has run for half a minute, and has found these peaks in its store. */
    private static TimelineReport report(Float... peaks) {
        float[] lag = {Float.NaN, 20, 34_000, 170};
        var history = new MetricsHistory(NOW.minusSeconds(7), Duration.ofSeconds(10), lag, lag, lag, lag, Map.of());
        var timeline = new ApplicationTimeline(
                NOW, new Timeline(List.of(), Instant.EPOCH), DayOfLag.of(NOW, List.of(peaks)), List.of(), true, true);
        return TimelineReport.of("shop", timeline, Optional.of(history), Duration.ofHours(1), Optional.empty());
    }

    @Test
    void after_a_restart_the_samples_keep_their_times_beside_the_stored_peaks() {
        TimelineReport report = report(9_000f, 34_000f);

        assertThat(report.lag())
                .isEqualTo(new Lag(Instant.parse("2026-12-17T03:05:00Z"), 300_000, true, List.of(9_000L, 34_000L)));
        assertThat(report.recentLag()).isEqualTo(SAMPLES);
    }

    @Test
    void peaks_are_left_out_if_the_samples_reach_as_far_back() {
        TimelineReport report = report(34_000f);

        assertThat(report.lag()).isEqualTo(SAMPLES);
        assertThat(report.recentLag()).isNull();
    }
}
