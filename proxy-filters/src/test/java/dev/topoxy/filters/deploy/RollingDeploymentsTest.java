package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.memory.HeapOwner;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.filters.TopologyChangeSettings;
import dev.topoxy.filters.TopologyChanges;
import dev.topoxy.filters.TopologyDescriptionSettings;
import dev.topoxy.filters.deploy.Deployment.State;
import dev.topoxy.filters.description.DescriptionCodec;
import dev.topoxy.filters.description.DescriptionDigest;
import dev.topoxy.filters.plugin.PluginListener;
import dev.topoxy.filters.plugin.PluginLoader;
import dev.topoxy.filters.plugin.TopologyDescriptionService;
import dev.topoxy.filters.support.ScriptedConnection;
import dev.topoxy.filters.testplugins.LogLines;
import dev.topoxy.filters.topology.TopologyDescriptionFilters;
import dev.topoxy.filters.topology.TopologyListener;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RollingDeploymentsTest {

    private static final AppVersion OLD = AppVersion.of("totals");
    private static final AppVersion WITH_RETURNS = AppVersion.of("totals", "returns");
    private static final AppVersion WITH_REFUNDS = AppVersion.of("totals", "returns", "refunds");
    private static final String RETURNS_CHANGELOG = "shop-returns-changelog";
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private final SimulatedCoordinator coordinator = new SimulatedCoordinator();
    private final HeapShare heap = new HeapShare(HeapOwner.RESPONSES, 5_000_000);
    private final TopologyDescriptionService store;
    private RollingDeployments deployments;
    private ScriptedConnection connection;
    private long now;

    RollingDeploymentsTest() throws Exception {
        store = PluginLoader.load("c", "", TopologyDescriptionSettings.memory(), PluginListener.NONE);
        allow(TopologyChanges.ALLOW_SAFE);
    }

    /** Starts the proxy with this setting. */
    private void allow(TopologyChanges changes) {
        TopologyDescriptionFilters filters = new TopologyDescriptionFilters(
                store,
                TopologyDescriptionSettings.memory(),
                new TopologyChangeSettings(changes, Map.of(), TIMEOUT),
                TopologyListener.NONE,
                heap,
                () -> now,
                () -> Instant.EPOCH.plusNanos(now));
        deployments = filters.deployments();
        connection = new ScriptedConnection(coordinator.broker, filters);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void by_default_the_brokers_rejection_reaches_the_client_unchanged() {
        allow(TopologyChanges.REJECT);
        join(OLD, "old");

        StreamsGroupHeartbeatResponseData response = send(WITH_RETURNS.join("new"));

        assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(response.errorMessage()).isEqualTo(coordinator.rejection);
        assertThat(deployments.all()).isEmpty();
    }

    @Test
    void other_invalid_requests_and_accepted_joins_are_left_to_the_broker() {
        join(OLD, "old");
        coordinator.rejection = "The topology is invalid.";

        assertThat(send(WITH_RETURNS.join("new")).errorMessage()).isEqualTo(coordinator.rejection);
        assertThat(send(OLD.join("another")).memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.broker.received(ApiKeys.JOIN_GROUP)).isEmpty();
    }

    @Test
    void a_new_version_waits_without_tasks_and_replaces_the_old_one_when_its_last_member_has_left() {
        join(OLD, "old1");
        send(OLD.join("old2"));

        StreamsGroupHeartbeatResponseData waiting = join(WITH_RETURNS, "new");
        assertThat(waiting.memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
        assertThat(waiting.activeTasks()).isEmpty();
        assertThat(waiting.status())
                .singleElement()
                .satisfies(status -> assertThat(status.statusDetail())
                        .contains("when the last of them has stopped", "It waits until 1970-01-01T00:30"));

        leave("old1");
        assertThat(beat("new").memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
        assertThat(deployments.find(AppVersion.APPLICATION)).hasValueSatisfying(deployment -> {
            assertThat(deployment.state()).isEqualTo(State.WAITING);
            assertThat(deployment.allowed()).contains(true);
            assertThat(deployment.oldMembers()).containsExactly("old2");
            assertThat(deployment.newMembers())
                    .extracting(Deployment.NewMember::memberId)
                    .containsExactly("new");
            assertThat(deployment.consequences()).isNotEmpty();
            assertThat(deployment.description().orElseThrow().digest())
                    .isEqualTo(DescriptionDigest.of(DescriptionCodec.decode(
                            WITH_RETURNS.description("new").topologyDescription())));
        });

        leave("old2");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.members).containsExactly("new");
        assertThat(deployments.find(AppVersion.APPLICATION)).isEmpty();
        assertThat(deployments.completed()).isEqualTo(1);
    }

    @Test
    void only_one_member_of_a_deployed_version_is_asked_for_its_description() {
        join(OLD, "old");
        join(WITH_RETURNS, "new1");
        join(WITH_RETURNS, "new2");
        leave("old");

        assertThat(beat("new1").topologyDescriptionRequired()).isTrue();
        describe(WITH_RETURNS, "new1");
        assertThat(beat("new2").topologyDescriptionRequired()).isFalse();
        assertThat(coordinator.members).containsExactly("new1", "new2");
    }

    @Test
    void a_change_that_loses_state_is_refused_with_the_reason_unless_all_changes_are_allowed() {
        join(OLD, "old");
        join(AppVersion.of("sums"), "new");

        StreamsGroupHeartbeatResponseData refused = beat("new");
        assertThat(refused.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(refused.errorMessage()).contains("sums will start empty", "set topology.changes to allow");
        assertThat(deployments.find(AppVersion.APPLICATION)).hasValueSatisfying(deployment -> {
            assertThat(deployment.state()).isEqualTo(State.REFUSED);
            assertThat(deployment.reason())
                    .hasValueSatisfying(reason -> assertThat(reason).contains("sums will start empty"));
        });
        assertThat(coordinator.members).containsExactly("old");

        allow(TopologyChanges.ALLOW);
        join(AppVersion.of("sums"), "new");
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_change_that_can_never_run_is_refused_even_if_all_changes_are_allowed() {
        allow(TopologyChanges.ALLOW);
        join(OLD, "old");
        join(OLD.withPartitions(8), "new");

        assertThat(beat("new").errorMessage())
                .contains("shop-by-key-repartition", "needs 8 partitions")
                .doesNotContain("topology.changes");
    }

    @Test
    void existing_repartition_topics_keep_their_partitions_although_a_new_coordinator_does_not_know_them() {
        allow(TopologyChanges.ALLOW);
        join(OLD.withPartitions(0), "old");
        leave("old");
        join(OLD.withPartitions(8), "new");

        assertThat(beat("new").errorMessage()).contains("needs 8 partitions, and the topic has 4");
    }

    @Test
    void a_larger_input_topic_may_require_more_partitions_than_a_repartition_topic_has() {
        allow(TopologyChanges.ALLOW);
        coordinator.topics.put("large", 8);
        join(OLD.withPartitions(0), "old");
        join(OLD.withPartitions(0).withInput("large"), "new");

        assertThat(beat("new").errorMessage()).contains("needs 8 partitions, and the topic has 4");
    }

    @Test
    void a_version_without_its_input_topic_does_not_replace_the_running_one() {
        allow(TopologyChanges.ALLOW);
        join(OLD, "old");
        join(OLD.withInput("missing"), "new");

        assertThat(beat("new").errorMessage()).contains("missing does not exist", "Create it before you deploy");
    }

    @Test
    void a_version_that_waits_too_long_is_rejected_and_gets_in_later_when_the_old_one_has_left() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        long start = now;
        while (now - start < TIMEOUT.toNanos()) {
            assertThat(beat("new").memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
            now += Duration.ofSeconds(30).toNanos();
        }

        StreamsGroupHeartbeatResponseData expired = beat("new");
        assertThat(expired.errorMessage()).contains("after 1800 s", "topology.changes.timeout.ms", "'client-of-old'");
        assertThat(deployments.find(AppVersion.APPLICATION))
                .map(Deployment::state)
                .contains(State.EXPIRED);

        leave("old");
        now += Duration.ofMinutes(1).toNanos();
        join(WITH_RETURNS, "new1");
        join(WITH_RETURNS, "new2");
        for (int i = 0; i < 10; i++) {
            assertThat(beat("new1").errorMessage()).isNull();
            assertThat(beat("new2").errorMessage()).isNull();
        }
        assertThat(coordinator.members).containsExactlyInAnyOrder("new1", "new2");
        assertThat(deployments.find(AppVersion.APPLICATION)).isEmpty();
    }

    @Test
    void a_later_attempt_has_the_full_time_again() {
        join(OLD, "old");
        join(WITH_RETURNS, "first");
        leave("first");
        for (long start = now;
                now - start <= TIMEOUT.toNanos();
                now += Duration.ofSeconds(30).toNanos()) {
            beat("old");
        }

        join(WITH_RETURNS, "second");
        assertThat(beat("second").errorMessage()).isNull();
    }

    @Test
    void a_version_that_once_waited_too_long_has_the_full_time_again_after_it_has_run() {
        allow(TopologyChanges.ALLOW);
        join(OLD, "old");
        join(WITH_RETURNS, "late");
        for (long start = now;
                now - start <= TIMEOUT.toNanos();
                now += Duration.ofSeconds(30).toNanos()) {
            beat("late");
        }
        beat("late");
        assertThat(deployments.find(AppVersion.APPLICATION))
                .map(Deployment::state)
                .contains(State.EXPIRED);
        leave("old");
        join(WITH_RETURNS, "new");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);

        ScriptedConnection first = connection;
        allow(TopologyChanges.ALLOW);
        join(OLD, "old");
        leave("new");
        assertThat(beat("old").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);

        connection = first;
        join(WITH_RETURNS, "again");
        for (int i = 0; i < 4; i++) {
            now += Duration.ofSeconds(30).toNanos();
            assertThat(beat("again").errorMessage()).isNull();
        }
    }

    @Test
    void a_waiting_member_that_leaves_cancels_the_deployment_without_the_broker() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        int requests = coordinator.broker.received().size();

        assertThat(send(AppVersion.heartbeat("new", -1)).memberEpoch()).isEqualTo(-1);

        assertThat(coordinator.broker.received()).hasSize(requests);
        assertThat(deployments.find(AppVersion.APPLICATION)).isEmpty();
    }

    @Test
    void a_waiting_member_that_was_killed_does_not_keep_the_deployment() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        now += Duration.ofMinutes(1).toNanos();

        assertThat(deployments.find(AppVersion.APPLICATION)).isEmpty();
    }

    @Test
    void a_waiting_member_joins_again_after_the_proxy_has_restarted() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");

        allow(TopologyChanges.ALLOW_SAFE);
        assertThat(beat("new").errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
        assertThat(join(WITH_RETURNS, "new").memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
    }

    @Test
    void a_member_that_got_its_tasks_through_another_proxy_no_longer_waits() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        ScriptedConnection first = connection;
        RollingDeployments deploymentsOfFirst = deployments;

        allow(TopologyChanges.ALLOW_SAFE);
        join(WITH_RETURNS, "new");
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);

        connection = first;
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(deploymentsOfFirst.completed()).isZero();
        leave("new");
        assertThat(coordinator.members).isEmpty();
    }

    @Test
    void a_member_joins_again_if_the_response_to_its_accepted_join_was_lost() {
        join(OLD, "old");
        int epoch = join(WITH_RETURNS, "new").memberEpoch();
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);

        assertThat(send(AppVersion.heartbeat("new", epoch)).errorCode()).isEqualTo(Errors.FENCED_MEMBER_EPOCH.code());
    }

    @Test
    void a_late_member_of_the_old_version_is_unknown_instead_of_its_group() {
        join(OLD, "old");
        coordinator.members.clear();
        coordinator.reset();

        assertThat(beat("old").errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());

        allow(TopologyChanges.REJECT);
        assertThat(beat("old").errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }

    @Test
    void a_second_deployment_waits_for_the_first_one_and_is_compared_with_it() {
        join(OLD, "old");
        join(WITH_RETURNS, "first");
        join(AppVersion.of("totals", "refunds"), "second");
        beat("second");
        leave("old");
        assertThat(beat("first").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        describe(WITH_RETURNS, "first");

        StreamsGroupHeartbeatResponseData outdated = beat("second");
        assertThat(outdated.memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
        assertThat(beat("second").topologyDescriptionRequired()).isTrue();
        describe(AppVersion.of("totals", "refunds"), "second");

        assertThat(beat("second").errorMessage()).contains("returns");
    }

    @Test
    void a_rollback_to_the_previous_version_is_safe_although_it_removes_what_was_added() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        leave("old");
        beat("new");
        describe(WITH_RETURNS, "new");

        join(OLD, "old");
        leave("new");
        assertThat(beat("old").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);

        // A version that never ran is no rollback.
        join(AppVersion.of(), "other");
        assertThat(beat("other").errorMessage()).contains("totals will be removed");
    }

    @Test
    void only_the_same_version_continues_with_the_records_that_remain_after_a_rollback() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        leave("old");
        beat("new");
        describe(WITH_RETURNS, "new");
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        coordinator.lastOffsets.put(RETURNS_CHANGELOG, 5L);
        join(OLD, "old");
        leave("new");
        beat("old");
        describe(OLD, "old");

        join(WITH_REFUNDS, "other");
        assertThat(beat("other").errorMessage())
                .contains("they are not empty: shop-returns-changelog. Delete them before you deploy");
        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).isNull();

        coordinator.topics.remove(RETURNS_CHANGELOG);
        join(WITH_REFUNDS, "other");
        assertThat(beat("other").errorMessage()).isNull();
    }

    @Test
    void the_topics_of_a_new_version_can_be_created_in_advance_if_the_broker_knows_that_they_are_empty() {
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).isNull();

        coordinator.topicsElsewhere.add(RETURNS_CHANGELOG);
        assertThat(sendAsOldClient(WITH_REFUNDS.join("other")).errorMessage())
                .contains("shop-returns-changelog (could not be checked)");
    }

    @Test
    void the_offsets_of_many_thousands_of_partitions_are_not_requested() {
        coordinator.topics.put(RETURNS_CHANGELOG, 20_000);
        join(OLD, "old");
        join(WITH_RETURNS, "new");

        assertThat(beat("new").errorMessage()).contains("shop-returns-changelog (could not be checked)");
        assertThat(coordinator.broker.received(ApiKeys.LIST_OFFSETS)).isEmpty();
    }

    @Test
    void more_than_a_thousand_topics_are_not_compared() {
        sendAsOldClient(OLD.join("old"));

        assertThat(sendAsOldClient(OLD.withMoreStores(1_000).join("new")).errorMessage())
                .contains("too large to compare", "set topology.changes to allow");
    }

    @Test
    void at_most_a_hundred_consequences_are_kept() {
        join(OLD.withMoreStores(200), "old");
        join(OLD, "new");

        assertThat(deployments.find(AppVersion.APPLICATION).orElseThrow().consequences())
                .hasSize(100);
    }

    @Test
    void a_member_continues_to_wait_while_there_is_no_memory_for_its_join() {
        join(OLD, "old");
        join(WITH_RETURNS, "new");
        leave("old");

        assertThat(heap.tryAcquire(heap.capacity())).isTrue();
        assertThat(beat("new").memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
        heap.release(heap.capacity());
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(heap.used()).isZero();
    }

    @Test
    void a_member_does_not_wait_if_its_join_would_use_most_of_the_memory() {
        join(OLD, "old");
        StreamsGroupHeartbeatRequestData join = OLD.join("new");
        join.topology().subtopologies().get(0).setSourceTopics(Collections.nCopies(50_000, "a"));

        assertThat(send(join).errorMessage()).isEqualTo(coordinator.rejection);
    }

    @Test
    void topics_are_compared_if_the_descriptions_need_too_much_memory() {
        join(OLD, "old");
        send(WITH_RETURNS.join("new"));
        StreamsGroupTopologyDescriptionUpdateResponseData response = connection
                .<StreamsGroupTopologyDescriptionUpdateResponseData>send(
                        WITH_RETURNS.withMoreStores(5_000).description("new"), 0)
                .join();
        assertThat(response.errorMessage()).contains("too little memory to compare");

        leave("old");
        now += Duration.ofSeconds(20).toNanos();
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(heap.used()).isZero();
    }

    @Test
    void a_comparison_that_fails_with_each_heartbeat_does_not_flood_the_log() {
        join(OLD, "old");
        coordinator.metadataError = Errors.COORDINATOR_LOAD_IN_PROGRESS;

        try (LogLines log = new LogLines(ChangedTopologyHandler.class)) {
            for (int i = 0; i < 50; i++) {
                assertThat(sendAsOldClient(WITH_RETURNS.join("new")).errorCode())
                        .isZero();
            }
            assertThat(log.warnings()).hasSizeBetween(1, 5);
        }
    }

    @Test
    void a_member_of_the_running_version_joins_while_a_new_version_waits() {
        join(OLD, "old1");
        join(WITH_RETURNS, "new");

        assertThat(send(OLD.join("old2")).memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        leave("old1");
        assertThat(beat("new").memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
    }

    @Test
    void clients_that_send_no_description_are_compared_by_their_topics() {
        sendAsOldClient(OLD.join("old"));

        sendAsOldClient(AppVersion.of("sums").join("lossy"));
        assertThat(deployments.find(AppVersion.APPLICATION))
                .flatMap(Deployment::reason)
                .hasValueSatisfying(reason -> assertThat(reason).contains("sums"));

        sendAsOldClient(WITH_REFUNDS.join("new"));
        leave("old");
        assertThat(sendAsOldClient(AppVersion.heartbeat("new", ChangedTopologyHandler.WAITING_EPOCH))
                        .memberEpoch())
                .isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void generated_names_cannot_be_compared_without_descriptions() {
        String generated = "KSTREAM-AGGREGATE-STATE-STORE-0000000003";
        sendAsOldClient(AppVersion.of(generated).join("old"));

        assertThat(sendAsOldClient(AppVersion.of(generated, "returns").join("new"))
                        .errorMessage())
                .contains(generated, "Use Kafka Streams 4.4");
    }

    @Test
    void only_a_proxy_that_allows_all_changes_replaces_a_topology_that_the_client_may_not_describe() {
        coordinator.topology = Optional.of(OLD.join("old").topology());
        coordinator.members.add("old");
        coordinator.describeError = Errors.TOPIC_AUTHORIZATION_FAILED;

        join(WITH_RETURNS, "new");

        assertThat(beat("new").errorMessage()).contains("cannot be compared", "describe all topics");

        allow(TopologyChanges.ALLOW);
        join(WITH_RETURNS, "new");
        coordinator.members.clear();
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_running_version_without_its_source_topic_can_be_replaced_if_all_changes_are_allowed() {
        sendAsOldClient(OLD.join("old"));
        coordinator.initialized = false;
        assertThat(sendAsOldClient(WITH_RETURNS.join("new")).errorMessage())
                .contains("a source topic is missing", "set topology.changes to allow");

        allow(TopologyChanges.ALLOW);
        sendAsOldClient(WITH_RETURNS.join("new"));
        leave("old");
        assertThat(sendAsOldClient(AppVersion.heartbeat("new", ChangedTopologyHandler.WAITING_EPOCH))
                        .memberEpoch())
                .isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_stored_description_does_not_contain_the_settings_of_internal_topics() {
        join(OLD, "old");
        coordinator.describeError = Errors.TOPIC_AUTHORIZATION_FAILED;

        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).contains("settings of internal topics cannot be compared");
    }

    @Test
    void a_stored_description_suffices_if_all_changes_are_allowed() {
        allow(TopologyChanges.ALLOW);
        join(OLD, "old");
        coordinator.describeError = Errors.TOPIC_AUTHORIZATION_FAILED;

        join(WITH_RETURNS, "new");
        assertThat(beat("new").memberEpoch()).isEqualTo(ChangedTopologyHandler.WAITING_EPOCH);
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    /** Joins, and sends the description if the proxy asks for it. */
    private StreamsGroupHeartbeatResponseData join(AppVersion version, String member) {
        StreamsGroupHeartbeatResponseData response = send(version.join(member));
        if (response.topologyDescriptionRequired()) {
            describe(version, member);
        }
        return response;
    }

    private void describe(AppVersion version, String member) {
        StreamsGroupTopologyDescriptionUpdateResponseData response = connection
                .<StreamsGroupTopologyDescriptionUpdateResponseData>send(version.description(member), 0)
                .join();
        assertThat(response.errorMessage()).isNull();
    }

    /** Sends a heartbeat with the epoch of an active or a waiting member. */
    private StreamsGroupHeartbeatResponseData beat(String member) {
        int epoch = coordinator.members.contains(member)
                ? SimulatedCoordinator.EPOCH
                : ChangedTopologyHandler.WAITING_EPOCH;
        return send(AppVersion.heartbeat(member, epoch));
    }

    private void leave(String member) {
        send(AppVersion.heartbeat(member, -1));
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
        return send(request, 1);
    }

    private StreamsGroupHeartbeatResponseData sendAsOldClient(StreamsGroupHeartbeatRequestData request) {
        return send(request, 0);
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request, int version) {
        now += Duration.ofSeconds(2).toNanos();
        return connection
                .<StreamsGroupHeartbeatResponseData>send(request, version)
                .join();
    }
}
