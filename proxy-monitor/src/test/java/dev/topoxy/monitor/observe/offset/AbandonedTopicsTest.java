package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records keep coming in a topic whose last reader has gone. That is a problem, unless a deployment has dropped it. */
@Tag("long")
class AbandonedTopicsTest {

    private static final TopicPartition CLICKS = new TopicPartition("clicks", 0);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition MORE_ORDERS = new TopicPartition("orders", 1);

    private final Simulation world = new Simulation();

    @BeforeEach
    void feed() {
        world.protocol = Protocol.CLASSIC;
        world.input = second -> List.of(CLICKS, ORDERS, MORE_ORDERS)
                .forEach(each -> world.log(each).append(5));
    }

    private SimulatedConsumer start(TopicPartition... partitions) {
        return start(GroupKind.CONSUMER, partitions);
    }

    private SimulatedConsumer start(GroupKind kind, TopicPartition... partitions) {
        SimulatedConsumer consumer = world.start(List.of());
        consumer.commitInterval = 5;
        consumer.join(
                kind,
                Duration.ofSeconds(45),
                Stream.of(partitions).map(TopicPartition::topic).distinct().toArray(String[]::new));
        consumer.reassign(partitions);
        return consumer;
    }

    private Status status() {
        return world.proxy.applications.verdictOn(Simulation.GROUP).status();
    }

    private void expectAlarm(int seconds) {
        world.run(
                seconds,
                () -> assertThat(world.problems())
                        .as("at %s", world.now())
                        .extracting(Problem::title)
                        .containsExactly("Records wait in clicks"));
    }

    private void expectDropped() {
        world.run(
                300, () -> assertThat(world.problems()).as("at %s", world.now()).isEmpty());
        assertThat(status()).isEqualTo(Status.HEALTHY);
    }

    /** Ends one of two listeners, waits for the alarm, and returns the other one. */
    private SimulatedConsumer abandonClicks(int secondsBetweenStarts) {
        SimulatedConsumer clicks = start(CLICKS);
        world.run(secondsBetweenStarts);
        SimulatedConsumer orders = start(ORDERS, MORE_ORDERS);
        world.run(120);

        clicks.stop();
        world.run(55);
        world.run(125, () -> assertThat(status()).as("at %s", world.now()).isNotEqualTo(Status.HEALTHY));
        expectAlarm(60);
        return orders;
    }

    @ParameterizedTest
    @CsvSource({"CLASSIC, 1", "CLASSIC, 300", "CONSUMER, 30"})
    void a_listener_that_ends_is_missed_for_good(Protocol protocol, int secondsBetweenStarts) {
        world.protocol = protocol;
        abandonClicks(secondsBetweenStarts);

        // The history of members only covers an hour.
        expectAlarm(secondsBetweenStarts == 1 ? 3_700 : 60);
        assertThat(world.problems().get(0).text()).contains("No member reads", "#retire-a-topic");
    }

    @Test
    void so_is_one_that_ends_soon_after_a_rolling_deployment() {
        List<SimulatedConsumer> old = List.of(start(CLICKS), start(ORDERS, MORE_ORDERS));
        world.run(120);
        old.forEach(SimulatedConsumer::reassign);

        SimulatedConsumer clicks = start(CLICKS);
        world.run(5);
        start(ORDERS, MORE_ORDERS);
        old.forEach(SimulatedConsumer::stop);
        world.run(60);
        clicks.stop();
        world.run(180);

        expectAlarm(60);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONSUMER", "STREAMS"})
    void nobody_is_told_to_delete_the_offsets_of_a_topic_that_moves_to_a_new_member(GroupKind kind) {
        SimulatedConsumer old = start(kind, CLICKS, ORDERS, MORE_ORDERS);
        world.run(120);
        old.stop();
        world.run(300);
        List<String> texts = new ArrayList<>();

        world.start(List.of()).join(kind, Duration.ofSeconds(45), "clicks", "orders");
        world.run(55, () -> world.problems().forEach(problem -> texts.add(problem.text())));

        assertThat(texts)
                .noneMatch(text -> text.contains("delete its offsets"))
                .anyMatch(text -> text.contains("being replaced"));
    }

    @Test
    void a_member_that_gets_its_own_partitions_back_has_taken_nothing_over() {
        SimulatedConsumer clicks = start(CLICKS);
        world.run(30);
        SimulatedConsumer orders = start(ORDERS, MORE_ORDERS);
        world.run(60);
        orders.rebalanceEagerly();
        world.run(10);

        clicks.stop();
        world.run(180);

        expectAlarm(60);
    }

    @Test
    void a_member_that_returns_under_a_new_id_is_no_deployment() {
        SimulatedConsumer orders = abandonClicks(1);

        orders.rejoin();
        orders.reassign(ORDERS, MORE_ORDERS);

        expectAlarm(300);
    }

    @Test
    void a_store_keeps_the_topic_across_a_restart_of_the_proxy() {
        useStore();
        abandonClicks(1);

        world.restartProxy();
        world.run(10);

        world.run(400, () -> assertThat(status()).as("at %s", world.now()).isEqualTo(Status.CRITICAL));
    }

    private void useStore() {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
    }

    /** The second listener starts after the first checkpoint. A negative time ends it after the crash. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 20, 50, 80, 110})
    void a_crash_of_the_proxy_hides_no_listener_that_has_ended(int secondsUntilCrash) {
        world.protocol = Protocol.CONSUMER;
        useStore();
        start(ORDERS, MORE_ORDERS);
        world.run(60);
        SimulatedConsumer clicks = start(CLICKS);
        world.run(60);

        if (secondsUntilCrash < 0) {
            world.restartProxy();
            clicks.crash();
        } else {
            clicks.stop();
            world.run(secondsUntilCrash);
            world.restartProxy();
        }

        world.run(60);
        world.run(400, () -> assertThat(status()).as("at %s", world.now()).isNotEqualTo(Status.HEALTHY));
    }

    @Test
    void a_store_keeps_the_topic_of_an_ended_listener_until_its_first_records_arrive() {
        world.protocol = Protocol.CONSUMER;
        useStore();
        world.input = second -> world.log(ORDERS).append(5);
        world.log(CLICKS).append(5);
        SimulatedConsumer clicks = start(CLICKS);
        start(ORDERS, MORE_ORDERS);
        world.run(120);
        clicks.stop();
        world.run(400);

        world.restartProxy();
        world.run(400);
        feed();
        world.run(240);

        expectAlarm(60);
    }

    @Test
    void a_store_that_was_lost_is_like_none() {
        world.protocol = Protocol.CONSUMER;
        useStore();
        abandonClicks(1);

        useStore();

        world.run(60, () -> assertThat(status()).as("at %s", world.now()).isNotEqualTo(Status.HEALTHY));
        expectDoubt(300);
    }

    @Test
    void a_topic_in_doubt_raises_no_alarm_after_the_next_restart() {
        world.protocol = Protocol.CONSUMER;
        abandonClicks(1).stop();
        start(ORDERS, MORE_ORDERS);
        world.run(400);
        useStore();
        world.run(400);

        world.restartProxy();

        world.run(60, () -> assertThat(world.problems()).isEmpty());
        expectDoubt(300);
    }

    @Test
    void a_topic_stays_in_doubt_when_a_member_returns_under_a_new_id() {
        abandonClicks(1).stop();
        SimulatedConsumer orders = start(ORDERS, MORE_ORDERS);
        world.run(400);
        useStore();
        // The new proxy sees a rebalance, but no start of the member.
        orders.rejoin();
        orders.reassign(ORDERS, MORE_ORDERS);
        world.run(180);
        expectDoubt(10);

        orders.rejoin();
        orders.reassign(ORDERS, MORE_ORDERS);

        world.run(60);
        expectDoubt(400);
    }

    @Test
    void a_crash_of_the_proxy_brings_back_no_topic_that_was_just_retired() {
        world.protocol = Protocol.CONSUMER;
        useStore();
        SimulatedConsumer old = start(CLICKS, ORDERS, MORE_ORDERS);
        world.run(120);
        world.restartProxy();
        world.run(120);
        old.stop();
        start(ORDERS, MORE_ORDERS);
        world.run(80);

        world.restartProxy();

        expectDropped();
    }

    /** A closed Streams instance does not leave its group, so it is still listed when the next version starts. */
    private SimulatedConsumer replace(SimulatedConsumer old, TopicPartition... nextInput) {
        old.crash();
        SimulatedConsumer next = start(GroupKind.STREAMS, nextInput);
        world.run(30);
        return next;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_streams_application_retires_the_topic_that_its_next_version_drops(boolean proxyRestarts) {
        useStore();
        SimulatedConsumer old = start(GroupKind.STREAMS, CLICKS);
        world.run(120);

        replace(old, ORDERS, MORE_ORDERS);
        world.run(25);
        if (proxyRestarts) {
            world.restartProxy();
        }

        expectDropped();
    }

    @Test
    void a_rollback_retires_the_new_topic_and_watches_the_old_one_again() {
        SimulatedConsumer old = start(GroupKind.STREAMS, CLICKS);
        world.run(120);
        SimulatedConsumer next = replace(old, ORDERS, MORE_ORDERS);
        world.run(120);

        SimulatedConsumer again = replace(next, CLICKS);
        expectDropped();

        again.blocked = true;
        world.run(240);
        assertThat(world.problems()).extracting(Problem::topic).containsExactly(Optional.of("clicks"));
    }

    @Test
    void deleting_its_offsets_retires_the_topic() {
        abandonClicks(1);

        world.committed.remove(CLICKS);
        world.run(30);

        expectDropped();
    }

    @Test
    void so_does_replacing_the_other_members() {
        abandonClicks(1).stop();

        start(ORDERS, MORE_ORDERS);
        world.run(30);

        expectDropped();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_rolling_deployment_may_drop_a_topic(boolean lastReaderKeepsOrders) {
        SimulatedConsumer first = start(CLICKS, ORDERS);
        SimulatedConsumer last = start(MORE_ORDERS);
        world.run(120);

        first.stop();
        if (lastReaderKeepsOrders) {
            last.reassign(CLICKS, MORE_ORDERS);
        } else {
            last.reassign(CLICKS);
        }
        SimulatedConsumer successor = lastReaderKeepsOrders ? start(ORDERS) : start(ORDERS, MORE_ORDERS);
        world.run(240);
        last.stop();
        successor.reassign(ORDERS, MORE_ORDERS);

        expectDropped();
    }

    @Test
    void so_may_one_whose_new_member_takes_over_long_after_its_start() {
        SimulatedConsumer first = start(ORDERS, MORE_ORDERS);
        SimulatedConsumer last = start(CLICKS);
        world.run(120);
        SimulatedConsumer successor = start();
        world.run(60);
        first.stop();
        successor.reassign(ORDERS, MORE_ORDERS);
        world.run(5);

        last.stop();

        expectDropped();
    }

    @Test
    void so_may_one_whose_new_member_is_idle_until_the_old_one_leaves() {
        SimulatedConsumer old = start(CLICKS, ORDERS, MORE_ORDERS);
        world.run(120);

        SimulatedConsumer successor = start();
        world.run(30);
        old.stop();
        successor.reassign(ORDERS, MORE_ORDERS);

        expectDropped();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void the_brokers_name_the_topic_after_a_restart_without_a_store(int clicksPerSecond) {
        world.protocol = Protocol.CONSUMER;
        abandonClicks(1);
        world.input = second -> {
            world.log(CLICKS).append(clicksPerSecond);
            List.of(ORDERS, MORE_ORDERS).forEach(each -> world.log(each).append(5));
        };

        world.restartProxy();

        world.run(60, () -> assertThat(status()).as("at %s", world.now()).isNotEqualTo(Status.HEALTHY));
        assertThat(world.shop().lag().orElseThrow()).isCloseTo(world.toolLag(), Offset.offset(100L));
        expectDoubt(420);
    }

    private void expectDoubt(int seconds) {
        world.run(
                seconds,
                () -> assertThat(world.proxy
                                .applications
                                .verdictOn(Simulation.GROUP)
                                .whyUnknown())
                        .as("%s at %s", world.problems(), world.now())
                        .hasValueSatisfying(reason -> assertThat(reason).contains("clicks-0", "#retire-a-topic")));
    }

    @Test
    void a_retired_topic_raises_no_alarm_after_a_restart_without_a_store() {
        world.protocol = Protocol.CONSUMER;
        abandonClicks(1).stop();
        start(ORDERS, MORE_ORDERS);
        world.run(400);

        world.restartProxy();
        world.run(60, () -> assertThat(world.problems()).isEmpty());
        expectDoubt(300);
        world.log(CLICKS).deleteAll();
        world.run(300, () -> assertThat(world.problems()).isEmpty());
    }

    @Test
    void a_topic_in_doubt_hides_no_other_problem() {
        world.protocol = Protocol.CONSUMER;
        SimulatedConsumer orders = abandonClicks(1);
        world.restartProxy();
        world.run(120);

        orders.blocked = true;
        world.run(120);

        assertThat(world.problems()).extracting(Problem::topic).containsExactly(Optional.of("orders"));
    }

    @Test
    void a_topic_that_only_the_brokers_have_named_is_retired_by_the_next_deployment() {
        world.protocol = Protocol.CONSUMER;
        SimulatedConsumer orders = abandonClicks(1);
        world.restartProxy();
        world.run(180);
        expectDoubt(10);

        orders.stop();
        start(ORDERS, MORE_ORDERS);
        world.run(30);

        expectDropped();
    }

    @Test
    void a_group_that_reads_all_its_topics_is_healthy_soon_after_a_restart_without_a_store() {
        world.protocol = Protocol.CONSUMER;
        start(CLICKS);
        start(ORDERS, MORE_ORDERS);
        world.run(120);

        world.restartProxy();
        world.run(30);

        assertThat(status()).isEqualTo(Status.HEALTHY);
        expectDropped();
    }

    @Test
    void a_store_keeps_a_topic_retired_across_a_restart_of_the_proxy() {
        world.protocol = Protocol.CONSUMER;
        useStore();
        abandonClicks(1).stop();
        start(ORDERS, MORE_ORDERS);
        world.run(400);

        world.restartProxy();

        expectDropped();
    }

    @Test
    void a_static_member_that_has_left_explains_the_records_that_wait_for_it() {
        world.protocol = Protocol.CONSUMER;
        start(CLICKS, ORDERS);
        SimulatedConsumer leaving = start(MORE_ORDERS);
        world.run(120);

        leaving.stop(RebalanceTrigger.ofLeave(-2));
        world.run(240);

        assertThat(world.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.text())
                        .contains("as a static member", "session timeout")
                        .doesNotContain("cannot see why"));
    }
}
