package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.report.timeline.ApplicationTimeline;
import dev.topoxy.monitor.report.timeline.DayOfLag;
import dev.topoxy.monitor.report.timeline.Incident;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The API response with the timeline of an application: its events, such as rebalances and problems, and its lag
 * between two times.
 *
 * @param durable whether the events survive a restart of the proxy
 * @param incomplete why events may be missing; null if the timeline is complete
 * @param lag the samples of the lag, or its peaks if they reach further back
 * @param recentLag the samples, if {@code lag} has the peaks
 * @param events the events, oldest first
 */
public record TimelineReport(
        String application,
        Instant from,
        Instant to,
        boolean durable,
        @Nullable String incomplete,
        Lag lag,
        @Nullable Lag recentLag,
        List<Event> events) {

    /**
     * The lag at regular intervals until the end of the report. Unknown values are null.
     *
     * @param start the time of the first sample, or the start of the first peak's interval; null without values
     * @param peaks whether each value is the highest of its interval, and not a sample
     */
    public record Lag(@Nullable Instant start, long intervalMs, boolean peaks, List<@Nullable Long> records) {

        private static Lag peaks(ApplicationTimeline timeline, Duration length) {
            Instant last = DayOfLag.startOfStep(timeline.time());
            return of(timeline.lag().until(timeline.time()), last, DayOfLag.STEP, true, length);
        }

        private static Lag samples(MetricsHistory history, Duration length) {
            float[] lag = history.lag();
            List<Float> values =
                    IntStream.range(0, lag.length).mapToObj(i -> lag[i]).toList();
            return of(values, history.end(), history.interval(), false, length);
        }

        private static Lag of(List<Float> values, Instant last, Duration interval, boolean peaks, Duration length) {
            List<@Nullable Long> records = new ArrayList<>();
            values.stream()
                    .skip(Math.max(0, values.size() - Math.max(1, length.dividedBy(interval))))
                    .dropWhile(value -> value.isNaN())
                    .forEach(value -> records.add(value.isNaN() ? null : Math.round((double) value)));
            Instant start = records.isEmpty() ? null : last.minus(interval.multipliedBy(records.size() - 1));
            return new Lag(start, interval.toMillis(), peaks, records);
        }

        /** Returns whether the first interval ends before other values start. */
        private boolean precedes(Lag other) {
            return start != null
                    && other.start != null
                    && !start.plusMillis(intervalMs).isAfter(other.start);
        }
    }

    /**
     * A later entry of an event, such as a new cause of a problem.
     *
     * @param effect whether the problem was an effect of another one at that time
     */
    public record Change(
            Instant time,
            boolean effect,
            String title,
            String text,
            @Nullable String command) {

        private static Change of(TimelineEvent entry) {
            TimelineEvent.Account account = entry.account();
            return new Change(
                    entry.writtenAt(),
                    account.effect(),
                    account.title(),
                    account.text(),
                    account.command().orElse(null));
        }
    }

    /**
     * An event with the words of its first entry, which also counts the repetitions that are not listed.
     *
     * @param last time of the last repetition, or the last time at which a problem is known to have lasted
     * @param state for a problem, {@code open}, {@code ended}, or {@code unknown} if no proxy saw whether it ended
     * @param writtenAt the time of which the text speaks, if that is later than the start
     * @param changes oldest first
     */
    public record Event(
            String type,
            @JsonInclude(Include.NON_EMPTY) String kind,
            String severity,
            Instant time,
            Instant last,
            int count,
            @Nullable String state,
            boolean effect,
            String title,
            String text,
            @Nullable String command,
            List<String> instances,
            @Nullable Instant writtenAt,
            @JsonInclude(Include.NON_EMPTY) List<Change> changes) {

        private static Event of(Incident incident, boolean isOpen) {
            TimelineEvent event = incident.first();
            TimelineEvent.Account account = event.summary();
            String state = isOpen ? "open" : event.hasEnded() ? "ended" : "unknown";
            return new Event(
                    JsonRecords.word(event.type()),
                    event.type() == Category.ERROR ? event.kind() : event.kind().toLowerCase(Locale.ROOT),
                    JsonRecords.word(account.severity()),
                    event.time(),
                    event.last(),
                    event.count(),
                    event.type().lasts() ? state : null,
                    account.effect(),
                    account.title(),
                    account.text(),
                    account.command().orElse(null),
                    event.instances(),
                    event.writtenAt().isAfter(event.time()) ? event.writtenAt() : null,
                    incident.changes().stream().map(Change::of).toList());
        }
    }

    /**
     * Returns the latest part of a timeline.
     *
     * @param gap why the events of other proxies may be missing
     */
    static TimelineReport of(
            String application,
            ApplicationTimeline timeline,
            Optional<MetricsHistory> history,
            Duration length,
            Optional<String> gap) {
        Instant from = timeline.time().minus(length);
        String omitted = timeline.timeline().omittedUntil().isAfter(from)
                ? "There were too many events. Some of the most frequent kinds are left out."
                : gap.orElse(null);
        Lag peaks = Lag.peaks(timeline, length);
        Optional<Lag> samples = history.map(known -> Lag.samples(known, length)).filter(lag -> !lag.records.isEmpty());
        Lag lag = samples.filter(recent -> !peaks.precedes(recent)).orElse(peaks);
        return new TimelineReport(
                application,
                from,
                timeline.time(),
                timeline.durable(),
                timeline.loaded() ? omitted : "The store cannot be read yet, so earlier events may be missing.",
                lag,
                lag.peaks ? samples.orElse(null) : null,
                timeline.timeline().incidents().stream()
                        .filter(incident -> incident.first().last().isAfter(from))
                        .map(incident -> Event.of(incident, timeline.isOpen(incident.first())))
                        .toList());
    }
}
