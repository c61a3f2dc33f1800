package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.Outcomes;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DescriptionCopyTest {

    private static final TopologyVersion VERSION = new TopologyVersion("g", 0, new Uuid(1, 1));
    private static final StreamsGroupTopologyDescription DESCRIPTION = Descriptions.withProcessor("new");

    private final AtomicLong now = new AtomicLong();
    private final ScriptedService plugin = new ScriptedService();
    private final TopologyDescriptionService store = TestServices.open(TopologyDescriptionSettings.memory());
    private final TopologyDescriptionService copy = copyingTo(store);

    DescriptionCopyTest() throws PluginLoadException {}

    private TopologyDescriptionService copyingTo(TopologyDescriptionService target) {
        TopologyDescriptionService service = plugin.serve();
        service.copyTo(Optional.of(new DescriptionCopy(service, target, HeapShare.unlimited(), now::get)));
        return service;
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void a_missing_copy_is_read_from_the_plugin_and_so_is_one_that_another_proxy_has_overwritten() {
        plugin.stored.put(VERSION, DESCRIPTION);
        copy.pushNeed(TestClient.ALICE, VERSION);
        awaitCopy();

        Outcomes.stored(store.setTopology(TestClient.ALICE, VERSION, Descriptions.withProcessor("old"), false));
        now.addAndGet(Duration.ofSeconds(31).toNanos());
        copy.pushNeed(TestClient.ALICE, VERSION);

        awaitCopy();
    }

    @Test
    void names_that_the_plugin_removes_are_not_copied() {
        plugin.get = topology -> CompletableFuture.completedFuture(Optional.of(DESCRIPTION));

        Outcomes.stored(copy.setTopology(TestClient.ALICE, VERSION, Descriptions.withProcessor("secret"), false));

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
        small.set = topology -> CompletableFuture.failedFuture(new TopologyDescriptionTooLargeException("9 bytes"));
        plugin.get = topology -> CompletableFuture.completedFuture(Optional.of(DESCRIPTION));

        try (var log = new LogLines(DescriptionCopy.class);
                var copying = copyingTo(small.serve())) {
            Outcomes.stored(copying.setTopology(TestClient.ALICE, VERSION, DESCRIPTION, false));

            assertThat(log.warnings()).singleElement().asString().contains("kafka.copy", "'g'", "9 bytes");
        }
    }

    private void awaitCopy() {
        await().untilAsserted(() ->
                assertThat(store.getTopology(TestClient.ALICE, VERSION).join()).contains(DESCRIPTION));
    }
}
