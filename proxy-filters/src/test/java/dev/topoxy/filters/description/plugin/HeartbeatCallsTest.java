package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.GroupHeartbeatListener;
import dev.topoxy.plugin.RefreshableTopologyPlugin;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The methods of a plugin that are called for each heartbeat. The thread of the test stands for an event loop. */
@Timeout(60)
class HeartbeatCallsTest {

    private static final TopologyVersion VERSION = new TopologyVersion("g", 0, new Uuid(1, 1));
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Plugin plugin = new Plugin();
    private final TopologyDescriptionService service =
            new TopologyDescriptionService(HeapShare.unlimited(), System::nanoTime);

    private static final class Plugin
            implements StreamsGroupTopologyDescriptionPlugin, GroupHeartbeatListener, RefreshableTopologyPlugin {

        private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
        private final AtomicInteger decisions = new AtomicInteger();
        private final AtomicBoolean asksOnce = new AtomicBoolean();
        private final CompletableFuture<Void> released = new CompletableFuture<>();
        private volatile String hangsIn = "";

        /** Like a read from a socket, this ignores interrupts. */
        private void enter(String method) {
            threads.add(Thread.currentThread());
            if (method.equals(hangsIn)) {
                released.join();
            }
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void onHeartbeat(String groupId) {
            enter("onHeartbeat");
        }

        @Override
        public Uuid newestId(String groupId, Uuid baseId) {
            enter("newestId");
            return baseId;
        }

        @Override
        public boolean requiresTopologyPush(AuthorizableRequestContext context, String groupId, Uuid id) {
            enter("requiresTopologyPush");
            decisions.incrementAndGet();
            return asksOnce.getAndSet(false);
        }

        @Override
        public CompletableFuture<Void> setTopology(
                AuthorizableRequestContext context,
                String groupId,
                Uuid id,
                StreamsGroupTopologyDescription description) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(
                AuthorizableRequestContext context, String groupId, Uuid id) {
            enter("getTopology");
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
    }

    private void start(Duration timeout) {
        var loaded = new LoadedPlugin("acme", plugin, getClass().getClassLoader(), () -> {});
        var calls = new PluginCalls("c", loaded, timeout, 1, 16, PluginListener.NONE, System::nanoTime);
        service.use(
                new KipPluginAdapter(plugin, StoreSettings.DEFAULTS, calls, HeapShare.unlimited(), System::nanoTime),
                Optional.empty());
    }

    @AfterEach
    void close() {
        plugin.released.complete(null);
        service.close();
    }

    private CompletableFuture<PushNeed> heartbeat() {
        service.groupSeen(VERSION.groupId());
        return service.pushNeed(TestClient.ALICE, VERSION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"onHeartbeat", "newestId", "requiresTopologyPush"})
    void a_method_that_hangs_delays_only_the_first_heartbeat_and_its_late_request_is_not_lost(String method) {
        start(LONG);
        plugin.hangsIn = method;
        plugin.asksOnce.set(true);

        assertThat(heartbeat().join()).isEqualTo(PushNeed.UNKNOWN);
        for (int i = 0; i < 9; i++) {
            assertThat(heartbeat()).isCompletedWithValue(PushNeed.UNKNOWN);
        }
        assertThat(service.descriptionId(VERSION)).isEqualTo(VERSION.id());

        plugin.released.complete(null);
        await().atMost(LONG).until(() -> plugin.decisions.get() == 10);
        assertThat(heartbeat().join()).isEqualTo(PushNeed.NEEDED);
        await().atMost(LONG).until(() -> heartbeat().join() == PushNeed.NOT_NEEDED);
        assertThat(plugin.threads).doesNotContain(Thread.currentThread());
    }

    @Test
    void a_method_that_hangs_is_an_outage_until_it_answers_again() {
        start(Duration.ofSeconds(1));
        plugin.hangsIn = "requiresTopologyPush";

        heartbeat().join();
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(service.outage().orElse("")).contains("did not respond"));

        plugin.released.complete(null);
        await().atMost(LONG)
                .until(() -> heartbeat().join() == PushNeed.NOT_NEEDED
                        && service.outage().isEmpty());
    }

    @Test
    void heartbeats_do_not_queue_behind_reads_that_hang() {
        start(LONG.multipliedBy(2));
        plugin.hangsIn = "getTopology";
        var read = service.getTopology(TestClient.ALICE, VERSION);
        plugin.asksOnce.set(true);

        await().atMost(LONG).until(() -> heartbeat().join() == PushNeed.NEEDED);

        assertThat(read).isNotDone();
    }
}
