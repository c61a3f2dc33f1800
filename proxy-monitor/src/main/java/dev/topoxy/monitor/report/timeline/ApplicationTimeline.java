package dev.topoxy.monitor.report.timeline;

import java.time.Instant;
import java.util.List;

/**
 * The events and the lag of one application during the last day, as they are shown to a user.
 *
 * @param open the events of the problems that are reported now
 * @param durable whether the description store keeps the timeline across restarts
 * @param loaded false while events may be missing, because that store cannot be read
 */
public record ApplicationTimeline(
        Instant time, Timeline timeline, DayOfLag lag, List<TimelineEvent> open, boolean durable, boolean loaded) {

    /** Returns whether an event is a problem that still lasts. Only the diagnosis says so, never the store. */
    public boolean isOpen(TimelineEvent event) {
        return open.stream()
                .anyMatch(problem -> problem.isLike(event) && !event.last().isBefore(problem.last()));
    }
}
