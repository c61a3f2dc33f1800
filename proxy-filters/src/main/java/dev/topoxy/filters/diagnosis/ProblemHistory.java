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
 * @param losses losses of records that have ended in the last minutes
 * @param time time of the last diagnosis
 */
record ProblemHistory(List<Entry> entries, List<Entry> losses, Instant time) {

    static final ProblemHistory NONE = new ProblemHistory(List.of(), List.of(), Instant.EPOCH);

    /** Time for which a problem must be gone before it is no longer reported, so that it does not flap. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    ProblemHistory {
        entries = List.copyOf(entries);
        losses = List.copyOf(losses);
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

        private Entry again(Problem found, Instant now) {
            Instant since = found.since().isBefore(problem.since()) ? found.since() : problem.since();
            // After the clock was set back, the problem has lasted as long as before.
            Instant start = now.isBefore(last) ? first.minus(Duration.between(now, last)) : first;
            return new Entry(found.startingAt(since), start, now);
        }
    }

    /** Returns the history after another diagnosis. */
    ProblemHistory after(List<Problem> found, Instant now) {
        List<Entry> next = new ArrayList<>();
        List<Entry> ended = new ArrayList<>(losses);
        for (Problem problem : found) {
            // A loss does not start again just because the application stops or falls behind afterwards.
            if (losses.stream()
                    .noneMatch(loss ->
                            loss.problem.isSameAs(problem) && !problem.since().isAfter(loss.last))) {
                next.add(find(problem).map(entry -> entry.again(problem, now)).orElse(new Entry(problem, now, now)));
            }
        }
        for (Entry entry : entries) {
            boolean gone = found.stream().noneMatch(entry.problem::isSameAs);
            if (gone
                    && entry.hasLasted()
                    && Duration.between(entry.last, now).abs().compareTo(GRACE) < 0) {
                next.add(entry);
            } else if (gone && entry.problem.kind() == Kind.RECORDS_LOST) {
                ended.add(entry);
            }
        }
        ended.removeIf(loss -> Duration.between(loss.last, now).abs().compareTo(Patience.LOSS_SHOWN.duration()) > 0);
        return new ProblemHistory(next, ended, now);
    }

    boolean isEmpty() {
        return entries.isEmpty() && losses.isEmpty();
    }

    /** Returns the kinds of the reported problems, and of a recent loss. That may be over between two scrapes. */
    List<Kind> exported() {
        List<Kind> kinds = reported().stream().map(Problem::kind).collect(Collectors.toCollection(ArrayList::new));
        if (!losses.isEmpty() && !kinds.contains(Kind.RECORDS_LOST)) {
            kinds.add(Kind.RECORDS_LOST);
            Collections.sort(kinds);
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

    /** Returns the problems to report, the leading one first. */
    List<Problem> reported() {
        return entries.stream()
                .filter(Entry::hasLasted)
                .map(Entry::problem)
                .sorted(Comparator.comparing(Problem::kind).thenComparing(Problem::since))
                .toList();
    }
}
