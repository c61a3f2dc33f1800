package dev.topoxy.testkit.incident;

import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.Redaction;
import dev.topoxy.monitor.recording.Truth;
import dev.topoxy.monitor.recording.WireEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;

/** Collects the recording of one application. Thread-safe. */
final class Recorder {

    final String application;

    private final boolean mayQuery;
    private final Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    private final List<WireEvent> events = new ArrayList<>();
    private final List<Truth> truths = new ArrayList<>();
    private int connections;

    Recorder(String application, boolean mayQuery) {
        this.application = application;
        this.mayQuery = mayQuery;
    }

    /** Returns the time of the recording that corresponds to a wall-clock time. */
    long time(Instant instant) {
        return Duration.between(start, instant).toMillis();
    }

    long now() {
        return time(Instant.now());
    }

    /** Returns whether a topic belongs to the application, by the rules for names in {@link Scene}. */
    boolean owns(String topic) {
        return topic.endsWith("." + application) || topic.startsWith(application + "-");
    }

    synchronized int nextConnection() {
        return connections++;
    }

    /** Adds the event that a function creates for the present time. */
    synchronized void add(LongFunction<WireEvent> event) {
        events.add(event.apply(now()));
    }

    /** Adds the truth that a function creates for the present time, if it differs from the last one. */
    synchronized void update(LongFunction<Truth> truth) {
        Truth last = truths.isEmpty() ? null : truths.get(truths.size() - 1);
        if (last == null || !last.equals(truth.apply(last.at()))) {
            truths.add(truth.apply(now()));
        }
    }

    /** Returns what has happened until a time, without records and passwords. */
    synchronized Recording finish(long length, List<Mark> marks) {
        return new Recording(
                application,
                start,
                length,
                mayQuery,
                events.stream()
                        .filter(event -> event.at() <= length)
                        .map(Redaction::apply)
                        .toList(),
                truths.stream().filter(truth -> truth.at() <= length).toList(),
                marks.stream().sorted(Comparator.comparingLong(Mark::at)).toList());
    }
}
