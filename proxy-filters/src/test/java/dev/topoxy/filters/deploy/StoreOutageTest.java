package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.MemoryTopologyStore;
import dev.topoxy.filters.testkit.LogLines;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks reviews while the store or plugin cannot return the running version. */
class StoreOutageTest extends DeploymentFixture {

    private static final AppVersion CACHING = OLD.withLocalStores("cache");
    private static final AppVersion CHANGED = WITH_RETURNS.withLocalStores("cache");

    private volatile boolean isDown;
    private volatile boolean isPlugin;
    private volatile boolean isLoaded = true;
    private volatile boolean hangs;
    private volatile Map<String, Object> results = Map.of();

    @BeforeEach
    void startOldVersionAndFailReads() {
        TopologyDescriptionService working = store;
        store = (TopologyDescriptionService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TopologyDescriptionService.class},
                (proxy, method, arguments) -> {
                    if (results.containsKey(method.getName())) {
                        return results.get(method.getName());
                    }
                    if (isPlugin && method.getName().equals("history")) {
                        return Optional.empty();
                    }
                    if (method.getName().equals("isLoaded")) {
                        return isLoaded;
                    }
                    if (hangs && method.getName().equals("storedDigest")) {
                        return new CompletableFuture<>();
                    }
                    return isDown && Set.of("getTopology", "storedDigest").contains(method.getName())
                            ? CompletableFuture.failedFuture(new IOException("down"))
                            : method.invoke(working, arguments);
                });
        allow(TopologyChanges.ALLOW_SAFE);
        start(CACHING, "old");
        isDown = true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_instance_waits_while_others_work_and_then_joins_the_empty_group_unreviewed(boolean plugin) {
        isPlugin = plugin;
        join(CACHING, "new");
        StreamsGroupHeartbeatResponseData waiting = run(TIMEOUT.multipliedBy(2), CACHING, "new");
        assertThat(waiting.status().get(0).statusDetail()).contains("description store");
        assertThat(coordinator.members).containsExactly("old");
        assertThat(deployments.unreviewed()).isZero();

        leave("old");
        try (LogLines log = new LogLines(Admission.class)) {
            assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
            assertThat(log.warnings()).anyMatch(line -> line.contains("'process-of-new'"));
        }
        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void the_log_says_how_a_plugin_that_can_never_read_lets_instances_join() {
        isPlugin = true;
        try (LogLines log = new LogLines(Admission.class)) {
            join(CACHING, "new");
            assertThat(log.warnings()).anyMatch(line -> line.contains("getTopology") && line.contains("null"));
        }

        CompletableFuture<Optional<?>> nothing = CompletableFuture.completedFuture(Optional.empty());
        results = Map.of("getTopology", nothing, "storedDigest", nothing);
        run(Duration.ofMinutes(1), CACHING, "new");

        assertThat(coordinator.members).containsExactly("old", "new");
    }

    @Test
    void only_the_threads_of_one_instance_join_an_empty_group_unreviewed() {
        leave("old");
        join(CACHING, "first");
        connection.clientId("second-thread");
        send(CACHING.join("sibling").setProcessId("process-of-first"));
        join(CACHING, "second");

        for (String member : List.of("first", "second", "sibling")) {
            run(Duration.ofSeconds(30), CACHING, member);
        }

        assertThat(coordinator.members).containsExactlyInAnyOrder("first", "sibling");
        assertThat(deployments.unreviewed()).isOne();
    }

    @Test
    void a_store_that_is_loading_may_still_protect_an_empty_group() {
        AppVersion unsafe = CACHING.withLocalStores("renamed");
        leave("old");
        isLoaded = false;
        join(unsafe, "new");
        run(Duration.ofSeconds(10), unsafe, "new");

        isLoaded = true;
        isDown = false;

        assertThat(run(Duration.ofSeconds(10), unsafe, "new").errorMessage()).contains("cache");
    }

    @Test
    void a_store_that_never_loads_does_not_keep_an_application_down() {
        leave("old");
        isLoaded = false;
        join(CACHING, "new");
        run(Duration.ofSeconds(30), CACHING, "new");

        assertThat(coordinator.members).containsExactly("new");
    }

    @Test
    void a_store_that_hangs_lets_no_instance_in() {
        isDown = false;
        hangs = true;
        send(CACHING.join("new"));
        assertThat(connection.send(CACHING.description("new"), 0)).isNotDone();

        run(Duration.ofMinutes(1), CACHING, "new");

        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void an_instance_does_not_wait_if_all_changes_are_allowed() {
        allow(TopologyChanges.ALLOW);
        join(CACHING, "new");

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_short_outage_lets_no_unsafe_version_with_the_same_topics_in(boolean plugin) {
        isPlugin = plugin;
        AppVersion unsafe = CACHING.withLocalStores("renamed");
        join(unsafe, "new");
        run(Duration.ofSeconds(10), unsafe, "new");
        assertThat(coordinator.members).containsExactly("old");

        isDown = false;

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

        isDown = false;
        run(Duration.ofMinutes(1), CHANGED, "new");
        assertThat(coordinator.members).containsExactly("new");
    }

    @Test
    void a_copy_that_lacks_the_running_version_lets_no_unsafe_version_in() {
        isDown = false;
        results = Map.of("history", Optional.of(new MemoryTopologyStore(HeapShare.unlimited())));

        join(CACHING.withLocalStores("renamed"), "new");

        assertThat(beat("new").errorMessage()).contains("cache");
        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void no_version_is_rejected_because_of_the_first_description_that_a_plugin_has_kept() {
        isDown = false;
        results = Map.of("decidesPushes", true, "refreshes", false);

        join(CACHING.withLocalStores("renamed"), "new");

        assertThat(coordinator.members).contains("new");
    }

    @Test
    void no_instance_waits_for_a_description_that_would_not_be_compared() {
        isDown = false;
        results = Map.of("decidesPushes", true, "refreshes", false);
        join(CHANGED, "new");
        leave("old");
        coordinator.afterJoin = () -> coordinator.members.add("at-another-proxy");

        assertThat(beat("new").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }

    @Test
    void an_outage_does_not_count_towards_the_timeout_of_a_deployment() {
        join(CHANGED, "new");
        run(TIMEOUT.plusMinutes(1), CHANGED, "new");
        isDown = false;

        assertThat(run(Duration.ofMinutes(1), CHANGED, "new").errorMessage()).isNull();
    }
}
