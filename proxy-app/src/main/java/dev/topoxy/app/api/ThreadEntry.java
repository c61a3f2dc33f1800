package dev.topoxy.app.api;

import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: what one stream thread or consumer has done or waited for in the last
 * minutes.
 *
 * @param spans the thread's activities, oldest first; the last span is the current activity
 */
public record ThreadEntry(
        String instance, String thread, @Nullable String member, List<ActivitySpan> spans) {

    /**
     * A period in which the thread had one main activity.
     *
     * @param broker the node id of the broker that the thread waits for, or that throttles it
     */
    public record ActivitySpan(
            Instant from,
            Instant to,
            String activity,
            @Nullable Integer broker) {}

    static ThreadEntry of(ThreadActivity thread) {
        return new ThreadEntry(
                thread.instance(),
                thread.thread(),
                thread.member().orElse(null),
                thread.spans().stream()
                        .map(span -> new ActivitySpan(
                                span.from(),
                                span.to(),
                                JsonRecords.word(span.activity()),
                                Numbers.boxed(span.broker())))
                        .toList());
    }
}
