package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * What holds for the lag and the rates that each proxy shows at each moment, in every plan. Times are in milliseconds.
 *
 * <ol>
 *   <li>A lag that is not marked as an estimate follows from offsets that the brokers had lately.
 *   <li>While an application keeps up, such a rate is one at which its topics or commits have grown lately.
 *   <li>An application that has been silent for a minute has no rate above zero.
 *   <li>A healthy application has a lag. If records arrive steadily, and its proxies are undisturbed, it has an input rate.
 * </ol>
 */
final class FigureLaws {

    /** A rate is the average of up to a minute, which ends at the last commit. */
    private static final long AVERAGED = 90_000;

    private static final long SHORTEST_AVERAGE = 4_000;
    private static final double TOLERANCE_BELOW = 0.25;

    /** The shortest average includes up to two seconds that the truth only has later. */
    private static final double TOLERANCE_ABOVE = (double) Laws.TRUTH_DELAY / SHORTEST_AVERAGE;

    /** With short transactions, every second offset is a marker. */
    private static final double LEAST_SHARE_OF_RECORDS = 0.5;

    /** A proxy notices a longer pause, and then marks its lags as estimates. */
    private static final long UNNOTICED_PAUSE = 10_000;

    private static final long LONGEST_SILENCE = 60_000;
    private static final Set<ApiKeys> ALL_APIS = EnumSet.allOf(ApiKeys.class);

    private final Tape tape;
    private final Recording recording;
    private final Laws laws;
    private final Sight sight;
    private final Consumer<Violation> violations;

    FigureLaws(Tape tape, Laws laws, Sight sight, Consumer<Violation> violations) {
        this.tape = tape;
        this.laws = laws;
        this.sight = sight;
        this.violations = violations;
        recording = tape.recording();
    }

    void check(Shown shown) {
        if (tape.firstTruthAfter(shown.at() + Laws.TRUTH_DELAY) > recording.length()) {
            return; // The frames go on for a little longer than the truth.
        }
        shown.proxy()
                .applications()
                .find(recording.name())
                .map(Verdict::application)
                .ifPresent(application -> check(shown, application));
    }

    private void check(Shown shown, Application application) {
        long diagnosedAt =
                Duration.between(recording.start(), application.time()).toMillis();
        long lately = diagnosedAt - Laws.NOTICING - sight.summaryDelay();
        long from = sight.beforePause(lately, Long.MAX_VALUE, shown);
        checkLag(shown, application, sight.beforePause(lately, UNNOTICED_PAUSE, shown));
        checkSilence(shown, application, diagnosedAt);
        if (keepsUp(shown, from - AVERAGED)) {
            checkRate(shown, application, Direction.CONSUMED, tape.input(), from - AVERAGED);
            checkRate(shown, application, Direction.PRODUCED, tape.output(), from - AVERAGED);
        }
    }

    private void checkLag(Shown shown, Application application, long from) {
        if (application.lag().isEmpty()) {
            // A job between two runs is healthy whatever its lag.
            if (shown.is(Status.HEALTHY) && recording.marks(Mark.Job.class).isEmpty()) {
                violations.accept(shown.violates(Violation.Type.NO_FIGURE, "a lag"));
            }
        } else if (!application.figures(topic -> true).isLagEstimated()) {
            long until = tape.firstTruthAfter(shown.at() + Laws.TRUTH_DELAY);
            boolean isLowerBound = application.instances().isPartial();
            double least = isLowerBound ? 0 : (double) tape.backlog().leastLag(from, until, sight.watchedFrom(shown));
            double most = (double) tape.backlog().mostLag(from, until);
            require(
                    shown,
                    Violation.Type.WRONG_LAG,
                    "a lag",
                    (double) application.lag().getAsLong(),
                    least,
                    most);
        }
    }

    private void checkSilence(Shown shown, Application application, long diagnosedAt) {
        if (tape.lastResponse(ALL_APIS, shown.at()) < diagnosedAt - LONGEST_SILENCE - sight.summaryDelay()) {
            for (Direction direction : Direction.values()) {
                application
                        .recordsPerSecond(direction)
                        .ifPresent(rate -> require(shown, Violation.Type.STALE_RATE, name(direction), rate, 0, 0));
            }
        }
    }

    private boolean keepsUp(Shown shown, long from) {
        return laws.faultsBehind(shown).isEmpty()
                && recording.marks(Mark.Rhythm.class).isEmpty()
                && LongStream.iterate(from, time -> time <= shown.at(), time -> time + SHORTEST_AVERAGE)
                        .noneMatch(tape.backlog()::hasWaited);
    }

    private void checkRate(Shown shown, Application application, Direction direction, TrueFlow flow, long from) {
        long until = tape.firstTruthAfter(shown.at() + Laws.TRUTH_DELAY);
        double least =
                flow.slowest(SHORTEST_AVERAGE, from, shown.at()) * LEAST_SHARE_OF_RECORDS * (1 - TOLERANCE_BELOW);
        // After a start or a rebalance, an application reads faster than its input arrives.
        double committed = direction == Direction.CONSUMED ? tape.commits().fastest(SHORTEST_AVERAGE, from, until) : 0;
        double most = Math.max(flow.fastest(SHORTEST_AVERAGE, from, until), committed) * (1 + TOLERANCE_ABOVE);
        OptionalDouble rate = application.recordsPerSecond(direction);
        if (rate.isEmpty()) {
            if (direction == Direction.CONSUMED && least > 0 && shown.is(Status.HEALTHY) && !sight.isCalming(shown)) {
                violations.accept(shown.violates(Violation.Type.NO_FIGURE, name(direction)));
            }
        } else if (!application.figures(topic -> !application.isInternal(topic)).isRateEstimated(direction)) {
            boolean isLowerBound = application.instances().isPartial();
            require(
                    shown,
                    Violation.Type.WRONG_RATE,
                    name(direction),
                    rate.getAsDouble(),
                    isLowerBound ? 0 : least,
                    most);
        }
    }

    private static String name(Direction direction) {
        return "records " + Plan.word(direction) + " per second";
    }

    private void require(Shown shown, Violation.Type type, String name, double value, double least, double most) {
        if (value < least || value > most) {
            violations.accept(shown.violates(
                    type, String.format(Locale.ROOT, "%s from %.1f to %.1f, not %.1f", name, least, most, value)));
        }
    }
}
