package dev.topoxy.monitor.observe.activity;

import java.time.Instant;
import java.util.List;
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
}
