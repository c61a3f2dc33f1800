package dev.topoxy.monitor.model.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeSeriesTest {
    private final TimeSeries series =
            new TimeSeries(new float[] {1, 2, 4, Float.NaN, Float.NaN, 7, Float.NaN}, Duration.ofSeconds(30));

    @Test
    void each_minute_of_the_last_hour_has_its_highest_known_value() {
        assertThat(series.lastHour()).hasSize(60).endsWith(null, 1L, 4L, null, 7L);
        assertThat(new TimeSeries(new float[] {900, 2}, Duration.ofSeconds(30)).lastHour())
                .endsWith(null, 900L);
    }

    @Test
    void the_trend_starts_at_the_oldest_known_minute() {
        assertThat(series.changePerMinute()).hasValue(2);
    }
}
