package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.observe.group.ObservationGaps;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.share.fleet.FleetLink;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** While a proxy keeps missing traffic, the brokers' offsets alone decide about an alarm. */
@Tag("long")
class MissedTrafficTest {
    enum Gap {
        FULL_BACKLOG,
        OVERFLOWS,
        STALLS,
        NO_SUMMARIES
    }

    private final Simulation world = new Simulation();
    private final Simulation.Proxy other = world.new Proxy();

    private SimulatedConsumer running(Gap gap, int commitInterval) {
        world.input(5);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = commitInterval;
        if (gap == Gap.NO_SUMMARIES) {
            world.peers.add(other);
            consumer.connect(other);
        }
        world.run(60 + 4 * commitInterval);
        return consumer;
    }

    private void begin(Gap gap) {
        if (gap == Gap.NO_SUMMARIES) {
            world.peers.clear();
            FleetLink.cutOff(world.proxy.fleet, world.proxy.groups::nanoTime);
        } else if (gap == Gap.FULL_BACKLOG) {
            world.consumers.forEach(each -> each.connect(other));
        }
        IntConsumer repeat = second -> {
            if (gap == Gap.FULL_BACKLOG || (gap == Gap.OVERFLOWS && second % 40 == 1)) {
                world.proxy.groups.gaps().addForAll(ObservationGaps.Gap.ofFullBacklog(world.now()));
            } else if (gap == Gap.STALLS && second % 40 == 1) {
                world.proxy.groups.pauses().stalled(Duration.ofSeconds(20));
            }
        };
        world.input = world.input.andThen(repeat);
    }

    private void expect(int seconds, Kind... kinds) {
        world.run(
                seconds,
                () -> assertThat(world.problems())
                        .as("%s at %s", world.problems(), world.now())
                        .extracting(Problem::kind)
                        .containsExactly(kinds));
    }

    @ParameterizedTest
    @EnumSource
    void a_hang_is_reported_within_three_minutes_and_until_it_ends(Gap gap) {
        SimulatedConsumer consumer = running(gap, 5);
        begin(gap);
        expect(240);

        consumer.blocked = true;
        world.run(180);
        expect(120, Kind.NO_PROGRESS);
        assertThat(world.problems().get(0).title()).isEqualTo("Records wait in payments");
        assertThat(world.problems().get(0).text()).containsPattern("backlog was full|was paused|cut off");

        consumer.blocked = false;
        world.run(60);
        expect(60);
        assertThat(world.proxy.applications.verdictOn(Simulation.GROUP).status())
                .isEqualTo(Status.UNKNOWN);
    }

    @ParameterizedTest
    @EnumSource
    void a_slow_consumer_is_reported(Gap gap) {
        SimulatedConsumer consumer = running(gap, 30);
        begin(gap);
        consumer.speed = 1;

        world.run(200);
        expect(120, Kind.FALLING_BEHIND);
    }

    @ParameterizedTest
    @EnumSource
    void a_known_stop_gets_no_second_problem(Gap gap) {
        running(gap, 5).stop();
        world.run(90);
        begin(gap);

        expect(300, Kind.STOPPED);
    }

    @ParameterizedTest
    @EnumSource
    void rare_commits_are_no_alarm(Gap gap) {
        running(gap, 240);
        begin(gap);

        expect(1_500);
    }

    @ParameterizedTest
    @EnumSource
    void a_consumer_that_never_commits_is_no_alarm(Gap gap) {
        running(gap, 0);
        begin(gap);

        expect(300);
    }

    @ParameterizedTest
    @EnumSource
    void offsets_that_the_brokers_cannot_confirm_are_no_alarm(Gap gap) {
        running(gap, 30);
        world.whyUnavailable = Optional.of("No login.");
        begin(gap);

        expect(300);
    }

    @ParameterizedTest
    @EnumSource
    void a_console_consumer_that_ends_is_no_alarm(Gap gap) {
        world.readers.put(Simulation.TOPIC, "console-consumer-4711");
        SimulatedConsumer consumer = running(gap, 5);
        begin(gap);
        consumer.stop();

        world.run(300);
        assertThat(world.proxy.applications.list())
                .singleElement()
                .satisfies(verdict -> assertThat(verdict.problems()).isEmpty());
    }
}
