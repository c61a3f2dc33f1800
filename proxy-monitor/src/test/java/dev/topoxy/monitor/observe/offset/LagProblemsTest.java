package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.judge.diagnosis.AffectedTask;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.ProblemEvent;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which problems simulated consumers cause, and when they start and end. */
@Tag("long")
class LagProblemsTest {

    private final Simulation world = new Simulation();

    private SimulatedConsumer running(int commitInterval) {
        world.input(5);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = commitInterval;
        runQuietly(150);
        return consumer;
    }

    private void runQuietly(int seconds) {
        world.run(
                seconds,
                () -> assertThat(world.problems()).as("at %s", world.now()).isEmpty());
    }

    /** Returns the problem that appears in time, and then stays the only one. */
    private Problem expect(Kind kind, int seconds) {
        assertThat(world.secondsUntil(() -> !world.problems().isEmpty())).isLessThanOrEqualTo(seconds);
        Problem first = world.problems().get(0);
        world.run(
                240,
                () -> assertThat(world.problems())
                        .as("at %s", world.now())
                        .extracting(Problem::kind)
                        .containsExactly(kind));
        return first;
    }

    private void expectEnd(int seconds) {
        assertThat(world.secondsUntil(() -> world.problems().isEmpty())).isLessThanOrEqualTo(seconds);
        runQuietly(600);
    }

    @ParameterizedTest
    @CsvSource({"30, 0", "30, 11", "30, 23", "1, 0", "5, 2"})
    void a_slow_application_falls_behind_within_two_minutes(int commitInterval, int phase) {
        SimulatedConsumer consumer = running(commitInterval);
        runQuietly(phase);
        consumer.speed = 2;
        Problem problem = expect(Kind.FALLING_BEHIND, 120);
        assertThat(problem.title()).isEqualTo("payments is falling behind");
        assertThat(problem.text())
                .containsPattern("records wait, the oldest for .*\\. 10 arrive per second, and 4\\.\\d are processed");

        // The recovery is only visible at the next commit.
        consumer.speed = 20;
        expectEnd(Math.max(30, commitInterval + 15));
    }

    @ParameterizedTest
    @CsvSource({"30, 0, 0", "30, 3, 12", "30, 7, 24", "1, 3, 1", "5, 7, 3"})
    void falling_behind_ends_within_two_minutes_after_the_input_has_dropped(int commitInterval, int input, int phase) {
        running(commitInterval).speed = 10;
        world.input(20);
        expect(Kind.FALLING_BEHIND, 120);
        world.run(1_800 + phase);

        world.input(input);
        expectEnd(120);
    }

    @ParameterizedTest
    @CsvSource({"30, 60, 0", "30, 100, 0", "5, 100, 4", "1, 45, 2"})
    void falling_behind_lasts_through_the_lulls_between_bursts(int commitInterval, int period, int between) {
        running(commitInterval).speed = 10;
        world.input = second -> world.log(0).append(second % period < 10 ? 3 * period : between);
        world.run(900);
        for (int round = 0; round < 5; round++) {
            expect(Kind.FALLING_BEHIND, 0);
        }

        world.input(0);
        // It first has to make up for the last burst.
        expectEnd(3 * period + 120);
    }

    @Test
    void falling_behind_lasts_through_noise_and_a_hiccup_of_the_input() {
        running(30).speed = 10;
        Random random = new Random(1);
        world.input = second -> world.log(0).append(second % 900 < 6 ? 0 : random.nextInt(31));
        world.run(300);
        for (int round = 0; round < 10; round++) {
            expect(Kind.FALLING_BEHIND, 0);
        }
    }

    @Test
    void a_lag_in_one_partition_is_located() {
        running(30).speed = 10;
        world.input = any -> {
            world.log(0).append(5);
            world.log(1).append(50);
        };
        Problem problem = expect(Kind.FALLING_BEHIND, 120);
        assertThat(problem.text()).contains("counting 1 of 2 partitions", "Nearly all are in partition 1");
        assertThat(problem.partition()).hasValue(1);
    }

    @Test
    void a_partition_or_an_instance_is_only_blamed_if_its_lag_shows_it() {
        world.input(20);
        SimulatedConsumer first = world.start(0);
        world.run(20);
        SimulatedConsumer second = world.start(1);
        world.run(120);
        first.speed = 12;
        second.speed = 18;

        world.run(
                300,
                () -> world.problems().stream()
                        .filter(problem -> problem.text().contains("Nearly all"))
                        .forEach(problem -> assertThat(world.shop().offsets().partitions())
                                .as(problem.text())
                                .anyMatch(each -> each.leastLag()
                                        > 0.8 * world.shop().lag().orElseThrow())));
        assertThat(world.problems()).extracting(Problem::kind).containsExactly(Kind.FALLING_BEHIND);
    }

    @Test
    void a_problem_that_is_about_to_end_has_the_current_lag() {
        SimulatedConsumer consumer = running(5);
        consumer.speed = 2;
        world.run(600);
        expect(Kind.FALLING_BEHIND, 0);

        consumer.speed = 100_000;

        List<String> shown = new ArrayList<>();
        world.run(
                180,
                () -> world.problems().forEach(problem -> {
                    shown.add(problem.text());
                    assertThat(problem.text())
                            .startsWith(HumanReadable.plural(world.shop().lag().orElseThrow(), "record"));
                }));
        assertThat(shown).anyMatch(text -> text.contains("wait now"));
        assertThat(world.problems()).isEmpty();
    }

    @Test
    void a_long_lag_that_does_not_shrink_is_a_problem() {
        running(30).speed = 5;
        world.log(0).append(10_000);
        world.log(1).append(10_000);
        expect(Kind.FALLING_BEHIND, 180);
    }

    @ParameterizedTest
    @CsvSource({"30, false", "1, false", "5, true"})
    void a_blocked_application_is_reported_until_it_commits(int commitInterval, boolean fetchesInBackground) {
        SimulatedConsumer consumer = running(commitInterval);
        consumer.blocked = true;
        consumer.fetchesInBackground = fetchesInBackground;
        Problem problem = expect(Kind.NO_PROGRESS, 75);
        assertThat(problem.title())
                .matches((fetchesInBackground ? "Commits stand" : "Blocked")
                        + " at offset \\d+ of payments, partition \\d");
        assertThat(problem.text()).startsWith("shop-0-0 committed nothing for 1 min");

        consumer.blocked = false;
        consumer.speed = 15;
        expectEnd(30);
    }

    @Test
    void a_blocked_application_is_found_without_queries() {
        world.whyUnavailable = Optional.of("No login.");
        SimulatedConsumer consumer = running(30);
        runQuietly(10);
        consumer.blocked = true;
        assertThat(expect(Kind.NO_PROGRESS, 75).text()).contains("At least 90 records wait");
    }

    @Test
    void an_open_transaction_is_the_only_problem_and_is_named() {
        running(30);
        long offset = world.log(0).end();
        world.log(0).beginTransaction();
        Problem problem = expect(Kind.OPEN_TRANSACTION, 100);
        assertThat(problem.title()).isEqualTo("An open transaction blocks partition 0 of payments at offset " + offset);
        assertThat(problem.text()).startsWith("The transaction of importer-1 has been open for ");
        assertThat(world.shop().lag()).hasValue(world.toolLag());

        world.log(0).commitTransaction();
        expectEnd(30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void records_that_were_deleted_before_they_were_read_are_counted(boolean queries) {
        world.whyUnavailable = queries ? Optional.empty() : Optional.of("No login.");
        running(30).stop();
        world.run(30);
        world.log(0).deleteAll();
        world.log(1).deleteAll();
        world.run(5);
        world.start(0, 1);
        assertThat(world.secondsUntil(() -> !world.problems().isEmpty())).isLessThanOrEqualTo(10);
        assertThat(world.problems())
                .extracting(Problem::title)
                .containsExactly("About 300 records of payments were deleted before they were read");
        expectEnd(60);
    }

    @Test
    void a_loss_that_is_over_stays_in_the_timeline_and_lets_alerts_fire() {
        running(5).stop();
        world.run(30);
        world.log(0).deleteAll();
        SimulatedConsumer consumer = world.start(0, 1);
        world.run(45);
        consumer.stop();
        Applications applications = world.proxy.applications;
        world.run(240, () -> {
            assertThat(world.problems()).extracting(Problem::kind).doesNotContain(Kind.RECORDS_LOST);
            assertThat(applications.verdictOn(Simulation.GROUP).findings().exported())
                    .contains(Kind.RECORDS_LOST);
            assertThat(applications.problemCounts()).containsEntry(Kind.RECORDS_LOST, 1);
        });
        world.run(120);
        assertThat(applications.problemCounts()).doesNotContainKey(Kind.RECORDS_LOST);
        assertThat(applications
                        .timeline(Simulation.GROUP)
                        .orElseThrow()
                        .timeline()
                        .events())
                .filteredOn(event -> event.kind().equals("RECORDS_LOST"))
                .singleElement()
                .matches(TimelineEvent::hasEnded);
    }

    @Test
    void losses_are_one_problem_while_the_application_stays_away() {
        running(5).stop();
        world.run(30);
        for (int retentionCheck = 0; retentionCheck < 3; retentionCheck++) {
            world.log(0).deleteAll();
            world.run(15);
            world.run(
                    285,
                    () -> assertThat(world.problems()).extracting(Problem::kind).contains(Kind.RECORDS_LOST));
        }
    }

    @Test
    void records_that_are_deleted_after_they_were_fetched_are_not_lost() {
        running(30);
        for (int i = 0; i < 20; i++) {
            runQuietly(17);
            world.log(0).deleteAll();
        }
    }

    @Test
    void catching_up_after_a_slow_start_is_no_problem() {
        world.input(5);
        world.log(0).append(100_000);
        world.log(1).append(100_000);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.blocked = true;
        runQuietly(100);
        consumer.blocked = false;
        consumer.speed = 50;
        runQuietly(3_600);
        assertThat(world.shop().offsets().overdue()).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {120, 300})
    void rare_commits_are_no_problem(int commitInterval) {
        running(commitInterval);
        runQuietly(3_600);
    }

    @Test
    void two_producers_that_commit_once_a_minute_are_no_problem() {
        running(30);
        for (int round = 0; round < 20; round++) {
            world.log(0).beginTransaction();
            runQuietly(55);
            world.log(0).commitTransaction();
            world.log(0).beginTransaction();
            runQuietly(5);
            world.log(0).commitTransaction();
        }
    }

    @Test
    void transactions_that_always_take_five_minutes_are_only_a_problem_at_first() {
        running(30);
        for (int round = 0; round < 10; round++) {
            world.log(0).beginTransaction();
            world.run(300);
            assertThat(world.problems()).hasSize(round < 2 ? 1 : 0);
            world.log(0).commitTransaction();
            world.log(0).beginTransaction();
            world.run(5);
            world.log(0).commitTransaction();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void markers_and_aborts_at_the_end_are_no_lag_after_a_restart_of_the_proxy(boolean aborted) {
        world.log(0).transaction(10, true);
        world.log(0).transaction(aborted ? 30 : 0, !aborted);
        SimulatedConsumer consumer = world.start(0);
        runQuietly(60);
        world.restartProxy();
        runQuietly(60);
        assertThat(world.shop().lag()).hasValue(0);
        consumer.stop();
        runQuietly(600);
        assertThat(world.shop().lag()).hasValue(0);
    }

    @Test
    void one_healthy_member_does_not_hide_a_blocked_one() {
        world.input(5);
        world.start(0);
        SimulatedConsumer other = world.start(1);
        runQuietly(150);
        other.blocked = true;
        world.run(55);
        world.run(
                120,
                () -> assertThat(world.proxy
                                .applications
                                .verdictOn(Simulation.GROUP)
                                .status())
                        .isNotEqualTo(Verdict.Status.HEALTHY));
        assertThat(world.shop().offsets().partitions())
                .extracting(PartitionOffsets::state)
                .containsExactly(PartitionState.CURRENT, PartitionState.BLOCKED);
    }

    @Test
    void transactions_of_30_seconds_in_the_input_are_no_problem() {
        running(30);
        for (int i = 0; i < 40; i++) {
            world.log(0).beginTransaction();
            runQuietly(31);
            world.log(0).commitTransaction();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 30", "2, 30", "3, 5", "4, 1"})
    void three_hours_of_ordinary_life_are_quiet(int seed, int commitInterval) {
        Random random = new Random(seed);
        SimulatedConsumer consumer = running(commitInterval);
        while (world.now().isBefore(Simulation.START.plusSeconds(3 * 3_600))) {
            consumer.speed = 100;
            consumer.commitInterval = commitInterval;
            switch (random.nextInt(9)) {
                case 0 -> world.input(0);
                case 1 -> world.input(1 + random.nextInt(60));
                case 2 -> world.input = second -> world.log(0).append(second % 97 == 0 ? 1 : 0);
                case 3 -> world.log(random.nextInt(2)).append(8_000);
                case 4 -> world.input = second -> world.log(1).append(second % 120 < 15 ? 400 : 0);
                case 5 -> world.input = second -> world.log(0).transaction(3, second % 7 != 0);
                case 6 -> {
                    consumer.stop();
                    runQuietly(random.nextInt(20));
                    consumer = world.start(0, 1);
                }
                case 7 -> world.restartProxy();
                default -> world.pause(random.nextInt(25));
            }
            runQuietly(240 + random.nextInt(300));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 0, true",
        "1, 15, 10, true",
        "30, 5, 0, true",
        "30, 40, 0, true",
        "5, 20, 20, true",
        "1, 25, 5, false",
        "30, 25, 0, false",
        "5, 40, 10, false"
    })
    void a_faster_version_ends_the_problem_once_and_is_not_blamed_for_it(
            int commitInterval, int pause, int startup, boolean queries) {
        world.whyUnavailable = queries ? Optional.empty() : Optional.of("No login.");
        SimulatedConsumer slow = running(commitInterval);
        slow.speed = 1;
        world.run(900);
        expect(Kind.FALLING_BEHIND, 0);
        List<ProblemEvent> events = new ArrayList<>();
        world.proxy.model.subscribe(events::add);

        slow.stop();
        world.run(pause);
        SimulatedConsumer fast = world.start(0, 1);
        fast.commitInterval = commitInterval;
        fast.speed = 40;
        fast.blocked = true;
        world.run(startup);
        fast.blocked = false;
        world.run(
                300,
                () -> assertThat(world.problems())
                        .as("at %s", world.now())
                        .noneMatch(problem -> problem.text().matches(".*(Nearly all|are processed).*")
                                && !problem.text().contains("last confirmed")));

        assertThat(events)
                .filteredOn(event -> event.problem().kind() == Kind.FALLING_BEHIND)
                .extracting(ProblemEvent::type)
                .containsExactly(ProblemEvent.Type.ENDED);
        assertThat(world.problems()).isEmpty();
    }

    @Test
    void a_version_that_is_as_slow_keeps_the_problem_open() {
        SimulatedConsumer slow = running(5);
        slow.speed = 1;
        expect(Kind.FALLING_BEHIND, 120);

        slow.stop();
        world.run(10);
        world.start(0, 1).speed = 1;

        expect(Kind.FALLING_BEHIND, 0);
        assertThat(world.problems().get(0).title()).isEqualTo("payments is falling behind");
    }

    @Test
    void the_only_partition_that_falls_behind_is_named_with_its_task_although_others_have_much_of_the_lag() {
        world.input = any -> {
            world.log(0).append(400);
            world.log(1).append(10);
        };
        world.start(0).reportTasks("0_0", "1_0");
        SimulatedConsumer slow = world.start(1);
        slow.reportTasks("0_1", "1_1");
        slow.speed = 2;
        world.secondsUntil(() -> !world.problems().isEmpty());
        world.run(20);
        Problem problem = world.problems().get(0);
        assertThat(problem.partition()).hasValue(1);
        assertThat(problem.task()).isEmpty();

        TopicFlow flow =
                new TopicFlow(List.of(reading("0", "refunds"), reading("1", Simulation.TOPIC)), List.of(), Set.of());

        assertThat(AffectedTask.addTo(problem, world.shop(), () -> Optional.of(flow))
                        .task())
                .contains("1_1");
    }

    private static TopicFlow.Subtopology reading(String id, String topic) {
        return new TopicFlow.Subtopology(
                id, List.of(topic), List.of(), List.of(), List.of(), List.of(), List.of(), false);
    }
}
