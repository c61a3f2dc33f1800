package dev.topoxy.filters.description.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.PushOutcome;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.Outcomes;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import io.openlineage.client.OpenLineage;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("long")
class LineageExporterTest {

    private static final String TOKEN = "s3cret-token";
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);
    private static final Backoff SHORT_BACKOFF = Backoff.of(20, 80, 0.2);

    private final LogLines log = new LogLines(LineageExporter.class);
    private final LogLines retries = new LogLines(HttpWorker.class);
    private final HeapShare share = HeapShare.ofBytes(400_000);
    private final List<LineageExporter> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(LineageExporter::close);
        log.close();
        retries.close();
    }

    private LineageExporter exporter(URI url, int queue) {
        return exporter(url, queue, LONG_TIMEOUT);
    }

    private LineageExporter exporter(URI url, int queue, Duration timeout) {
        var catalog = HttpEndpoint.of(url, Map.of("Authorization", "Bearer " + TOKEN), timeout);
        var settings = new OpenLineageSettings(catalog, EventType.acceptedBy(url), "n", "d", queue);
        var exporter = new LineageExporter("c", settings, SHORT_BACKOFF, share);
        opened.add(exporter);
        return exporter;
    }

    private static void push(LineageExporter exporter, String group) {
        exporter.stored(version(group), Descriptions.withProcessor("p"));
    }

    private static TopologyVersion version(String group) {
        return new TopologyVersion(group, 0, new Uuid(1, 1));
    }

    private static void awaitRequests(FakeCatalog catalog, int requests) {
        await().untilAsserted(() -> assertThat(catalog.received()).hasSize(requests));
    }

    @Test
    void an_event_that_the_catalog_fails_on_does_not_hold_up_the_others() throws Exception {
        try (var catalog = new FakeCatalog().hanging().returning(500, 500, 500, 500, 500, 500)) {
            LineageExporter exporter = exporter(catalog.url(), 10);

            push(exporter, "one");
            push(exporter, "two");
            catalog.release();

            awaitRequests(catalog, 8);
            assertThat(catalog.received().subList(0, 6))
                    .anyMatch(request -> request.body().contains("\"name\":\"two\""));
        }
    }

    @Test
    void a_version_without_a_description_is_sent_with_its_topics_only() throws Exception {
        var topology = new PartialTopology(
                List.of(PartialTopology.Subtopology.reading("0", List.of("in"), List.of("shop-by-key-repartition"))),
                List.of(),
                true,
                List.of("out"),
                List.of("rates"),
                true);
        try (var catalog = new FakeCatalog()) {
            exporter(catalog.url(), 10)
                    .observed("shop", DescriptionVersion.observed(topology, Optional.empty(), "", Instant.now()));

            awaitRequests(catalog, 1);
            JsonNode event =
                    new ObjectMapper().readTree(catalog.received().get(0).body());
            assertThat(event.get("inputs").findValuesAsText("name")).containsExactly("in", "rates");
            assertThat(event.get("outputs").findValuesAsText("name")).containsExactly("out");
            assertThat(event.at("/job/facets").fieldNames()).toIterable().containsExactly("jobType");
        }
    }

    @Test
    void stored_descriptions_are_sent_with_the_token() throws Exception {
        try (var catalog = new FakeCatalog()) {
            LineageExporter exporter = exporter(catalog.url(), 10);

            push(exporter, "shop");

            awaitRequests(catalog, 1);
            assertThat(catalog.received()).singleElement().satisfies(request -> {
                assertThat(request.method()).isEqualTo("POST");
                assertThat(request.authorization()).isEqualTo("Bearer " + TOKEN);
                assertThat(request.contentType()).isEqualTo("application/json");
                assertThat(request.body()).contains("\"name\":\"shop\"").contains("topic-in");
            });
        }
    }

    @Test
    void descriptions_that_the_store_rejects_are_not_sent() throws Exception {
        try (var catalog = new FakeCatalog()) {
            var store = new ScriptedService();
            store.set = topology -> topology.groupId().equals("rejected")
                    ? CompletableFuture.failedFuture(new InvalidRequestException("no"))
                    : CompletableFuture.completedFuture(null);
            var backend = new TopologyDescriptionService(share, System::nanoTime);
            backend.use(store, Optional.of(exporter(catalog.url(), 10)));

            CompletableFuture<PushOutcome> response =
                    backend.setTopology(TestClient.ALICE, version("rejected"), Descriptions.withProcessor("p"), false);
            Outcomes.notStored(response);
            Outcomes.stored(
                    backend.setTopology(TestClient.ALICE, version("accepted"), Descriptions.withProcessor("p"), true));

            awaitRequests(catalog, 1);
            assertThat(catalog.received())
                    .singleElement()
                    .satisfies(request -> assertThat(request.body()).contains("\"name\":\"accepted\""));
        }
    }

    @Test
    void events_are_retried_after_a_temporary_error() throws Exception {
        try (var catalog = new FakeCatalog().returning(500, 503, 429)) {
            LineageExporter exporter = exporter(catalog.url(), 10);

            push(exporter, "shop");

            awaitRequests(catalog, 4);
            assertThat(retries.warnings()).singleElement().asString().contains("returned HTTP status 500");
        }
    }

    @Test
    void rejected_events_are_not_retried_and_the_token_is_not_logged() throws Exception {
        try (var catalog = new FakeCatalog().returning(401, 302)) {
            LineageExporter exporter = exporter(catalog.url(), 10);

            push(exporter, "one");
            push(exporter, "two");
            push(exporter, "three");

            awaitRequests(catalog, 3);
            assertThat(log.warnings()).anyMatch(line -> line.contains("401") && line.contains("openlineage.token"));
            assertThat(log.warnings()).noneMatch(line -> line.contains(TOKEN));
        }
    }

    @Test
    void a_slow_catalog_does_not_delay_clients() throws Exception {
        try (var catalog = new FakeCatalog().hanging()) {
            LineageExporter exporter = exporter(catalog.url(), 10, Duration.ofMillis(300));

            for (int i = 0; i < 100; i++) {
                push(exporter, "g" + i);
            }

            await().untilAsserted(() -> assertThat(catalog.received())
                    .as("requests after a timeout")
                    .hasSizeGreaterThan(1));
            assertThat(exporter.dropped()).isGreaterThanOrEqualTo(89);
            assertThat(log.warnings())
                    .filteredOn(line -> line.contains("dropped"))
                    .hasSize(1);
        }
    }

    @Test
    void events_queued_for_a_slow_catalog_use_limited_memory() throws Exception {
        try (var receiver = new FakeCatalog().hanging()) {
            LineageExporter exporter = exporter(receiver.url(), 1_000_000);
            for (int i = 0; i < 1_000; i++) {
                push(exporter, "g" + i);
            }
            assertThat(exporter.dropped()).isPositive();
            assertThat(share.used()).isBetween(share.capacity() / 8, share.capacity() / 4);
            exporter.close();
            assertThat(share.used()).isZero();
        }
    }

    @Test
    void an_unavailable_catalog_receives_the_latest_descriptions_later() throws Exception {
        URI url;
        try (var catalog = new FakeCatalog()) {
            url = catalog.url();
        }
        LineageExporter exporter = exporter(url, 2);
        push(exporter, "one");
        push(exporter, "two");
        push(exporter, "two");
        await().untilAsserted(() ->
                assertThat(retries.warnings()).anyMatch(line -> line.contains("cannot send lineage events")));

        try (var catalog = new FakeCatalog(url.getPort())) {
            awaitRequests(catalog, 2);
            assertThat(exporter.dropped()).isZero();
        }
    }

    @Test
    void closing_sends_queued_events_but_does_not_wait_for_a_catalog_that_does_not_respond() throws Exception {
        try (var catalog = new FakeCatalog();
                var hanging = new FakeCatalog().hanging()) {
            LineageExporter available = exporter(catalog.url(), 10);
            LineageExporter blocked = exporter(hanging.url(), 10);
            // Loading the classes for the first request can take longer than closing may.
            push(available, "first");
            awaitRequests(catalog, 1);
            for (String group : List.of("a", "b", "c")) {
                push(available, group);
                push(blocked, group);
            }

            long start = System.nanoTime();
            available.close();
            blocked.close();

            assertThat(catalog.received()).hasSize(4);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
            assertThat(retries.warnings()).anyMatch(line -> line.contains("before all lineage events"));
        }
    }

    @Test
    void an_event_that_the_catalog_always_fails_on_is_given_up() throws Exception {
        try (var catalog = new FakeCatalog()
                .returning(IntStream.generate(() -> 500).limit(20).toArray())) {
            LineageExporter exporter = exporter(catalog.url(), 10);
            push(exporter, "one");
            await().untilAsserted(() -> assertThat(log.warnings()).anyMatch(line -> line.contains("event.type")));

            push(exporter, "two");

            awaitRequests(catalog, 21);
            assertThat(catalog.received().get(20).body()).contains("\"name\":\"two\"");
        }
    }

    /** DataHub reads each event as this class of the OpenLineage client, and takes the platform from the engine. */
    @Test
    void DataHub_gets_a_run_with_an_engine() throws Exception {
        try (var catalog = new FakeCatalog()) {
            LineageExporter exporter = exporter(catalog.url().resolve("/openapi/openlineage/api/v1/lineage"), 10);
            push(exporter, "shop");
            awaitRequests(catalog, 1);
            push(exporter, "shop");
            awaitRequests(catalog, 2);

            OpenLineage.RunEvent event = run(catalog.received().get(0).body());
            assertThat(event.getEventType()).isEqualTo(OpenLineage.RunEvent.EventType.START);
            assertThat(event.getRun().getFacets().getProcessing_engine().getName())
                    .isEqualTo("kafka-streams");
            assertThat(event.getJob().getName()).isEqualTo("shop");
            assertThat(event.getInputs())
                    .extracting(OpenLineage.InputDataset::getName)
                    .containsExactly("topic-in");
            assertThat(run(catalog.received().get(1).body()).getRun().getRunId())
                    .isEqualTo(event.getRun().getRunId());
        }
    }

    private static OpenLineage.RunEvent run(String body) throws IOException {
        return JobEventWriterTest.MAPPER.readValue(body, OpenLineage.RunEvent.class);
    }
}
