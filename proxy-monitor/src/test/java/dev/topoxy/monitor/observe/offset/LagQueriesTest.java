package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static dev.topoxy.monitor.observe.offset.Simulation.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.LastingRecords;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a proxy asks the brokers for offsets, and what it reports if they deny that. */
@Tag("long")
class LagQueriesTest {

    private final Simulation world = new Simulation();

    private GroupOffsets offsets() {
        return world.shop().offsets();
    }

    private SimulatedConsumer running() {
        world.input(10);
        SimulatedConsumer consumer = world.start(0, 1);
        world.run(120);
        return consumer;
    }

    @Test
    void the_brokers_are_only_asked_about_a_starting_application_if_it_does_not_fetch_soon() {
        world.input(10);
        world.start(0, 1).seenToStart().blocked = true;
        world.run(15);
        assertThat(world.queries).isZero();

        world.run(15);
        assertThat(world.queries).isPositive();
    }

    @Test
    void records_in_partitions_that_are_added_after_the_stop_are_not_overlooked() {
        StubbedTopics brokers = new StubbedTopics();
        brokers.partitions = 2;
        world.topics = Optional.of(brokers);
        world.proxy.traffic.names().learn(Uuid.randomUuid(), TOPIC, 2);
        SimulatedConsumer consumer = running().seenToStart();
        world.input(0);
        world.run(60);
        assertThat(brokers.asked).as("queries while it runs").isEmpty();
        consumer.stop();
        world.run(300);
        assertThat(offsets().lag()).hasValue(0);
        assertThat(brokers.asked).hasSizeBetween(10, 21);

        brokers.partitions = 3;
        world.run(40);
        assertThat(offsets().partitions()).hasSize(3);
        assertThat(offsets().lag()).as("while the new partition is empty").hasValue(0);

        world.log(2).append(7);
        world.run(10);
        assertThat(offsets().lag()).isEmpty();
        assertThat(offsets().whyUnknown().orElseThrow()).contains("not committed an offset in some partitions");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void after_a_restart_the_lag_of_a_stopped_group_never_leaves_out_new_partitions(boolean hasStore) {
        StubbedTopics brokers = new StubbedTopics();
        world.topics = Optional.of(brokers);
        world.checkpoints = hasStore ? Optional.of(LastingRecords.likeTopic(world::now)) : Optional.empty();
        world.restartProxy();
        running().stop();
        world.run(120);
        world.input(0);
        brokers.partitions = 3;
        world.log(2).append(7);

        world.restartProxy();

        world.run(
                120,
                () -> world.proxy
                        .applications
                        .find(GROUP)
                        .ifPresent(any -> assertThat(offsets().lag()).isEmpty()));
        assertThat(offsets().partitions()).hasSize(3);
        assertThat(offsets().whyUnknown().orElseThrow()).contains("not committed an offset in some partitions");
        assertThat(world.problems()).map(Problem::kind).contains(Problem.Kind.STOPPED);
    }

    @Test
    void denied_queries_are_rarely_repeated_and_name_the_missing_right() {
        world.denied = true;
        running().stop();
        world.run(900);
        assertThat(world.queries).isBetween(1, 6);
        assertThat(offsets().whyUnknown().orElseThrow()).contains("DESCRIBE the group");
    }

    @Test
    void a_denial_that_comes_while_the_lag_is_still_known_explains_it_later() {
        world.denied = true;
        running().stop();
        world.run(
                120,
                () -> assertThat(offsets().lag().isPresent()
                                || offsets().whyUnknown().isPresent())
                        .isTrue());
        assertThat(offsets().whyUnknown().orElseThrow()).contains("DESCRIBE the group");
    }

    @Test
    void a_deletion_through_the_proxy_needs_no_query() {
        world.whyUnavailable = Optional.of("No login.");
        SimulatedConsumer consumer = running();
        consumer.stop();
        var response = new DeleteGroupsResponseData();
        response.results().add(new DeleteGroupsResponseData.DeletableGroupResult().setGroupId(GROUP));
        consumer.exchange(2, new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)), response);
        world.diagnoseNow();

        assertThat(world.proxy.applications.list()).isEmpty();
    }

    @Test
    void a_sidecar_stops_asking_for_partitions_that_have_moved_to_another_one() {
        world.mode = Mode.SIDECAR;
        world.restartProxy();
        running().stop();
        world.start(0);
        Simulation.Proxy watched = world.proxy;
        world.proxy = world.new Proxy();
        world.start(1);
        world.proxy = watched;
        world.run(75);
        world.queries = 0;
        world.run(300);
        assertThat(offsets().partitions())
                .extracting(PartitionOffsets::name)
                .containsExactly(new TopicPartition(TOPIC, 0));
        assertThat(world.queries).isZero();
    }
}
