package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.testkit.DescribedClassicGroup;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replaces instances that use the classic protocol. The proxy has never seen them, as is the case with sidecars. */
class ProtocolSwitchTest extends DeploymentFixture {

    private static final String REPARTITION = "shop-by-key-repartition";
    private static final String GENERATED = "KSTREAM-AGGREGATE-STATE-STORE-0000000003";

    @BeforeEach
    void runClassicInstances() {
        run("shop-0", "shop-1");
        coordinator.topics.putAll(
                Map.of(REPARTITION, 4, changelog("totals"), 4, changelog(GENERATED), 4, "payments", 4));
        coordinator.offsets.putAll(Map.of(0, 10L, 1, 20L));
    }

    private DescribedGroup run(String... members) {
        DescribedGroup group = DescribedClassicGroup.of("shop", List.of(members), List.of("orders", REPARTITION), 4);
        coordinator.classic = Optional.of(group);
        return group;
    }

    private static String changelog(String store) {
        return InternalTopics.changelog("shop", store);
    }

    /** Stores the running version as a proxy does that has seen its leader. */
    private void observe(String input, AppVersion version, boolean isPublished) {
        var topics = new PartialTopology(
                List.of(
                        Subtopology.reading("0", List.of(input), List.of()),
                        Subtopology.reading("1", List.of(), List.of(REPARTITION))),
                version.stores().stream().map(ProtocolSwitchTest::changelog).toList(),
                true,
                List.of(),
                List.of(),
                true);
        var description = DescriptionCodec.decode(version.description("any").topologyDescription());
        Optional<DescriptionVersion> published = Optional.of(
                        DescriptionVersion.published(description, "ci", "", Instant.EPOCH))
                .filter(any -> isPublished);
        store.history()
                .orElseThrow()
                .replaceObserved(
                        "shop",
                        ObservedHistory.NONE,
                        ObservedHistory.NONE.withNext(
                                DescriptionVersion.observed(topics, published, "shop-0", Instant.now())));
    }

    private StreamsGroupHeartbeatResponseData review(AppVersion version) {
        join(version, "new");
        return beat("new");
    }

    private static void assertWaitsForOldInstances(StreamsGroupHeartbeatResponseData response) {
        assertThat(response.errorMessage()).isNull();
        assertThat(response.activeTasks()).isEmpty();
        assertThat(response.status()).singleElement().satisfies(status -> {
            assertThat(status.statusCode()).isEqualTo(Status.STALE_TOPOLOGY.code());
            assertThat(status.statusDetail()).contains("classic protocol");
        });
    }

    @Test
    void a_new_instance_waits_until_the_last_classic_member_has_left_and_keeps_the_offsets() {
        assertWaitsForOldInstances(review(OLD));
        Deployment waiting = deployments.find("shop").orElseThrow();
        assertThat(waiting.switchesProtocol()).isTrue();
        assertThat(waiting.oldInstances()).containsExactly("shop-0", "shop-1");

        run("shop-1");
        for (int i = 0; i < 10; i++) {
            assertThat(beat("new").memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);
        }
        assertThat(deployments.find("shop").orElseThrow().oldInstances()).containsExactly("shop-1");

        coordinator.offsets.put(0, 15L);
        run();
        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.offsets).isEqualTo(Map.of(0, 15L, 1, 20L));
        assertThat(coordinator.broker.received(ApiKeys.JOIN_GROUP)).isEmpty();
        assertThat(deployments.find("shop")).isEmpty();
        assertThat(deployments.completed()).isEqualTo(1);
    }

    @Test
    void with_the_setting_off_the_client_gets_the_brokers_response_and_nothing_else_is_sent() {
        allow(TopologyChanges.REJECT);

        StreamsGroupHeartbeatResponseData response = join(OLD, "new");

        assertThat(response.errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        assertThat(response.errorMessage()).isEqualTo("Group shop is not a streams group.");
        assertThat(coordinator.broker.received(ApiKeys.STREAMS_GROUP_HEARTBEAT)).hasSize(1);
        assertThat(coordinator.broker.received(ApiKeys.DESCRIBE_GROUPS)).isEmpty();
    }

    @Test
    void an_instance_joins_when_one_at_another_proxy_has_converted_the_group() {
        AppVersion unnamed = AppVersion.of(GENERATED);
        assertWaitsForOldInstances(review(unnamed));
        coordinator.classic = Optional.empty();
        coordinator.topology = Optional.of(unnamed.join("other").topology());
        coordinator.members.add("other");

        assertThat(beat("new").topologyDescriptionRequired()).isTrue();
        describe(unnamed, "other");
        describe(unnamed, "new");

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_client_that_sends_no_description_switches_too() {
        assertWaitsForOldInstances(sendAsOldClient(AppVersion.of(GENERATED).join("new")));
        run();

        assertThat(sendAsOldClient(AppVersion.heartbeat("new", WaitingResponses.WAITING_EPOCH))
                        .memberEpoch())
                .isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void the_review_waits_for_the_end_of_a_rebalance() {
        DescribedClassicGroup.rebalancing(run("shop-0"));
        assertThat(sendAsOldClient(OLD.withInputs("payments").join("new"))
                        .status()
                        .get(0)
                        .statusCode())
                .isEqualTo(Status.ASSIGNMENT_DELAYED.code());

        run("shop-0");

        assertThat(sendAsOldClient(AppVersion.heartbeat("new", WaitingResponses.WAITING_EPOCH))
                        .errorMessage())
                .startsWith("The group protocol of the application changed.")
                .contains("orders will no longer be processed");
    }

    @Test
    void a_store_without_a_changelog_topic_is_only_taken_for_new_if_the_running_stores_are_known() {
        assertThat(review(WITH_RETURNS).errorMessage())
                .contains("returns may be a renamed store", "Switch the protocol first");

        observe("orders", OLD, false);

        assertWaitsForOldInstances(review(WITH_RETURNS));
    }

    @Test
    void a_store_that_was_seen_may_not_be_renamed_unless_all_changes_are_allowed() {
        observe("orders", OLD, false);
        assertThat(review(AppVersion.of("sums")).errorMessage()).contains("totals");

        allow(TopologyChanges.ALLOW);

        assertWaitsForOldInstances(review(AppVersion.of("sums")));
    }

    @Test
    void generated_names_are_not_trusted_once_the_topology_changes() {
        observe("orders", AppVersion.of(GENERATED), false);

        assertThat(review(AppVersion.of(GENERATED, "returns")).errorMessage()).contains("generated name");
    }

    @Test
    void a_published_description_shows_what_topics_do_not() {
        observe("orders", OLD.withLocalStores("cache"), true);

        assertThat(review(OLD).errorMessage()).contains("cache will be removed");
        assertWaitsForOldInstances(review(OLD.withLocalStores("cache")));
    }

    @Test
    void a_long_rebalance_does_not_reduce_the_review_to_topics() {
        observe("orders", OLD.withLocalStores("cache"), true);
        DescribedClassicGroup.rebalancing(run("shop-0"));
        join(OLD, "new");
        while (now < Duration.ofSeconds(45).toNanos()) {
            beatAndDescribe(OLD);
        }

        run("shop-0");
        beatAndDescribe(OLD);

        assertThat(beat("new").errorMessage()).contains("cache will be removed");
    }

    private void beatAndDescribe(AppVersion version) {
        if (beat("new").topologyDescriptionRequired()) {
            describe(version, "new");
        }
    }

    @Test
    void a_stored_version_that_no_longer_runs_is_ignored() {
        observe("payments", AppVersion.of("sums"), true);

        assertWaitsForOldInstances(review(OLD));
    }

    @Test
    void a_version_that_cannot_run_is_rejected_before_any_old_instance_stops() {
        allow(TopologyChanges.ALLOW);

        assertThat(review(OLD.withPartitions(7)).errorMessage()).contains("needs 7 partitions");
    }

    @Test
    void merged_inputs_of_different_sizes_only_run_with_the_classic_protocol() {
        coordinator.topics.put("returns", 2);
        coordinator.classic = Optional.of(
                DescribedClassicGroup.of("shop", List.of("shop-0"), List.of("orders", "returns", REPARTITION), 4));

        assertThat(review(OLD.withInputs("orders", "returns")).errorMessage())
                .contains("partitions of returns", "max.task.idle.ms");
    }

    @Test
    void plain_consumers_are_not_replaced() {
        allow(TopologyChanges.ALLOW);
        run("consumer").setProtocolData("range");

        assertThat(review(OLD).errorMessage()).contains("plain consumers");
    }

    @Test
    void other_kinds_of_groups_are_left_to_the_broker() {
        run("worker").setProtocolType("connect");

        join(OLD, "new");

        assertThat(beat("new").errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        assertThat(deployments.all()).isEmpty();
    }

    @Test
    void a_cluster_that_may_have_brokers_of_4_2_0_is_not_converted() {
        coordinator.broker.metadataVersion(GroupReset.METADATA_LEVEL_4_3 - 1);

        assertThat(review(OLD).errorMessage()).contains("It converts the group", "KAFKA-20254");
    }

    @Test
    void a_forgotten_classic_instance_is_named_when_the_time_is_up() {
        StreamsGroupHeartbeatResponseData response = review(OLD);
        while (response.errorCode() == Errors.NONE.code()) {
            now += Duration.ofSeconds(30).toNanos();
            response = beat("new");
        }

        assertThat(response.errorMessage()).contains("still running", "shop-0-StreamThread-1-consumer", "10.0.0.1");
    }
}
