package dev.topoxy.it.health.day;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A point of the line in the chart of a timeline. */
record ChartPoint(Instant time, Duration interval, long lag) {

    /** Returns empty if the line has no points, or ends with an unknown lag. Peaks are not part of the line. */
    static Optional<ChartPoint> lastSampleOf(JsonNode timeline) {
        JsonNode lag = timeline.required("lag");
        JsonNode samples = lag.path("peaks").asBoolean() ? timeline.path("recentLag") : lag;
        List<JsonNode> values = Answer.items(samples.path("records"));
        if (values.isEmpty() || values.get(values.size() - 1).isNull()) {
            return Optional.empty();
        }
        Duration interval = Duration.ofMillis(samples.required("intervalMs").asLong());
        Instant time = Answer.time(samples.required("start")).plus(interval.multipliedBy(values.size() - 1));
        return Optional.of(
                new ChartPoint(time, interval, values.get(values.size() - 1).asLong()));
    }
}
