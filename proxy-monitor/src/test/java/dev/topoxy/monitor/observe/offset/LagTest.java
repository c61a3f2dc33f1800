package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static dev.topoxy.monitor.observe.offset.Simulation.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.sun.management.ThreadMXBean;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.round.Verdict.Status;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the numbers that a proxy derives from the frames of simulated consumers. */
@Tag("long")
class LagTest {

    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final Optional<String> NO_LOGIN = Optional.of("No login.");

    private final Simulation world = new Simulation();

    private GroupOffsets offsets() {
        return world.shop().offsets();
    }

    private void assertLagOfTools() {
        // One diagnosis finds out which offsets to query, and the next one shows them.
        world.diagnoseNow();
        world.diagnoseNow();

        assertThat(world.shop().lag()).hasValue(world.toolLag());
    }

    private SimulatedConsumer running() {
        world.input(10);
        SimulatedConsumer consumer = world.start(0, 1);
        world.run(120);
        return consumer;
    }

    @Test
    void commits_every_30_seconds_change_neither_rates_nor_status_and_need_no_queries() {
        world.input(10);
        world.start(0, 1).seenToStart();
        world.run(120);
        world.run(600, () -> {
            assertLagOfTools();
            assertThat(offsets().overdue()).hasValue(0);
            assertThat(world.shop().lagPerMinute()).hasValue(0);
            assertThat(world.shop().recordsPerSecond(Direction.CONSUMED).orElseThrow())
                    .isCloseTo(20, within(0.5));
            assertThat(offsets().arrivingPerSecond().orElseThrow()).isCloseTo(20, within(0.5));
            assertThat(world.proxy.applications.verdictOn(GROUP).status()).isEqualTo(Status.HEALTHY);
        });
        assertThat(world.queries).isZero();
    }

    @Test
    void a_quiet_fetch_session_keeps_the_lag_known_without_queries() {
        world.whyUnavailable = NO_LOGIN;
        running();
        world.input(0);
        world.run(30);
        world.run(3_600, () -> assertThat(world.shop().lag()).hasValue(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_lag_grows_in_records_and_in_time_while_the_application_stands(boolean stopped) {
        SimulatedConsumer consumer = running();
        if (stopped) {
            consumer.stop();
        }
        consumer.blocked = true;
        world.run(600, this::assertLagOfTools);
        assertThat(world.toolLag()).isGreaterThanOrEqualTo(12_000);
        assertThat(offsets().age().orElseThrow()).isBetween(Duration.ofSeconds(595), Duration.ofSeconds(630));
        assertThat(offsets().eventDelay().orElseThrow()).isBetween(Duration.ofMinutes(19), Duration.ofMinutes(21));
        assertThat(offsets().consumedPerSecond()).hasValue(0);
    }

    @Test
    void without_queries_the_lag_of_a_stopped_application_is_unknown_since_it_stopped() {
        world.whyUnavailable = NO_LOGIN;
        running().stop();
        Instant stopped = world.now();
        world.run(300);
        assertThat(world.shop().lag()).isEmpty();
        assertThat(offsets().unknownSince()).contains(stopped);
        assertThat(offsets().whyUnknown()).isEqualTo(NO_LOGIN);
    }

    @Test
    void a_consumer_that_assigns_its_partitions_has_the_lag_of_its_commits() {
        world.input(10);
        SimulatedConsumer consumer = world.assign(FIRST);
        world.run(120);
        world.run(300, this::assertLagOfTools);
        assertThat(world.shop().membership().members()).isEmpty();

        consumer.blocked = true;
        world.run(300, this::assertLagOfTools);
        assertThat(world.toolLag()).isGreaterThanOrEqualTo(3_000);
    }

    @Test
    void without_queries_the_fetches_of_a_consumer_that_assigns_its_partitions_show_its_lag() {
        world.whyUnavailable = NO_LOGIN;
        world.input(10);
        world.assign(FIRST);
        world.run(120);
        world.run(300, this::assertLagOfTools);
    }

    @Test
    void markers_and_aborted_records_at_the_end_are_no_lag() {
        world.log(0).append(5);
        world.log(0).transaction(10, true);
        SimulatedConsumer consumer = world.start(0);
        world.run(40);
        world.log(0).transaction(100, false);
        world.log(0).transaction(50, false);
        world.run(600, () -> assertThat(world.shop().lag()).hasValue(0));
        assertThat(world.toolLag()).isEqualTo(153);

        consumer.stop();
        world.run(60, () -> assertThat(world.shop().lag()).hasValue(0));
        world.log(0).append(7);
        world.run(5);
        world.diagnoseNow();
        assertThat(world.shop().lag()).hasValue(7);
        assertThat(offsets().age().orElseThrow()).isLessThanOrEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void markers_do_not_count_in_rates() {
        world.input = any -> world.log(0).transaction(1, true);
        world.start(0);
        world.run(180);
        assertThat(offsets().consumedPerSecond().orElseThrow()).isCloseTo(1, within(0.1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6, 11, 16, 21, 26})
    void a_restart_of_the_proxy_between_two_commits_does_not_change_the_rate(int secondsAfterCommit) {
        running();
        world.run(secondsAfterCommit);
        world.restartProxy();
        world.run(5);

        assertRateIsTrueAndSoonKnown();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6, 11, 16, 21, 26})
    void a_new_member_id_between_two_commits_does_not_change_the_rate(int secondsAfterCommit) {
        SimulatedConsumer consumer = running();
        world.run(secondsAfterCommit);
        consumer.rejoin();

        assertRateIsTrueAndSoonKnown();
    }

    private void assertRateIsTrueAndSoonKnown() {
        world.run(
                60,
                () -> offsets()
                        .consumedPerSecond()
                        .ifPresent(rate -> assertThat(rate).isCloseTo(20, within(1.0))));
        assertThat(offsets().consumedPerSecond()).isPresent();
    }

    @Test
    void a_restarted_proxy_finds_quiet_partitions_and_their_last_marker() {
        world.log(0).transaction(10, true);
        world.start(0, 1);
        world.run(60);
        world.restartProxy();
        world.run(15);
        world.queries = 0;
        world.run(300, () -> assertThat(world.shop().lag()).hasValue(0));
        assertThat(offsets().partitions())
                .hasSize(2)
                .allMatch(each -> each.member().isPresent());
        assertThat(world.queries).isZero();
    }

    @Test
    void a_restarted_proxy_finds_the_partitions_of_a_blocked_application() {
        running().blocked = true;
        world.restartProxy();
        world.run(60);
        assertLagOfTools();
    }

    @Test
    void only_accepted_commits_and_committed_transactions_count() {
        world.log(0).append(100);
        world.committed.put(FIRST, 10L);
        SimulatedConsumer consumer = world.start(0);
        consumer.commitInterval = 0;
        world.run(5);

        consumer.commit(FIRST, 20, "stranger", Errors.UNKNOWN_MEMBER_ID);
        consumer.commitInTransaction(FIRST, 30, 1);
        world.diagnoseNow();
        assertThat(world.shop().lag()).hasValue(90);
        consumer.endTransaction(1, false, Errors.NONE);
        consumer.endTransaction(1, true, Errors.NONE);
        consumer.commitInTransaction(FIRST, 40, 1);
        consumer.endTransaction(1, true, Errors.PRODUCER_FENCED);
        consumer.endTransaction(2, true, Errors.NONE);
        world.diagnoseNow();
        assertThat(world.shop().lag()).hasValue(90);

        consumer.commitInTransaction(FIRST, 50, 2);
        consumer.endTransaction(2, true, Errors.NONE);
        world.diagnoseNow();
        assertThat(world.shop().lag()).hasValue(50);
    }

    @Test
    void a_partition_that_was_never_committed_counts_from_the_first_fetch() {
        world.committed.put(new TopicPartition(TOPIC, 1), 0L);
        world.log(0).append(40);
        world.log(0).deleteAll();
        world.log(0).append(500);
        world.start(0, 1).speed = 0;
        world.run(20);
        assertThat(world.shop().lag()).hasValue(500);
        assertThat(offsets().partitions().get(0).commit()).isEmpty();
    }

    @Test
    void a_consumer_that_never_commits_is_measured_by_its_fetches_and_forgotten_when_it_ends() {
        world.input(10);
        SimulatedConsumer consumer = world.start(0, 1).seenToStart();
        consumer.commitInterval = 0;
        world.run(900, () -> assertThat(world.shop().lag().orElseThrow()).isLessThanOrEqualTo(20));
        consumer.crash();
        world.run(120);
        assertThat(world.proxy.offsets.tracker().groupIds()).isEmpty();
    }

    @Test
    void a_topic_that_the_new_version_does_not_read_is_dropped() {
        running().stop();
        world.start(List.of(new TopicPartition("refunds", 0)));
        world.run(75);
        assertThat(offsets().partitions()).extracting(PartitionOffsets::topic).containsExactly("refunds");
        assertThat(world.shop().lag()).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_300})
    void a_reset_changes_the_lag_but_is_no_progress(long offset) {
        SimulatedConsumer consumer = running();
        consumer.stop();
        world.run(120);
        world.committed.put(FIRST, offset);
        consumer.commit(new TopicPartition(TOPIC, 1), offset, "", Errors.NONE);
        world.run(120, () -> {
            assertLagOfTools();
            assertThat(offsets().consumedPerSecond()).hasValue(0);
            assertThat(offsets().lastProgress()).isEmpty();
            assertThat(offsets().runsElsewhere()).isFalse();
        });
        assertThat(offsets().lastReset().orElseThrow()).isAfter(Simulation.START.plusSeconds(235));
        assertThat(world.proxy
                        .applications
                        .timeline(Simulation.GROUP)
                        .orElseThrow()
                        .timeline()
                        .events())
                .filteredOn(event -> event.type() == TimelineEvent.Category.RESET)
                .hasSize(1);
    }

    @Test
    void the_offsets_of_a_deleted_topic_leave_the_total_without_making_it_unknown() {
        TopicPartition repartition = new TopicPartition("shop-totals-repartition", 0);
        world.input = any ->
                List.of(FIRST, repartition).forEach(each -> world.log(each).append(10));
        SimulatedConsumer consumer = world.start(List.of(FIRST, repartition));
        world.run(120);
        consumer.stop();
        world.run(90);
        world.committed.remove(repartition);
        world.run(5);
        world.run(120, () -> {
            assertLagOfTools();
            assertThat(world.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.STOPPED);
        });
    }

    @Test
    void after_a_commit_beyond_the_end_only_records_that_were_not_fetched_wait() {
        SimulatedConsumer consumer = running();
        world.input(0);
        world.run(60);
        consumer.commit(FIRST, 100_000, "", Errors.NONE);

        world.run(300, () -> assertThat(world.shop().lag()).hasValue(0));

        consumer.stop();
        world.run(10);
        world.log(0).append(70);
        world.run(120);
        world.run(300, () -> {
            assertThat(world.shop().lag()).hasValue(70);
            assertThat(world.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.STOPPED);
        });
    }

    @Test
    void a_recreated_topic_starts_at_zero() {
        SimulatedConsumer consumer = running();
        world.log(0).recreate();
        world.log(1).recreate();
        world.committed.clear();
        consumer.speed = 0;
        world.run(20);
        assertThat(world.shop().lag()).hasValue(400);
        assertThat(offsets().partitions()).allMatch(each -> each.commit().isEmpty());
        assertThat(world.shop().positionHistory().breaks()).noneMatch(each -> each.cause() == Cause.RECORDS_DELETED);
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void a_jump_of_the_clock_changes_no_duration(int hours) {
        running().stop();
        world.run(100);
        Duration age = offsets().age().orElseThrow();
        world.clockError = Duration.ofHours(hours);
        world.run(10);
        assertThat(offsets().age()).contains(age.plusSeconds(10));
        assertThat(offsets().arrivingPerSecond().orElseThrow()).isCloseTo(20, within(0.5));
    }

    @Test
    void a_stopped_group_is_listed_until_the_brokers_no_longer_have_it() {
        running().stop();
        world.run(1_800);
        assertLagOfTools();
        world.committed.clear();
        world.run(30);
        assertThat(world.proxy.applications.list()).isEmpty();
        assertThat(world.proxy.applications.find(GROUP)).isEmpty();
    }

    @Test
    void commits_that_no_longer_pass_the_proxy_are_seen() {
        running().stop();
        Simulation.Proxy watched = world.proxy;
        world.proxy = world.new Proxy();
        world.start(0, 1);
        world.proxy = watched;
        world.run(180);
        world.run(300, () -> {
            assertThat(world.shop().lag().orElseThrow()).isLessThanOrEqualTo(800);
            assertThat(offsets().runsElsewhere()).isTrue();
            assertThat(world.problems()).isEmpty();
        });
    }

    @Test
    void the_history_does_not_get_ahead_of_the_result_while_a_diagnosis_is_slow() {
        running().stop();
        List<Long> shownAndCharted = new ArrayList<>();
        world.proxy.model.subscribe(event -> {
            world.pause(6);
            Application shown = world.shop();
            shownAndCharted.add(shown.lag().orElseThrow());
            for (float lag : shown.history().orElseThrow().lag()) {
                shownAndCharted.add((long) lag);
            }
        });

        world.secondsUntil(() -> !shownAndCharted.isEmpty());

        assertThat(Collections.max(shownAndCharted)).isEqualTo(shownAndCharted.get(0));
    }

    @Test
    void the_history_covers_an_hour_without_client_metrics() {
        running().stop();
        world.run(2 * 3_600);
        MetricsHistory hour = world.shop().history().orElseThrow();

        assertThat(hour.lag()[359]).isCloseTo(144_000, within(400f));
        assertThat(hour.lag()[0]).isCloseTo(72_000, within(400f));
        assertThat(hour.lagByTopic()).containsOnlyKeys(TOPIC);
        assertThat(world.shop().lagPerMinute().orElseThrow()).isCloseTo(1_200, within(10.0));
    }

    @Test
    void the_trend_of_the_lag_turns_with_the_lag() {
        SimulatedConsumer consumer = running();
        consumer.commitInterval = 5;
        consumer.speed = 1;
        world.run(300);
        assertThat(world.shop().lagPerMinute().orElseThrow()).isCloseTo(1_080, within(30.0));

        consumer.speed = 15;
        world.run(60);

        assertThat(world.shop().lagPerMinute().orElseThrow()).isCloseTo(-600, within(30.0));
    }

    @Test
    void output_that_is_written_at_each_commit_has_a_steady_rate_until_it_ends() {
        TrackedOffsets group = new TrackedOffsets(10);
        LongFunction<List<ObservedOffsets.Output>> outputs =
                millis -> group.snapshot(0, Optional.empty(), new ClockReading(millis, Instant.EPOCH))
                        .outputs();
        for (long millis = 0; millis <= 300_000; millis += 5_000) {
            if (millis % 30_000 == 0) {
                group.wrote("totals", 0, millis / 200, millis);
            }
            group.tick(true, millis);
            if (millis >= 30_000) {
                assertThat(outputs.apply(millis)).containsExactly(new ObservedOffsets.Output("totals", 0, 5));
            }
        }
        assertThat(outputs.apply(420_000)).containsExactly(new ObservedOffsets.Output("totals", 0, 0));
        group.tick(true, 4_000_000);
        assertThat(outputs.apply(4_000_000)).isEmpty();
    }

    @Test
    void the_rate_between_rare_commits_is_unknown_and_never_zero() {
        world.input(10);
        world.start(0, 1).commitInterval = 600;
        world.run(10);
        world.run(
                3_600,
                () -> assertThat(offsets().consumedPerSecond().orElse(20)).isCloseTo(20, within(1.0)));
        assertThat(offsets().consumedPerSecond()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500})
    void a_fetch_of_known_partitions_allocates_nothing(int partitions) {
        var connection = new RelayedConnection(world.proxy.offsets, "reader", "ann", "127.0.0.1");
        var origin = new MemberEvent.Origin(GROUP, "member", Protocol.CONSUMER, connection.id(), connection.client());
        world.proxy.groups.record(MemberEvent.Accepted.alive(origin, 1));
        var wanted = new FetchRequestData.FetchTopic().setTopic(TOPIC);
        var returned = new FetchResponseData.FetchableTopicResponse().setTopic(TOPIC);
        for (int i = 0; i < partitions; i++) {
            world.log(i).transaction(3, false);
            world.log(i).append(2);
            wanted.partitions().add(new FetchRequestData.FetchPartition().setPartition(i));
            returned.partitions().add(world.log(i).fetch(i, 0));
        }
        Runnable fetch = connection.exchange(
                new FetchRequestData().setSessionEpoch(-1).setTopics(List.of(wanted)),
                new FetchResponseData().setResponses(List.of(returned)),
                12);
        fetch.run();

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        LongStream allocated = LongStream.range(0, 4).map(round -> {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 200; i++) {
                fetch.run();
            }
            return threads.getCurrentThreadAllocatedBytes() - before;
        });
        assertThat(allocated.min()).hasValue(0);
        world.diagnoseNow();
        assertThat(offsets().partitions())
                .hasSize(partitions)
                .allSatisfy(each -> assertThat(each.log().orElseThrow().end()).isEqualTo(6));
    }
}
