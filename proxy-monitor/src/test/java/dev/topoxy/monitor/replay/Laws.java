package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Mark.Fault;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.round.Verdict.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What holds for each proxy at each moment, in every plan. Times are in milliseconds.
 *
 * <ol>
 *   <li>An application is never healthy while records are overdue and are not being caught up, whatever the proxy has missed.
 *   <li>After three minutes of that within the proxy's sight, it has an alarm.
 *   <li>During a fault, each alarm is its cause, an effect of it, or says truly that records wait.
 *   <li>Without a fault, no alarm says anything else. {@link Expectations} forbids that one, too.
 * </ol>
 *
 * <p>The first knows only the brokers' offsets, and the second also what a proxy can have seen of them. None looks at a
 * text, or at what a proxy believes to know.
 */
final class Laws {

    /** From a change at the brokers to a verdict about it: the age of a proxy's offsets, and two diagnoses. */
    static final long NOTICING = 30_000;

    /** Frames may be this far ahead of the truth. */
    static final long TRUTH_DELAY = 2_000;

    private static final long LONGEST_SILENCE = 180_000;

    /** From a recovery to the end of its alarms. */
    private static final long END_BOUND = 120_000;

    private final Recording recording;
    private final TrueBacklog backlog;
    private final Sight sight;
    private final Consumer<Violation> violations;
    private final Map<ReplayedProxy, Long> neglectSeenSince = new HashMap<>();

    Laws(Tape tape, Sight sight, Consumer<Violation> violations) {
        recording = tape.recording();
        backlog = tape.backlog();
        this.sight = sight;
        this.violations = violations;
    }

    void check(Shown shown) {
        checkHealthy(shown);
        checkSilence(shown);
        shown.alarms().forEach(alarm -> checkAlarm(alarm, shown));
        checkDuplicates(shown);
        checkDeclaredStop(shown);
    }

    private void checkDuplicates(Shown shown) {
        for (Problem problem : shown.problems()) {
            if (shown.problems().stream().filter(problem::isSameAs).count() > 1) {
                violations.accept(shown.violates(Violation.Type.NAMED_TWICE, "each problem once", problem));
            }
        }
    }

    private void checkHealthy(Shown shown) {
        if (shown.is(Status.HEALTHY)
                && backlog.isNeglected(lately(shown), shown.at() + TRUTH_DELAY, sight.watchedFrom(shown))) {
            violations.accept(shown.violates(Violation.Type.WRONG_HEALTHY, "another status while records are overdue"));
        }
    }

    /** Returns the earliest time that a verdict may still be about. */
    long lately(Shown shown) {
        return shown.at() - NOTICING - sight.summaryDelay();
    }

    private void checkSilence(Shown shown) {
        if (!backlog.isVisiblyNeglected(shown.at(), shown.at() + TRUTH_DELAY, sight.watchedFrom(shown))
                || !sight.showsOffsets(shown)) {
            neglectSeenSince.remove(shown.proxy());
            return;
        }
        long since = neglectSeenSince.computeIfAbsent(shown.proxy(), first -> shown.at());
        if (shown.at() - Math.max(since, sight.unbrokenSince(shown)) >= LONGEST_SILENCE
                && shown.alarms().isEmpty()
                && sight.knowsOverdueEnd(shown)) {
            violations.accept(shown.violates(
                    Violation.Type.SILENT, "an alarm, as records are overdue since " + Plan.seconds(since)));
        }
    }

    private void checkAlarm(Problem alarm, Shown shown) {
        if (isExplained(alarm, shown) || isTrueSymptom(alarm, shown)) {
            return;
        }
        List<Fault> faults = faultsBehind(shown);
        if (faults.isEmpty()) {
            violations.accept(shown.violates(Violation.Type.FALSE_ALARM, "no alarm", alarm));
        } else {
            List<String> causes =
                    faults.stream().flatMap(fault -> fault.kinds().stream()).toList();
            violations.accept(shown.violates(Violation.Type.WRONG_CAUSE, "only " + causes + " and effects", alarm));
        }
    }

    /** Returns the faults that go on, or whose alarms need not have ended yet. */
    List<Fault> faultsBehind(Shown shown) {
        return recording.marks(Fault.class).stream()
                .filter(fault -> {
                    long recovery = recoveryFrom(fault);
                    return shown.at() < recovery + END_BOUND
                            ? fault.began() <= shown.at() && !recording.isQuietAt(shown.at())
                            : shown.at() < recovery + END_BOUND + sight.endDelay(recovery, shown);
                })
                .toList();
    }

    private long recoveryFrom(Fault fault) {
        return recording.marks(Mark.Recovered.class).stream()
                .mapToLong(Mark.Recovered::at)
                .filter(at -> at >= fault.until())
                .min()
                .orElse(fault.until());
    }

    /** Returns whether an alarm is the cause or an effect of a fault. */
    boolean isExplained(Problem alarm, Shown shown) {
        return faultsBehind(shown).stream().anyMatch(fault -> explains(fault, alarm.kind()));
    }

    private static boolean explains(Fault fault, Kind kind) {
        return fault.kinds().isEmpty()
                || fault.kinds().stream()
                        .map(word -> Kind.valueOf(word.toUpperCase(Locale.ROOT)))
                        .anyMatch(cause -> kind == cause || kind.isEffectOf(cause));
    }

    /** Returns whether an alarm only says what the brokers do: that records wait, or that they wait for an empty group. */
    private boolean isTrueSymptom(Problem alarm, Shown shown) {
        return (alarm.kind() == Kind.NO_PROGRESS
                        || alarm.kind() == Kind.FALLING_BEHIND
                        || (alarm.kind() == Kind.STOPPED && sight.hasOnlyFoundEmptyGroup(shown)))
                && (backlog.hasWaited(shown.at()) || backlog.hasWaited(lately(shown)));
    }

    /** A declaration must not hide a false alarm: a proxy that may ask knows when a job has left no records. */
    private void checkDeclaredStop(Shown shown) {
        if (sight.mayQuery() && !backlog.exists(shown.at()) && !backlog.exists(lately(shown))) {
            shown.proxy()
                    .applications()
                    .verdictOn(recording.name())
                    .findings()
                    .ignored()
                    .forEach(problem -> violations.accept(
                            shown.violates(Violation.Type.FALSE_ALARM, "nothing to ignore", problem)));
        }
    }
}
