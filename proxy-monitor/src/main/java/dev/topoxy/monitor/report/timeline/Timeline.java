package dev.topoxy.monitor.report.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The events of one application during the last day, such as rebalances, errors and problems. Adding an event that the
 * timeline already has changes nothing, so the timelines of several proxies can be merged any number of times.
 *
 * <p>If the clocks of the proxies' hosts differ by minutes, events are out of order, and {@code stream_time_ahead}
 * compares with a wrong clock, which its text mentions.
 *
 * @param events oldest first
 * @param omittedUntil time of the latest event that was dropped for lack of room, or {@link Instant#EPOCH}
 */
public record Timeline(List<TimelineEvent> events, Instant omittedUntil) {

    public static final Duration LENGTH = Duration.ofDays(1);

    static final Timeline EMPTY = new Timeline(List.of(), Instant.EPOCH);
    static final int MAX_EVENTS = 150;

    /** A longer pause ends a series of repetitions. Kubernetes restarts a crashing container every five minutes. */
    private static final Duration SERIES_PAUSE = Duration.ofMinutes(10);

    /**
     * A series of up to this many similar events is listed in full. A longer series is folded into two entries: its
     * first event, and one entry for all the rest.
     */
    private static final int MAX_UNFOLDED = 3;

    /** An event that is further in the future than this comes from a wrong clock. */
    private static final Duration MAX_FUTURE = Duration.ofHours(1);

    public Timeline {
        events = events.stream()
                .sorted(Comparator.comparing(TimelineEvent::time))
                .toList();
    }

    /** Returns a copy with the given events added. An event that the timeline already has is updated, but keeps its meaning. */
    Timeline with(List<TimelineEvent> more) {
        if (events.containsAll(more)) {
            return this;
        }
        List<TimelineEvent> all = new ArrayList<>(events);
        more.forEach(event -> add(all, event));
        return new Timeline(all, omittedUntil).folded().limitedTo(MAX_EVENTS);
    }

    /** Merges this timeline with the timeline of another proxy. */
    Timeline with(Timeline other) {
        return new Timeline(events, Collections.max(List.of(omittedUntil, other.omittedUntil))).with(other.events);
    }

    private static void add(List<TimelineEvent> all, TimelineEvent event) {
        List<TimelineEvent> same =
                all.stream().filter(known -> continues(known, event)).toList();
        if (same.isEmpty() && all.stream().anyMatch(event::contradicts)) {
            return;
        }
        all.removeAll(same);
        all.add(same.stream()
                .reduce(TimelineEvent::repeatedBy)
                .map(known -> known.and(event, Math.max(known.count(), event.count())))
                .orElse(event));
    }

    /**
     * Returns whether two events are the same occurrence. A problem that is found again after a restart of the proxy
     * continues its earlier event.
     */
    private static boolean continues(TimelineEvent one, TimelineEvent other) {
        TimelineEvent earlier = one.time().isBefore(other.time()) ? one : other;
        return one.overlaps(other)
                || (one.isLike(other)
                        && one.type().lasts()
                        && !earlier.hasEnded()
                        && one.isWithin(SERIES_PAUSE, other));
    }

    private Timeline folded() {
        List<List<TimelineEvent>> allSeries = new ArrayList<>();
        for (TimelineEvent event : events) {
            allSeries.stream()
                    .filter(series -> isRepeatedBy(series.get(series.size() - 1), event))
                    .findFirst()
                    .ifPresentOrElse(series -> series.add(event), () -> allSeries.add(new ArrayList<>(List.of(event))));
        }
        List<TimelineEvent> folded = new ArrayList<>();
        for (List<TimelineEvent> series : allSeries) {
            if (series.stream().mapToLong(TimelineEvent::count).sum() <= MAX_UNFOLDED) {
                folded.addAll(series);
            } else {
                folded.add(series.get(0));
                series.stream().skip(1).reduce(TimelineEvent::repeatedBy).ifPresent(folded::add);
            }
        }
        return new Timeline(folded, omittedUntil);
    }

    private static boolean isRepeatedBy(TimelineEvent event, TimelineEvent next) {
        return event.isLike(next) && event.isWithin(SERIES_PAUSE, next);
    }

    /**
     * Returns a timeline with at most the given number of entries. Entries of the most frequent kind are merged or
     * dropped first, and the first event of that kind is kept for as long as possible.
     */
    Timeline limitedTo(int size) {
        Timeline shorter = this;
        while (shorter.events.size() > size) {
            shorter = shorter.withOneLess();
        }
        return shorter;
    }

    private Timeline withOneLess() {
        List<TimelineEvent> frequent = Collections.max(
                events.stream()
                        .collect(Collectors.groupingBy(
                                event -> event.type() + event.kind(), LinkedHashMap::new, Collectors.toList()))
                        .values(),
                Comparator.comparingInt(List::size));
        TimelineEvent dropped = frequent.get(frequent.size() > 2 ? 1 : 0);
        List<TimelineEvent> rest = new ArrayList<>(events);
        rest.remove(dropped);
        if (frequent.size() > 2 && dropped.isLike(frequent.get(2))) {
            rest.set(rest.indexOf(frequent.get(2)), dropped.repeatedBy(frequent.get(2)));
            return new Timeline(rest, omittedUntil);
        }
        return new Timeline(rest, Collections.max(List.of(omittedUntil, dropped.last())));
    }

    /** Returns the events of the 24 hours before the given time. */
    Timeline at(Instant now) {
        Instant first = now.minus(LENGTH);
        Instant limit = now.plus(MAX_FUTURE);
        Predicate<Instant> isKept = time -> time.isAfter(first) && time.isBefore(limit);
        Instant omitted = isKept.test(omittedUntil) ? omittedUntil : Instant.EPOCH;
        List<TimelineEvent> kept = new ArrayList<>(events);
        boolean hasDropped = kept.removeIf(event -> !isKept.test(event.last()));
        return hasDropped || !omitted.equals(omittedUntil) ? new Timeline(kept, omitted) : this;
    }

    /** Returns whether another timeline has a new event, more repetitions of an event, or the end of a problem. */
    boolean lacks(Timeline other) {
        return !equals(other)
                && other.events.stream()
                        .filter(event -> event.last().isAfter(omittedUntil))
                        .filter(event -> events.stream().noneMatch(event::contradicts))
                        .anyMatch(event -> events.stream()
                                .noneMatch(known -> known.overlaps(event)
                                        && (known.hasEnded() || !event.hasEnded())
                                        && event.count() <= known.count()));
    }

    Timeline restrictedTo(Predicate<String> visible) {
        return new Timeline(
                events.stream().map(event -> event.restrictedTo(visible)).toList(), omittedUntil);
    }

    Timeline without(Predicate<TimelineEvent> unwanted) {
        return new Timeline(events.stream().filter(unwanted.negate()).toList(), omittedUntil);
    }
}
