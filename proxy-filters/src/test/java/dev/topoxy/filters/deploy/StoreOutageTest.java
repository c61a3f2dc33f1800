package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.filters.testkit.LogLines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks reviews while the store or plugin cannot return the running version. */
class StoreOutageTest extends DeploymentFixture {

    private static final AppVersion CACHING = OLD.withLocalStores("cache");
    private static final AppVersion NEXT = OLD.withLocalStores("cache", "index");
    private static final AppVersion CHANGED = WITH_RETURNS.withLocalStores("cache");

    @BeforeEach
    void startOldVersionAndFailReads() {
        start(CACHING, "old");
        plugin.kind = PluginKind.BASE_CLASS;
        plugin.failReads();
    }

    @Test
    void an_instance_waits_while_others_work_and_then_joins_the_empty_group_unreviewed() {
        join(NEXT, "new");
        StreamsGroupHeartbeatResponseData waiting = run(TIMEOUT.multipliedBy(2), NEXT, "new");
        assertThat(waiting.status().get(0).statusDetail()).contains("description store");
        assertThat(coordinator.members).containsExactly("old");
        assertThat(deployments.unreviewed()).isZero();
        assertThat(deployments.waitingInstances()).isEqualTo(Map.of(WaitReason.DESCRIPTION_STORE, 1L));
        assertThat(deployments.find(AppVersion.APPLICATION)).hasValueSatisfying(deployment -> {
            assertThat(deployment.waitsFor()).contains(WaitReason.DESCRIPTION_STORE);
            assertThat(deployment.deadline()).isAfter(deployments.now());
        });

        leave("old");
        try (LogLines log = new LogLines(Admission.class)) {
            assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
            assertThat(log.warnings()).anyMatch(line -> line.contains("'process-of-new'"));
        }
        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void the_log_says_how_a_plugin_that_can_never_read_lets_instances_join() {

        try (LogLines log = new LogLines(Admission.class)) {
            join(NEXT, "new");
            assertThat(log.warnings()).anyMatch(line -> line.contains("getTopology") && line.contains("null"));
        }

        plugin.read = Optional.of(CompletableFuture.completedFuture(Optional.empty()));
        run(Duration.ofMinutes(1), NEXT, "new");

        assertThat(coordinator.members).containsExactly("old", "new");
    }

    @Test
    void only_one_version_joins_an_empty_group_unreviewed() {
        leave("old");
        join(CACHING, "first");
        connection.clientId("second-thread");
        send(CACHING.join("sibling").setProcessId("process-of-first"));
        join(NEXT, "second");

        for (String member : List.of("first", "second", "sibling")) {
            run(Duration.ofSeconds(30), member.equals("second") ? NEXT : CACHING, member);
        }

        assertThat(coordinator.members).containsExactlyInAnyOrder("first", "sibling");
        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void a_store_that_is_loading_may_still_protect_an_empty_group() {
        AppVersion unsafe = CACHING.withLocalStores("renamed");
        leave("old");
        plugin.kind = PluginKind.PENDING;
        join(unsafe, "new");
        run(Duration.ofSeconds(10), unsafe, "new");

        plugin.kind = PluginKind.BASE_CLASS;
        plugin.recover();

        assertThat(run(Duration.ofSeconds(10), unsafe, "new").errorMessage()).contains("cache");
    }

    @Test
    void a_store_that_never_loads_does_not_keep_an_application_down() {
        leave("old");
        plugin.kind = PluginKind.PENDING;
        join(CACHING, "new");
        run(Duration.ofSeconds(30), CACHING, "new");

        assertThat(coordinator.members).containsExactly("new");
    }

    @Test
    void a_store_that_hangs_lets_no_instance_in() {
        send(NEXT.join("new"));
        plugin.read = Optional.of(new CompletableFuture<>());
        assertThat(connection.send(NEXT.description("new"), 0)).isNotDone();

        run(Duration.ofMinutes(1), NEXT, "new");

        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void an_instance_does_not_wait_if_all_changes_are_allowed() {
        allow(TopologyChanges.ALLOW);
        join(CACHING, "new");

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void a_short_outage_lets_no_unsafe_version_with_the_same_topics_in() {
        AppVersion unsafe = CACHING.withLocalStores("renamed");
        join(unsafe, "new");
        run(Duration.ofSeconds(10), unsafe, "new");
        assertThat(coordinator.members).containsExactly("old");

        plugin.recover();

        assertThat(run(Duration.ofSeconds(4), unsafe, "new").errorMessage()).contains("cache");
        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void a_version_with_other_topics_waits_until_it_has_been_reviewed() {
        join(CHANGED, "new");
        beat("new");
        leave("old");
        assertThat(run(Duration.ofMinutes(1), CHANGED, "new").errorMessage()).isNull();
        assertThat(coordinator.members).isEmpty();

        plugin.recover();
        run(Duration.ofMinutes(1), CHANGED, "new");
        assertThat(coordinator.members).containsExactly("new");
    }

    @Test
    void a_copy_that_lacks_the_running_version_lets_no_unsafe_version_in() {
        plugin.recover();
        TestAdapters.addLaggingCopy(store);

        join(CACHING.withLocalStores("renamed"), "new");

        assertThat(beat("new").errorMessage()).contains("cache");
        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void no_version_is_rejected_because_of_the_first_description_that_a_plugin_has_kept() {
        plugin.recover();
        plugin.kind = PluginKind.KIP_1331;
        start(NEXT, "next");
        leave("old");

        start(CACHING.withLocalStores("index"), "new");

        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void the_first_description_that_a_plugin_has_kept_protects_its_version_while_that_runs() {
        plugin.recover();
        plugin.kind = PluginKind.KIP_1331;

        join(CACHING.withLocalStores("renamed"), "new");

        assertThat(beat("new").errorMessage()).contains("cache");
    }

    @Test
    void a_plugin_that_keeps_the_first_description_need_not_be_able_to_read_it() {
        plugin.kind = PluginKind.KIP_1331;

        start(NEXT, "new");

        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void an_instance_of_a_running_version_joins_without_the_store() {
        plugin.read = Optional.of(new CompletableFuture<>());

        start(CACHING, "new");

        assertThat(deployments.unreviewed()).isZero();
    }

    @Test
    void with_allow_other_topics_are_deployed_without_the_store() {
        allow(TopologyChanges.ALLOW);
        leave("old");

        join(CHANGED, "new");
        run(Duration.ofSeconds(10), CHANGED, "new");

        assertThat(coordinator.members).containsExactly("new");
        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void with_allow_the_timeout_applies_during_an_outage() {
        allow(TopologyChanges.ALLOW);

        join(CHANGED, "new");

        assertThat(run(TIMEOUT.plusMinutes(1), CHANGED, "new").errorMessage()).contains("still running");
    }

    @Test
    void an_old_client_that_waits_for_the_store_is_shown() {
        sendAsOldClient(CHANGED.join("new"));

        assertThat(deployments.find(AppVersion.APPLICATION).flatMap(Deployment::waitsFor))
                .contains(WaitReason.DESCRIPTION_STORE);
    }

    @Test
    void an_outage_does_not_count_towards_the_timeout_of_a_deployment() {
        join(CHANGED, "new");
        run(TIMEOUT.plusMinutes(1), CHANGED, "new");
        plugin.recover();

        assertThat(run(Duration.ofMinutes(1), CHANGED, "new").errorMessage()).isNull();
    }
}
