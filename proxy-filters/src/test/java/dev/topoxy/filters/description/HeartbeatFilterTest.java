package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestFilters;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class HeartbeatFilterTest {

    private final StubBroker broker = StubBroker.kafka43();
    private final StreamsGroup group = new StreamsGroup("orders").on(broker);
    private final ScriptedService service = new ScriptedService();
    private final TestFilters filters = new TestFilters(service.serve(), TopologyDescriptionSettings.memory());
    private long now;
    private final ScriptedConnection connection = new ScriptedConnection(broker, filters);

    @Test
    void both_versions_of_heartbeats_are_offered_if_the_broker_supports_the_api() {
        Filter<?, ?> filter = connection.filter(ApiKeys.STREAMS_GROUP_HEARTBEAT);
        assertThat(filter.offer(broker.apis())).contains(ApiVersionRange.of(0, 1));
        assertThat(filter.offer(StubBroker.kafka44().apis())).contains(ApiVersionRange.of(0, 1));
        assertThat(filter.offer(new BrokerApis(Map.of()))).isEmpty();
    }

    @Test
    void task_offsets_are_removed_for_a_broker_that_rejects_them() {
        TaskOffset offset = new TaskOffset().setSubtopologyId("0").setOffset(5);
        send(group.heartbeat("m1").setTaskOffsets(List.of(offset)).setTaskEndOffsets(List.of()), 1);

        StreamsGroupHeartbeatRequestData arrived = heartbeatAtBroker(0);
        assertThat(arrived.taskOffsets()).isNull();
        assertThat(arrived.taskEndOffsets()).isNull();
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_HEARTBEAT).get(0).version())
                .isZero();
    }

    @Test
    void a_member_with_warm_up_tasks_stays_in_its_group_if_the_broker_does_not_support_them() {
        TaskIds task = new TaskIds().setSubtopologyId("0").setPartitions(List.of(0));
        send(
                group.heartbeat("m1")
                        .setActiveTasks(List.of(task))
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of(task)),
                1);
        // These brokers require all three kinds of tasks or none of them.
        assertThat(heartbeatAtBroker(0).warmupTasks()).isEmpty();
        assertThat(heartbeatAtBroker(0).activeTasks()).containsExactly(task);
        send(group.heartbeat("m1"), 1);
        assertThat(heartbeatAtBroker(1).warmupTasks()).isNull();
    }

    @Test
    void a_join_with_warm_up_tasks_is_forwarded_because_all_brokers_reject_it() {
        send(group.join("m1").setWarmupTasks(List.of(new TaskIds())), 1);
        assertThat(heartbeatAtBroker(0).warmupTasks()).hasSize(1);
    }

    @Test
    void a_heartbeat_in_version_0_is_forwarded_unchanged() {
        send(group.heartbeat("m1").setTaskOffsets(List.of()), 0);
        assertThat(heartbeatAtBroker(0).taskOffsets()).isEmpty();
    }

    @Test
    void the_response_of_an_older_broker_is_converted_for_a_newer_client() {
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                (StreamsGroupHeartbeatRequestData request) ->
                        StreamsGroup.accepted(request, List.of()).setAcceptableRecoveryLagLegacy(10_000));
        StreamsGroupHeartbeatResponseData response = send(group.heartbeat("m1"), 1);
        assertThat(response.acceptableRecoveryLag()).isEqualTo(-1);
        assertThat(response.taskOffsetIntervalMs()).isEqualTo(60_000);
        assertThat(send(group.heartbeat("m1"), 0).acceptableRecoveryLagLegacy()).isEqualTo(10_000);
    }

    @Test
    void a_member_gets_the_default_task_offset_interval_of_newer_brokers() {
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                (StreamsGroupHeartbeatRequestData request) -> StreamsGroup.accepted(request, List.of())
                        .setMemberEpoch(request.memberEpoch())
                        .setTaskOffsetIntervalMs(0));
        assertThat(send(group.heartbeat("m1"), 1).taskOffsetIntervalMs()).isEqualTo(60_000);
        assertThat(send(group.heartbeat("m1").setMemberEpoch(-1), 1).taskOffsetIntervalMs())
                .isZero();
        assertThat(send(group.heartbeat("m1"), 0).taskOffsetIntervalMs()).isZero();
    }

    @Test
    void a_push_is_requested_after_a_join_until_the_plugin_has_the_description() {
        assertThat(send(group.join("m1"), 1).topologyDescriptionRequired()).isTrue();
        assertThat(service.pushChecks).containsExactly(group.topology());

        service.requiresPush = topology -> false;
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isFalse();
    }

    @Test
    void no_push_is_requested_while_the_store_is_loading() {
        service.history = Optional.of(new LoadingStore());
        assertThat(send(group.join("m1"), 1).topologyDescriptionRequired()).isFalse();
        service.history = Optional.empty();
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isTrue();
    }

    private static final class LoadingStore implements TopologyHistory {

        @Override
        public boolean isLoaded() {
            return false;
        }

        @Override
        public Collection<String> groups() {
            return List.of();
        }

        @Override
        public Optional<GroupSummary> summary(String groupId) {
            return Optional.empty();
        }

        @Override
        public boolean isOmitted(String groupId) {
            return false;
        }

        @Override
        public boolean remembers(String groupId) {
            return true;
        }

        @Override
        public Optional<GroupDocument> document(String groupId) {
            return Optional.empty();
        }

        @Override
        public void addRejected(String groupId, RejectedVersion version) {}
    }

    @Test
    void a_stable_group_causes_no_requests_besides_heartbeats() {
        send(group.join("m1"), 1);
        for (int i = 0; i < 10; i++) {
            send(group.heartbeat("m1"), 1);
        }
        assertThat(broker.received()).hasSize(11);
    }

    @Test
    void the_topology_is_learned_from_an_older_client_and_the_plugin_sees_its_heartbeats() {
        send(group.join("m1"), 0);
        assertThat(service.pushChecks).containsExactly(group.topology());
        assertThat(send(group.heartbeat("m2"), 1).topologyDescriptionRequired()).isTrue();
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).isEmpty();
    }

    @Test
    void every_accepted_heartbeat_prevents_the_stored_description_from_expiring() {
        send(group.join("m1"), 1);
        service.seen.clear();

        send(group.heartbeat("m2"), 0);
        assertThat(service.seen).containsExactly("orders");

        filters.descriptions.pushRequests().tooLarge(group.topology(), "m1");
        send(group.heartbeat("m1"), 1);
        assertThat(service.seen).containsExactly("orders", "orders");
    }

    @Test
    void an_unknown_group_is_described_by_only_one_connection() {
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isTrue();
        ScriptedConnection other = new ScriptedConnection(broker, filters);
        assertThat(other.<StreamsGroupHeartbeatResponseData>send(group.heartbeat("m2"), 1)
                        .join()
                        .topologyDescriptionRequired())
                .isTrue();
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(1);
        assertThat(service.pushChecks).containsOnly(group.topology());
    }

    @Test
    void heartbeats_do_not_wait_while_another_connection_describes_the_group() {
        CompletableFuture<StreamsGroupDescribeResponseData> late = new CompletableFuture<>();
        broker.respondLater(ApiKeys.STREAMS_GROUP_DESCRIBE, late);
        CompletableFuture<StreamsGroupHeartbeatResponseData> first = connection.send(group.heartbeat("m1"), 1);
        ScriptedConnection other = new ScriptedConnection(broker, filters);
        CompletableFuture<StreamsGroupHeartbeatResponseData> second = other.send(group.heartbeat("m2"), 1);

        assertThat(first).isNotDone();
        assertThat(second.join().topologyDescriptionRequired()).isFalse();
        late.completeExceptionally(new DisconnectException());
        assertThat(first.join().topologyDescriptionRequired()).isFalse();
    }

    @Test
    void a_failed_describe_is_not_repeated_with_every_heartbeat() {
        group.describeError = Errors.TOPIC_AUTHORIZATION_FAILED;
        for (int i = 0; i < 5; i++) {
            assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired())
                    .isFalse();
        }
        assertThat(broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(1);
    }

    @Test
    void a_describe_that_could_not_be_sent_is_retried_by_another_connection() {
        StubBroker withoutDescribe = new StubBroker();
        group.on(withoutDescribe);
        withoutDescribe.supports(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 0);
        TestFilters filters = new TestFilters(service.serve(), TopologyDescriptionSettings.memory(), () -> now);
        StreamsGroupHeartbeatResponseData response = new ScriptedConnection(withoutDescribe, filters)
                .<StreamsGroupHeartbeatResponseData>send(group.heartbeat("m1"), 1)
                .join();
        assertThat(response.errorCode()).isZero();
        now = StreamsGroups.DESCRIBE_RETRY.toNanos();
        assertThat(filters.groups().startDescribing(group.id)).isTrue();
    }

    @Test
    void no_push_is_requested_from_leaving_members_or_after_a_rejected_heartbeat() {
        send(group.join("m1"), 1);
        service.pushChecks.clear();
        assertThat(send(group.heartbeat("m1").setMemberEpoch(-1), 1).topologyDescriptionRequired())
                .isFalse();
        assertThat(send(group.heartbeat("m1").setMemberEpoch(-2), 1).topologyDescriptionRequired())
                .isFalse();
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                (StreamsGroupHeartbeatRequestData request) -> new StreamsGroupHeartbeatResponseData()
                        .setErrorCode(Errors.FENCED_MEMBER_EPOCH.code())
                        .setStatus(List.of()));
        StreamsGroupHeartbeatResponseData fenced = send(group.heartbeat("m1"), 1);
        assertThat(fenced.errorCode()).isEqualTo(Errors.FENCED_MEMBER_EPOCH.code());
        assertThat(fenced.topologyDescriptionRequired()).isFalse();
        assertThat(service.pushChecks).isEmpty();
    }

    @Test
    void no_push_is_requested_from_a_member_with_a_stale_topology() {
        send(group.join("m1"), 1);
        service.pushChecks.clear();
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                (StreamsGroupHeartbeatRequestData request) ->
                        StreamsGroup.accepted(request, List.of(StreamsGroup.staleTopology())));
        StreamsGroup old = new StreamsGroup("orders");
        old.sourceTopic = "older";
        assertThat(send(old.join("m2"), 1).topologyDescriptionRequired()).isFalse();
        assertThat(service.pushChecks).isEmpty();

        group.on(broker);
        send(group.heartbeat("m1"), 1);
        assertThat(service.pushChecks).containsExactly(group.topology());
    }

    @Test
    @SuppressWarnings("NullAway") // early access versions of brokers send null
    void a_topology_remains_stale_while_the_broker_sends_no_new_status() {
        send(group.join("m1"), 1);
        respondWithStatus(List.of(StreamsGroup.staleTopology()));
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isFalse();
        respondWithStatus(null);
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isFalse();
        assertThat(send(group.heartbeat("m2"), 1).topologyDescriptionRequired()).isTrue();
        respondWithStatus(List.of());
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isTrue();
    }

    @Test
    void a_failing_plugin_does_not_affect_heartbeats() {
        service.requiresPush = topology -> {
            throw new IllegalStateException("plugin\nbroken");
        };
        StreamsGroupHeartbeatResponseData response = send(group.join("m1"), 1);
        assertThat(response.errorCode()).isZero();
        assertThat(response.topologyDescriptionRequired()).isFalse();
        assertThat(response.heartbeatIntervalMs()).isEqualTo(5000);
    }

    @Test
    void a_heartbeat_fails_if_the_broker_disconnects() {
        broker.respondLater(ApiKeys.STREAMS_GROUP_HEARTBEAT, CompletableFuture.failedFuture(new DisconnectException()));
        assertThatThrownBy(() -> send(group.heartbeat("m1"), 1)).hasRootCauseInstanceOf(DisconnectException.class);
    }

    @Test
    void a_group_recreated_with_another_topology_gets_another_description_id() {
        send(group.join("m1"), 1);
        group.sourceTopic = "other";
        send(group.join("m1"), 1);
        assertThat(service.pushChecks).hasSize(2).doesNotHaveDuplicates();
    }

    /** No released broker updates a topology yet. One that does needs no new version of the heartbeat. */
    @Test
    void a_topology_with_a_higher_epoch_is_requested_although_its_topics_are_the_same() {
        send(group.join("m1"), 1);
        service.requiresPush = topology -> !topology.equals(group.topology());
        StreamsGroupHeartbeatRequestData update = group.join("m2");
        Objects.requireNonNull(update.topology()).setEpoch(group.topology().epoch() + 1);

        assertThat(send(update, 1).topologyDescriptionRequired()).isTrue();
        assertThat(filters.groups().current(group.id).orElseThrow().epoch())
                .isEqualTo(group.topology().epoch() + 1);
        respondWithStatus(List.of(StreamsGroup.staleTopology()));
        assertThat(send(group.heartbeat("m1"), 1).topologyDescriptionRequired()).isFalse();
    }

    private void respondWithStatus(List<StreamsGroupHeartbeatResponseData.Status> status) {
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                (StreamsGroupHeartbeatRequestData request) -> StreamsGroup.accepted(request, status));
    }

    private StreamsGroupHeartbeatRequestData heartbeatAtBroker(int index) {
        return (StreamsGroupHeartbeatRequestData)
                broker.received(ApiKeys.STREAMS_GROUP_HEARTBEAT).get(index).body();
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request, int version) {
        return connection
                .<StreamsGroupHeartbeatResponseData>send(request, version)
                .join();
    }
}
