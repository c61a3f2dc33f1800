package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.deploy.SimulatedDatabase.Reads;
import dev.topoxy.filters.deploy.SimulatedFleet.Pod;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.testkit.TestClient;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays rollouts that go wrong under the {@link FleetLaws}, and counts what they cost the store or plugin. Each pod has
 * a new sidecar.
 */
@Tag("long")
class RolloutsTest {

    private static final AppVersion V1 = SimulatedFleet.VERSIONS.get(0);
    private static final AppVersion V2 = SimulatedFleet.VERSIONS.get(1);
    private static final int MINUTE = 60;
    private static final int HOUR = 3_600;

    @SuppressWarnings("NullAway.Init") // Depends on the parameters of the test.
    private SimulatedFleet fleet;

    /** The configuration rejects {@code allow-safe} with a plugin that keeps its first description. */
    static Stream<Arguments> allSetups() {
        return Stream.of(PluginKind.BUILT_IN, PluginKind.BASE_CLASS, PluginKind.KIP_1331, PluginKind.KAFKA_4_4)
                .flatMap(kind -> Stream.of(
                        Arguments.of(kind, TopologyChanges.REJECT),
                        Arguments.of(
                                kind,
                                kind.followsVersions(RefreshMode.AUTO)
                                        ? TopologyChanges.ALLOW_SAFE
                                        : TopologyChanges.ALLOW)));
    }

    static Stream<Arguments> setupsThatFollowVersions() {
        return allSetups().filter(setup -> ((PluginKind) setup.get()[0]).followsVersions(RefreshMode.AUTO));
    }

    private void createFleet(PluginKind kind, TopologyChanges changes) {
        fleet = new SimulatedFleet(kind, changes, 0);
        fleet.observer = new FleetLaws(fleet);
    }

    @AfterEach
    void no_law_is_broken() {
        fleet.discard();
        assertThat(fleet.brokenLaws).as(() -> String.join("\n", fleet.story)).isEmpty();
    }

    private Pod startV1(PluginKind kind, TopologyChanges changes) {
        createFleet(kind, changes);
        return fleet.run(V1);
    }

    private void assertDescribed(AppVersion version, int afterSeconds) {
        fleet.pass(afterSeconds);
        assertThat(fleet.answers()).containsOnly(Optional.of(version));
    }

    @ParameterizedTest
    @MethodSource("allSetups")
    void an_aborted_canary_is_not_described_any_more(PluginKind kind, TopologyChanges changes) {
        startV1(kind, changes);
        Pod canary = fleet.run(V2);
        fleet.pass(10 * MINUTE);

        canary.stop();

        assertDescribed(V1, 30);
    }

    @ParameterizedTest
    @MethodSource("setupsThatFollowVersions")
    void an_old_pod_that_starts_after_the_last_new_one_does_not_leave_its_description_behind(
            PluginKind kind, TopologyChanges changes) {
        Pod old = startV1(kind, changes);
        fleet.run(V2);
        Pod late = fleet.run(V1);

        old.stop();
        late.stop();

        assertDescribed(V2, 30);
    }

    @Test
    void a_version_is_stored_although_another_instance_has_joined_before_that() {
        createFleet(PluginKind.BUILT_IN, TopologyChanges.ALLOW_SAFE);
        fleet.useGateway();
        fleet.run(V1);
        fleet.database.goDown();
        fleet.run(V2);
        fleet.run(V1);

        assertThatTheNextVersionJoinsAfterTheOutage();
    }

    @Test
    void a_version_is_stored_although_its_proxy_has_restarted_before_that() {
        startV1(PluginKind.BUILT_IN, TopologyChanges.ALLOW_SAFE);
        fleet.database.goDown();
        fleet.run(V2).restartProxy();

        assertThatTheNextVersionJoinsAfterTheOutage();
    }

    private void assertThatTheNextVersionJoinsAfterTheOutage() {
        fleet.database.comeBack();
        fleet.pass(MINUTE);

        fleet.run(SimulatedFleet.VERSIONS.get(2));

        assertThat(fleet.runningVersions()).containsExactlyInAnyOrderElementsOf(SimulatedFleet.VERSIONS);
        assertThat(fleet.database.versions()).isEqualTo(3);
    }

    @ParameterizedTest
    @MethodSource("allSetups")
    void the_previous_version_starts_in_the_empty_group_right_after_its_canary_was_aborted(
            PluginKind kind, TopologyChanges changes) {
        Pod old = startV1(kind, changes);
        Pod canary = fleet.run(V2);
        fleet.pass(10 * MINUTE);
        canary.stop();
        old.stop();

        fleet.run(V1);

        assertDescribed(V1, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"BUILT_IN", "BASE_CLASS"})
    void a_version_that_was_deployed_without_a_review_scales_up_after_reviews_are_turned_on(PluginKind kind) {
        createFleet(kind, TopologyChanges.REJECT);
        Pod withCache = fleet.run(V2);
        fleet.run(V1);
        withCache.stop();
        fleet.pass(MINUTE);

        fleet.changes = TopologyChanges.ALLOW_SAFE;
        fleet.run(V1);

        assertThat(fleet.coordinator.members).hasSize(2);
    }

    @Test
    void an_outage_during_a_canary_does_not_replace_the_description_of_the_previous_version() {
        startV1(PluginKind.BASE_CLASS, TopologyChanges.ALLOW_SAFE);
        fleet.run(V2);
        fleet.database.goDown();
        fleet.pass(10 * MINUTE);
        fleet.database.comeBack();

        assertDescribed(V1, 10 * MINUTE);
    }

    @ParameterizedTest
    @MethodSource("allSetups")
    void two_versions_that_run_side_by_side_cause_no_writes_and_few_reads(PluginKind kind, TopologyChanges changes) {
        startV1(kind, changes);
        fleet.run(V2);
        fleet.pass(2 * MINUTE);
        fleet.database.changes.clear();
        fleet.coordinator.afterJoin = () -> {
            throw new AssertionError("a rebalance");
        };

        for (int i = 0; i < 2 * HOUR / (5 * MINUTE); i++) {
            fleet.database.reads = 0;
            fleet.pass(5 * MINUTE);
            assertThat(fleet.database.reads).isLessThanOrEqualTo(fleet.pods.size());
        }

        assertThat(fleet.database.changes).isEmpty();
        assertThat(fleet.runningVersions()).containsOnly(V1, V2);
    }

    @ParameterizedTest
    @MethodSource("setupsThatFollowVersions")
    void a_rollout_of_fifty_pods_stores_one_version(PluginKind kind, TopologyChanges changes) {
        rollOut(kind, changes, 50, V2);

        assertDescribed(V2, 30);
        if (kind == PluginKind.BUILT_IN) {
            assertThat(fleet.database.versions()).isEqualTo(2);
        } else {
            assertThat(fleet.database.changes).containsExactly("write");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECT", "ALLOW"})
    void a_plugin_for_kafka_gets_no_write_in_a_rollout_with_the_same_topics(TopologyChanges changes) {
        rollOut(PluginKind.KAFKA_4_4, changes, 3, V2);

        assertDescribed(V1, 10 * MINUTE);
        assertThat(fleet.database.changes).isEmpty();
    }

    private void rollOut(PluginKind kind, TopologyChanges changes, int pods, AppVersion next) {
        startV1(kind, changes);
        IntStream.range(1, pods).forEach(any -> fleet.start(V1));
        fleet.pass(10);
        fleet.database.changes.clear();
        for (Pod old : List.copyOf(fleet.pods)) {
            fleet.start(next);
            fleet.pass(5);
            old.stop();
        }
        assertThat(fleet.coordinator.members).hasSize(pods);
    }

    @ParameterizedTest
    @EnumSource(names = {"KIP_1331", "KAFKA_4_4"})
    void a_handover_deletes_the_description_of_the_old_topics_before_the_new_one_is_written(PluginKind kind) {
        Pod old = startV1(kind, TopologyChanges.ALLOW);
        fleet.start(AppVersion.of("totals", "returns"));
        fleet.start(AppVersion.of("totals", "returns"));
        fleet.pass(MINUTE);
        fleet.database.changes.clear();

        old.stop();
        fleet.pass(2 * MINUTE);

        assertThat(fleet.coordinator.members).hasSize(2);
        assertThat(fleet.database.changes).containsExactly("delete", "write");
    }

    @ParameterizedTest
    @MethodSource("allSetups")
    void a_description_that_is_lost_again_and_again_is_replaced_without_a_restart(
            PluginKind kind, TopologyChanges changes) {
        startV1(kind, changes);
        for (int i = 0; i < 5; i++) {
            fleet.pass(10 * MINUTE);

            fleet.database.lose();

            assertDescribed(V1, 5 * MINUTE + 10);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BASE_CLASS", "KIP_1331", "KAFKA_4_4"})
    void a_slow_deletion_at_another_proxy_does_not_leave_the_next_group_without_a_description(PluginKind kind) {
        startV1(kind, TopologyChanges.REJECT).stop();
        fleet.deleteGroup();
        fleet.database.nextDeletionSeconds = 8;
        CompletableFuture<Void> deleted = fleet.database.connect().delete(TestClient.ALICE, AppVersion.APPLICATION);

        fleet.run(V2);

        assertThat(deleted).isCompleted();
        assertDescribed(V2, 20);
    }

    @ParameterizedTest
    @EnumSource(names = {"BASE_CLASS", "KAFKA_4_4"})
    void a_damaged_description_keeps_no_running_version_out_and_is_replaced(PluginKind kind) {
        startV1(kind, TopologyChanges.ALLOW_SAFE);
        fleet.database.damage();

        fleet.run(V1);

        assertDescribed(V1, 50);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "1, 5", "3, 3", "5, 9", "12, 12", "20, 25"})
    void a_rollback_is_described_although_the_plugin_shows_writes_late_and_the_other_version_starts_once_more(
            int replicaSeconds, int secondsUntilRestart) {
        createFleet(PluginKind.BASE_CLASS, TopologyChanges.REJECT);
        fleet.database.replicaSeconds = replicaSeconds;
        Pod undone = fleet.run(V2);
        fleet.pass(MINUTE);
        fleet.start(V1);
        fleet.pass(secondsUntilRestart);

        undone.stop();
        fleet.run(V2).stop();

        assertDescribed(V1, MINUTE);
    }

    @ParameterizedTest
    @EnumSource(names = {"MASKED_NAMES", "NOTHING"})
    void a_plugin_that_does_not_return_its_writes_gets_one_from_each_instance(Reads returns) {
        createFleet(PluginKind.BASE_CLASS, TopologyChanges.REJECT);
        fleet.database.returns = returns;
        List<Pod> pods = List.of(fleet.run(V1), fleet.run(V1), fleet.run(V1));

        pods.get(2).stop();
        fleet.pass(10 * MINUTE);
        pods.get(1).stop();
        fleet.pass(10 * MINUTE);

        assertThat(fleet.database.changes).filteredOn("write"::equals).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 10})
    void a_canary_that_leaves_just_before_the_sidecar_of_the_old_pod_restarts_is_noticed(int secondsBeforeRestart) {
        Pod old = startV1(PluginKind.BASE_CLASS, TopologyChanges.REJECT);
        fleet.run(V2).stop();
        fleet.pass(secondsBeforeRestart);

        old.restartProxy();

        assertDescribed(V1, 30);
    }
}
