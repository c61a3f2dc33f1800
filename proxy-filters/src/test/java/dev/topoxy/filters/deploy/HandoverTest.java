package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the reset of a group harms neither the brokers nor the committed offsets. */
class HandoverTest extends DeploymentFixture {

    private static final int METADATA_VERSION_4_2 = 29;

    @BeforeEach
    void startBothVersions() {
        start(OLD, "old");
        coordinator.offsets.putAll(Map.of(0, 10L, 1, 20L));
        join(WITH_RETURNS, "new");
    }

    @Test
    void a_cluster_that_may_have_brokers_of_4_2_0_is_only_reset_after_the_operator_has_ruled_that_out() {
        coordinator.broker.metadataVersion(METADATA_VERSION_4_2);
        assertThat(beat("new").errorMessage()).contains("4.2.0", "topology.changes.min.broker.version");

        deployments.configure(settings(TopologyChanges.ALLOW, Optional.of(KafkaRelease.parse("4.2.0"))));
        leave("old");
        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).contains("4.2.0");
        assertThat(coordinator.broker.received(ApiKeys.JOIN_GROUP)).isEmpty();

        deployments.configure(settings(TopologyChanges.ALLOW, Optional.of(KafkaRelease.parse("4.2.1"))));
        start(WITH_RETURNS, "new");
    }

    @Test
    void offsets_that_expire_while_the_group_is_empty_are_restored_and_no_other_is_touched() {
        beat("new");
        coordinator.offsets.put(0, 15L);
        leave("old");
        coordinator.offsets.remove(1);

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.offsets).isEqualTo(Map.of(0, 15L, 1, 20L));
    }

    @Test
    void a_copy_that_is_due_after_the_offsets_have_expired_does_not_replace_the_complete_one() {
        for (int i = 0; i < 4; i++) {
            beat("new");
        }
        leave("old");
        coordinator.offsets.clear();
        coordinator.topology = Optional.empty();

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.offsets).isEqualTo(Map.of(0, 10L, 1, 20L));
    }

    @Test
    void an_offset_in_an_open_transaction_is_not_overwritten() {
        beat("new");
        leave("old");
        coordinator.offsets.clear();
        coordinator.pendingOffsets.add(0);

        beat("new");

        assertThat(coordinator.offsets).isEqualTo(Map.of(1, 20L));
    }

    @Test
    void a_member_gets_no_tasks_until_the_offsets_are_restored() {
        beat("new");
        leave("old");
        coordinator.offsets.clear();
        coordinator.commitError = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertThat(beat("new").memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);

        coordinator.commitError = Errors.NONE;
        assertThat(send(AppVersion.heartbeat("new", WaitingResponses.WAITING_EPOCH))
                        .memberEpoch())
                .isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.offsets).isEqualTo(Map.of(0, 10L, 1, 20L));
        assertThat(deployments.completed()).isEqualTo(1);
    }

    @Test
    void the_reset_uses_a_session_timeout_that_the_brokers_allow() {
        coordinator.minSessionTimeoutMs = 100_000;
        beat("new");
        leave("old");

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_reset_that_cannot_work_is_reported_while_the_old_version_is_still_running() {
        coordinator.minSessionTimeoutMs = 46_001;
        coordinator.maxSessionTimeoutMs = 46_002;

        assertThat(beat("new").errorMessage()).contains("INVALID_SESSION_TIMEOUT", "group.min.session.timeout.ms");
        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void a_reset_that_fails_is_reported_at_once_with_the_brokers_error() {
        beat("new");
        leave("old");
        coordinator.resetError = Errors.REBALANCE_IN_PROGRESS;

        assertThat(beat("new").errorMessage()).contains("REBALANCE_IN_PROGRESS").doesNotContain("still running");
    }

    @Test
    void a_reset_without_effect_is_reported() {
        leave("old");
        coordinator.resetError = Errors.INCONSISTENT_GROUP_PROTOCOL;
        beat("new");
        beat("new");

        assertThat(beat("new").errorMessage()).contains("keeps its topology");
    }

    @Test
    void an_instance_only_reports_that_it_is_running_after_the_checks_have_passed() {
        coordinator.describeError = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertThat(beat("new").status().get(0).statusCode()).isEqualTo(Status.ASSIGNMENT_DELAYED.code());

        coordinator.describeError = Errors.NONE;
        assertThat(beat("new").status().get(0).statusCode()).isEqualTo(Status.STALE_TOPOLOGY.code());
    }

    @Test
    void a_timeout_names_the_last_error_instead_of_the_old_instances() {
        coordinator.describeError = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        StreamsGroupHeartbeatResponseData response = beat("new");
        while (response.errorCode() == Errors.NONE.code()) {
            now += Duration.ofSeconds(30).toNanos();
            response = beat("new");
        }

        assertThat(response.errorMessage()).contains("coordinator is loading").doesNotContain("still running");
    }

    @Test
    void a_waiting_member_learns_that_the_coordinator_has_moved() {
        coordinator.describeError = Errors.NOT_COORDINATOR;

        assertThat(beat("new").errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code());
    }

    @Test
    void members_send_heartbeats_quickly_for_a_few_seconds_after_the_handover() {
        leave("old");

        assertThat(beat("new").heartbeatIntervalMs()).isEqualTo(200);
        assertThat(beat("new").heartbeatIntervalMs()).isEqualTo(200);
        now += Duration.ofSeconds(5).toNanos();
        assertThat(beat("new").heartbeatIntervalMs()).isEqualTo(5_000);
    }
}
