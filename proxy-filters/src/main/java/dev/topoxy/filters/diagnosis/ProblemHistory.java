package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Patience;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems of one application over time. Ignores short peaks and short pauses. Immutable.
 *
 * @param pastEvents events that were reported in the last minutes, and are over
 * @param time time of the last diagnosis
 */
record ProblemHistory(List<Entry> entries, List<Entry> pastEvents, Instant time) {

    static final ProblemHistory NONE = new ProblemHistory(List.of(), List.of(), Instant.EPOCH);

    ProblemHistory {
        entries = List.copyOf(entries);
        pastEvents = List.copyOf(pastEvents);
    }

    /**
     * A problem.
     *
     * @param first time when the problem was first found
     * @param last time when the problem was last found
     */
    record Entry(Problem problem, Instant first, Instant last) {

        private boolean hasLasted() {
            return !last.isBefore(first.plus(problem.kind().reportAfter()));
        }

        /** A problem that is reported keeps its start. */
        private Entry again(Problem found, Instant now) {
            Instant since = hasLasted() || problem.since().isBefore(found.since()) ? problem.since() : found.since();
            // After the clock was set back, the problem has lasted as long as before.
            Instant start = now.isBefore(last) ? first.minus(Duration.between(now, last)) : first;
            return new Entry(found.startingAt(since), start, now);
        }

        private Entry notBefore(Instant earliest) {
            return problem.since().isBefore(earliest) ? new Entry(problem.startingAt(earliest), first, last) : this;
        }

        private boolean isGoneFor(Patience patience, Instant now) {
            return patience.isOverAfter(Duration.between(last, now).abs());
        }
    }

    /**
     * Returns the history after another diagnosis.
     *
     * @param earliest the earliest start of a problem that has not been reported yet
     */
    ProblemHistory after(List<Problem> found, Instant earliest, Instant now) {
        List<Entry> next = new ArrayList<>();
        for (Problem problem : found) {
            Optional<Entry> known = find(problem);
            Entry entry = known.map(each -> each.again(problem, now)).orElse(new Entry(problem, now, now));
            if (!isPastEvent(problem)) {
                next.add(known.filter(Entry::hasLasted).isPresent() ? entry : entry.notBefore(earliest));
            }
        }
        List<Entry> past = new ArrayList<>(pastEvents);
        for (Entry entry : entries) {
            boolean gone = found.stream().noneMatch(entry.problem::isSameAs);
            if (gone && entry.hasLasted() && !entry.isGoneFor(Patience.RECOVERY, now)) {
                next.add(entry);
            } else if (gone && entry.problem.kind().isEvent()) {
                past.add(entry);
            }
        }
        past.removeIf(event -> event.isGoneFor(Patience.LOSS_SHOWN, now));
        return new ProblemHistory(next, past, now);
    }

    /** A rule may find an event again, for example when the application falls behind after a loss. */
    private boolean isPastEvent(Problem problem) {
        return pastEvents.stream()
                .anyMatch(past ->
                        past.problem.isSameAs(problem) && !problem.since().isAfter(past.last));
    }

    boolean isEmpty() {
        return entries.isEmpty() && pastEvents.isEmpty();
    }

    /** Returns the kinds of the reported problems, and of recent harm, which may be over between two scrapes. */
    List<Kind> exported() {
        List<Kind> kinds = reported().stream().map(Problem::kind).collect(Collectors.toCollection(ArrayList::new));
        for (Entry event : pastEvents) {
            Kind kind = event.problem.kind();
            if (kind.leavesHarm() && !kinds.contains(kind)) {
                kinds.add(kind);
                Collections.sort(kinds);
            }
        }
        return kinds;
    }

    /** Returns the entry of a problem that was found before. */
    Optional<Entry> find(Problem problem) {
        return entries.stream().filter(entry -> entry.problem.isSameAs(problem)).findFirst();
    }

    /** Returns what has started and ended since an earlier history. */
    List<ProblemEvent> changesSince(ProblemHistory earlier, String application) {
        List<Problem> before = earlier.reported();
        List<Problem> after = reported();
        return Stream.concat(
                        missing(before, after)
                                .map(problem -> new ProblemEvent(ProblemEvent.Type.ENDED, application, problem, time)),
                        missing(after, before)
                                .map(problem ->
                                        new ProblemEvent(ProblemEvent.Type.STARTED, application, problem, time)))
                .toList();
    }

    private static Stream<Problem> missing(List<Problem> problems, List<Problem> in) {
        return problems.stream().filter(problem -> in.stream().noneMatch(problem::isSameAs));
    }

    /** Returns the problems to report, the leading one first. One that is no longer found yields to a present cause. */
    List<Problem> reported() {
        List<Entry> shown = entries.stream().filter(Entry::hasLasted).toList();
        boolean hasCause = shown.stream()
                .anyMatch(entry -> isPresent(entry) && entry.problem.kind().isCause());
        return shown.stream()
                .sorted(Comparator.comparing((Entry entry) -> hasCause && !isPresent(entry))
                        .thenComparing(
                                Entry::problem,
                                Comparator.comparing(Problem::kind).thenComparing(Problem::since)))
                .map(Entry::problem)
                .toList();
    }

    private boolean isPresent(Entry entry) {
        return entry.last.equals(time);
    }
}
