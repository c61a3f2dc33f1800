package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.LagAndRates;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.recording.Mark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a proxy shows beside the status while an application is stopped or cut off, and afterwards. */
@Tag("long")
class InterruptedApplicationsTest {

    /** A member is silent after 20 s. Then come a diagnosis, and the replay's next look. */
    private static final long NOTICING = 30_000;

    private record Look(long at, List<Problem> problems, Application application) {

        Stream<Problem> problems(Kind kind) {
            return problems.stream().filter(problem -> problem.kind() == kind);
        }
    }

    private final List<Look> looks = new ArrayList<>();

    /** Plays a recording, and returns its first fault. */
    private Mark.Fault play(String name) {
        Tape tape = Tape.named(name);
        Replay.play(tape, Plan.asRecorded(tape), shown -> {
            Application application =
                    shown.proxy().applications().verdictOn(name).application();
            looks.add(new Look(shown.at(), shown.problems(), application));
        });
        return tape.recording().marks(Mark.Fault.class).get(0);
    }

    private List<Look> between(long from, long until) {
        return looks.stream().filter(look -> from <= look.at && look.at < until).toList();
    }

    @Test
    void an_output_rate_is_not_averaged_across_an_outage() {
        Mark.Fault outage = play("frozen-broker-a");

        List<Double> exactRates = between(outage.until(), Long.MAX_VALUE).stream()
                .map(look -> look.application.figures(topic -> !look.application.isInternal(topic)))
                .filter(figures -> !figures.isRateEstimated(Direction.PRODUCED))
                .flatMap(InterruptedApplicationsTest::outputRate)
                .toList();
        assertThat(exactRates).isNotEmpty().allSatisfy(rate -> assertThat(rate).isBetween(3.0, 5.0));
    }

    private static Stream<Double> outputRate(LagAndRates figures) {
        return figures.rate(Direction.PRODUCED).stream().boxed();
    }

    @Test
    void a_broker_that_refuses_connections_is_named_as_soon_as_the_members_are_silent() {
        Mark.Fault outage = play("killed-broker");

        assertThat(between(outage.began() + NOTICING, outage.until()))
                .isNotEmpty()
                .allSatisfy(look -> assertThat(look.problems(Kind.BROKER_UNAVAILABLE))
                        .singleElement()
                        .matches(problem -> problem.title().startsWith("Broker 0 (")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed-a", "closed-b", "write-denied", "frozen-broker-a"})
    void tasks_that_run_nowhere_stay_known_however_long_that_lasts(String name) {
        Mark.Fault fault = play(name);

        var tasks = between(0, fault.began()).stream()
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .application
                .activeTasks()
                .keySet();
        assertThat(tasks).isNotEmpty();
        assertThat(between(fault.began() + NOTICING, fault.until() - 5_000))
                .isNotEmpty()
                .allSatisfy(look -> {
                    assertThat(look.application.waitingTasks()).isEqualTo(tasks);
                    assertThat(TaskTime.all(look.application))
                            .map(TaskTime::task)
                            .containsExactlyElementsOf(tasks);
                });
    }

    @Test
    void the_interruption_of_a_long_outage_has_its_tasks_and_its_length() {
        Mark.Fault outage = play("frozen-broker-a");

        assertThat(looks.get(looks.size() - 1).application.membership().rebalances())
                .flatMap(rebalance -> rebalance.interruptions())
                .anySatisfy(interruption -> {
                    assertThat(interruption.tasks()).hasSize(2);
                    assertThat(Duration.between(
                                    interruption.from(), interruption.to().orElseThrow()))
                            .isCloseTo(Duration.ofMillis(outage.until() - outage.began()), Duration.ofSeconds(10));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"write-denied", "large-record-a"})
    void a_stop_after_an_error_is_dated_by_the_silence_and_its_cause_says_to_start_the_application(String name) {
        Mark.Fault fault = play(name);

        var start = Tape.named(name).recording().start();
        assertThat(between(0, fault.until() - 5_000))
                .filteredOn(look -> look.problems(Kind.STOPPED).findAny().isPresent())
                .isNotEmpty()
                .allSatisfy(look -> {
                    assertThat(look.problems(Kind.STOPPED)
                                    .findAny()
                                    .orElseThrow()
                                    .since())
                            .isBefore(start.plusMillis(fault.began() + NOTICING));
                    assertThat(look.problems.get(0).nextStep()).contains("Once that is done, start the application.");
                });
    }
}
