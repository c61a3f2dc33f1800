package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what a proxy that has crashed says about a plain consumer whose records had waited for 35 minutes. */
@Tag("long")
class ProxyRestartTest {

    private static final int WAITED = 35 * 60;

    private final Simulation world = new Simulation();

    private enum Fault {
        STOPPED(Kind.STOPPED, 100, SimulatedConsumer::stop),
        BLOCKED(Kind.NO_PROGRESS, 100, consumer -> consumer.blocked = true),
        SLOW(Kind.FALLING_BEHIND, 90, consumer -> consumer.speed = 1),
        A_LITTLE_SLOW(Kind.FALLING_BEHIND, 20, consumer -> consumer.speed = 8);

        private final Kind kind;

        /** The seconds by which the oldest waiting record gets older in a hundred. */
        private final int aging;

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final Consumer<SimulatedConsumer> cause;

        Fault(Kind kind, int aging, Consumer<SimulatedConsumer> cause) {
            this.kind = kind;
            this.aging = aging;
            this.cause = cause;
        }
    }

    private void useFileStore() {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
    }

    private SimulatedConsumer suffer(Fault fault) {
        world.input(10);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.namesPartitions = true;
        world.run(120);
        fault.cause.accept(consumer);
        world.run(WAITED);
        assertThat(kinds()).containsExactly(fault.kind);
        return consumer;
    }

    private List<Kind> kinds() {
        return world.problems().stream().map(Problem::kind).toList();
    }

    private long age() {
        return world.shop().offsets().age().orElseThrow().toSeconds();
    }

    private void assertNotHealthy() {
        assertThat(world.proxy.applications.list()).noneMatch(each -> each.status() == Status.HEALTHY);
    }

    @ParameterizedTest
    @EnumSource
    void with_a_store_the_problem_goes_on_without_a_gap(Fault fault) {
        useFileStore();
        suffer(fault);
        Instant since = world.problems().get(0).since();
        long age = age();

        world.restartProxy();
        world.run(
                900,
                () -> assertThat(world.problems()).singleElement().satisfies(problem -> {
                    assertThat(problem.kind()).isEqualTo(fault.kind);
                    assertThat(problem.since()).isEqualTo(since);
                    assertThat(world.proxy
                                    .applications
                                    .verdictOn(GROUP)
                                    .findings()
                                    .inherited()
                                    .contains(problem))
                            .isTrue();
                    assertThat(world.shop()
                                    .offsets()
                                    .age()
                                    .map(Duration::toSeconds)
                                    .orElse(age))
                            .isGreaterThanOrEqualTo(age - 30);
                }));
        assertThat(age()).isCloseTo(age + 900 * fault.aging / 100, within(45L));
    }

    @ParameterizedTest
    @EnumSource
    void without_a_store_the_brokers_tell_the_problem_and_its_age(Fault fault) {
        suffer(fault);
        long age = age();
        Instant restart = world.now();

        world.restartProxy();
        int relearning = world.secondsUntil(() -> {
            assertNotHealthy();
            return !kinds().isEmpty();
        });

        // A backlog that grows slowly takes longer to tell from a constant delay.
        assertThat(relearning).isLessThanOrEqualTo(fault == Fault.A_LITTLE_SLOW ? 600 : 100);

        assertThat(kinds()).containsExactly(fault.kind);
        assertThat(age()).isCloseTo(age + relearning * fault.aging / 100, within(45L));
        assertThat(world.problems().get(0).estimatedStart())
                .isBefore(restart)
                .isCloseTo(world.now().minusSeconds(age()), within(5, ChronoUnit.SECONDS));
        assertThat(world.proxy
                        .applications
                        .verdictOn(GROUP)
                        .findings()
                        .inherited()
                        .contains(world.problems().get(0)))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void a_problem_that_is_over_ends_and_does_not_return_with_the_next_restart(Fault fault) {
        useFileStore();
        suffer(fault).crash();

        world.restartProxy();
        world.start(0, 1);
        world.run(75);
        assertThat(world.proxy.applications.verdictOn(GROUP).status()).isEqualTo(Status.HEALTHY);

        world.restartProxy();
        world.run(120, () -> assertThat(kinds()).isEmpty());
    }

    @Test
    void the_age_of_a_backlog_is_not_taken_for_the_time_of_a_stop_that_no_proxy_has_seen() {
        useFileStore();
        suffer(Fault.SLOW).crash();
        Instant killedAt = world.now();

        world.restartProxy();
        world.secondsUntil(() -> kinds().contains(Kind.STOPPED));

        Problem stop = world.problems().get(0);
        assertThat(stop.since()).isAfterOrEqualTo(killedAt);
        assertThat(stop.mayHaveBegunAt()).isPresent();

        world.run(60);
        world.restartProxy();
        world.run(120);
        assertThat(world.problems().get(0).since()).isEqualTo(stop.since());
        assertThat(world.problems().get(0).mayHaveBegunAt()).isPresent();
    }

    @Test
    void a_stop_soon_after_a_restart_has_its_own_time_and_not_that_of_the_backlog() {
        useFileStore();
        SimulatedConsumer consumer = suffer(Fault.SLOW);
        world.restartProxy();
        world.run(5);
        consumer.stop();
        Instant stoppedAt = world.now();

        world.secondsUntil(() -> kinds().contains(Kind.STOPPED));

        assertThat(world.problems().get(0).since()).isAfter(stoppedAt.minusSeconds(10));
    }

    @Test
    void a_store_keeps_a_backlog_from_becoming_the_usual_delay() {
        useFileStore();
        SimulatedConsumer consumer = suffer(Fault.A_LITTLE_SLOW);
        consumer.speed = 10;
        world.run(600);
        assertThat(kinds()).containsExactly(Kind.FALLING_BEHIND);

        world.restartProxy();
        world.run(1_800, () -> assertThat(kinds()).containsExactly(Kind.FALLING_BEHIND));
    }

    @Test
    void a_store_keeps_the_pause_of_a_job_from_becoming_a_problem() {
        useFileStore();
        world.input(1);
        for (int run = 0; run < 4; run++) {
            SimulatedConsumer job = world.start(0, 1);
            world.run(10);
            job.stop();
            world.run(run < 3 ? 1_200 : 400);
        }

        world.restartProxy();
        world.run(790, () -> assertThat(kinds()).isEmpty());
        world.run(500);
        assertThat(kinds()).containsExactly(Kind.STOPPED);
    }

    @Test
    void a_store_bridges_several_restarts_in_a_row_also_without_the_right_to_query() {
        useFileStore();
        suffer(Fault.STOPPED);
        world.whyUnavailable = Optional.of("No credentials.");

        for (int restarts = 0; restarts < 3; restarts++) {
            world.restartProxy();
            world.run(
                    600,
                    () -> assertThat(world.proxy.applications.list())
                            .extracting(Verdict::name, Verdict::status)
                            .containsExactly(tuple(GROUP, Status.CRITICAL)));
        }
        world.run(1_900);
        assertThat(kinds()).as("after an hour without evidence").isEmpty();
    }

    @Test
    void the_cause_of_a_death_before_the_first_commit_is_found_again_after_each_restart() {
        useFileStore();
        world.input(1);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = 0;
        world.run(10);
        consumer.dieOfMissingAcl();
        world.run(120);
        Problem denied = world.problems().get(0);
        assertThat(denied.kind()).isEqualTo(Kind.ACCESS_DENIED);

        for (int seconds : List.of(400, 4_000, 400)) {
            world.restartProxy();
            world.run(seconds, () -> assertThat(world.problems()).startsWith(denied));
        }

        world.start(0, 1);
        world.run(120);
        assertThat(kinds()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void a_proxy_that_crashes_every_minute_still_raises_the_alarm_and_keeps_it(Fault fault) {
        useFileStore();
        world.input(10);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.namesPartitions = true;
        world.run(360);
        fault.cause.accept(consumer);

        for (int minute = 0; minute < 10 && kinds().isEmpty(); minute++) {
            world.restartProxy();
            world.run(55);
        }

        assertThat(kinds()).containsExactly(fault.kind);
        for (int minute = 0; minute < 10; minute++) {
            world.restartProxy();
            world.run(55, () -> assertThat(kinds()).containsExactly(fault.kind));
        }
    }

    @Test
    void the_title_of_a_stop_keeps_counting() {
        useFileStore();
        suffer(Fault.STOPPED);

        world.restartProxy();
        world.run(300);

        assertThat(world.problems().get(0).title()).isEqualTo("Stopped 40 min ago");
    }

    @Test
    void a_problem_that_no_rule_has_found_again_says_how_old_its_text_is() {
        useFileStore();
        suffer(Fault.BLOCKED);

        world.restartProxy();
        world.run(5);
        assertThat(world.problems().get(0).text()).containsPattern("Topoxy last confirmed this \\d.* ago");
        world.run(120);
        assertThat(world.problems().get(0).text()).doesNotContain("last confirmed");
    }

    @ParameterizedTest
    @EnumSource
    void a_pause_of_the_proxy_ends_no_problem(Fault fault) {
        suffer(fault);
        world.proxy.groups.pauses().tick();

        world.pause(40);

        world.run(180, () -> {
            world.proxy.groups.pauses().tick();
            assertThat(kinds()).containsExactly(fault.kind);
        });
    }

    @Test
    void the_lag_is_an_estimate_for_a_minute_after_a_pause_of_the_proxy() {
        Runnable tick = world.proxy.groups.pauses()::tick;
        world.input(10);
        world.start(0, 1);
        world.run(120, tick);
        assertThat(world.shop().offsets().isLagEstimated()).isFalse();

        world.pause(40);

        world.run(55, () -> {
            tick.run();
            assertThat(world.shop().lag().isEmpty() || world.shop().offsets().isLagEstimated())
                    .isTrue();
        });
        assertThat(world.shop().figures(topic -> true).isLagEstimated()).isTrue();
        world.run(20, tick);
        assertThat(world.shop().lag()).isPresent();
        assertThat(world.shop().offsets().isLagEstimated()).isFalse();
    }

    @Test
    void the_problem_of_a_group_that_was_deleted_meanwhile_ends() {
        useFileStore();
        suffer(Fault.STOPPED);

        world.committed.clear();
        world.restartProxy();
        world.run(90);

        assertThat(world.proxy.applications.list()).isEmpty();
    }

    @Test
    void a_sidecar_follows_the_stopped_groups_in_its_own_store_but_none_of_the_brokers() {
        world.mode = Mode.SIDECAR;
        useFileStore();
        suffer(Fault.STOPPED);

        world.restartProxy();
        world.run(90);
        assertThat(age()).isGreaterThan(WAITED);

        world.checkpoints = Optional.empty();
        world.restartProxy();
        world.run(300, () -> assertThat(world.proxy.applications.list()).isEmpty());
    }

    @Test
    void a_group_that_only_the_brokers_name_is_marked_until_it_connects() {
        suffer(Fault.STOPPED);
        assertThat(world.proxy.applications.verdictOn(GROUP).visibility().isOnlyListed())
                .isFalse();

        world.restartProxy();
        world.run(90);
        assertThat(world.proxy.applications.verdictOn(GROUP).visibility().isOnlyListed())
                .isTrue();
        assertThat(world.problems().get(0).text()).contains("has not seen this group use a proxy");
        assertThat(world.proxy.applications.problemCounts()).isEmpty();

        world.start(0, 1);
        world.run(10);
        assertThat(world.proxy.applications.verdictOn(GROUP).visibility().isOnlyListed())
                .isFalse();
    }

    @Test
    void a_gateway_with_a_store_leaves_alone_the_groups_that_never_used_it() {
        suffer(Fault.STOPPED);

        useFileStore();
        world.run(300, () -> assertThat(world.proxy.applications.list()).isEmpty());
    }

    @Test
    void with_neither_a_store_nor_rights_a_running_group_is_still_not_healthy() {
        suffer(Fault.SLOW);
        world.denied = true;
        world.whyUnavailable = Optional.of("No credentials.");

        world.restartProxy();
        world.run(300, this::assertNotHealthy);
    }

    @ParameterizedTest
    @EnumSource
    void without_a_store_a_waiting_time_is_right_or_marked_as_too_short(Fault fault) {
        suffer(fault);
        long age = age();
        assertThat(world.shop().offsets().mayBeOlder()).isFalse();

        world.restartProxy();
        world.run(
                120,
                () -> assertThat(world.proxy.applications.list())
                        .map(each -> each.application().offsets())
                        .filteredOn(offsets -> offsets.age().isPresent() && !offsets.mayBeOlder())
                        .allMatch(offsets -> offsets.age().orElseThrow().toSeconds() >= age - 45));

        assertThat(world.shop().offsets().mayBeOlder()).isFalse();
        assertThat(age()).isGreaterThan(age - 45);
    }
}
