package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.Outcomes;
import dev.topoxy.filters.testkit.TestPushes;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.GroupHeartbeatListener;
import dev.topoxy.plugin.RefreshableTopologyPlugin;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what the KIP promises to a plugin that implements its interface. */
class KipContractTest {

    private static final TopologyVersion TOPOLOGY = new TopologyVersion("g", 0, new Uuid(1, 1));
    private static final StreamsGroupTopologyDescription FIRST = Descriptions.withProcessor("first");
    private static final StreamsGroupTopologyDescription SECOND = Descriptions.withProcessor("second");
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {};
    private final Plugin plugin = new Plugin();
    private final PluginCalls calls = new PluginCalls(
            "c", new LoadedPlugin("kip", plugin, loader, () -> {}), LONG, 4, 4, PluginListener.NONE, () -> 0);
    private final TopologyDescriptionService service = TestServices.of(
            new KipPluginAdapter(plugin, StoreSettings.DEFAULTS, calls, HeapShare.unlimited(), () -> 0), () -> 0);
    private final TestPushes members = new TestPushes(service, () -> 0);

    @AfterEach
    void close() {
        service.close();
    }

    @Test
    void a_plugin_that_never_asks_gets_no_push_when_the_application_restarts() {
        plugin.stored.put(TOPOLOGY.id(), FIRST);
        for (String member : List.of("v1", "v2")) {
            assertThat(members.join(TOPOLOGY, member)).isFalse();
            assertThat(members.asks(TOPOLOGY, member)).isFalse();
        }
    }

    @Test
    void the_proxy_adds_no_backoff_during_a_push_or_after_its_failure() {
        plugin.asks = () -> true;
        plugin.storing = new CompletableFuture<>();
        assertThat(members.join(TOPOLOGY, "member")).isTrue();
        assertThat(members.asks(TOPOLOGY)).isTrue();
        CompletableFuture<PushOutcome> push = members.push(TOPOLOGY, FIRST);
        assertThat(members.asks(TOPOLOGY)).isTrue();

        plugin.storing.completeExceptionally(new InvalidRequestException("odd"));

        Outcomes.notStored(push);
        assertThat(members.asks(TOPOLOGY)).isTrue();
    }

    @Test
    void the_plugin_is_still_called_after_a_description_was_too_large() {
        plugin.asks = () -> true;
        members.requests.tooLarge(TOPOLOGY, "member");

        assertThat(members.asks(TOPOLOGY)).isFalse();
        assertThat(plugin.decisions).isEqualTo(1);
        assertThat(members.join(TOPOLOGY, "new"))
                .as("a new instance may be smaller")
                .isTrue();
    }

    @Test
    void a_request_at_the_heartbeat_of_an_old_client_goes_to_the_next_member_that_can_push() {
        plugin.asks = () -> plugin.decisions == 1;

        assertThat(members.asks(TOPOLOGY, "old", false)).isFalse();

        assertThat(members.asks(TOPOLOGY)).isTrue();
        assertThat(members.asks(TOPOLOGY)).isFalse();
    }

    @Test
    void two_versions_that_race_do_not_give_one_id_different_data() {
        plugin.storing = new CompletableFuture<>();
        CompletableFuture<Void> both =
                CompletableFuture.allOf(members.push(TOPOLOGY, FIRST), members.push(TOPOLOGY, SECOND));

        plugin.storing.complete(null);

        assertThat(both).succeedsWithin(LONG);
        assertThat(plugin.pushed).containsOnly(FIRST);
    }

    @Test
    void a_plugin_that_asks_until_it_is_called_stops_asking_after_the_push_of_a_changed_description() {
        plugin.stored.put(TOPOLOGY.id(), FIRST);
        plugin.asks = plugin.pushed::isEmpty;
        assertThat(members.asks(TOPOLOGY)).isTrue();

        Outcomes.stored(members.push(TOPOLOGY, SECOND));

        assertThat(members.asks(TOPOLOGY)).isFalse();
        assertThat(plugin.pushed).containsExactly(FIRST);
    }

    @Test
    void with_refresh_on_restart_a_changed_description_gets_another_id() {
        var refreshing = new TestPushes(service, RefreshMode.ON_RESTART, () -> 0);
        plugin.stored.put(TOPOLOGY.id(), FIRST);

        assertThat(refreshing.join(TOPOLOGY, "v2")).isTrue();
        Outcomes.stored(refreshing.push(TOPOLOGY, "v2", SECOND));

        assertThat(plugin.stored).hasSize(2).containsEntry(TOPOLOGY.id(), FIRST);
    }

    @Test
    void a_failure_to_decide_is_shown_until_the_plugin_works_again() {
        plugin.asks = () -> {
            throw new IllegalStateException("broken");
        };
        assertThat(members.join(TOPOLOGY, "member")).isFalse();
        assertThat(members.groups.view("g").orElseThrow().pluginFails()).isTrue();

        plugin.asks = () -> false;
        members.asks(TOPOLOGY);
        assertThat(members.groups.view("g").orElseThrow().pluginFails()).isFalse();
    }

    @Test
    void the_optional_methods_run_with_the_class_loader_of_the_plugin_and_their_failures_are_warnings() {
        plugin.optionalMethod = () -> {
            throw new IllegalStateException(
                    "own loader: " + loader.equals(Thread.currentThread().getContextClassLoader()));
        };
        try (var log = new LogLines(PluginCalls.class)) {
            service.groupSeen("g");
            assertThat(members.asks(TOPOLOGY)).isFalse();

            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(log.warnings()).hasSize(2).allMatch(line -> line.contains("own loader: true")));
        }
    }

    private static final class Plugin
            implements StreamsGroupTopologyDescriptionPlugin, GroupHeartbeatListener, RefreshableTopologyPlugin {
        private final Map<Uuid, StreamsGroupTopologyDescription> stored = new ConcurrentHashMap<>();
        private final List<StreamsGroupTopologyDescription> pushed = new CopyOnWriteArrayList<>();
        private volatile CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);
        private BooleanSupplier asks = () -> false;
        private Runnable optionalMethod = () -> {};
        private int decisions;

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public boolean requiresTopologyPush(AuthorizableRequestContext context, String groupId, Uuid id) {
            decisions++;
            return asks.getAsBoolean();
        }

        @Override
        public CompletableFuture<Void> setTopology(
                AuthorizableRequestContext context,
                String groupId,
                Uuid id,
                StreamsGroupTopologyDescription description) {
            pushed.add(description);
            return storing.thenRun(() -> stored.put(id, description));
        }

        @Override
        public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
            return CompletableFuture.runAsync(stored::clear, Runnable::run);
        }

        @Override
        public CompletableFuture<@Nullable StreamsGroupTopologyDescription> getTopology(
                AuthorizableRequestContext context, String groupId, Uuid id) {
            return CompletableFuture.completedFuture(stored.get(id));
        }

        @Override
        public void onHeartbeat(String groupId) {
            optionalMethod.run();
        }

        @Override
        public Uuid newestId(String groupId, Uuid baseId) {
            optionalMethod.run();
            return baseId;
        }

        @Override
        public void close() {}
    }
}
