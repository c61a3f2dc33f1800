package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CopyingDescriptionServiceTest {

    private static final TopologyVersion VERSION = new TopologyVersion("g", 0, new Uuid(1, 1));
    private static final StreamsGroupTopologyDescription DESCRIPTION = Descriptions.withProcessor("new");

    private final AtomicLong now = new AtomicLong();
    private final ScriptedService plugin = new ScriptedService();
    private final ReloadableService store = TestServices.open(TopologyDescriptionSettings.memory());
    private final CopyingDescriptionService copy = new CopyingDescriptionService(
            ReloadableServiceTest.setup("memory", Map.of(), 10), store, () -> plugin, HeapShare.unlimited(), now::get);

    CopyingDescriptionServiceTest() throws PluginLoadException {}

    @AfterEach
    void close() {
        copy.close();
    }

    @Test
    void a_missing_copy_is_read_from_the_plugin_and_so_is_one_that_another_proxy_has_overwritten() {
        plugin.stored.put(VERSION, DESCRIPTION);
        copy.pushNeed(TestClient.ALICE, VERSION);
        awaitCopy();

        store.setTopology(TestClient.ALICE, VERSION, Descriptions.withProcessor("old"))
                .join();
        now.addAndGet(Duration.ofSeconds(31).toNanos());
        copy.pushNeed(TestClient.ALICE, VERSION);

        awaitCopy();
    }

    @Test
    void names_that_the_plugin_removes_are_not_copied() {
        plugin.get = topology -> CompletableFuture.completedFuture(Optional.of(DESCRIPTION));

        copy.setTopology(TestClient.ALICE, VERSION, Descriptions.withProcessor("secret"))
                .join();

        awaitCopy();
        assertThat(copy.history().orElseThrow().summary("g").orElseThrow().versions())
                .isEqualTo(1);
    }

    @Test
    void only_the_plugin_tells_what_is_stored() {
        plugin.stored.put(VERSION, DESCRIPTION);

        assertThat(copy.remembers("g")).isTrue();
        assertThat(copy.storedDigest(TestClient.ALICE, VERSION).join()).contains(DescriptionDigest.of(DESCRIPTION));
    }

    @Test
    void a_description_that_is_too_large_for_the_copy_is_logged() {
        var small = new ScriptedService();
        small.set = topology -> CompletableFuture.failedFuture(
                new PushFailedException(PushFailedException.Reason.TOO_LARGE, "9 bytes"));
        plugin.get = topology -> CompletableFuture.completedFuture(Optional.of(DESCRIPTION));

        try (var log = new LogLines(CopyingDescriptionService.class);
                var copying = new CopyingDescriptionService(
                        copy.setup(), small, () -> plugin, HeapShare.unlimited(), now::get)) {
            copying.setTopology(TestClient.ALICE, VERSION, DESCRIPTION).join();

            assertThat(log.warnings()).singleElement().asString().contains("kafka.copy", "'g'", "9 bytes");
        }
    }

    private void awaitCopy() {
        await().untilAsserted(() ->
                assertThat(store.getTopology(TestClient.ALICE, VERSION).join()).contains(DESCRIPTION));
    }
}
