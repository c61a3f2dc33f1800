package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Mark.Fault;
import dev.topoxy.monitor.recording.Mark.Recovered;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Checks what the script of a recording expects beyond the {@link Laws}: that a proxy lists the application, names each
 * fault in time and in the expected words, calls it healthy otherwise, and has the right figures.
 *
 * <p>All this holds as recorded. In another plan, a proxy may be {@link Violation.Type#VAGUE} instead.
 */
final class Expectations {

    private record Naming(Fault fault, ReplayedProxy proxy) {}

    private enum Named {
        NOW,
        EARLIER
    }

    private final Recording recording;
    private final TrueBacklog backlog;
    private final Laws laws;
    private final Sight sight;
    private final Consumer<Violation> violations;
    private final List<Fault> faults;
    private final Map<ReplayedProxy, Long> listedSince = new HashMap<>();
    private final Map<Naming, Named> events = new HashMap<>();

    Expectations(Tape tape, Laws laws, Sight sight, Consumer<Violation> violations) {
        recording = tape.recording();
        backlog = tape.backlog();
        this.laws = laws;
        this.sight = sight;
        this.violations = violations;
        faults = recording.marks(Fault.class).stream()
                .filter(fault -> !fault.kinds().isEmpty())
                .toList();
    }

    void check(Shown shown) {
        if (shown.status().isPresent()) {
            listedSince.putIfAbsent(shown.proxy(), shown.at());
        } else if (mustList(shown)
                || (recording.isQuietAt(shown.at()) && mustAnswer(shown) && sight.hasHadTimeToList(shown))) {
            report(shown, Violation.Type.NO_ANSWER, "the application");
        }
        faults.stream().filter(fault -> fault.began() <= shown.at()).forEach(fault -> checkFault(fault, shown));
        if (recording.marks(Mark.Healthy.class).stream()
                .anyMatch(healthy -> healthy.at() <= shown.at() && shown.at() <= healthy.until())) {
            checkHealthy(shown);
        }
        shown.alarms().forEach(alarm -> checkAlarm(alarm, shown));
        shown.problems().forEach(problem -> checkRuledOut(problem, shown));
    }

    /** A healthy application gets no alarm, even one that is true by the brokers' offsets. */
    private void checkAlarm(Problem alarm, Shown shown) {
        if (laws.faultsBehind(shown).isEmpty() && !isInFirstDelay(shown)) {
            report(shown, Violation.Type.FALSE_ALARM, "no alarm", alarm);
        } else if (isOnlyEmptyGroup(alarm, shown)
                && !laws.isExplained(alarm, shown)
                && !(alarm.title().equals("No instance is reading")
                        && alarm.text().contains(" hang"))) {
            report(shown, Violation.Type.WRONG_WORDS, "that it may also hang", alarm);
        }
    }

    /**
     * Returns whether the application delays its records on purpose, but no record has passed within the proxy's memory.
     * Until one has, nothing tells it from an application that hangs, and the manual announces an alarm.
     */
    private boolean isInFirstDelay(Shown shown) {
        return recording.marks(Mark.Rhythm.class).stream().anyMatch(rhythm -> rhythm.habit() == Mark.Habit.DELAY)
                && !(sight.isAsRecorded() && recording.isQuietAt(shown.at()))
                && backlog.firstPassage(sight.remembersSince(shown)).orElse(Long.MAX_VALUE) > laws.lately(shown);
    }

    /**
     * Returns whether a problem only passes on that the brokers list no member. A proxy that has never known one cannot
     * tell a consumer that has ended from one that hangs and has left its group.
     */
    private boolean isOnlyEmptyGroup(Problem problem, Shown shown) {
        return problem.kind() == Kind.STOPPED && sight.hasOnlyFoundEmptyGroup(shown);
    }

    /** A script rules out a kind of problem that could be an effect of its fault, but is not. */
    private void checkRuledOut(Problem problem, Shown shown) {
        recording.marks(Mark.Never.class).stream()
                .filter(never -> never.at() <= shown.at() && shown.at() <= never.until())
                .filter(never -> Plan.word(problem.kind()).equals(never.kind()) && !isOnlyEmptyGroup(problem, shown))
                .forEach(never -> report(shown, Violation.Type.WRONG_CAUSE, "never " + never.kind(), problem));
    }

    private boolean mustList(Shown shown) {
        return listedSince.containsKey(shown.proxy()) || sight.hasHeardOfApplication(shown);
    }

    /** A gateway or viewer that has run from the start must also name a fault that keeps the group from forming. */
    private boolean mustAnswer(Shown shown) {
        return mustList(shown)
                || (shown.proxy().startedAt() == 0 && shown.proxy().mode() != Mode.SIDECAR);
    }

    private void checkFault(Fault fault, Shown shown) {
        Optional<Problem> leading = shown.problems().stream()
                .findFirst()
                .filter(problem -> fault.kinds().contains(Plan.word(problem.kind())));
        if (!fault.lasts()) {
            checkEvent(fault, shown, leading);
        } else if (shown.at() <= fault.until()) {
            boolean isDue = shown.at() >= sight.deadline(fault, shown);
            if (shown.is(Status.HEALTHY) && isDue && !sight.isEvidenceLost(fault, shown)) {
                report(shown, Violation.Type.WRONG_HEALTHY, fault.kinds() + " since " + Plan.seconds(fault.at()));
            } else if (isDue) {
                leading.ifPresentOrElse(
                        problem -> checkWords(fault, shown, problem), () -> reportUnnamed(fault, shown));
            }
        }
    }

    private void checkEvent(Fault fault, Shown shown, Optional<Problem> leading) {
        if (faults.stream()
                .anyMatch(next ->
                        next.at() > fault.until() && next.began() <= shown.at() && next.began() > fault.began())) {
            return;
        }
        Naming naming = new Naming(fault, shown.proxy());
        Named named = events.get(naming);
        if (leading.isPresent()) {
            if (named == Named.EARLIER) {
                report(
                        shown,
                        Violation.Type.NAMED_TWICE,
                        "the event of " + Plan.seconds(fault.at()) + " once",
                        leading.get());
            } else if (named == null) {
                checkWords(fault, shown, leading.get());
            }
            events.put(naming, Named.NOW);
        } else if (named != null) {
            events.put(naming, Named.EARLIER);
        } else if (shown.at() >= sight.deadline(fault, shown)) {
            reportUnnamed(fault, shown);
        }
    }

    private void reportUnnamed(Fault fault, Shown shown) {
        long listedAt = listedSince.getOrDefault(shown.proxy(), 0L);
        if (mustAnswer(shown)
                && !sight.isCutOff(shown)
                && !sight.isEvidenceLost(fault, shown)
                && !sight.cameTooLate(fault, shown, listedAt)) {
            report(
                    shown,
                    shown.alarms().isEmpty() && shown.whyUnknown().isEmpty()
                            ? Violation.Type.NOT_NAMED
                            : vagueOr(Violation.Type.NOT_NAMED),
                    fault.kinds() + " by " + Plan.seconds(sight.deadline(fault, shown)));
        }
    }

    private void checkWords(Fault fault, Shown shown, Problem problem) {
        fault.words().stream()
                .filter(words -> !Shown.sentences(problem).contains(words))
                .forEach(words -> report(shown, vagueOr(Violation.Type.WRONG_WORDS), "\"" + words + "\"", problem));
        if (recording.marks(Recovered.class).stream()
                .anyMatch(recovery -> recovery.at() <= fault.began()
                        && problem.since().isBefore(recording.start().plusMillis(recovery.at())))) {
            report(shown, Violation.Type.WRONG_WORDS, "a start after the last recovery", problem);
        }
        if (fault.offset() != Mark.NO_OFFSET
                && !(problem.offset().equals(OptionalLong.of(fault.offset()))
                        && problem.command().orElse("").contains("--partition 0 --offset " + fault.offset()))) {
            report(
                    shown,
                    problem.offset().isEmpty() ? vagueOr(Violation.Type.WRONG_WORDS) : Violation.Type.WRONG_WORDS,
                    "offset " + fault.offset() + ", also in its command",
                    problem);
        }
    }

    private void checkHealthy(Shown shown) {
        if (!shown.is(Status.HEALTHY)
                && mustAnswer(shown)
                && laws.faultsBehind(shown).isEmpty()
                && !sight.isCalming(shown)) {
            report(
                    shown,
                    shown.whyUnknown().isPresent() ? vagueOr(Violation.Type.NOT_HEALTHY) : Violation.Type.NOT_HEALTHY,
                    "healthy");
        }
    }

    void checkFigure(Mark.Figure figure, Shown shown) {
        OptionalDouble value = Shown.figure(shown.proxy(), recording.name(), figure.quantity());
        long markers = figure.quantity() == Mark.Quantity.LAG && sight.hasMissedAllFetches(shown)
                ? TrueBacklog.MARKERS
                        * recording.truthAt(shown.at()).commits().map(Map::size).orElse(0)
                : 0;
        boolean isRight = value.isPresent()
                ? figure.min() <= value.getAsDouble() && value.getAsDouble() <= figure.max() + markers
                : !mustAnswer(shown);
        if (!isRight && !sight.isCalming(shown)) {
            report(
                    shown,
                    value.isPresent() ? Violation.Type.WRONG_FIGURE : vagueOr(Violation.Type.WRONG_FIGURE),
                    Plan.word(figure.quantity()) + " from " + figure.min() + " to " + figure.max() + ", not "
                            + (value.isPresent() ? String.valueOf(value.getAsDouble()) : "unknown"));
        }
    }

    /** Returns what it means in this plan if a proxy says less than is expected, but nothing false. */
    private Violation.Type vagueOr(Violation.Type asRecorded) {
        return sight.isAsRecorded() ? asRecorded : Violation.Type.VAGUE;
    }

    private void report(Shown shown, Violation.Type type, String expected) {
        violations.accept(shown.violates(type, expected));
    }

    private void report(Shown shown, Violation.Type type, String expected, Problem problem) {
        violations.accept(shown.violates(type, expected, problem));
    }
}
