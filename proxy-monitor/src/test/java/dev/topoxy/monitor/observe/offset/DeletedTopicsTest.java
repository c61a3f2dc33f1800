package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static dev.topoxy.monitor.observe.offset.Simulation.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes the topics of a group whose records wait. The brokers may or may not delete the committed offsets too. */
@Tag("long")
class DeletedTopicsTest {

    private static final TopicPartition PAYMENTS = new TopicPartition(TOPIC, 0);
    private static final TopicPartition REFUNDS = new TopicPartition("refunds", 0);

    private final Simulation world = new Simulation();

    @ParameterizedTest
    @CsvSource({"CONSUMER, true", "CONSUMER, false", "STREAMS, true", "STREAMS, false"})
    void the_alarm_ends_at_all_proxies_and_the_queries_stop(Protocol protocol, boolean offsetsStay) {
        world.protocol = protocol;
        world.peers.addAll(List.of(world.new Proxy(), world.new Proxy()));
        stopWithLag(PAYMENTS);

        delete(PAYMENTS, offsetsStay);
        world.run(120, () -> assertThat(problems()).isSubsetOf(Kind.STOPPED));

        world.queries = 0;
        world.run(9_000, () -> assertThat(problems()).isEmpty());
        assertThat(world.queries).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_viewer_ends_the_alarm_of_a_group_whose_sidecar_is_gone(boolean offsetsStay) {
        world.peers.add(world.new Proxy());
        stopWithLag(PAYMENTS);
        world.proxy = world.peers.remove(0);
        world.run(120);

        delete(PAYMENTS, offsetsStay);
        world.run(90);

        world.run(600, () -> assertThat(world.proxy.applications.list()).isEmpty());
        assertThat(world.proxy.applications.isDeleted(GROUP)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_records_of_another_input_still_wait(boolean offsetsStay) {
        world.peers.add(world.new Proxy());
        stopWithLag(PAYMENTS, REFUNDS);

        delete(REFUNDS, offsetsStay);
        world.run(120, () -> assertThat(problems()).containsExactly(Kind.STOPPED, Kind.STOPPED));

        world.run(9_000, () -> {
            assertThat(problems()).containsExactly(Kind.STOPPED, Kind.STOPPED);
            assertThat(world.shop().lag()).hasValue(50);
            assertThat(world.shop().offsets().whyUnknown()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_restarted_proxy_does_not_bring_the_alarm_back(boolean offsetsStay) {
        world.checkpoints = Optional.of(LastingRecords.likeFiles(world::now));
        world.restartProxy();
        stopWithLag(PAYMENTS);

        delete(PAYMENTS, offsetsStay);
        world.restartProxy();
        world.run(120, () -> assertThat(problems()).isSubsetOf(Kind.STOPPED));
        world.run(300, () -> assertThat(problems()).isEmpty());

        world.restartProxy();
        world.run(600, () -> assertThat(problems()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothing_waits_in_a_topic_that_is_created_again_at_once(boolean offsetsStay) {
        stopWithLag(PAYMENTS);

        delete(PAYMENTS, offsetsStay);
        world.topicErrors.clear();
        world.run(90);

        world.run(600, () -> assertThat(problems()).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"CONSUMER", "STREAMS"})
    void no_failed_query_is_left_behind(Protocol protocol) {
        world.protocol = protocol;
        stopWithLag(PAYMENTS);

        delete(PAYMENTS, true);
        world.run(60);

        world.run(
                300,
                () -> assertThat(world.proxy.offsets.tracker().find(GROUP).flatMap(ObservedOffsets::whyUnknown))
                        .isEmpty());
    }

    @Test
    void a_tool_that_reads_the_remaining_offsets_does_not_bring_the_topic_back() {
        stopWithLag(PAYMENTS, REFUNDS);
        List<CommittedOffset> remaining = List.of(CommittedOffset.of(REFUNDS.topic(), 0, 100, ""));
        world.input = second -> world.proxy.offsets.tracker().returned(GROUP, Optional.empty(), remaining);

        delete(REFUNDS, true);
        world.run(90);

        world.run(300, () -> assertThat(world.shop().lag()).hasValue(50));
    }

    @Test
    void a_topic_that_is_created_again_later_is_monitored_again() {
        stopWithLag(PAYMENTS);
        delete(PAYMENTS, true);
        world.run(120);

        world.topicErrors.clear();
        world.committed.clear();
        stopWithLag(PAYMENTS);

        assertThat(world.shop().lag()).hasValue(50);
    }

    @Test
    void a_running_group_recovers_when_the_topic_that_it_has_abandoned_is_deleted() {
        world.input(5);
        world.start(0);
        world.log(REFUNDS).append(100);
        SimulatedConsumer other = world.start(List.of(REFUNDS));
        world.run(300);
        other.stop();
        world.log(REFUNDS).append(50);
        world.run(900);
        assertThat(problems()).isNotEmpty();

        delete(REFUNDS, true);
        world.run(120);

        assertThat(world.proxy.applications.verdictOn(GROUP).status()).isEqualTo(Status.HEALTHY);
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_TIMED_OUT", "LEADER_NOT_AVAILABLE", "TOPIC_AUTHORIZATION_FAILED"})
    void an_outage_or_a_missing_acl_is_no_deletion(Errors error) {
        stopWithLag(PAYMENTS);

        world.topicErrors.put(TOPIC, error);

        world.run(5_400, () -> assertThat(problems()).containsExactly(Kind.STOPPED));
    }

    @Test
    void a_broker_whose_metadata_is_behind_now_and_then_deletes_nothing() {
        stopWithLag(PAYMENTS);

        for (int i = 0; i < 5; i++) {
            world.topicErrors.put(TOPIC, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            world.run(20, () -> assertThat(problems()).contains(Kind.STOPPED));
            world.topicErrors.clear();
            world.run(60, () -> assertThat(problems()).contains(Kind.STOPPED));
        }
    }

    private void stopWithLag(TopicPartition... inputs) {
        List<TopicPartition> partitions = List.of(inputs);
        partitions.forEach(each -> world.log(each).append(100));
        SimulatedConsumer consumer = world.start(partitions);
        world.run(120);
        consumer.stop();
        partitions.forEach(each -> world.log(each).append(50));
        world.run(900);
        assertThat(problems()).contains(Kind.STOPPED);
    }

    private void delete(TopicPartition partition, boolean offsetsStay) {
        world.topicErrors.put(partition.topic(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        world.log(partition).recreate();
        if (!offsetsStay) {
            world.committed.remove(partition);
        }
    }

    /** Returns the problems that all proxies show. */
    private List<Kind> problems() {
        return world.proxies().stream()
                .flatMap(each -> each.applications.verdictOn(GROUP).problems().stream())
                .map(Problem::kind)
                .toList();
    }
}
