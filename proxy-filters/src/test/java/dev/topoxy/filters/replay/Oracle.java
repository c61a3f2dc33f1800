package dev.topoxy.filters.replay;

import dev.topoxy.filters.monitor.Applications.Status;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.share.fleet.Mode;
import dev.topoxy.filters.recording.Mark;
import dev.topoxy.filters.recording.Mark.Fault;
import dev.topoxy.filters.recording.Mark.Quiet;
import dev.topoxy.filters.recording.Mark.Recovered;
import dev.topoxy.filters.recording.Recording;
import dev.topoxy.filters.recording.Truth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Judges what proxies show by the marks of their recording, and by the {@link Allowance} of the plan.
 *
 * <ol>
 *   <li>An alarm is only right from the start of a fault until two minutes after the recovery.
 *   <li>In that time, each alarm is the fault's cause or one of its effects.
 *   <li>From the fault's bound on, the cause leads, in the expected words. An event is named once.
 *   <li>A proxy that has heard of the application lists it. No answer is not quiet.
 *   <li>The status is healthy where the marks say so, and never while a fault keeps records waiting.
 * </ol>
 */
final class Oracle {

    private static final long END_BOUND = 120_000;

    /** Markers of transactions at the end of a partition are not records that wait. */
    private static final long MARKERS = 2;

    /** A period in which alarms of some kinds are right. */
    private record Trouble(long from, long recovery, Predicate<Kind> right) {}

    private record Naming(Fault fault, ReplayedProxy proxy) {}

    private enum Named {
        NOW,
        EARLIER
    }

    private final Recording recording;
    private final Plan plan;
    private final Allowance allowance;
    private final Consumer<Violation> violations;
    private final List<Fault> faults;
    private final List<Trouble> troubles = new ArrayList<>();
    private final Map<ReplayedProxy, Long> listedSince = new HashMap<>();
    private final Map<Naming, Named> events = new HashMap<>();

    Oracle(Recording recording, Plan plan, Allowance allowance, Consumer<Violation> violations) {
        this.recording = recording;
        this.plan = plan;
        this.allowance = allowance;
        this.violations = violations;
        faults = recording.marks(Fault.class).stream()
                .filter(fault -> !fault.kinds().isEmpty())
                .toList();
        for (Fault fault : recording.marks(Fault.class)) {
            List<Kind> causes = kindsOf(fault);
            troubles.add(new Trouble(
                    fault.began(),
                    recoveryFrom(fault),
                    kind -> causes.isEmpty()
                            || causes.contains(kind)
                            || causes.stream().anyMatch(kind::isEffectOf)));
        }
    }

    private static List<Kind> kindsOf(Fault fault) {
        return fault.kinds().stream()
                .map(word -> Kind.valueOf(word.toUpperCase(Locale.ROOT)))
                .toList();
    }

    private long recoveryFrom(Fault fault) {
        return recording.marks(Recovered.class).stream()
                .mapToLong(Recovered::at)
                .filter(at -> at >= fault.until())
                .min()
                .orElse(fault.until());
    }

    void check(Shown shown) {
        if (shown.status().isPresent()) {
            listedSince.putIfAbsent(shown.proxy(), shown.at());
        } else if (mustList(shown) || (isQuiet(shown.at()) && mustAnswer(shown) && allowance.hasHadTimeToList(shown))) {
            report(shown, Violation.Type.NO_ANSWER, "the application");
        }
        checkAlarms(shown);
        faults.stream().filter(fault -> fault.began() <= shown.at()).forEach(fault -> checkFault(fault, shown));
        for (Mark mark : recording.marks()) {
            if (mark instanceof Mark.Healthy healthy && healthy.at() <= shown.at() && shown.at() <= healthy.until()) {
                checkHealthy(shown);
            } else if (mark instanceof Mark.Never never && never.at() <= shown.at() && shown.at() <= never.until()) {
                shown.problems().stream()
                        .filter(problem -> Plan.word(problem.kind()).equals(never.kind()))
                        .forEach(
                                problem -> report(shown, Violation.Type.WRONG_CAUSE, "never " + never.kind(), problem));
            }
        }
    }

    private boolean mustList(Shown shown) {
        return listedSince.containsKey(shown.proxy()) || allowance.hasHeardOfApplication(shown);
    }

    /** A gateway or viewer that has run from the start must also name a fault that keeps the group from forming. */
    private boolean mustAnswer(Shown shown) {
        return mustList(shown)
                || (shown.proxy().startedAt() == 0 && shown.proxy().mode() != Mode.SIDECAR);
    }

    private void checkAlarms(Shown shown) {
        List<Trouble> present =
                troubles.stream().filter(trouble -> covers(trouble, shown)).toList();
        for (Problem alarm : shown.alarms()) {
            if (allowance.excusesStop(alarm, shown) || allowance.isLearning(shown)) {
                continue;
            }
            if (present.isEmpty()) {
                report(shown, Violation.Type.FALSE_ALARM, "no alarm", alarm);
            } else if (present.stream().noneMatch(trouble -> trouble.right.test(alarm.kind()))) {
                report(shown, Violation.Type.WRONG_CAUSE, "only " + causesSoFar(shown) + " and effects", alarm);
            }
        }
    }

    private List<String> causesSoFar(Shown shown) {
        return faults.stream()
                .filter(fault -> fault.began() <= shown.at())
                .flatMap(fault -> fault.kinds().stream())
                .distinct()
                .toList();
    }

    private boolean covers(Trouble trouble, Shown shown) {
        long end = trouble.recovery + END_BOUND;
        if (shown.at() >= end) {
            return shown.at() < end + allowance.endDelay(trouble.recovery, shown);
        }
        return trouble.from <= shown.at() && !isQuiet(shown.at());
    }

    private boolean isQuiet(long time) {
        return recording.marks(Quiet.class).stream().anyMatch(quiet -> quiet.at() <= time && time < quiet.until());
    }

    private void checkFault(Fault fault, Shown shown) {
        Optional<Problem> leading = shown.problems().stream()
                .findFirst()
                .filter(problem -> fault.kinds().contains(Plan.word(problem.kind())));
        if (!fault.lasts()) {
            checkEvent(fault, shown, leading);
        } else if (shown.at() <= fault.until()) {
            boolean isDue = shown.at() >= allowance.deadline(fault, shown);
            if (shown.is(Status.HEALTHY)
                    && ((isDue && !allowance.isEvidenceLost(fault, shown)) || keepsRecordsWaiting(fault, shown.at()))) {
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
        } else if (shown.at() >= allowance.deadline(fault, shown)) {
            reportUnnamed(fault, shown);
        }
    }

    private void reportUnnamed(Fault fault, Shown shown) {
        long listedAt = listedSince.getOrDefault(shown.proxy(), 0L);
        if (mustAnswer(shown)
                && !allowance.excusesUnknown(shown)
                && !allowance.isEvidenceLost(fault, shown)
                && !allowance.cameTooLate(fault, shown, listedAt)) {
            report(
                    shown,
                    Violation.Type.NOT_NAMED,
                    fault.kinds() + " by " + Plan.seconds(allowance.deadline(fault, shown)));
        }
    }

    private void checkWords(Fault fault, Shown shown, Problem problem) {
        fault.words().stream()
                .filter(words -> !Shown.sentences(problem).contains(words))
                .forEach(words -> report(shown, Violation.Type.WRONG_WORDS, "\"" + words + "\"", problem));
        if (recording.marks(Recovered.class).stream()
                .anyMatch(recovery -> recovery.at() <= fault.began()
                        && problem.since().isBefore(recording.start().plusMillis(recovery.at())))) {
            report(shown, Violation.Type.WRONG_WORDS, "a start after the last recovery", problem);
        }
        if (fault.offset() != Mark.NO_OFFSET
                && !(problem.offset().equals(OptionalLong.of(fault.offset()))
                        && problem.command().orElse("").contains("--partition 0 --offset " + fault.offset()))) {
            report(shown, Violation.Type.WRONG_WORDS, "offset " + fault.offset() + ", also in its command", problem);
        }
    }

    /** Returns whether the brokers have a partition whose records have waited without a commit for the fault's bound. */
    private boolean keepsRecordsWaiting(Fault fault, long now) {
        long since = now - fault.bound() - allowance.summaryDelay();
        if (since < fault.at()) {
            return false;
        }
        Truth then = recording.truthAt(since);
        Map<TopicPartition, OffsetAndMetadata> commits =
                recording.truthAt(now).commits().orElse(Map.of());
        return then.commits().orElse(Map.of()).entrySet().stream().anyMatch(commit -> {
            Truth.Log log = then.logs().get(commit.getKey());
            return log != null
                    && log.end() > commit.getValue().offset() + MARKERS
                    && commit.getValue().equals(commits.get(commit.getKey()));
        });
    }

    private void checkHealthy(Shown shown) {
        boolean mayStillEnd = troubles.stream().anyMatch(trouble -> covers(trouble, shown));
        if (!shown.is(Status.HEALTHY)
                && mustAnswer(shown)
                && !mayStillEnd
                && !allowance.isCalming(shown)
                && !allowance.excusesUnknown(shown)
                && !allowance.isLearning(shown)) {
            report(shown, Violation.Type.NOT_HEALTHY, "healthy");
        }
    }

    void checkFigure(Mark.Figure figure, Shown shown) {
        OptionalDouble value = Shown.figure(shown.proxy(), recording.name(), figure.quantity());
        long markers = figure.quantity() == Mark.Quantity.LAG && allowance.hasMissedAllFetches(shown)
                ? MARKERS
                        * recording.truthAt(shown.at()).commits().map(Map::size).orElse(0)
                : 0;
        boolean isRight = value.isPresent()
                ? figure.min() <= value.getAsDouble() && value.getAsDouble() <= figure.max() + markers
                : allowance.lacksRights() || !mustAnswer(shown);
        if (!isRight && !allowance.isCalming(shown) && !allowance.isLearning(shown)) {
            report(
                    shown,
                    Violation.Type.WRONG_FIGURE,
                    Plan.word(figure.quantity()) + " from " + figure.min() + " to " + figure.max() + ", not "
                            + (value.isPresent() ? String.valueOf(value.getAsDouble()) : "unknown"));
        }
    }

    private void report(Shown shown, Violation.Type type, String expected) {
        violations.accept(new Violation(shown.at(), type, describe(shown, expected)));
    }

    private void report(Shown shown, Violation.Type type, String expected, Problem problem) {
        violations.accept(
                new Violation(shown.at(), type, describe(shown, expected) + ". It says: " + Shown.sentences(problem)));
    }

    private String describe(Shown shown, String expected) {
        return plan.nameOf(shown.proxy().number()) + " shows " + shown.outline() + ", expected " + expected;
    }
}
