package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.deploy.Deployment.State;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which changes of a topology may be deployed. */
class ChangeReviewTest extends DeploymentFixture {

    @Test
    void a_change_that_loses_state_is_refused_with_the_reason_unless_all_changes_are_allowed() {
        start(OLD, "old");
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
        start(OLD, "old");
        joinWithOtherSettings(OLD.withPartitions(8), "new");

        assertThat(beat("new").errorMessage())
                .contains("shop-by-key-repartition", "needs 8 partitions")
                .doesNotContain("topology.changes");
    }

    @Test
    void existing_repartition_topics_keep_their_partitions_although_a_new_coordinator_does_not_know_them() {
        allow(TopologyChanges.ALLOW);
        start(OLD.withPartitions(0), "old");
        leave("old");
        joinWithOtherSettings(OLD.withPartitions(8), "new");

        assertThat(beat("new").errorMessage()).contains("needs 8 partitions, and the topic has 4");
    }

    @Test
    void a_larger_input_topic_may_require_more_partitions_than_a_repartition_topic_has() {
        allow(TopologyChanges.ALLOW);
        coordinator.topics.put("large", 8);
        start(OLD.withPartitions(0), "old");
        join(OLD.withPartitions(0).withInputs("large"), "new");

        assertThat(beat("new").errorMessage()).contains("needs 8 partitions, and the topic has 4");
    }

    @Test
    void a_version_that_merges_a_smaller_input_is_refused_unless_all_changes_are_allowed() {
        coordinator.topics.put("returns", 2);
        start(OLD, "old");
        join(OLD.withInputs("orders", "returns"), "new");

        assertThat(beat("new").errorMessage())
                .contains("partitions of returns", "max.task.idle.ms", "set topology.changes to allow");

        allow(TopologyChanges.ALLOW);
        join(OLD.withInputs("orders", "returns"), "new");
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @ParameterizedTest
    @CsvSource({"4.4.1, false", "8.1.0-ccs, false", "4.5.0, true", "4.5.0-SNAPSHOT, true"})
    void the_release_of_the_client_decides_whether_it_may_merge_a_smaller_input(String release, boolean isAllowed) {
        clientVersion = release;
        allow(TopologyChanges.ALLOW_SAFE);
        coordinator.topics.put("returns", 2);
        start(OLD, "old");

        join(OLD.withInputs("orders", "returns"), "new");

        assertThat(beat("new").errorMessage() == null).isEqualTo(isAllowed);
    }

    @Test
    void a_version_that_only_some_brokers_refuse_is_refused_unless_all_changes_are_allowed() {
        start(OLD, "old");

        assertThat(sendAsOldClient(withJoinBesideTwoFixedSizes(OLD.join("new"))).errorMessage())
                .contains("may fail", "4.4.0", "set topology.changes to allow");

        allow(TopologyChanges.ALLOW);
        sendAsOldClient(withJoinBesideTwoFixedSizes(OLD.join("new")));
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void an_application_that_only_some_brokers_run_can_deploy_changes_that_keep_its_topics() {
        for (AppVersion version : List.of(OLD, OLD.withLocalStores("cache"))) {
            String member = "with-" + version.localStores();
            send(withJoinBesideTwoFixedSizes(version.join(member)));
            describe(version, member);
            run(Duration.ofSeconds(5), version, member);
            describe(version, member);

            assertThat(coordinator.members).contains(member);
        }
    }

    private static StreamsGroupHeartbeatRequestData withJoinBesideTwoFixedSizes(StreamsGroupHeartbeatRequestData join) {
        List<Subtopology> all = new ArrayList<>(join.topology().subtopologies());
        all.get(0).setRepartitionSinkTopics(List.of("shop-by-key-repartition", "shop-a", "shop-b", "shop-c"));
        all.add(new Subtopology()
                .setSubtopologyId("2")
                .setRepartitionSourceTopics(
                        List.of(new TopicInfo().setName("shop-a"), new TopicInfo().setName("shop-b")))
                .setCopartitionGroups(
                        List.of(new CopartitionGroup().setRepartitionSourceTopics(List.of((short) 0, (short) 1)))));
        all.add(new Subtopology()
                .setSubtopologyId("3")
                .setRepartitionSourceTopics(
                        List.of(new TopicInfo().setName("shop-c").setPartitions(7))));
        join.topology().setSubtopologies(all);
        return join;
    }

    @Test
    void an_application_that_already_merges_a_smaller_input_can_deploy_other_changes() {
        coordinator.topics.put("returns", 2);
        AppVersion merging = OLD.withInputs("orders", "returns");
        start(merging, "old");
        join(merging.withMoreStores(1), "new");
        leave("old");

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_version_without_its_input_topic_does_not_replace_the_running_one() {
        allow(TopologyChanges.ALLOW);
        start(OLD, "old");
        join(OLD.withInputs("missing"), "new");

        assertThat(beat("new").errorMessage()).contains("missing does not exist", "Create it before you deploy");
    }

    @Test
    void a_second_deployment_waits_for_the_first_one_and_is_compared_with_it() {
        start(OLD, "old");
        join(WITH_RETURNS, "first");
        join(AppVersion.of("totals", "refunds"), "second");
        beat("second");
        leave("old");
        assertThat(beat("first").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        describe(WITH_RETURNS, "first");

        StreamsGroupHeartbeatResponseData outdated = beat("second");
        assertThat(outdated.memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);
        assertThat(outdated.topologyDescriptionRequired()).isTrue();
        describe(AppVersion.of("totals", "refunds"), "second");

        assertThat(beat("second").errorMessage()).contains("returns");
    }

    @Test
    void a_rollback_to_the_previous_version_is_safe_although_it_removes_what_was_added() {
        start(OLD, "old");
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
    void after_a_rollback_a_store_may_only_return_once_its_changelog_has_no_records() {
        start(OLD, "old");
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
                .contains("they are not empty: shop-returns-changelog.", "Unless the new version needs their contents");
        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).contains("returns may come back with a gap", "records of orders");

        coordinator.lastOffsets.remove(RETURNS_CHANGELOG);
        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).isNull();

        coordinator.topics.remove(RETURNS_CHANGELOG);
        join(WITH_REFUNDS, "other");
        assertThat(beat("other").errorMessage()).isNull();
    }

    @Test
    void a_damaged_earlier_version_does_not_hold_up_a_review() {
        start(OLD, "old");
        TopologyHistory history = plugin.history().orElseThrow();
        DescriptionVersion running =
                history.document(AppVersion.APPLICATION).orElseThrow().current();
        var topics = new PartialTopology(List.of(), List.of(), false, List.of(), List.of(), true);
        var altered = new DescriptionVersion(
                Uuid.ONE_UUID, Uuid.ONE_UUID, 0, Instant.EPOCH, "", "", "", "another digest", running.packed());
        var ran = DescriptionVersion.observed(
                topics, Optional.of(altered), "", Instant.now().minusSeconds(60));
        assertThat(history.replaceObserved(
                        AppVersion.APPLICATION, ObservedHistory.NONE, ObservedHistory.NONE.withNext(ran)))
                .isTrue();
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        coordinator.lastOffsets.put(RETURNS_CHANGELOG, 5L);

        join(WITH_RETURNS, "new");

        assertThat(beat("new").errorMessage()).contains("they are not empty: shop-returns-changelog.");
    }

    @Test
    void the_topics_of_a_new_version_can_be_created_in_advance_if_the_broker_knows_that_they_are_empty() {
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        start(OLD, "old");
        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).isNull();

        coordinator.topicsElsewhere.add(RETURNS_CHANGELOG);
        assertThat(sendAsOldClient(WITH_REFUNDS.join("other")).errorMessage())
                .contains("cannot see whether they are empty: shop-returns-changelog");
    }

    @Test
    void a_topic_is_not_taken_for_empty_if_the_broker_lacks_the_partition_with_its_records() {
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        coordinator.lastOffsets.put(RETURNS_CHANGELOG, 5L);
        coordinator.partitionsElsewhere.add(0);
        start(OLD, "old");
        join(WITH_RETURNS, "new");

        assertThat(beat("new").errorMessage()).contains("cannot see whether they are empty: shop-returns-changelog");
    }

    @Test
    void a_store_that_may_return_waits_while_the_earlier_versions_cannot_be_read() {
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        coordinator.lastOffsets.put(RETURNS_CHANGELOG, 5L);
        start(OLD, "old");
        plugin.failsDocuments = true;

        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).isNull();

        plugin.failsDocuments = false;
        assertThat(run(Duration.ofMinutes(1), WITH_RETURNS, "new").errorMessage())
                .contains("not empty");
    }

    @Test
    void one_partition_with_records_shows_that_a_topic_is_not_empty() {
        coordinator.topics.put(RETURNS_CHANGELOG, 4);
        coordinator.lastOffsets.put(RETURNS_CHANGELOG, 5L);
        coordinator.partitionsElsewhere.add(1);
        start(OLD, "old");
        join(WITH_RETURNS, "new");

        assertThat(beat("new").errorMessage()).contains("not empty: shop-returns-changelog. ");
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
        assertThat(sendAsOldClient(AppVersion.heartbeat("new", WaitingResponses.WAITING_EPOCH))
                        .memberEpoch())
                .isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void without_descriptions_a_store_is_not_safe_if_its_subtopology_may_get_other_records() {
        coordinator.topics.put("other", 4);
        sendAsOldClient(OLD.join("old"));

        assertThat(sendAsOldClient(OLD.withInputs("other").join("new")).errorMessage())
                .contains("totals may have other keys or inputs", "Use Kafka Streams 4.4");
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

        assertThat(beat("new").errorMessage()).contains("may not describe all topics");
        assertThat(reason()).contains("cannot be compared");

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
        assertThat(sendAsOldClient(AppVersion.heartbeat("new", WaitingResponses.WAITING_EPOCH))
                        .memberEpoch())
                .isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_stored_description_does_not_contain_the_settings_of_internal_topics() {
        start(OLD, "old");
        coordinator.describeError = Errors.TOPIC_AUTHORIZATION_FAILED;

        join(WITH_RETURNS, "new");
        assertThat(beat("new").errorMessage()).contains("may not describe all topics");
        assertThat(reason()).contains("settings of internal topics cannot be compared");
    }

    @Test
    void a_stored_description_suffices_if_all_changes_are_allowed() {
        allow(TopologyChanges.ALLOW);
        start(OLD, "old");
        coordinator.describeError = Errors.TOPIC_AUTHORIZATION_FAILED;

        join(WITH_RETURNS, "new");
        assertThat(beat("new").memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);
        leave("old");
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    /** Only the broker notices that such a version differs, so it is asked for its description a second time. */
    private void joinWithOtherSettings(AppVersion version, String member) {
        join(version, member);
        assertThat(beat(member).topologyDescriptionRequired()).isTrue();
        describe(version, member);
    }

    private String reason() {
        return deployments
                .find(AppVersion.APPLICATION)
                .flatMap(Deployment::reason)
                .orElseThrow();
    }

    @Test
    void a_new_reader_of_a_store_joins_with_a_warning_in_the_log() {
        AppVersion running = AppVersion.of("looked-up");
        start(running, "old");
        var push = running.withLocalStores("reader").description("new");
        push.topologyDescription().subtopologies().get(1).nodes().get(2).setStores(running.stores());

        try (LogLines log = new LogLines(ChangeReviewer.class)) {
            send(running.join("new"));
            connection.send(push, 0).join();
            beat("new");

            assertThat(coordinator.members).contains("new");
            assertThat(log.warnings()).anyMatch(line -> line.contains("update-reader") && line.contains("cannot see"));
        }
    }
}
