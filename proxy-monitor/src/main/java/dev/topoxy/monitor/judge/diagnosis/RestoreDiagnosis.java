package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.model.restore.Restore.Role;
import dev.topoxy.monitor.model.restore.Restores.Attempt;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds three kinds of problems with the restore of state: an application is waiting for a restore, a restore is stuck,
 * or an instance keeps restarting before its restore finishes.
 */
final class RestoreDiagnosis {

    private RestoreDiagnosis() {}

    static List<Problem> of(Application application) {
        List<Problem> problems = new ArrayList<>();
        for (Role role : List.of(Role.ACTIVE, Role.GLOBAL)) {
            List<Restore> restores = application.restores().of(role);
            restores.stream().filter(Restore::isStuck).forEach(restore -> problems.add(stuck(application, restore)));
            List<Restore> moving =
                    restores.stream().filter(restore -> !restore.isStuck()).toList();
            if (!moving.isEmpty()) {
                problems.add(role == Role.ACTIVE ? restoring(application, moving) : starting(application, moving));
            }
        }
        return problems;
    }

    private static Problem restoring(Application application, List<Restore> restores) {
        long tasks = restores.stream()
                .flatMap(restore -> restore.tasks().stream())
                .distinct()
                .count();
        String all = HumanReadable.plural(Math.max(application.activeTasks().size(), tasks), "task");
        String title = tasks + " of " + all + (tasks == 1 ? " is" : " are") + " restoring";
        FindingText text = FindingText.of(progress(restores))
                .evidence("Their partitions are not processed until then.")
                .evidence(reason(restores));
        return Problem.of(Kind.RESTORING, title, text, application.time());
    }

    private static Problem starting(Application application, List<Restore> restores) {
        List<String> instances = restores.stream().map(Restore::instance).toList();
        return Problem.of(
                Kind.RESTORING,
                "global",
                HumanReadable.names(instances) + (instances.size() == 1 ? " is" : " are") + " starting",
                FindingText.of(progress(restores))
                        .evidence("An instance only joins its group when it has loaded all its global tables.")
                        .evidence(reason(restores)),
                application.time());
    }

    private static String progress(List<Restore> restores) {
        List<Restore.Part> parts =
                restores.stream().flatMap(restore -> restore.parts().stream()).toList();
        List<String> stores = restores.stream()
                .flatMap(restore -> restore.stores().stream())
                .distinct()
                .toList();
        String left = restores.stream()
                .flatMap(restore -> restore.timeLeft().stream())
                .max(Comparator.naturalOrder())
                .filter(any ->
                        restores.stream().allMatch(restore -> restore.timeLeft().isPresent()))
                .map(time -> "About " + HumanReadable.duration(time))
                .orElse(HumanReadable.plural(Restore.remaining(parts), "record"));
        return left + " left, with " + Restore.percent(parts) + " % of " + HumanReadable.names(stores) + " read.";
    }

    private static String reason(List<Restore> restores) {
        return restores.stream()
                .max(Comparator.comparingLong(Restore::remaining))
                .map(restore -> restore.reason().sentences())
                .orElse("");
    }

    private static Problem stuck(Application application, Restore restore) {
        String who = restore.instance()
                + (restore.thread().isPresent() ? ", thread " + restore.thread().getAsInt() + "," : "");
        String title = "The restore of " + HumanReadable.names(restore.stores()) + " is stuck";
        FindingText text = FindingText.of(who + " has asked for no further records for "
                        + HumanReadable.duration(restore.movedAt(), application.time()) + ", with "
                        + HumanReadable.plural(restore.remaining(), "record")
                        + " left.")
                .nextStep("Unless the application has paused it, a thread dump shows what it waits for.");
        return Problem.of(Kind.RESTORE_STUCK, who, title, text, restore.movedAt())
                .inTask(restore.tasks().stream().findFirst())
                .atMember(restore.member());
    }

    /**
     * Returns a problem for an instance that keeps restarting during its restore, if there is one. Otherwise returns
     * the given problems.
     *
     * @param loops the restart loops that were found from the members alone. The members do not show an instance that
     *     ends before it joins.
     */
    static List<Problem> withRestarts(Application application, List<Problem> loops) {
        return application.restores().attempts().stream()
                // Ignore very short attempts. They have more likely ended for another reason, just after a restore
                // whose end no proxy has seen.
                .filter(attempt -> attempt.end().isEmpty()
                        || DiagnosisTimeouts.TRANSIENT.hasPassed(
                                attempt.start(), attempt.end().get()))
                .collect(Collectors.groupingBy(Attempt::replica, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(attempts -> loop(application, attempts, loops.stream().findFirst()).stream())
                .findFirst()
                .map(List::of)
                .orElse(loops);
    }

    private static Optional<Problem> loop(Application application, List<Attempt> attempts, Optional<Problem> known) {
        List<FailureLoop.Round> ended = attempts.stream()
                .flatMap(attempt -> attempt.end().map(end -> new FailureLoop.Round(attempt.start(), end)).stream())
                .toList();
        FailureLoop loop = FailureLoop.ofAttempts(ended);
        Optional<Instant> running = attempts.stream()
                .filter(attempt -> attempt.end().isEmpty())
                .map(Attempt::start)
                .findFirst();
        // A loop of threads is left as it is, because a liveness probe never ends a single thread.
        if (known.filter(problem -> problem.kind() == Kind.THREAD_LOOP).isPresent()
                || loop.size() + (running.isPresent() || known.isPresent() ? 1 : 0) < FailureLoop.ROUNDS
                || DiagnosisTimeouts.SLOW_REPETITION.hasPassed(loop.end(), running.orElse(application.time()))
                || running.filter(start -> loop.isOutlastedBy(new FailureLoop.Round(start, application.time())))
                        .isPresent()) {
            return Optional.empty();
        }
        Attempt last = attempts.stream()
                .filter(attempt -> attempt.end().isPresent())
                .reduce((one, next) -> next)
                .orElseThrow();
        String allow = last.needed()
                .map(needed -> "The restore takes about " + HumanReadable.duration(needed)
                        + ", so a startup or liveness probe must allow that on top of the start of the process.")
                .orElse("A startup or liveness probe must allow for the whole restore.");
        return Optional.of(Problem.of(
                Kind.RESTART_LOOP,
                last.instance() + " keeps restarting before its restore is complete",
                FindingText.of(loop.size() + " runs have ended while they restored "
                                + HumanReadable.names(last.stores())
                                + ", the last after "
                                + HumanReadable.duration(
                                        last.start(), last.end().orElseThrow()) + " with "
                                + HumanReadable.plural(last.remaining(), "record") + " left.")
                        .nextStep(allow)
                        .nextStep("If no probe ends it, look for a memory limit or an exception."),
                loop.start()));
    }
}
