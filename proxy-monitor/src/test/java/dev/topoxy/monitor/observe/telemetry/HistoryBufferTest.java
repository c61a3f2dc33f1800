package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryBufferTest {

    private final HistoryBuffer history = HistoryBuffer.forObservations();

    private void put(long step, Map<String, Double> lags) {
        double total = lags.values().stream().reduce(Double::sum).orElse(Double.NaN);
        history.put(step, new MetricsSample(Double.NaN, Double.NaN, total, Double.NaN, lags));
    }

    private MetricsHistory until(long step) {
        return history.read(step, Instant.EPOCH);
    }

    @Test
    void a_topic_keeps_its_past_when_a_second_one_appears() {
        put(1, Map.of("orders", 5.0));
        put(2, Map.of("orders", 6.0, "returns", 1.0));

        assertThat(until(2).lag()).endsWith(5, 7);
        assertThat(until(2).lagByTopic().get("orders")).endsWith(5, 6);
        assertThat(until(2).lagByTopic().get("returns")).endsWith(Float.NaN, 1);
    }

    @Test
    void a_value_is_repeated_for_one_step_only() {
        put(1, Map.of("orders", 5.0));
        history.repeat(2);
        history.repeat(3);

        assertThat(until(3).lag()).endsWith(5, 5, Float.NaN);
    }

    @Test
    void values_of_an_earlier_hour_do_not_return() {
        put(1, Map.of("orders", 5.0));
        put(HistoryBuffer.LENGTH + 3, Map.of());

        assertThat(until(HistoryBuffer.LENGTH + 3).lag()).containsOnly(Float.NaN);
    }
}
