package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.report.timeline.ApplicationTimeline;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Each settled event that a proxy has shown is still on its timeline, with its meaning and its time. It may be counted
 * together with its repetitions.
 */
final class PastEventsLaw {

    /** Other proxies can add to an event for 15 seconds, and one of the next two diagnoses records it. */
    private static final Duration SETTLED = Duration.ofSeconds(25);

    /** Proxies agree on the time of an event within this margin. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    /** An event as a user reads it, who tells a return from a join by the title. */
    private record Occurrence(Category type, String kind, String subject, boolean isReturn, Instant time) {

        static Occurrence of(TimelineEvent event, Instant time) {
            boolean isReturn = event.account().title().endsWith(" came back.");
            return new Occurrence(event.type(), event.kind(), event.subject(), isReturn, time);
        }

        boolean isIn(TimelineEvent event) {
            return equals(of(event, time))
                    && !time.isBefore(event.time().minus(MARGIN))
                    && !time.isAfter(event.last().plus(MARGIN));
        }
    }

    private final String application;
    private final Map<ReplayedProxy, Set<Occurrence>> past = new HashMap<>();
    private final Map<Occurrence, String> lost = new LinkedHashMap<>();

    PastEventsLaw(String application) {
        this.application = application;
    }

    void check(Shown shown) {
        Optional<ApplicationTimeline> timeline = shown.proxy().applications().timeline(application);
        List<TimelineEvent> events =
                timeline.map(found -> found.timeline().events()).orElse(List.of());
        Set<Occurrence> settled = past.computeIfAbsent(shown.proxy(), first -> new LinkedHashSet<>());
        settled.stream()
                .filter(occurrence -> events.stream().noneMatch(occurrence::isIn))
                .forEach(occurrence ->
                        lost.putIfAbsent(occurrence, shown.proxy().name() + " at " + Plan.seconds(shown.at())));
        timeline.ifPresent(found -> events.stream()
                .filter(event -> event.time().plus(SETTLED).isBefore(found.time()))
                .forEach(event -> settled.add(Occurrence.of(event, event.time()))));
    }

    void assertHolds(Plan plan) {
        assertThat(lost).as("events that have changed or vanished in %s", plan).isEmpty();
    }
}
