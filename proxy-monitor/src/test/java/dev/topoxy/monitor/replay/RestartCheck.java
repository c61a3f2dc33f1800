package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.recording.Mark.Fault;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks that a restart of a proxy ends no problem that goes on. If it had named a fault, its successor never shows the
 * application as healthy while the fault lasts. With a store, it names the same fault from its first diagnoses on, with a
 * start before its own.
 */
final class RestartCheck {

    /** From a start to the first diagnosis, or from a problem to its checkpoint, in milliseconds. */
    private static final long DIAGNOSIS = 6_000;

    /** A sidecar only knows which application is its own when a client has connected. */
    private static final long FIRST_HEARTBEAT = 12_000;

    /** A fault that one run of a proxy has named from a time on. */
    private record Naming(ReplayedProxy by, long since, long until, Fault fault, Problem problem) {}

    private final Recording recording;
    private final Plan plan;
    private final Sight sight;
    private final Consumer<Violation> violations;

    /** By the number of the proxy. */
    private final Map<Integer, Naming> namings = new HashMap<>();

    RestartCheck(Recording recording, Plan plan, Sight sight, Consumer<Violation> violations) {
        this.recording = recording;
        this.plan = plan;
        this.sight = sight;
        this.violations = violations;
    }

    void check(Shown shown) {
        Naming last = namings.get(shown.proxy().number());
        if (last != null && last.by != shown.proxy() && shown.at() <= last.fault.until()) {
            checkSuccessor(last, shown);
            return;
        }
        namings.compute(
                shown.proxy().number(),
                (number, before) -> naming(shown, Optional.ofNullable(before)).orElse(null));
    }

    private Optional<Naming> naming(Shown shown, Optional<Naming> before) {
        return recording.marks(Fault.class).stream()
                .filter(fault -> fault.lasts() && fault.began() <= shown.at() && shown.at() <= fault.until())
                .flatMap(fault -> named(fault, shown)
                        .map(problem -> new Naming(
                                shown.proxy(),
                                before.filter(same -> same.fault.equals(fault))
                                        .map(Naming::since)
                                        .orElse(shown.at()),
                                shown.at(),
                                fault,
                                problem)))
                .findFirst();
    }

    private static Stream<Problem> named(Fault fault, Shown shown) {
        return shown.problems().stream().filter(problem -> fault.kinds().contains(Plan.word(problem.kind())));
    }

    private void checkSuccessor(Naming last, Shown shown) {
        boolean isSaved = plan.store() != Plan.Store.MEMORY && last.until - last.since >= DIAGNOSIS;
        if (shown.is(Status.HEALTHY)
                && (isSaved || (isAboutWaitingRecords(last.problem) && !sight.hasMissedHistory(shown)))) {
            report(shown, last, Violation.Type.WRONG_HEALTHY, "not healthy");
        } else if (isSaved
                && knowsApplication(shown)
                && named(last.fault, shown)
                        .noneMatch(problem -> problem.since()
                                .isBefore(recording
                                        .start()
                                        .plusMillis(shown.proxy().startedAt())))) {
            report(shown, last, Violation.Type.ENDED_BY_RESTART, "it with its earlier start");
        }
    }

    /** Without a store, an error or a loop is lost until it is repeated. */
    private static boolean isAboutWaitingRecords(Problem problem) {
        return Set.of(Kind.STOPPED, Kind.NO_PROGRESS, Kind.FALLING_BEHIND, Kind.OPEN_TRANSACTION)
                .contains(problem.kind());
    }

    private static boolean knowsApplication(Shown shown) {
        ReplayedProxy proxy = shown.proxy();
        return proxy.mode() == Mode.SIDECAR
                ? proxy.hadHeardGroupBy(shown.at() - FIRST_HEARTBEAT)
                : shown.at() >= proxy.startedAt() + DIAGNOSIS;
    }

    private void report(Shown shown, Naming last, Violation.Type type, String expected) {
        violations.accept(new Violation(
                shown.at(),
                type,
                plan.nameOf(shown.proxy().number()) + " shows " + shown.outline() + ", but had "
                        + Plan.word(last.problem.kind()) + " before its restart, expected " + expected));
    }
}
