package dev.topoxy.filters.monitor.observe.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What one stream thread or consumer has done in the last minutes. Names are text from clients.
 *
 * @param instance the name of its process, as in the list of members
 * @param thread such as {@code StreamThread-2} or {@code GlobalStreamThread}, or the client id of a consumer
 * @param member its id in the group, if it has joined
 * @param connected whether its consumer still has a connection
 * @param spans oldest first, without gaps
 */
public record ThreadActivity(
        String instance, String thread, Optional<String> member, boolean connected, List<Span> spans) {

    public ThreadActivity {
        spans = List.copyOf(spans);
    }

    /**
     * A time with one main activity.
     *
     * @param broker the node id of the broker that it waits for, or that throttles it
     */
    public record Span(Instant from, Instant to, Activity activity, OptionalInt broker) {}

    /** Returns the newest span. */
    public Optional<Span> now() {
        return spans.isEmpty() ? Optional.empty() : Optional.of(spans.get(spans.size() - 1));
    }

    /** Returns the time that each activity has taken since a moment. */
    public Map<Activity, Duration> timesSince(Instant start) {
        Map<Activity, Duration> times = new EnumMap<>(Activity.class);
        for (Span span : spans) {
            if (span.to.isAfter(start)) {
                times.merge(
                        span.activity,
                        Duration.between(span.from.isAfter(start) ? span.from : start, span.to),
                        Duration::plus);
            }
        }
        return times;
    }

    /** Returns the activity that has taken most time since a moment. */
    public Activity mainSince(Instant start) {
        return timesSince(start).entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(Activity.UNKNOWN);
    }
}
