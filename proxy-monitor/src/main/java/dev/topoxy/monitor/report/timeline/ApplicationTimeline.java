package dev.topoxy.monitor.report.timeline;

import java.time.Instant;
import java.util.List;

/**
 * The events and the lag of one application during the last day, as they are shown to a user.
 *
 * @param open the events of the problems that are reported now
 * @param durable whether the timeline is saved in the store for topology descriptions, and so survives a restart
 * @param loaded false while events may be missing, because that store cannot be read
 */
public record ApplicationTimeline(
        Instant time, Timeline timeline, DayOfLag lag, List<TimelineEvent> open, boolean durable, boolean loaded) {

    /**
     * Returns whether an event is a problem that is still going on. Only the current diagnosis decides that, and never
     * the saved timeline.
     */
    public boolean isOpen(TimelineEvent event) {
        return open.stream().anyMatch(event::isLike)
                && timeline.events().stream()
                        .noneMatch(other -> other.isLike(event) && other.time().isAfter(event.time()));
    }
}
