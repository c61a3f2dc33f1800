package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which applications are diagnosed less often, and that nothing else changes for them. */
class SteadyApplicationsTest {

    private final Simulation world = new Simulation();
    private final SimulatedConsumer consumer = world.start(0, 1);

    @BeforeEach
    void write() {
        world.input(5);
    }

    private Verdict verdict() {
        return world.proxy.applications.verdictOn(Simulation.GROUP);
    }

    private int diagnosesInOneMinute() {
        Instant start = world.now();
        Set<Instant> times = new HashSet<>();
        world.run(60, () -> verdict().diagnosedAt().filter(start::isBefore).ifPresent(times::add));
        return times.size();
    }

    @Test
    void an_application_that_has_been_healthy_for_a_while_is_diagnosed_half_as_often() {
        assertThat(diagnosesInOneMinute()).isEqualTo(12);
        world.run(120);

        assertThat(diagnosesInOneMinute()).isEqualTo(6);
        assertThat(verdict().status()).isEqualTo(Status.HEALTHY);
    }

    @Test
    void no_run_skips_an_application_from_the_first_overdue_record_until_it_has_recovered() {
        world.run(180);
        consumer.blocked = true;
        world.secondsUntil(() -> world.shop().offsets().overdue().orElse(0) > 0);

        assertThat(world.problems()).isEmpty();
        assertThat(diagnosesInOneMinute()).isEqualTo(12);
        assertThat(world.problems()).isNotEmpty();

        consumer.blocked = false;
        assertThat(diagnosesInOneMinute()).isEqualTo(12);
        world.run(120);
        assertThat(diagnosesInOneMinute()).isEqualTo(6);
    }

    @Test
    void a_rebalance_is_a_sign_of_trouble() {
        SimulatedConsumer spare = world.start();
        world.run(180);
        assertThat(diagnosesInOneMinute()).isEqualTo(6);

        spare.stop();
        world.run(5);

        assertThat(diagnosesInOneMinute()).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(ints = {180, 185})
    void the_first_run_after_a_pause_of_the_proxy_skips_nothing(int seconds) {
        world.run(seconds);
        world.proxy.groups.pauses().tick();
        world.pause(60);
        world.proxy.model.diagnose();

        assertThat(verdict().diagnosedAt()).contains(world.now());
        assertThat(verdict().status()).isEqualTo(Status.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(ints = {180, 185})
    void the_lag_is_an_estimate_after_a_short_pause_until_the_offsets_of_that_time_have_expired(int seconds) {
        Runnable tick = world.proxy.groups.pauses()::tick;
        world.run(seconds, tick);
        assertThat(world.shop().offsets().isLagEstimated()).isFalse();

        world.pause(11);
        world.proxy.model.diagnose();
        assertThat(world.shop().offsets().isLagEstimated()).isTrue();

        tick.run();
        world.run(25, tick);
        assertThat(world.shop().offsets().isLagEstimated()).isFalse();
        assertThat(verdict().status()).isEqualTo(Status.HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(ints = {180, 185})
    void a_run_that_comes_late_skips_nothing(int seconds) {
        world.run(seconds);
        world.diagnosisInterval = seconds + 30;
        world.run(30);

        assertThat(verdict().diagnosedAt()).contains(world.now());
    }

    @Test
    void the_history_of_the_lag_has_no_gaps_if_runs_take_a_while() {
        world.diagnosisInterval = 6;
        world.run(600);

        world.run(120, () -> {
            float[] lag = world.shop().history().orElseThrow().lag();
            assertThat(Arrays.copyOfRange(lag, lag.length - 30, lag.length)).doesNotContain(Float.NaN);
        });
    }

    @Test
    void the_offsets_of_an_application_that_does_not_fetch_are_queried_in_every_run() {
        world.run(60);
        world.input(0);
        world.run(60);
        consumer.blocked = true;
        world.run(120);
        Set<Integer> totals = new HashSet<>();

        world.run(60, () -> totals.add(world.queries));

        assertThat(totals).hasSize(12);
        assertThat(diagnosesInOneMinute()).isEqualTo(6);
    }
}
