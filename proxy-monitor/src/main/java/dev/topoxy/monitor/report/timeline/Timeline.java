package dev.topoxy.monitor.report.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The entries of one application during the last day, such as rebalances, errors and problems. Entries are only added:
 * see {@link Incident}. Adding what the timeline already has changes nothing, so the timelines of several proxies can be
 * merged any number of times.
 *
 * <p>Two events belong to the same incident if they have the same type, kind and subject, and their times overlap.
 *
 * <p>If the clocks of the proxies' hosts differ by minutes, events are out of order, and {@code stream_time_ahead}
 * compares with a wrong clock, which its text mentions.
 *
 * @param events the entries as they are stored, oldest first; use {@link #incidents} to read them
 * @param omittedUntil time of the latest event that was dropped for lack of room, or {@link Instant#EPOCH}
 */
public record Timeline(List<TimelineEvent> events, Instant omittedUntil) {

    public static final Duration LENGTH = Duration.ofDays(1);

    static final Timeline EMPTY = new Timeline(List.of(), Instant.EPOCH);
    static final int MAX_EVENTS = 150;

    /** A longer pause ends a series of repetitions. Kubernetes restarts a crashing container every five minutes. */
    private static final Duration SERIES_PAUSE = Duration.ofMinutes(10);

    /** This many similar events of a series are listed. The last of them counts the rest. */
    private static final int MAX_LISTED = 3;

    /** Once similar events have this many entries, further ones are only counted, however long their pauses are. */
    private static final int MAX_SIMILAR = MAX_EVENTS / 3;

    /** An event that is further in the future than this comes from a wrong clock. */
    private static final Duration MAX_FUTURE = Duration.ofHours(1);

    public Timeline {
        events = events.stream()
                .sorted(Comparator.comparing(TimelineEvent::time))
                .toList();
    }

    private static Timeline of(List<Incident> incidents, Instant omittedUntil) {
        return new Timeline(incidents.stream().flatMap(Incident::entries).toList(), omittedUntil);
    }

    /** Returns the incidents, in the order of their starts. */
    public List<Incident> incidents() {
        return Incident.of(events);
    }

    /** Returns a copy with what a diagnosis has found. It may find the same event any number of times. */
    Timeline with(List<TimelineEvent> found) {
        if (found.isEmpty()) {
            return this;
        }
        List<Incident> all = incidents();
        found.forEach(event -> add(all, event));
        return of(all, omittedUntil).limitedTo(MAX_EVENTS);
    }

    private static void add(List<Incident> all, TimelineEvent event) {
        List<Incident> similar = select(all, event::isLike);
        List<Incident> same = select(similar, known -> continues(known, event));
        // The last place is kept for the end of a problem whose repetitions are counted from now on.
        boolean hasRoom = size(similar) < (size(all) + 1 < MAX_EVENTS ? MAX_SIMILAR : MAX_LISTED);
        UnaryOperator<Incident> updated = incident -> hasRoom ? incident.updatedBy(event) : incident;
        if (!same.isEmpty()) {
            replace(all, last(same), updated.apply(extended(same, event)));
        } else if (select(all, event::contradicts).isEmpty()) {
            boolean isNewest =
                    !similar.isEmpty() && last(similar).first().last().isBefore(event.time());
            if (isNewest && (!hasRoom || isListedEnough(similar, event))) {
                Incident counting = last(similar);
                replace(
                        all,
                        counting,
                        updated.apply(
                                counting.extendedBy(event, counting.first().count() + event.count())));
            } else {
                all.add(Incident.of(event));
            }
        }
    }

    /** Returns whether an event continues a series of which enough events are listed. */
    private static boolean isListedEnough(List<Incident> similar, TimelineEvent event) {
        TimelineEvent later = event;
        for (int back = 1; back <= MAX_LISTED; back++) {
            if (back > similar.size()
                    || !similar.get(similar.size() - back).first().isWithin(SERIES_PAUSE, later)) {
                return false;
            }
            later = similar.get(similar.size() - back).first();
        }
        return true;
    }

    /** Merges this timeline with the timeline of another proxy. */
    Timeline with(Timeline other) {
        if (equals(other)) {
            return this;
        }
        List<Incident> all = incidents();
        other.incidents().forEach(incident -> merge(all, incident));
        return of(all, Collections.max(List.of(omittedUntil, other.omittedUntil)))
                .limitedTo(MAX_EVENTS);
    }

    private static void merge(List<Incident> all, Incident other) {
        TimelineEvent event = other.first();
        List<Incident> same = select(all, known -> continues(known, event));
        if (!same.isEmpty()) {
            // The other proxy may have one entry where this one has several. They all stay.
            Incident extended = extended(same, event);
            replace(all, last(same), extended);
            Incident earliest = same.size() == 1 ? extended : same.get(0);
            replace(all, earliest, earliest.withWordsOf(other));
        } else if (event.known().shown()
                || select(all, event::contradicts).stream().allMatch(own -> event.goesBefore(own.first()))) {
            // Of a join and a return that are the same occurrence, one is dropped, unless both have been shown.

            all.removeIf(own -> !own.first().known().shown() && own.first().contradicts(event));
            all.add(other);
        }
    }

    /** Returns the last of the incidents that an event covers, extended by what the others do not account for. */
    private static Incident extended(List<Incident> covered, TimelineEvent event) {
        long earlier = covered.subList(0, covered.size() - 1).stream()
                .mapToLong(incident -> incident.first().count())
                .sum();
        return last(covered).extendedBy(event, (int) Math.max(0, event.count() - earlier));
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

    /** Returns a copy in which a problem has ended. */
    Timeline withEndOf(TimelineEvent problem) {
        List<Incident> all = incidents();
        List<Incident> same = select(all, known -> continues(known, problem));
        if (same.isEmpty()) {
            return this;
        }
        Incident open = last(same);
        replace(all, open, new Incident(open.first().ended(), open.changes()));
        return of(all, omittedUntil);
    }

    /** Returns the incidents whose first entry meets a condition, in the order of their starts. */
    private static List<Incident> select(List<Incident> incidents, Predicate<TimelineEvent> condition) {
        return incidents.stream()
                .filter(incident -> condition.test(incident.first()))
                .sorted(Comparator.comparing(incident -> incident.first().time()))
                .toList();
    }

    private static Incident last(List<Incident> incidents) {
        return incidents.get(incidents.size() - 1);
    }

    private static void replace(List<Incident> all, Incident old, Incident next) {
        all.set(all.indexOf(old), next);
    }

    private static int size(List<Incident> incidents) {
        return incidents.stream().mapToInt(Incident::size).sum();
    }

    /**
     * Returns a timeline with at most the given number of entries. It drops incidents of the most frequent kind,
     * and keeps the first and the last of them for as long as possible.
     */
    Timeline limitedTo(int size) {
        Timeline shorter = this;
        while (shorter.events.size() > size) {
            shorter = shorter.withOneLess();
        }
        return shorter;
    }

    private Timeline withOneLess() {
        List<Incident> rest = incidents();
        Optional<Incident> dropped = rest.stream()
                .collect(Collectors.groupingBy(
                        each -> each.first().type() + each.first().kind(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .map(frequent -> frequent.get(frequent.size() > 2 ? 1 : 0));
        dropped.ifPresent(rest::remove);
        return of(
                rest,
                dropped.map(each -> each.first().last())
                        .filter(omittedUntil::isBefore)
                        .orElse(omittedUntil));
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

    /** Returns whether another timeline has a new entry, more repetitions of an event, or the end of a problem. */
    boolean lacks(Timeline other) {
        if (equals(other)) {
            return false;
        }
        Timeline merged = with(other.without(event -> !event.last().isAfter(omittedUntil)));
        return !outline().containsAll(merged.outline());
    }

    /** Returns the entries without what changes all the time: how long an open problem has lasted, and who has seen it. */
    private Set<List<?>> outline() {
        return events.stream()
                .map(event -> List.of(event.time(), event.account(), event.count(), event.end()))
                .collect(Collectors.toSet());
    }

    /** Returns whether another timeline has shown words or an end that this one does not have. */
    boolean lacksShown(Timeline other) {
        return other.events.stream()
                .filter(event -> event.known().shown() && event.last().isAfter(omittedUntil))
                .anyMatch(event -> events.stream()
                        .filter(event::saysSameAs)
                        .noneMatch(known -> known.hasEnded() || !event.known().endShown() || event.count() > 1));
    }

    /** Returns this timeline after a user has been given it. */
    Timeline shown() {
        return new Timeline(events.stream().map(TimelineEvent::shown).toList(), omittedUntil);
    }

    Timeline restrictedTo(Predicate<String> visible) {
        return new Timeline(
                events.stream().map(event -> event.restrictedTo(visible)).toList(), omittedUntil);
    }

    Timeline without(Predicate<TimelineEvent> unwanted) {
        return new Timeline(events.stream().filter(unwanted.negate()).toList(), omittedUntil);
    }
}
