package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests members that commit in some of their partitions, but not in others. */
@Tag("long")
class StandingCommitsTest {

    private final Simulation world = new Simulation();

    private SimulatedConsumer running(int commitInterval, int... partitions) {
        world.input =
                any -> IntStream.range(0, 4).forEach(each -> world.log(each).append(5));
        SimulatedConsumer consumer = world.start(partitions);
        consumer.commitInterval = commitInterval;
        assertThat(problemsWithin(150)).isEmpty();
        return consumer;
    }

    /** Returns the problems of each diagnosis. */
    private List<Problem> problemsWithin(int seconds) {
        List<Problem> all = new ArrayList<>();
        world.run(seconds, () -> all.addAll(world.problems()));
        return all;
    }

    private long committed(int partition) {
        return world.committed.getOrDefault(new TopicPartition(Simulation.TOPIC, partition), -1L);
    }

    /** A consumer that retries one record keeps fetching. One that has paused the partition does not. */
    @ParameterizedTest
    @CsvSource({"1, true, 0", "5, true, 2", "30, true, 0", "30, true, 17", "5, false, 0", "30, false, 9"})
    void the_partition_and_its_offset_are_named_without_advice(int commitInterval, boolean keepsFetching, int phase) {
        SimulatedConsumer consumer = running(commitInterval, 0, 1, 2);
        consumer.fetchesInBackground = keepsFetching;
        world.run(120 + phase);
        consumer.stuck.add(1);

        assertThat(world.secondsUntil(() -> !world.problems().isEmpty())).isLessThanOrEqualTo(120 + commitInterval);
        assertThat(problemsWithin(600)).hasSize(120).allSatisfy(problem -> {
            assertThat(problem.kind()).isEqualTo(Kind.NO_PROGRESS);
            assertThat(problem.title()).isEqualTo("Commits stand at offset %d of payments, partition 1", committed(1));
            assertThat(problem.offset()).hasValue(committed(1));
            assertThat(problem.nextStep()).isEmpty();
        });

        consumer.stuck.clear();
        assertThat(world.secondsUntil(() -> world.problems().isEmpty())).isLessThanOrEqualTo(120);
    }

    @Test
    void the_offset_is_still_named_after_the_input_has_ended() {
        SimulatedConsumer consumer = running(5, 0, 1);
        consumer.fetchesInBackground = true;
        consumer.stuck.add(1);
        world.run(200);
        world.input(0);

        assertThat(problemsWithin(600)).hasSize(120).allSatisfy(problem -> {
            assertThat(problem.kind()).isEqualTo(Kind.NO_PROGRESS);
            assertThat(problem.title() + problem.text()).contains("offset " + committed(1));
        });
    }

    @Test
    void a_paused_partition_raises_no_alarm_if_falling_behind_is_ignored() {
        ignore("falling_behind");
        SimulatedConsumer consumer = running(5, 0, 1);

        consumer.stuck.add(1);
        assertThat(problemsWithin(600)).isEmpty();

        consumer.blocked = true;
        world.run(200);
        assertThat(world.problems()).extracting(Problem::kind).containsExactly(Kind.NO_PROGRESS);
    }

    @Test
    void a_paused_partition_falls_behind_if_no_progress_is_ignored() {
        ignore("no_progress");
        running(5, 0, 1).stuck.add(1);
        world.run(200);

        assertThat(problemsWithin(600)).hasSize(120).allSatisfy(problem -> {
            assertThat(problem.kind()).isEqualTo(Kind.FALLING_BEHIND);
            assertThat(problem.offset()).hasValue(committed(1));
            assertThat(problem.nextStep()).isEmpty();
        });
    }

    private void ignore(String kind) {
        declare(new DeclaredLimits(Optional.empty(), Optional.empty(), Set.of(kind)));
    }

    private void declare(DeclaredLimits limits) {
        world.proxy.model.declare(
                new DeclaredLimitsByPattern(List.of(new DeclaredLimitsByPattern.Entry("shop", limits))));
    }

    @Test
    void another_member_that_is_slow_still_falls_behind() {
        SimulatedConsumer slow = world.start(2, 3);
        slow.commitInterval = 5;
        running(5, 0, 1).stuck.add(1);
        slow.speed = 2;
        world.run(200);

        assertThat(world.problems()).extracting(Problem::kind).containsExactly(Kind.NO_PROGRESS, Kind.FALLING_BEHIND);
        assertThat(world.problems().get(1).partition())
                .isNotEqualTo(world.problems().get(0).partition());
    }

    @ParameterizedTest
    @CsvSource({"5, 20", "5, 60", "30, 60", "5, 150", "30, 300"})
    void a_slow_member_that_works_through_one_partition_at_a_time_only_falls_behind(int commitInterval, int turn) {
        SimulatedConsumer consumer = running(commitInterval, 0, 1, 2);
        consumer.speed = 4;
        consumer.turn = turn;
        IntStream.range(0, 3).forEach(each -> world.log(each).append(2_000));

        assertThat(problemsWithin(1_800))
                .isNotEmpty()
                .noneMatch(problem -> problem.title().contains("stand"));
    }

    /** A task of Kafka Streams may wait for its other input, and an application may pause a partition for a while. */
    @ParameterizedTest
    @CsvSource({"40, 0", "600, 15"})
    void a_partition_that_waits_no_longer_than_is_normal_raises_no_alarm(int seconds, int declaredMinutes) {
        Optional<Duration> maxDelay =
                Optional.of(Duration.ofMinutes(declaredMinutes)).filter(max -> !max.isZero());
        declare(new DeclaredLimits(maxDelay, Optional.empty(), Set.of()));
        SimulatedConsumer consumer = running(5, 0, 1);
        for (int round = 0; round < 3; round++) {
            consumer.stuck.add(1);
            assertThat(problemsWithin(seconds)).isEmpty();
            consumer.stuck.clear();
            assertThat(problemsWithin(20)).isEmpty();
        }
    }
}
