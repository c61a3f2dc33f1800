package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems of one application over time. This history decides which of the problems that the rules find are
 * reported, so that alerts do not flap. Immutable.
 *
 * <p>A problem is reported after every diagnosis has found it for the {@code reportAfter} time of its kind. It ends
 * when no diagnosis has found it for 10 s. That wait is two minutes instead if the problem is of a kind that can flap,
 * and has already come back within two minutes of an earlier end. A reported problem keeps its start time and its
 * cause. While observations are missing, the caller can keep a problem open although no rule finds it.
 *
 * <p>For example, a restore is found from 12:00:00 to 12:01:00. It is reported at 12:00:15, and ends at 12:01:10. A
 * restore of 10 s is never reported.
 *
 * @param past problems that were reported in the last minutes, and are over
 * @param declaredLimits decides which problems are ignored
 * @param time time of the last diagnosis
 */
record ProblemHistory(List<Entry> entries, List<Entry> past, DeclaredLimits declaredLimits, Instant time) {

    static final ProblemHistory NONE = new ProblemHistory(List.of(), List.of(), DeclaredLimits.NONE, Instant.EPOCH);

    ProblemHistory {
        entries = List.copyOf(entries);
        past = List.copyOf(past);
    }

    /** Whether a problem was already reported before this proxy started. */
    enum Origin {
        NEW,
        /** The problem comes from the monitor's saved state, and no rule has found it since the restart. */
        RESTORED,
        FOUND_AGAIN
    }

    /**
     * A problem, and when it was found.
     *
     * @param first time when the problem was first found
     * @param last time until which the problem is taken to have lasted
     * @param foundAt time when a rule last found the problem. It is earlier than {@code last} while observations are
     *     missing.
     * @param hasReturned whether the same problem had ended shortly before
     */
    record Entry(Problem problem, Instant first, Instant last, Instant foundAt, boolean hasReturned, Origin origin) {
        /** Returns for how long this proxy has kept the problem without finding it. */
        Duration missedFor() {
            return Duration.between(
                    origin == Origin.RESTORED ? first.plus(problem.kind().reportAfter()) : foundAt, last);
        }

        private Entry keptUntil(Instant now) {
            return new Entry(problem, first, now, foundAt, hasReturned, origin);
        }

        private Problem shown() {
            return foundAt.isBefore(last) ? problem.unconfirmedFor(Duration.between(foundAt, last)) : problem;
        }

        private boolean hasLasted() {
            return !last.isBefore(first.plus(problem.kind().reportAfter()));
        }

        /**
         * Returns this entry after a rule has found the problem again. A problem that is already reported keeps its
         * start time.
         */
        private Entry again(Problem found, Instant now) {
            Problem earliest =
                    hasLasted() || problem.estimatedStart().isBefore(found.estimatedStart()) ? problem : found;
            // If the clock was set back, shift the start too, so that the duration of the problem stays the same.
            Instant start = now.isBefore(last) ? first.minus(Duration.between(now, last)) : first;
            Origin next = origin == Origin.NEW ? origin : Origin.FOUND_AGAIN;
            return new Entry(found.startingLike(earliest).keepingCauseOf(problem), start, now, now, hasReturned, next);
        }

        private Entry notBefore(Instant earliest) {
            return problem.estimatedStart().isBefore(earliest)
                    ? new Entry(problem.startingAt(earliest), first, last, foundAt, hasReturned, origin)
                    : this;
        }

        private boolean hasEnded(Instant now) {
            return isGoneFor(hasReturned ? DiagnosisTimeouts.RELAPSE : DiagnosisTimeouts.RECOVERY, now);
        }

        private boolean isGoneFor(DiagnosisTimeouts timeout, Instant now) {
            return timeout.isOverAfter(Duration.between(last, now).abs());
        }
    }

    /**
     * Returns the history after another diagnosis.
     *
     * @param mayGoOn selects the problems that stay open although no rule has found them
     * @param earliest returns the earliest start of a problem that has not been reported yet
     */
    ProblemHistory after(
            List<Problem> found,
            Predicate<Entry> mayGoOn,
            Function<Problem, Instant> earliest,
            DeclaredLimits declaredLimits,
            Instant now) {
        List<Entry> next = new ArrayList<>();
        for (Problem problem : found) {
            Optional<Entry> known = find(problem).filter(each -> !isNextPause(problem, each));
            Entry entry = known.map(each -> each.again(problem, now))
                    .orElseGet(() -> new Entry(problem, now, now, now, isRelapse(problem, now), Origin.NEW));
            if (!isPastEvent(problem)) {
                next.add(known.filter(Entry::hasLasted).isPresent() ? entry : entry.notBefore(earliest.apply(problem)));
            }
        }
        List<Entry> ended = new ArrayList<>(past);
        for (Entry entry : entries) {
            if (!entry.hasLasted() || found.stream().anyMatch(entry.problem::isSameAs)) {
                continue;
            }
            if (mayGoOn.test(entry)) {
                next.add(entry.keptUntil(now));
            } else if (!entry.hasEnded(now)) {
                next.add(entry);
            } else {
                ended.removeIf(earlier -> earlier.problem.isSameAs(entry.problem));
                ended.add(entry);
            }
        }
        ended.removeIf(each -> each.isGoneFor(
                each.problem.kind().isEvent() ? DiagnosisTimeouts.LOSS_SHOWN : DiagnosisTimeouts.RELAPSE, now));
        return new ProblemHistory(next, ended, declaredLimits, now);
    }

    /** Returns this history with problems that were reported before this proxy started, as if it had reported them. */
    ProblemHistory with(SavedProblems saved, Instant now) {
        Stream<Entry> added = saved.problems().stream()
                .filter(each -> find(each.problem()).isEmpty()
                        && !DiagnosisTimeouts.BEFORE_START.hasPassed(each.foundAt(), now))
                .map(each -> new Entry(
                        each.problem(),
                        now.minus(each.problem().kind().reportAfter()),
                        now,
                        each.foundAt(),
                        false,
                        Origin.RESTORED));
        return new ProblemHistory(
                Stream.concat(entries.stream(), added).toList(), past, declaredLimits, isEmpty() ? now : time);
    }

    /** Returns the reported problems, to be saved for a restart of the proxy. */
    SavedProblems toSave() {
        return new SavedProblems(entries.stream()
                .filter(entry -> entry.hasLasted() && !isIgnored(entry))
                .map(entry -> new SavedProblems.Saved(entry.problem, entry.foundAt))
                .toList());
    }

    /**
     * Returns whether a problem is an event that was already reported. A rule may find the same event again, for
     * example when the application falls behind after a loss.
     */
    private boolean isPastEvent(Problem problem) {
        return problem.kind().isEvent()
                && past.stream()
                        .anyMatch(event -> event.problem.isSameAs(problem)
                                && !problem.since().isAfter(event.last));
    }

    private boolean isRelapse(Problem problem, Instant now) {
        return problem.kind().mayFlap()
                && past.stream()
                        .anyMatch(earlier -> earlier.problem.isSameAs(problem)
                                && !earlier.isGoneFor(DiagnosisTimeouts.RELAPSE, now));
    }

    boolean isEmpty() {
        return entries.isEmpty() && past.isEmpty();
    }

    /**
     * Returns the kinds of problems for the metrics. Besides the reported problems, these include recent losses and
     * repeats of records, which could otherwise start and end between two scrapes.
     */
    List<Kind> exported() {
        List<Kind> kinds = reported().stream().map(Problem::kind).collect(Collectors.toCollection(ArrayList::new));
        for (Entry event : past) {
            Kind kind = event.problem.kind();
            if (kind.leavesHarm() && !isIgnored(event) && !kinds.contains(kind)) {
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

    /**
     * Returns what has started and ended since an earlier history.
     *
     * @param mayStillExist selects the problems whose end is unknown. They count as forgotten if this history has
     *     dropped them.
     */
    List<ProblemEvent> changesSince(ProblemHistory earlier, String application, Predicate<Entry> mayStillExist) {
        Function<Problem, ProblemEvent.Type> end = problem -> find(problem).isEmpty()
                        && earlier.find(problem).filter(mayStillExist).isPresent()
                ? ProblemEvent.Type.FORGOTTEN
                : ProblemEvent.Type.ENDED;
        List<Problem> before = earlier.reported();
        List<Problem> after = reported();
        return Stream.concat(
                        missing(before, after)
                                .map(problem -> new ProblemEvent(end.apply(problem), application, problem, time)),
                        missing(after, before)
                                .map(problem ->
                                        new ProblemEvent(ProblemEvent.Type.STARTED, application, problem, time)))
                .toList();
    }

    private static Stream<Problem> missing(List<Problem> problems, List<Problem> in) {
        return problems.stream().filter(problem -> in.stream().noneMatch(problem::isSameAs));
    }

    /**
     * Returns the problems to report, the most important one first. If the last diagnosis has found a cause, the
     * problems that it no longer found come last.
     */
    List<Problem> reported() {
        return ranked(entry -> !isIgnored(entry));
    }

    /** Returns the reported problems as they were last found, the most important one first. */
    List<OpenProblem> open() {
        return reported().stream()
                .map(problem -> find(problem).orElseThrow())
                .map(entry -> new OpenProblem(entry.problem, entry.foundAt, entry.last))
                .toList();
    }

    /** Returns the problems that would be reported if the operator had not declared them normal. */
    List<Problem> ignored() {
        return ranked(this::isIgnored);
    }

    /**
     * Returns the problems that may explain why records wait. A stop that is ignored because it is within its declared
     * limit is left out, so that it does not hide records that are late.
     */
    Stream<Problem> explanations() {
        return ranked(entry -> !isIgnored(entry) || declaredLimits.ignores(entry.problem.kind())).stream()
                .filter(problem -> !problem.isDelay());
    }

    /**
     * Returns whether a stop is the next pause of a job, and not the same stop as before. The job may have run while
     * this proxy could not see it, and its pauses must not be added up.
     */
    private boolean isNextPause(Problem found, Entry last) {
        return found.kind() == Kind.STOPPED
                && isIgnored(last)
                && found.estimatedStart().isAfter(last.foundAt);
    }

    private boolean isIgnored(Entry entry) {
        Problem problem = entry.problem;
        Duration lasted = Duration.between(problem.estimatedStart(), entry.foundAt);
        return declaredLimits.ignores(problem.kind())
                || (problem.kind() == Kind.STOPPED
                        && declaredLimits
                                .maxStopped()
                                .filter(max -> lasted.compareTo(max) <= 0)
                                .isPresent());
    }

    private List<Problem> ranked(Predicate<Entry> condition) {
        if (entries.isEmpty()) {
            return List.of();
        }
        List<Entry> shown =
                entries.stream().filter(Entry::hasLasted).filter(condition).toList();
        boolean hasCause = shown.stream()
                .anyMatch(entry -> isPresent(entry) && entry.problem.kind().isCause());
        return shown.stream()
                .sorted(Comparator.comparing((Entry entry) -> hasCause && !isPresent(entry))
                        .thenComparing(
                                Entry::problem,
                                Comparator.comparing(Problem::kind).thenComparing(Problem::estimatedStart)))
                .map(Entry::shown)
                .toList();
    }

    private boolean isPresent(Entry entry) {
        return entry.last.equals(time);
    }
}
