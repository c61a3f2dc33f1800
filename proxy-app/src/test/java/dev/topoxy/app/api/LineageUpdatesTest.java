package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.lineage.EventType;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Heartbeats;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import dev.topoxy.monitor.testkit.WebhookReceiver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what a data catalog learns about a write that a pushed description lacks. */
class LineageUpdatesTest extends AbstractApiTest {

    private final WebhookReceiver catalog = new WebhookReceiver();
    private final LineageExporter exporter = new LineageExporter(
            "main",
            new OpenLineageSettings(
                    HttpEndpoint.of(catalog.url(), Map.of(), Duration.ofMinutes(1)), EventType.JOB, "n", "d", 10),
            HttpWorker.RETRY_BACKOFF,
            HeapShare.unlimited());

    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics metrics) {
        return new StubbedModel(registry, Clocks.wall(() -> ReportedMetrics.NOW))
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .metrics(metrics)
                .lineage(exporter)
                .start();
    }

    @AfterEach
    void closeCatalog() {
        exporter.close();
        catalog.close();
    }

    @Test
    void the_catalog_gets_the_outputs_of_the_lineage_once_and_again_after_the_push_of_a_new_member() throws Exception {
        push("orders", new Uuid(1, 1), Described.small("payments", "p", "s", "described-out"));

        joinAndDiagnose("first");
        await().until(() -> catalog.requests() == 1);
        IntStream.range(0, 5).forEach(any -> model.diagnose());
        joinAndDiagnose("second");
        exporter.close();

        List<String> writes = texts(json("/api/v1/clusters/main/lineage").at("/applications/0/writes"));
        assertThat(writes).hasSize(2);
        assertThat(catalog.messages()).hasSize(2).allSatisfy((JsonNode event) -> {
            assertThat(event.get("outputs").findValuesAsText("name")).isEqualTo(writes);
            assertThat(event.at("/job/facets").has("topoxy_topology")).isTrue();
        });
    }

    private void joinAndDiagnose(String member) {
        Heartbeats.observe(
                registry,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("orders")
                        .setMemberId(member)
                        .setMemberEpoch(1),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(60_000),
                TestClient.ALICE);
        IntStream.range(0, 3).forEach(any -> model.diagnose());
    }
}
