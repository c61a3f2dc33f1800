package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Topoxy learns to be normal, and what an operator declares. The recordings have the same with real clients. */
@Tag("long")
class NormalRhythmsTest {

    private static final int MINUTE = 60;
    private static final int HOUR = 3_600;

    private final Simulation world = new Simulation();

    private List<Kind> kinds() {
        return world.problems().stream().map(Problem::kind).toList();
    }

    private List<Kind> ignoredKinds() {
        return world.proxy.applications.verdictOn(Simulation.GROUP).findings().ignored().stream()
                .map(Problem::kind)
                .toList();
    }

    private Status status() {
        return world.proxy.applications.verdictOn(Simulation.GROUP).status();
    }

    private void runQuietly(int seconds) {
        world.run(
                seconds,
                () -> assertThat(world.problems()).as("at %s", world.now()).isEmpty());
    }

    private void expectLasting(Kind kind, int withinSeconds) {
        assertThat(world.secondsUntil(() -> !kinds().isEmpty())).isLessThanOrEqualTo(withinSeconds);
        world.run(
                10 * MINUTE, () -> assertThat(kinds()).as("at %s", world.now()).containsExactly(kind));
    }

    private void declare(Optional<Duration> delay, Optional<Duration> stopped, String... ignored) {
        world.proxy.model.declare(new DeclaredLimitsByPattern(List.of(
                new DeclaredLimitsByPattern.Entry("sh*", new DeclaredLimits(delay, stopped, Set.of(ignored))))));
    }

    /** Lets bursts arrive at random, on average once in so many seconds. */
    private void unevenInput(int seed, int seconds) {
        Random random = new Random(seed);
        world.input = any -> {
            if (random.nextInt(seconds) == 0) {
                world.log(random.nextInt(2)).append(1 + random.nextInt(6));
            }
        };
    }

    private SimulatedConsumer delayed(int seconds) {
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = 1;
        consumer.delay = seconds;
        return consumer;
    }

    private SimulatedConsumer checkpointing(int seconds) {
        SimulatedConsumer consumer = world.assign(new TopicPartition(Simulation.TOPIC, 0));
        consumer.commitInterval = seconds;
        return consumer;
    }

    private void runJob(int times, int run, int pause) {
        for (int i = 0; i < times; i++) {
            SimulatedConsumer job = world.start(0, 1);
            job.commitInterval = 5;
            world.run(run);
            job.stop();
            world.run(pause);
        }
    }

    @ParameterizedTest
    @CsvSource({"120, 1", "120, 4", "120, 200", "600, 4", "600, 40", "600, 200"})
    void a_constant_delay_is_normal_however_the_records_arrive(int delay, int secondsBetweenBursts) {
        world.committed.put(new TopicPartition(Simulation.TOPIC, 0), 0L);
        world.committed.put(new TopicPartition(Simulation.TOPIC, 1), 0L);
        delayed(delay);
        world.run(10);
        world.log(0).append(1);
        unevenInput(delay + secondsBetweenBursts, secondsBetweenBursts);
        world.run(delay + 30);

        world.run(
                30 * MINUTE, () -> assertThat(status()).as("at %s", world.now()).isEqualTo(Status.HEALTHY));
    }

    @Test
    void a_delay_that_grows_is_found() {
        world.input(5);
        SimulatedConsumer consumer = delayed(2 * MINUTE);
        world.run(5 * MINUTE);
        consumer.speed = 2;

        expectLasting(Kind.FALLING_BEHIND, 3 * MINUTE);
    }

    @Test
    void an_application_that_was_prompt_does_not_get_used_to_a_backlog() {
        world.input(5);
        SimulatedConsumer consumer = delayed(0);
        runQuietly(5 * MINUTE);
        consumer.delay = 10 * MINUTE;
        world.run(20 * MINUTE);

        world.run(20 * MINUTE, () -> assertThat(kinds()).containsExactly(Kind.FALLING_BEHIND));
    }

    @ParameterizedTest
    @CsvSource({"2, false", "12, false", "8, true"})
    void a_backlog_that_stops_growing_does_not_end_its_own_alarm(int firstSpeed, boolean proxyRestarts) {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
        SimulatedConsumer consumer = world.start(0, 1).seenToStart();
        consumer.speed = firstSpeed;
        world.input(20);
        world.run(200);
        consumer.speed = 20;
        if (proxyRestarts) {
            world.restartProxy();
            world.run(3 * MINUTE);
        }

        world.run(10 * MINUTE, () -> {
            assertThat(kinds()).as("at %s", world.now()).containsExactly(Kind.FALLING_BEHIND);
            assertThat(world.shop().offsets().learned()).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "4000, 30"})
    void a_backlog_that_is_worked_off_is_not_shown_as_normal(int backlog, int firstSpeed) {
        world.log(0).append(backlog);
        SimulatedConsumer consumer = world.start(0).seenToStart();
        consumer.speed = firstSpeed;
        world.input = any -> world.log(0).append(20);
        Runnable nothingIsLearned =
                () -> assertThat(world.shop().offsets().learned()).isEmpty();
        world.run(200, nothingIsLearned);
        consumer.speed = 30;

        world.run(7 * MINUTE, nothingIsLearned);

        assertThat(status()).isEqualTo(Status.HEALTHY);
    }

    @Test
    void a_constant_delay_is_shown_and_stays_normal_after_a_problem() {
        world.input(5);
        SimulatedConsumer consumer = delayed(2 * MINUTE);
        world.run(5 * MINUTE);
        consumer.speed = 2;
        world.run(5 * MINUTE);
        assertThat(kinds()).containsExactly(Kind.FALLING_BEHIND);

        consumer.speed = 100;
        world.run(3 * MINUTE);

        runQuietly(5 * MINUTE);
        assertThat(world.shop().offsets().learned()).singleElement().asString().contains("Records of payments");
    }

    @Test
    void a_problem_that_keeps_returning_is_not_reported_each_time() {
        world.input(5);
        SimulatedConsumer consumer = delayed(0);
        runQuietly(5 * MINUTE);
        List<Boolean> alarms = new ArrayList<>(List.of(false));
        for (int round = 0; round < 10; round++) {
            for (int speed : List.of(1, 7)) {
                consumer.speed = speed;
                world.run(MINUTE, () -> {
                    if (alarms.get(alarms.size() - 1) == kinds().isEmpty()) {
                        alarms.add(!kinds().isEmpty());
                    }
                });
            }
        }
        assertThat(alarms).hasSizeBetween(2, 4).endsWith(true);

        consumer.speed = 100;
        assertThat(world.secondsUntil(() -> kinds().isEmpty())).isLessThanOrEqualTo(150);
    }

    @ParameterizedTest
    @CsvSource({"180, 1", "300, 1", "600, 1", "300, 8", "600, 60"})
    void a_reader_without_a_member_may_commit_rarely(int interval, int secondsBetweenBursts) {
        unevenInput(interval, secondsBetweenBursts);
        checkpointing(interval);

        runQuietly(6 * interval);

        assertThat(Diagnosis.isStopped(world.shop())).isFalse();
    }

    @Test
    void a_reader_without_a_member_is_recognized_on_another_host_before_it_commits() {
        world.input(5);
        SimulatedConsumer consumer = checkpointing(10 * MINUTE);
        runQuietly(21 * MINUTE);

        consumer.moveTo("192.0.2.77");

        runQuietly(20 * MINUTE);
        consumer.crash();
        expectLasting(Kind.STOPPED, 70);
    }

    @Test
    void a_reader_whose_checkpoints_fail_is_found() {
        world.input(5);
        SimulatedConsumer consumer = checkpointing(3 * MINUTE);
        runQuietly(15 * MINUTE + 10);
        assertThat(status()).isEqualTo(Status.HEALTHY);
        assertThat(world.shop().offsets().consumedPerSecond().orElseThrow()).isBetween(4.5, 5.5);
        consumer.commitInterval = 0;

        expectLasting(Kind.NO_PROGRESS, 7 * MINUTE);
        assertThat(world.problems().get(0).text()).contains("checkpoints");
    }

    @ParameterizedTest
    @CsvSource({"10, 140", "100, 500", "60, 1740"})
    void a_job_is_normal_after_three_cycles_until_it_stays_away(int run, int pause) {
        world.input(1);
        runJob(3, run, pause);
        assertThat(kinds()).containsExactly(Kind.STOPPED);
        for (int i = 0; i < 4; i++) {
            SimulatedConsumer job = world.start(0, 1);
            world.run(run + 5);
            job.stop();
            world.run(10);
            runQuietly(pause - 15);
        }
        assertThat(status()).isEqualTo(Status.HEALTHY);
        assertThat(world.proxy.applications.verdictOn(Simulation.GROUP).isLagNormal())
                .isTrue();

        assertThat(world.shop().offsets().learned()).anyMatch(sentence -> sentence.startsWith("It is a job"));
        expectLasting(Kind.STOPPED, pause / 4 + 80);
        assertThat(world.problems().get(0).text()).contains("It usually returns after");
    }

    @ParameterizedTest
    @CsvSource({"STREAMS, true, 60", "CONSUMER, false, 60", "CONSUMER, true, 600"})
    void a_streams_application_is_no_job_and_neither_is_a_consumer_that_dies_or_mostly_runs(
            GroupKind kind, boolean leaves, int run) {
        world.input(1);
        for (int cycle = 0; cycle < 6; cycle++) {
            SimulatedConsumer service = world.start(0, 1);
            service.join(kind, Duration.ofSeconds(45));
            world.run(run);
            if (leaves) {
                service.stop();
            } else {
                service.crash();
            }
            world.run(2 * MINUTE);
            world.run(
                    2 * MINUTE,
                    () -> assertThat(status()).as("at %s", world.now()).isEqualTo(Status.CRITICAL));
        }
    }

    @Test
    void hangs_do_not_become_the_rhythm_of_commits() {
        world.input(5);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.fetchesInBackground = true;
        runQuietly(3 * MINUTE);
        for (int hang = 0; hang < 5; hang++) {
            consumer.blocked = true;
            expectLasting(Kind.NO_PROGRESS, 75);
            consumer.blocked = false;
            world.run(3 * MINUTE);
        }
    }

    @Test
    void a_new_interval_of_commits_is_learned_and_shown() {
        world.input(5);
        SimulatedConsumer consumer = world.start(0, 1);
        runQuietly(3 * MINUTE);
        assertThat(world.shop().offsets().learned()).isEmpty();

        consumer.commitInterval = 5 * MINUTE;
        world.run(18 * MINUTE);

        runQuietly(20 * MINUTE);
        assertThat(world.shop().offsets().learned()).containsExactly("It commits about every 5 min.");
    }

    /** Starts two stream threads, of which the first commits each second. Returns the second, for partition 1. */
    private SimulatedConsumer besideFrequentCommitter(int commitInterval) {
        world.input(5);
        SimulatedConsumer frequent = world.start(0);
        frequent.join(GroupKind.STREAMS, Duration.ofSeconds(45), Simulation.TOPIC);
        frequent.commitInterval = 1;
        runQuietly(MINUTE);
        SimulatedConsumer other = world.start(1);
        other.join(GroupKind.STREAMS, Duration.ofSeconds(45), Simulation.TOPIC);
        other.commitInterval = commitInterval;
        return other;
    }

    @Test
    void an_instance_is_not_held_to_the_commit_interval_of_another() {
        besideFrequentCommitter(5 * MINUTE);

        runQuietly(4 * MINUTE);
        assertThat(status()).isEqualTo(Status.UNKNOWN);

        runQuietly(30 * MINUTE);
    }

    @Test
    void an_instance_that_hangs_before_its_first_commit_is_found_as_soon_as_any_other() {
        SimulatedConsumer other = besideFrequentCommitter(5 * MINUTE);
        world.run(5);
        other.blocked = true;

        expectLasting(Kind.NO_PROGRESS, 65);
    }

    @Test
    void an_instance_that_keeps_fetching_and_never_commits_is_found_in_the_end() {
        besideFrequentCommitter(0);

        expectLasting(Kind.NO_PROGRESS, 16 * MINUTE);
    }

    @Test
    void an_instance_whose_task_may_wait_for_a_missing_partition_gets_no_extra_time() {
        besideFrequentCommitter(0).join(GroupKind.STREAMS, Duration.ofSeconds(45), Simulation.TOPIC, "refunds");
        world.proxy.traffic.learnPartitionCount(Simulation.GROUP, "refunds", 1);

        expectLasting(Kind.NO_PROGRESS, 75);
    }

    @Test
    void an_instance_is_held_to_its_own_commit_interval() {
        SimulatedConsumer other = besideFrequentCommitter(5);
        runQuietly(MINUTE);
        other.commitInterval = 0;

        expectLasting(Kind.NO_PROGRESS, 75);
    }

    @Test
    void long_transactions_stay_normal_after_a_restart() {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
        world.input(1);
        world.start(0, 1);
        for (int round = 0; round < 3; round++) {
            world.run(MINUTE);
            world.log(0).beginTransaction();
            world.run(5 * MINUTE);
            world.log(0).commitTransaction();
        }

        world.restartProxy();
        world.log(0).beginTransaction();

        runQuietly(5 * MINUTE);
        assertThat(world.shop().offsets().learned()).containsExactly("Transactions in payments take about 5 min.");
    }

    @Test
    void a_job_that_leaves_records_behind_is_found() {
        world.input(1);
        runJob(4, 10, 10 * MINUTE);
        SimulatedConsumer failing = world.start(0, 1);
        failing.speed = 0;
        world.run(10);
        failing.stop();

        expectLasting(Kind.STOPPED, 70);
    }

    @Test
    void a_service_that_has_returned_from_an_outage_is_no_job() {
        world.input(1);
        runJob(1, 5 * MINUTE, 20 * MINUTE);
        runJob(1, HOUR, 0);

        expectLasting(Kind.STOPPED, 70);
    }

    @Test
    void a_declared_delay_is_normal_at_once_and_a_longer_one_never() {
        declare(Optional.of(Duration.ofMinutes(15)), Optional.empty());
        SimulatedConsumer consumer = delayed(10 * MINUTE);
        world.run(10);
        world.input(5);
        runQuietly(30 * MINUTE);
        assertThat(status()).isEqualTo(Status.HEALTHY);
        assertThat(world.proxy.applications.verdictOn(Simulation.GROUP).isLagNormal())
                .isTrue();

        declare(Optional.of(Duration.ofMinutes(5)), Optional.empty());
        expectLasting(Kind.FALLING_BEHIND, 10);
        assertThat(world.problems().get(0).text()).contains("They may wait for 5 min.");
        assertThat(world.proxy.applications.verdictOn(Simulation.GROUP).isLagNormal())
                .isFalse();

        consumer.delay = MINUTE;
        world.run(MINUTE);
        runQuietly(10 * MINUTE);
    }

    @Test
    void runs_that_process_nothing_do_not_renew_a_declared_pause() {
        declare(Optional.empty(), Optional.of(Duration.ofMinutes(15)));
        world.input(1);
        runJob(1, MINUTE, 0);
        for (int run = 0; run < 2; run++) {
            world.run(12 * MINUTE);
            SimulatedConsumer failing = world.start(0, 1);
            failing.speed = 0;
            world.run(10);
            failing.stop();
        }
        world.run(3 * MINUTE);

        world.run(5 * MINUTE, () -> assertThat(kinds()).containsExactly(Kind.NO_PROGRESS));
    }

    @Test
    void a_stop_is_ignored_for_the_declared_time() {
        declare(Optional.empty(), Optional.of(Duration.ofMinutes(30)));
        world.input(1);
        runJob(1, MINUTE, 0);
        runQuietly(29 * MINUTE);
        assertThat(status()).isEqualTo(Status.HEALTHY);
        assertThat(Diagnosis.isStopped(world.shop())).isTrue();
        assertThat(ignoredKinds()).containsExactly(Kind.STOPPED);
        assertThat(world.proxy.applications.verdictOn(Simulation.GROUP).isLagNormal())
                .isTrue();

        expectLasting(Kind.STOPPED, 3 * MINUTE);
        assertThat(ignoredKinds()).isEmpty();
    }

    @Test
    void an_ignored_problem_stays_visible_but_reaches_neither_the_status_nor_the_metrics() {
        world.input(1);
        runJob(1, MINUTE, 5 * MINUTE);
        Instant since = world.problems().get(0).since();

        declare(Optional.empty(), Optional.empty(), "stopped");
        runQuietly(5);

        assertThat(ignoredKinds()).containsExactly(Kind.STOPPED);
        assertThat(status()).isEqualTo(Status.UNKNOWN);
        assertThat(world.proxy
                        .applications
                        .verdictOn(Simulation.GROUP)
                        .findings()
                        .exported())
                .isEmpty();
        assertThat(world.proxy.applications.problemCounts()).isEmpty();

        declare(Optional.empty(), Optional.empty(), "falling_behind");
        world.run(5);
        assertThat(world.problems()).singleElement().extracting(Problem::since).isEqualTo(since);
    }
}
