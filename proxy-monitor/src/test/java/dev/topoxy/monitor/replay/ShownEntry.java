package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.report.timeline.ApplicationTimeline;
import dev.topoxy.monitor.report.timeline.Incident;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A dated line of a timeline, as a user reads it: the title of an incident, its text, a change, or its end. */
record ShownEntry(Instant time, String kind, String words) {

    static List<ShownEntry> in(Shown shown, String application) {
        return shown.proxy().applications().timeline(application).stream()
                .flatMap(timeline ->
                        timeline.timeline().incidents().stream().flatMap(incident -> of(incident, timeline).stream()))
                .toList();
    }

    private static List<ShownEntry> of(Incident incident, ApplicationTimeline timeline) {
        TimelineEvent first = incident.first();
        List<ShownEntry> entries = new ArrayList<>(List.of(of(first)));
        if (first.writtenAt().isAfter(first.time())) {
            entries.add(
                    new ShownEntry(first.time(), first.kind(), first.summary().title()));
        }
        incident.changes().forEach(change -> entries.add(of(change)));
        if (first.hasEnded() && first.count() == 1 && !timeline.isOpen(first)) {
            entries.add(new ShownEntry(first.last(), first.kind(), Incident.ENDED));
        }
        return entries;
    }

    private static ShownEntry of(TimelineEvent entry) {
        String words = entry.summary().title() + " " + entry.summary().text();
        return new ShownEntry(entry.writtenAt(), entry.kind(), words.strip());
    }
}
