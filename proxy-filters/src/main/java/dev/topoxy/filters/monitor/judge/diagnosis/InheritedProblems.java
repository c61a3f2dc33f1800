package dev.topoxy.filters.monitor.judge.diagnosis;

import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.GroupOffsets;
import dev.topoxy.filters.monitor.model.application.Patience;
import dev.topoxy.filters.monitor.observe.broker.Obstacles;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The problems that an application had before this proxy started. Their evidence has gone with the previous process, so
 * each one is reported until the rules find it again, or until new facts show that it is over. Immutable.
 *
 * @param all as they were saved
 * @param open those that are neither found again nor over
 * @param workingSince since when the application has evidently worked
 * @param judgedSince since when the rules have had enough facts to report another fault
 */
record InheritedProblems(
        List<Saved> all, List<Saved> open, Optional<Instant> workingSince, Optional<Instant> judgedSince) {

    /** Far more than an application has at one time. */
    private static final int MAX_PROBLEMS = 50;

    /** The problems in a checkpoint. The names of the components, and of those of {@link Problem}, are its format. */
    record Section(List<Saved> problems) {
        Section {
            problems = problems.stream().limit(MAX_PROBLEMS).toList();
        }
    }

    /**
     * A reported problem.
     *
     * @param foundAt when a rule last found it
     */
    record Saved(Problem problem, Instant foundAt) {}

    static InheritedProblems of(Section section) {
        List<Saved> all = section.problems.stream()
                .map(each -> new Saved(each.problem.withCheckedCommand(), each.foundAt))
                .toList();
        return new InheritedProblems(all, all, Optional.empty(), Optional.empty());
    }

    boolean includes(Problem problem) {
        return all.stream()
                .anyMatch(each -> each.problem.kind() == problem.kind()
                        && each.problem.since().equals(problem.since()));
    }

    Optional<Saved> findOpen(Problem problem) {
        return open.stream().filter(each -> each.problem.isSameAs(problem)).findFirst();
    }

    List<Problem> openProblems() {
        return open.stream().map(Saved::problem).toList();
    }

    /** Returns these problems without those that no rule has found for a long time. */
    InheritedProblems at(Instant now) {
        return new InheritedProblems(
                all,
                open.stream()
                        .filter(each -> !Patience.INHERITED.isOverAfter(
                                Duration.between(each.foundAt, now).abs()))
                        .toList(),
                workingSince,
                judgedSince);
    }

    /** Returns what remains after a diagnosis. */
    InheritedProblems after(Application application, List<Problem> found, boolean works) {
        Instant now = application.time();
        boolean isJudged = found.stream().anyMatch(problem -> problem.kind().severity() == Severity.CRITICAL)
                || Diagnosis.isStopped(application);
        InheritedProblems timed =
                new InheritedProblems(all, open, since(workingSince, works, now), since(judgedSince, isJudged, now));
        List<Saved> remaining = open.stream()
                .filter(each -> !has(found, each.problem.kind()) && !timed.isOver(each.problem, application, found))
                .toList();
        return new InheritedProblems(all, remaining, timed.workingSince, timed.judgedSince).at(now);
    }

    private static Optional<Instant> since(Optional<Instant> start, boolean holds, Instant now) {
        return holds ? start.or(() -> Optional.of(now)) : Optional.empty();
    }

    private static boolean has(List<Problem> problems, Kind kind) {
        return problems.stream().anyMatch(problem -> problem.kind() == kind);
    }

    private static boolean haveBrokersReturned(Problem problem, Obstacles obstacles) {
        return obstacles.outages().isEmpty()
                && obstacles.lastReturn().filter(problem.since()::isBefore).isPresent();
    }

    /** The offsets show at once that records no longer wait. An error or a loop is only over if it does not come back. */
    private boolean isOver(Problem problem, Application application, List<Problem> found) {
        Instant now = application.time();
        GroupOffsets offsets = application.offsets();
        boolean works = workingSince.isPresent();
        boolean nothingWaits = offsets.lag().equals(OptionalLong.of(0));
        boolean hasWorked = workingSince
                .filter(start -> Patience.TAKEOVER.hasPassed(start, now))
                .isPresent();
        boolean isReplaced = !problem.kind().isCause()
                && judgedSince
                        .filter(start -> Patience.SLOW_REPETITION.hasPassed(start, now))
                        .isPresent();
        return isReplaced
                || switch (problem.kind()) {
                    case STOPPED -> works || nothingWaits || application.hasLiveMembers() || offsets.runsElsewhere();
                    case FALLING_BEHIND -> works || has(found, Kind.STOPPED) || has(found, Kind.NO_PROGRESS);
                    case NO_PROGRESS, OPEN_TRANSACTION, RESTORING, RESTORE_STUCK -> works || has(found, Kind.STOPPED);
                    case BROKER_UNAVAILABLE -> hasWorked || haveBrokersReturned(problem, application.obstacles());
                    default ->
                        problem.kind().isEvent()
                                ? works || Patience.LOSS_SHOWN.hasPassed(problem.since(), now)
                                : hasWorked;
                };
    }
}
