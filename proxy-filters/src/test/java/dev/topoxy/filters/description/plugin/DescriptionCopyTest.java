package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptionCopyTest {

    private static final TopologyVersion VERSION = new TopologyVersion("g", 0, new Uuid(1, 1));
    private static final StreamsGroupTopologyDescription DESCRIPTION = Descriptions.withProcessor("new");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_missing_or_outdated_copy_is_read_from_the_plugin(boolean isOutdated) throws Exception {
        var backend = new BackendPlugin.Backend();
        backend.descriptions.put("g", DESCRIPTION);
        ServiceSetup memory = ReloadableServiceTest.setup("memory", Map.of(), 10);
        try (var plugin = TestServices.open(ReloadableServiceTest.pluginOf(backend));
                var store = TestServices.open(memory)) {
            if (isOutdated) {
                store.setTopology(TestClient.ALICE, VERSION, Descriptions.withProcessor("old"))
                        .join();
            }

            new DescriptionCopy(memory, store, plugin, HeapShare.unlimited(), System::nanoTime)
                    .catchUp(TestClient.ALICE, VERSION);

            await().untilAsserted(() -> assertThat(
                            store.getTopology(TestClient.ALICE, VERSION).join())
                    .contains(DESCRIPTION));
        }
    }
}
