package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever an application does, records that wait and are not caught up end its health, and then raise an alarm. */
@Tag("long")
class WaitingRecordsTest {

    private final Simulation world = new Simulation();

    private Status status() {
        return world.proxy.applications.verdictOn(Simulation.GROUP).status();
    }

    private SimulatedConsumer running(int... partitions) {
        world.input(5);
        SimulatedConsumer consumer = world.start(partitions);
        consumer.commitInterval = 5;
        return consumer;
    }

    /** Checks that an alarm comes within three minutes and stays, and returns it. */
    private Problem expectAlarm() {
        world.run(60);
        world.run(115, () -> assertThat(status()).as("at %s", world.now()).isNotEqualTo(Status.HEALTHY));
        world.run(600, () -> assertThat(status()).as("at %s", world.now()).isEqualTo(Status.CRITICAL));
        assertThat(world.problems()).hasSize(1);
        return world.problems().get(0);
    }

    @Test
    void a_rebalance_that_waits_for_a_silent_member_excuses_nothing() {
        List<SimulatedConsumer> members = List.of(running(0), running(1));
        members.forEach(each -> each.join(GroupKind.CONSUMER, Duration.ofMinutes(20)));
        world.run(120);

        members.get(0).crash();
        members.get(1).awaitRebalance();

        assertThat(expectAlarm().text())
                .contains("Rebalancing for 12 min.", "shop-0-0 has sent no heartbeat for 12 min");
    }

    @Test
    void a_partition_that_no_member_takes_over_is_reported_without_a_guess() {
        running(0);
        SimulatedConsumer leaving = running(1);
        world.run(120);

        leaving.stop();

        Problem problem = expectAlarm();
        assertThat(problem.kind()).isEqualTo(Kind.NO_PROGRESS);
        assertThat(problem.title()).isEqualTo("Records wait in payments");
        assertThat(problem.text()).contains("in partition 1", "Topoxy cannot see why.");
    }

    @Test
    void so_is_one_that_was_never_committed() {
        running(0);
        running(1).stop();

        assertThat(expectAlarm().text()).contains("partition 1, which the group has never committed");
    }

    @ParameterizedTest
    @CsvSource({"40, 1", "70, 5", "100, 5", "100, 30"})
    void a_slow_consumer_that_works_off_one_partition_after_another_is_never_healthy(int turn, int commitInterval) {
        SimulatedConsumer consumer = running(0, 1);
        consumer.commitInterval = commitInterval;
        world.run(120);

        consumer.turn = turn;
        consumer.speed = 7;
        world.log(0).append(1_000);
        world.log(1).append(1_000);

        assertThat(expectAlarm().kind()).isEqualTo(Kind.FALLING_BEHIND);
    }

    @Test
    void a_fast_one_is_healthy_while_it_catches_up() {
        SimulatedConsumer consumer = running(0, 1);
        world.run(120);
        consumer.turn = 300;
        consumer.speed = 20;
        world.log(0).append(10_000);
        world.log(1).append(10_000);

        world.run(60);

        world.run(900, () -> assertThat(status()).as("at %s", world.now()).isEqualTo(Status.HEALTHY));
    }

    @Test
    void members_that_replace_each_other_do_not_start_the_count_again() {
        running(0, 1);
        world.run(120);
        world.log(0).append(1_000);

        world.consumers.get(0).speed = 1;
        world.input = second -> {
            world.log(0).append(5);
            if (second % 30 == 0) {
                world.consumers.get(0).stop();
                world.start(0, 1).speed = 1;
            }
        };

        assertThat(expectAlarm().kind()).isEqualTo(Kind.FALLING_BEHIND);
    }

    @Test
    void a_consumer_that_hangs_after_it_has_fetched_the_last_records_is_reported() {
        SimulatedConsumer consumer = running(0, 1);
        world.run(120);
        world.input(0);

        consumer.blocked = true;
        consumer.fetchesInBackground = true;
        world.log(0).append(300);

        assertThat(expectAlarm().kind()).isEqualTo(Kind.NO_PROGRESS);
    }

    @Test
    void an_application_that_returns_and_catches_up_raises_no_second_alarm() {
        SimulatedConsumer consumer = running(0, 1);
        world.run(120);
        consumer.stop();
        world.run(600);

        world.start(0, 1).speed = 10;

        world.run(300, () -> assertThat(world.problems()).allMatch(problem -> problem.kind() == Kind.STOPPED));
        assertThat(status()).isEqualTo(Status.HEALTHY);
    }

    @Test
    void records_behind_a_transaction_are_as_old_as_it_is() {
        running(0, 1);
        world.run(120);

        world.log(0).beginTransaction();
        world.run(270);

        assertThat(world.shop().offsets().age().orElseThrow().toSeconds()).isBetween(260L, 270L);
    }

    @ParameterizedTest
    @CsvSource({"80, 30", "95, 30", "95, 5"})
    void a_reader_that_manages_most_of_its_input_falls_behind(int percent, int commitInterval) {
        SimulatedConsumer consumer = running(0, 1);
        consumer.commitInterval = commitInterval;
        world.input(20);
        world.run(120);
        consumer.speed = percent / 5;

        // Until then, no record is overdue.
        world.run(2_000 / (100 - percent));

        assertThat(expectAlarm().kind()).isEqualTo(Kind.FALLING_BEHIND);
    }

    /** Starts a consumer that reads ten records a second, and gets a batch now and every five minutes. */
    private SimulatedConsumer readingBatches(int size, int commitInterval) {
        SimulatedConsumer consumer = running(0);
        world.run(120);
        consumer.commitInterval = commitInterval;
        consumer.speed = 10;
        world.input = second -> world.log(0).append(second % 300 == 121 ? size : 0);
        return consumer;
    }

    @ParameterizedTest
    @CsvSource({"6000, 5", "6000, 30", "3600, 5", "3600, 30"})
    void a_reader_that_only_gains_between_batches_falls_behind(int size, int commitInterval) {
        SimulatedConsumer consumer = readingBatches(size, commitInterval);
        world.run(300);

        assertThat(expectAlarm().kind()).isEqualTo(Kind.FALLING_BEHIND);
        assertThat(world.shop().offsets().timeToCatchUp()).isEmpty();

        consumer.speed = 40;
        assertThat(world.secondsUntil(() -> status() == Status.HEALTHY)).isLessThan(360);
    }

    @ParameterizedTest
    @ValueSource(ints = {620, 760})
    void a_restart_of_the_proxy_between_two_batches_is_no_recovery(int restartAfter) {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
        readingBatches(6_000, 5);
        world.run(restartAfter);

        world.restartProxy();

        world.run(5);
        world.run(600, () -> assertThat(status()).as("at %s", world.now()).isEqualTo(Status.CRITICAL));
    }

    /** The last case is a stall on a busy machine, which is too short to be noticed as a pause. */
    @ParameterizedTest
    @CsvSource({"620, 5, 70", "760, 30, 70", "580, 5, 400", "740, 50, 15"})
    void nor_is_a_pause(int pauseAfter, int commitInterval, int length) {
        readingBatches(6_000, commitInterval);
        world.run(pauseAfter);
        assertThat(status()).isEqualTo(Status.CRITICAL);
        world.proxy.groups.pauses().tick();

        world.pause(length);

        world.run(600, () -> {
            world.proxy.groups.pauses().tick();
            assertThat(status()).as("at %s", world.now()).isEqualTo(Status.CRITICAL);
        });
    }

    @ParameterizedTest
    @CsvSource({"6000, 620, 0, true", "6000, 760, 0, false", "3600, 500, 0, true", "3600, 500, 2, true"})
    void a_proxy_that_has_forgotten_the_earlier_batches_calls_no_lull_healthy(
            int size, int restartAfter, int trickle, boolean mayQuery) {
        readingBatches(size, 5);
        world.input = world.input.andThen(second -> world.log(0).append(trickle));
        world.run(restartAfter);

        world.whyUnavailable = Optional.of("No login.").filter(any -> !mayQuery);
        world.restartProxy();

        world.run(30);
        world.run(2_400, () -> assertThat(status()).as("at %s", world.now()).isNotEqualTo(Status.HEALTHY));
        if (mayQuery) {
            assertThat(status()).isEqualTo(Status.CRITICAL);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_reader_that_outpaces_a_steady_input_is_healthy_again_soon_after_a_gap(boolean isRestart) {
        SimulatedConsumer consumer = running(0, 1);
        world.run(120);
        consumer.blocked = true;
        world.run(1_800);
        consumer.blocked = false;
        consumer.speed = 20;
        world.run(180);
        assertThat(status()).isEqualTo(Status.HEALTHY);

        if (isRestart) {
            world.restartProxy();
        } else {
            world.proxy.groups.pauses().tick();
            world.pause(300);
        }

        world.run(90, () -> {
            world.proxy.groups.pauses().tick();
            assertThat(world.problems()).as("at %s", world.now()).isEmpty();
        });
        assertThat(world.toolLag()).isGreaterThan(5_000);
        world.run(600, () -> {
            world.proxy.groups.pauses().tick();
            assertThat(status()).as("at %s", world.now()).isEqualTo(Status.HEALTHY);
        });
    }

    /** The consumer only fetches when its buffer is almost empty, so minutes pass without news of the log's end. */
    @ParameterizedTest
    @ValueSource(ints = {1_500, 6_000})
    void without_queries_one_batch_is_not_taken_for_a_steady_input(int inFirstFetch) {
        world.whyUnavailable = Optional.of("No login.");
        SimulatedConsumer consumer = running(0);
        world.run(120);
        world.input(0);
        consumer.speed = 10;

        world.log(0).append(inFirstFetch);
        world.run(1);
        world.log(0).append(6_000 - inFirstFetch);

        world.run(
                660, () -> assertThat(world.problems()).as("at %s", world.now()).isEmpty());
        assertThat(status()).isEqualTo(Status.HEALTHY);
    }

    @Test
    void without_queries_a_steady_input_still_shows_that_a_reader_falls_behind() {
        world.whyUnavailable = Optional.of("No login.");
        SimulatedConsumer consumer = running(0);
        world.input(50);
        world.run(120);

        consumer.speed = 5;

        assertThat(expectAlarm().kind()).isEqualTo(Kind.FALLING_BEHIND);
    }

    /** A closed instance of Kafka Streams stays a member until its session ends. The others wait for it in JoinGroup. */
    @Test
    void a_rollout_of_a_classic_application_is_healthy_while_no_record_is_overdue() {
        world.protocol = Protocol.CLASSIC;
        List<SimulatedConsumer> members = new ArrayList<>(List.of(running(0), running(1)));
        members.forEach(each -> each.join(GroupKind.CONSUMER, Duration.ofSeconds(45)));
        members.forEach(SimulatedConsumer::rebalanceEagerly);
        world.run(120);

        for (int partition = 0; partition < members.size(); partition++) {
            List<Status> shown = new ArrayList<>();
            members.forEach(each -> each.commitInterval = 1);
            world.run(5);
            SimulatedConsumer old = members.get(partition);
            old.crash();
            members.get(1 - partition).awaitRebalance();
            world.run(35, () -> shown.add(status()));

            old.stop();
            members.set(partition, running(partition));
            members.forEach(SimulatedConsumer::rebalanceEagerly);
            world.run(60, () -> shown.add(status()));

            // When the member counts as silent, the brokers need one diagnosis to confirm its offsets.
            shown.remove(Status.UNKNOWN);
            assertThat(shown).containsOnly(Status.HEALTHY);
        }
    }

    @ParameterizedTest
    @CsvSource({"2400, 5", "2400, 30", "2900, 5", "2900, 30"})
    void a_reader_that_finishes_each_batch_in_time_stays_quiet(int size, int commitInterval) {
        readingBatches(size, commitInterval);

        world.run(
                1_800,
                () -> assertThat(world.problems()).as("at %s", world.now()).isEmpty());
    }

    @Test
    void a_declared_delay_is_a_limit_even_while_the_backlog_shrinks() {
        DeclaredLimits twoMinutes = new DeclaredLimits(Optional.of(Duration.ofMinutes(2)), Optional.empty(), Set.of());
        world.proxy.model.declare(
                new DeclaredLimitsByPattern(List.of(new DeclaredLimitsByPattern.Entry(Simulation.GROUP, twoMinutes))));
        running(0).speed = 10;
        world.run(120);
        world.input(0);
        world.log(0).append(12_000);
        world.run(110, () -> assertThat(world.problems()).isEmpty());

        assertThat(expectAlarm().text()).contains("They may wait for 2 min.");
    }
}
