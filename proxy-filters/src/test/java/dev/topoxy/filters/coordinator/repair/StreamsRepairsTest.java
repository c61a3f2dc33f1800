package dev.topoxy.filters.coordinator.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamsRepairsTest {

    private static final int EPOCH = 5;

    private final StreamsRepairs repairs = new StreamsRepairs();
    private final StubBroker broker = StubBroker.kafka43();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final DescribedGroup group = new DescribedGroup();
    private final StreamsGroupDescribeResponseData description =
            new StreamsGroupDescribeResponseData().setGroups(List.of(group));
    private final ScriptedConnection connection = connect();
    private Errors error = Errors.NONE;

    @BeforeEach
    void scriptBroker() {
        loop.freezeTime();
        broker.respond(ApiKeys.STREAMS_GROUP_DESCRIBE, request -> description);
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                (StreamsGroupHeartbeatRequestData request) -> new StreamsGroupHeartbeatResponseData()
                        .setErrorCode(error.code())
                        .setMemberId(request.memberId())
                        .setMemberEpoch(request.memberEpoch() < 0 ? -1 : EPOCH)
                        .setActiveTasks(request.memberEpoch() == 0 ? List.of() : null));
        assign("a", 1);
    }

    @Test
    void a_member_gets_all_its_tasks_once_after_it_has_reconnected() {
        assign("a", 1).assignment().setStandbyTasks(task(2)).setWarmupTasks(task(3));

        StreamsGroupHeartbeatResponseData response = heartbeat();

        assertThat(List.of(response.activeTasks(), response.standbyTasks(), response.warmupTasks()))
                .map(tasks -> tasks.get(0).subtopologyId() + tasks.get(0).partitions())
                .containsExactly("0[1]", "0[2]", "0[3]");
        assertThat(heartbeat().activeTasks()).isNull();
        assertThat(repairs.count(Repair.ASSIGNMENT)).isOne();
    }

    @Test
    void a_member_that_has_joined_on_its_connection_never_waits() {
        assertThat(send(connection, "a", 0)).isCompleted();
        assertThat(send(connection, "a", EPOCH)).isCompleted();
    }

    @Test
    void the_assignment_is_repeated_after_a_heartbeat_that_timed_out_in_the_broker() {
        send(connection, "a", 0);
        error = Errors.COORDINATOR_NOT_AVAILABLE;
        assertThat(heartbeat().activeTasks()).isNull();
        error = Errors.NONE;

        assertThat(heartbeat().activeTasks()).hasSize(1);
    }

    @Test
    void a_thousand_members_that_reconnect_within_five_seconds_cause_twenty_descriptions() {
        IntStream.range(0, 1000).forEach(i -> assign("m" + i, i));
        List<CompletableFuture<StreamsGroupHeartbeatResponseData>> responses = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            responses.add(send(connect(), "m" + i, EPOCH));
            advance(Duration.ofMillis(5));
        }

        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(20);
        for (int i = 0; i < 1000; i++) {
            assertThat(completed(responses.get(i)).activeTasks().get(0).partitions())
                    .containsExactly(i);
        }
    }

    @Test
    void a_description_from_before_the_heartbeat_is_not_used_although_it_has_the_same_epoch() {
        CompletableFuture<StreamsGroupDescribeResponseData> earlier = new CompletableFuture<>();
        broker.respondLater(ApiKeys.STREAMS_GROUP_DESCRIBE, earlier);
        send(connect(), "b", EPOCH);
        advance(CurrentAssignments.LINGER);

        var response = send(connection, "a", EPOCH);
        earlier.complete(description.duplicate());
        assign("a", 1).setAssignment(new Assignment());
        broker.respond(ApiKeys.STREAMS_GROUP_DESCRIBE, request -> description);
        advance(CurrentAssignments.LINGER);

        assertThat(completed(response).activeTasks()).isEmpty();
    }

    @Test
    void the_assignment_of_another_epoch_is_not_delivered() {
        assign("a", 1).setMemberEpoch(EPOCH + 1);

        assertThat(heartbeat().activeTasks()).isNull();
    }

    @Test
    void a_member_that_has_left_meanwhile_gets_no_tasks() {
        var response = send(connection, "a", EPOCH);
        send(connection, "a", -1);
        advance(CurrentAssignments.LINGER);

        assertThat(completed(response).activeTasks()).isNull();
    }

    @Test
    void a_client_that_may_not_describe_its_group_is_delayed_ever_more_rarely() {
        group.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()).members().clear();

        assertThat(Stream.generate(this::heartbeat).limit(100))
                .allMatch(response -> response.errorCode() == 0 && response.activeTasks() == null);
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(7);
    }

    @Test
    void a_member_gets_its_tasks_with_the_first_heartbeat_after_any_number_of_failures() {
        broker.respondLater(
                ApiKeys.STREAMS_GROUP_DESCRIBE, CompletableFuture.failedFuture(DisconnectException.INSTANCE));
        assertThat(Stream.generate(this::heartbeat).limit(20)).allMatch(response -> response.activeTasks() == null);

        broker.respond(ApiKeys.STREAMS_GROUP_DESCRIBE, request -> description);

        assertThat(heartbeat().activeTasks()).hasSize(1);
    }

    @Test
    void a_member_learns_a_new_epoch_only_with_its_tasks() {
        group.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()).members().clear();
        assertThat(heartbeat(EPOCH - 1).errorCode()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());

        group.setErrorCode(Errors.NONE.code());
        assign("a", 1);
        StreamsGroupHeartbeatResponseData response = heartbeat(EPOCH - 1);

        assertThat(response.memberEpoch()).isEqualTo(EPOCH);
        assertThat(response.activeTasks()).hasSize(1);
    }

    @Test
    void a_client_that_may_not_describe_its_topics_learns_a_new_epoch_as_without_a_proxy() {
        group.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()).members().clear();

        assertThat(heartbeat(EPOCH - 1).memberEpoch()).isEqualTo(EPOCH);
    }

    @Test
    void a_slow_description_is_used_by_the_member_on_whose_connection_it_was_requested() {
        CompletableFuture<StreamsGroupDescribeResponseData> slow = new CompletableFuture<>();
        broker.respondLater(ApiKeys.STREAMS_GROUP_DESCRIBE, slow);
        var response = send(connection, "a", EPOCH);
        advance(CurrentAssignments.TIMEOUT.multipliedBy(2));

        slow.complete(description);
        advance(Duration.ZERO);

        assertThat(completed(response).activeTasks()).hasSize(1);
    }

    @Test
    void an_assignment_that_a_late_heartbeat_of_the_broken_connection_has_taken_is_repeated_once() {
        assertThat(Stream.generate(this::heartbeat).limit(5))
                .filteredOn(response -> response.activeTasks() != null)
                .hasSize(1);

        assign("a", 2);

        assertThat(Stream.generate(this::heartbeat).limit(95))
                .filteredOn(response -> response.activeTasks() != null)
                .map(response -> response.activeTasks().get(0).partitions())
                .containsExactly(List.of(2));
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(7);
    }

    @Test
    void a_description_that_hangs_or_fails_leaves_the_response_as_it_is() {
        CompletableFuture<StreamsGroupDescribeResponseData> hanging = new CompletableFuture<>();
        broker.respondLater(ApiKeys.STREAMS_GROUP_DESCRIBE, hanging);
        send(connect(), "b", EPOCH);
        assertThat(heartbeat().activeTasks()).isNull();

        hanging.completeExceptionally(DisconnectException.INSTANCE);
        assertThat(heartbeat().activeTasks()).isNull();
    }

    @Test
    void no_description_is_requested_in_the_middle_of_a_login() {
        var response = send(connection, "a", EPOCH);
        connection.startLogin();
        advance(CurrentAssignments.LINGER);

        assertThat(response).isCompleted();
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_MEMBER_ID, REQUEST_TIMED_OUT",
        "STALE_MEMBER_EPOCH, REQUEST_TIMED_OUT",
        "GROUP_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED",
        "NONE, NONE"
    })
    void only_a_fenced_offset_fetch_becomes_retriable(Errors ofBroker, Errors expected) {
        broker.supports(ApiKeys.OFFSET_FETCH, 1, 9);
        broker.respond(
                ApiKeys.OFFSET_FETCH,
                request -> new OffsetFetchResponseData()
                        .setGroups(List.of(new OffsetFetchResponseGroup().setErrorCode(ofBroker.code()))));

        OffsetFetchResponseData response = completed(connection.send(new OffsetFetchRequestData(), 9));

        assertThat(response.groups().get(0).errorCode()).isEqualTo(expected.code());
    }

    @Test
    void only_the_offset_fetches_of_stream_threads_are_decoded() {
        ScriptedConnection consumer = connect();
        consumer.clientId("consumer-1");
        heartbeat();

        assertThat(connection.filter(ApiKeys.OFFSET_FETCH).isInterested()).isTrue();
        assertThat(consumer.filter(ApiKeys.OFFSET_FETCH).isInterested()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "3, INVALID_REQUEST, FENCED_MEMBER_EPOCH",
        "0, INVALID_REQUEST, INVALID_REQUEST",
        "3, GROUP_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED"
    })
    void only_an_invalid_join_with_an_epoch_is_fenced(int epoch, Errors ofBroker, Errors expected) {
        error = ofBroker;
        var join = new StreamsGroupHeartbeatRequestData()
                .setMemberEpoch(epoch)
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology());

        StreamsGroupHeartbeatResponseData response = completed(connection.send(join, 0));

        assertThat(response.errorCode()).isEqualTo(expected.code());
    }

    private ScriptedConnection connect() {
        repairs.setEnabled(true);
        ScriptedConnection opened = new ScriptedConnection(broker, repairs);
        opened.runOn(loop.eventLoop());
        opened.clientId("app-StreamThread-1-consumer");
        return opened;
    }

    private Member assign(String memberId, int partition) {
        Member member = new Member()
                .setMemberId(memberId)
                .setMemberEpoch(EPOCH)
                .setAssignment(new Assignment().setActiveTasks(task(partition)));
        group.members().removeIf(each -> each.memberId().equals(memberId));
        group.members().add(member);
        return member;
    }

    private static List<TaskIds> task(int partition) {
        return List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(partition)));
    }

    private StreamsGroupHeartbeatResponseData heartbeat() {
        return heartbeat(EPOCH);
    }

    private StreamsGroupHeartbeatResponseData heartbeat(int epoch) {
        var response = send(connection, "a", epoch);
        advance(CurrentAssignments.TIMEOUT);
        return completed(response);
    }

    private static CompletableFuture<StreamsGroupHeartbeatResponseData> send(
            ScriptedConnection over, String memberId, int epoch) {
        return over.send(
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("app")
                        .setMemberId(memberId)
                        .setMemberEpoch(epoch),
                0);
    }

    private static <T> T completed(CompletableFuture<T> response) {
        assertThat(response).isDone();
        return response.join();
    }

    private void advance(Duration time) {
        loop.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
        loop.runScheduledPendingTasks();
        loop.runPendingTasks();
    }
}
