package dev.topoxy.monitor.observe.activity;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What one stream thread or consumer has done in the last minutes. The names come from clients, so they are untrusted
 * text.
 *
 * @param instance the name of the thread's process, as in the list of members
 * @param thread such as {@code StreamThread-2} or {@code GlobalStreamThread}, or the client id of a consumer
 * @param member the thread's member id, if it has joined the group
 * @param connected whether the thread's consumer still has a connection
 * @param spans the thread's activities, oldest first and without gaps
 */
public record ThreadActivity(
        String instance, String thread, Optional<String> member, boolean connected, List<Span> spans) {

    public ThreadActivity {
        spans = List.copyOf(spans);
    }

    /**
     * A period with one main activity.
     *
     * @param broker the node id of the broker that the thread waits for, or that throttles the thread
     */
    public record Span(Instant from, Instant to, Activity activity, OptionalInt broker) {}

    /** Returns the newest span. */
    public Optional<Span> now() {
        return spans.isEmpty() ? Optional.empty() : Optional.of(spans.get(spans.size() - 1));
    }
}
