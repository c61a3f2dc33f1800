package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.MemoryTopologyStore;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestFilters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests plugins that are slow to delete descriptions of deleted groups, or that fail to delete them. */
class DeletedGroupsTest {

    private static final byte NOT_STORED = 1;
    private static final byte AVAILABLE = 3;

    private final StubBroker broker = StubBroker.kafka43();
    private final StreamsGroup group = new StreamsGroup("orders").on(broker);
    private final ScriptedService service = new ScriptedService();
    private final AtomicLong now = new AtomicLong();
    private final HeapShare heap = HeapShare.ofBytes(1_000);
    private final TestFilters filters = new TestFilters(serve(), TopologyDescriptionSettings.memory(), now::get);
    private final ScriptedConnection connection = new ScriptedConnection(broker, filters);

    private TopologyDescriptionService serve() {
        var served = new TopologyDescriptionService(heap, now::get);
        served.use(service, Optional.empty());
        return served;
    }

    @BeforeEach
    void storeDescription() {
        heartbeat(group.join("m1"));
        assertThat(push("m1").join().errorCode()).isZero();
        assertThat(status()).isEqualTo(AVAILABLE);
        now.addAndGet(Duration.ofMinutes(1).toNanos());
    }

    @Test
    void a_failed_deletion_is_retried_and_meanwhile_all_proxies_return_what_the_plugin_has() {
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("disk full"));
        recreateGroup();
        assertThat(status()).isEqualTo(AVAILABLE);
        heartbeat(group.heartbeat("m2"));
        assertThat(service.deleted).hasSize(1);

        service.delete = id -> CompletableFuture.completedFuture(null);
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        heartbeat(group.heartbeat("m2"));
        assertThat(service.stored).isEmpty();
        assertThat(heap.used()).isZero();
    }

    @Test
    void a_plugin_that_starts_minutes_after_the_group_was_recreated_gets_the_deletion() {
        service.kind = PluginKind.PENDING;
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("not started"));
        recreateGroup();
        for (int i = 0; i < 60; i++) {
            now.addAndGet(Duration.ofSeconds(5).toNanos());
            heartbeat(group.heartbeat("m2"));
        }

        service.kind = PluginKind.KIP_1331;
        service.delete = id -> CompletableFuture.completedFuture(null);
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        heartbeat(group.heartbeat("m2"));

        assertThat(service.stored).isEmpty();
    }

    @Test
    void a_push_of_the_recreated_group_replaces_a_description_that_could_not_be_deleted() {
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("disk full"));
        recreateGroup();
        assertThat(push("m2").join().errorCode()).isZero();
        assertThat(status()).isEqualTo(AVAILABLE);
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        heartbeat(group.heartbeat("m2"));
        assertThat(service.deleted).hasSize(1);
        assertThat(heap.used()).isZero();
    }

    @Test
    void a_retried_deletion_does_not_delete_the_description_of_the_recreated_group() {
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("disk full"));
        recreateGroup();
        CompletableFuture<Void> slow = new CompletableFuture<>();
        service.set = topology -> slow;
        CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> pushed = push("m2");
        now.addAndGet(Duration.ofSeconds(31).toNanos());
        CompletableFuture<StreamsGroupHeartbeatResponseData> heartbeat =
                new ScriptedConnection(broker, filters).send(group.heartbeat("m2"), 1);
        assertThat(heartbeat).isDone();
        assertThat(service.deleted).hasSize(1);
        slow.complete(null);
        assertThat(pushed.join().errorCode()).isZero();
        assertThat(status()).isEqualTo(AVAILABLE);
    }

    @Test
    void a_failed_deletion_is_not_retried_after_another_proxy_has_stored_the_description_of_the_recreated_group() {
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
        recreateGroup();
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        heartbeat(group.heartbeat("m2"));
        assertThat(service.deleted).hasSize(2);

        MemoryTopologyStore shared = new MemoryTopologyStore(HeapShare.unlimited());
        shared.add(TestClient.ALICE, "orders", Uuid.ZERO_UUID, Descriptions.withProcessor("p"))
                .join();
        service.history = Optional.of(shared);
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        heartbeat(group.heartbeat("m2"));
        assertThat(service.deleted).hasSize(2);
        assertThat(status()).isEqualTo(AVAILABLE);
        shared.close();
    }

    @Test
    void a_slow_deletion_does_not_delay_heartbeats_or_delete_the_description_of_the_recreated_group() {
        CompletableFuture<Void> slow = new CompletableFuture<>();
        service.delete = id -> slow;
        recreateGroup();
        CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> pushed = push("m2");
        assertThat(pushed).isNotDone();
        assertThat(status()).isEqualTo(NOT_STORED);
        slow.complete(null);
        assertThat(pushed.join().errorCode()).isZero();
        assertThat(status()).isEqualTo(AVAILABLE);
    }

    /**
     * The proxy asks the broker about the group before the first member creates it, and gets the response afterwards.
     */
    @Test
    void members_that_join_concurrently_do_not_delete_the_first_description() {
        group.delete();
        CompletableFuture<StreamsGroupDescribeResponseData> late = new CompletableFuture<>();
        broker.respondLater(ApiKeys.STREAMS_GROUP_DESCRIBE, late);
        ScriptedConnection other = new ScriptedConnection(broker, filters);
        CompletableFuture<StreamsGroupHeartbeatResponseData> second = other.send(group.join("m3"), 1);
        assertThat(second).isNotDone();

        group.on(broker);
        now.incrementAndGet();
        recreateGroup();
        assertThat(push("m2").join().errorCode()).isZero();
        late.complete(new StreamsGroupDescribeResponseData()
                .setGroups(List.of(
                        new DescribedGroup().setGroupId("orders").setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()))));
        assertThat(second.join().errorCode()).isZero();
        assertThat(service.deleted).hasSize(1);
        assertThat(status()).isEqualTo(AVAILABLE);
    }

    @Test
    void a_plugin_is_not_called_if_the_deleted_group_was_not_found() {
        DeletableGroupResultCollection results = new DeletableGroupResultCollection();
        results.add(new DeletableGroupResult().setGroupId("orders").setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()));
        broker.respond(
                ApiKeys.DELETE_GROUPS,
                (DeleteGroupsRequestData request) -> new DeleteGroupsResponseData().setResults(results));
        var unused = connection
                .send(new DeleteGroupsRequestData().setGroupsNames(List.of("orders")), 2)
                .join();
        assertThat(service.deleted).isEmpty();
    }

    @Test
    void a_failed_deletion_is_dropped_if_the_group_does_not_run_behind_this_proxy() {
        service.delete = id -> CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
        recreateGroup();
        now.addAndGet(Duration.ofMinutes(1).toNanos());

        assertThat(status()).as("what another proxy may have stored").isEqualTo(AVAILABLE);
        heartbeat(group.heartbeat("m2"));
        assertThat(service.deleted).hasSize(1);
    }

    @Test
    void a_client_that_the_broker_refuses_deletes_nothing() {
        group.delete();
        broker.respond(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                request ->
                        new StreamsGroupHeartbeatResponseData().setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));

        assertThat(connection.send(group.join("intruder"), 1)).isCompleted();

        assertThat(service.deleted).isEmpty();
    }

    @Test
    void the_description_is_deleted_although_the_response_to_the_first_join_was_lost() {
        group.delete();
        broker.respondLater(ApiKeys.STREAMS_GROUP_HEARTBEAT, CompletableFuture.failedFuture(new IOException("reset")));
        assertThat(connection.send(group.join("m2"), 1)).isCompletedExceptionally();
        group.on(broker).describeError = Errors.NONE;

        heartbeat(group.join("m2"));

        assertThat(service.deleted).containsExactly("orders");
    }

    @ParameterizedTest
    @EnumSource(names = {"KIP_1331", "KAFKA_4_4", "PENDING"})
    void a_plugin_that_may_keep_first_descriptions_deletes_them_when_a_classic_group_is_converted(PluginKind kind) {
        service.kind = kind;
        group.useClassicProtocol("Empty");

        heartbeat(group.join("m2"));

        assertThat(service.deleted).containsExactly("orders");
    }

    private void recreateGroup() {
        group.delete();
        heartbeat(group.join("m2"));
        group.members.add("m2");
    }

    private void heartbeat(StreamsGroupHeartbeatRequestData request) {
        CompletableFuture<StreamsGroupHeartbeatResponseData> response = connection.send(request, 1);
        assertThat(response).isDone();
        assertThat(response.join().errorCode()).isZero();
    }

    private CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> push(String member) {
        return connection.send(group.push(member), 0);
    }

    private byte status() {
        // Uses a separate connection, because a describe request waits for earlier pushes on the same connection.
        return new ScriptedConnection(broker, filters)
                .<StreamsGroupDescribeResponseData>send(
                        new StreamsGroupDescribeRequestData()
                                .setGroupIds(List.of("orders"))
                                .setIncludeTopologyDescription(true),
                        1)
                .join()
                .groups()
                .get(0)
                .topologyDescriptionStatus();
    }
}
