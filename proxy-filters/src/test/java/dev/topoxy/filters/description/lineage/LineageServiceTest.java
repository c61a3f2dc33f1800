package dev.topoxy.filters.description.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.TopologyVersion;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LineageServiceTest {

    private static final String TOKEN = "s3cret-token";
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);
    private static final Backoff SHORT_BACKOFF = Backoff.of(20, 80, 0.2);

    private final LogLines log = new LogLines(LineageSender.class);
    private final HeapShare share = new HeapShare(HeapOwner.STORE, 100_000);
    private final List<LineageService> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(LineageService::close);
        log.close();
    }

    private LineageService service(URI url, int queue) throws Exception {
        return service(url, queue, LONG_TIMEOUT);
    }

    private LineageService service(URI url, int queue, Duration timeout) throws Exception {
        return service(url, queue, timeout, TestServices.open(TopologyDescriptionSettings.memory()));
    }

    private LineageService service(URI url, int queue, Duration timeout, TopologyDescriptionService store) {
        var settings = new OpenLineageSettings(url, Optional.of(TOKEN), "n", "d", timeout, queue);
        var service = new LineageService(store, new LineageSender("c", settings, SHORT_BACKOFF, share));
        opened.add(service);
        return service;
    }

    private static void push(TopologyDescriptionService service, String group) {
        service.setTopology(TestClient.ALICE, version(group), Descriptions.withProcessor("p"))
                .join();
    }

    private static TopologyVersion version(String group) {
        return new TopologyVersion(group, 0, new Uuid(1, 1));
    }

    private static void awaitSent(LineageService service, long events) {
        await().untilAsserted(() -> assertThat(service.sent()).isEqualTo(events));
    }

    @Test
    void refreshes_and_history_are_delegated_to_the_store() throws Exception {
        try (var catalog = new FakeCatalog()) {
            LineageService service = service(catalog.url(), 10);
            push(service, "g");
            assertThat(service.canRefresh()).isTrue();
            service.refreshTopology(TestClient.ALICE, version("g"), Descriptions.withProcessor("q"))
                    .join();
            assertThat(service.history())
                    .isPresent()
                    .get()
                    .satisfies(history -> assertThat(history.groups()).contains("g"));
            awaitSent(service, 2);
        }
    }

    @Test
    void stored_descriptions_are_sent_with_the_token() throws Exception {
        try (var catalog = new FakeCatalog()) {
            LineageService service = service(catalog.url(), 10);

            push(service, "shop");

            awaitSent(service, 1);
            assertThat(catalog.received()).singleElement().satisfies(request -> {
                assertThat(request.method()).isEqualTo("POST");
                assertThat(request.authorization()).isEqualTo("Bearer " + TOKEN);
                assertThat(request.contentType()).isEqualTo("application/json");
                assertThat(request.body()).contains("\"name\":\"shop\"").contains("topic-in");
            });
            assertThat(service.getTopology(TestClient.ALICE, version("shop")).join())
                    .contains(Descriptions.withProcessor("p"));
        }
    }

    @Test
    void descriptions_that_the_store_rejects_are_not_sent() throws Exception {
        try (var catalog = new FakeCatalog()) {
            var store = new ScriptedService();
            store.set = topology -> topology.groupId().equals("rejected")
                    ? CompletableFuture.failedFuture(new InvalidRequestException("no"))
                    : CompletableFuture.completedFuture(null);
            LineageService service = service(catalog.url(), 10, LONG_TIMEOUT, store);

            CompletableFuture<Void> response =
                    service.setTopology(TestClient.ALICE, version("rejected"), Descriptions.withProcessor("p"));
            assertThat(response).isCompletedExceptionally();
            push(service, "accepted");

            awaitSent(service, 1);
            assertThat(catalog.received())
                    .singleElement()
                    .satisfies(request -> assertThat(request.body()).contains("\"name\":\"accepted\""));
        }
    }

    @Test
    void events_are_retried_after_a_temporary_error() throws Exception {
        try (var catalog = new FakeCatalog().returning(500, 503, 429)) {
            LineageService service = service(catalog.url(), 10);

            push(service, "shop");

            awaitSent(service, 1);
            assertThat(catalog.received()).hasSize(4);
            assertThat(log.warnings()).singleElement().asString().contains("returned HTTP status 500");
        }
    }

    @Test
    void rejected_events_are_not_retried_and_the_token_is_not_logged() throws Exception {
        try (var catalog = new FakeCatalog().returning(401, 302)) {
            LineageService service = service(catalog.url(), 10);

            push(service, "one");
            push(service, "two");
            push(service, "three");

            awaitSent(service, 1);
            assertThat(service.rejected()).isEqualTo(2);
            assertThat(catalog.received()).hasSize(3);
            assertThat(log.warnings()).anyMatch(line -> line.contains("401") && line.contains("openlineage.token"));
            assertThat(log.warnings()).noneMatch(line -> line.contains(TOKEN));
        }
    }

    @Test
    void a_slow_catalog_does_not_delay_clients() throws Exception {
        try (var catalog = new FakeCatalog().hanging()) {
            LineageService service = service(catalog.url(), 10, Duration.ofMillis(300));

            for (int i = 0; i < 100; i++) {
                push(service, "g" + i);
            }

            await().untilAsserted(() -> assertThat(catalog.received())
                    .as("requests after a timeout")
                    .hasSizeGreaterThan(1));
            assertThat(service.sent()).isZero();
            assertThat(service.dropped()).isGreaterThanOrEqualTo(89);
            assertThat(log.warnings())
                    .filteredOn(line -> line.contains("dropped"))
                    .hasSize(1);
        }
    }

    @Test
    void events_queued_for_a_slow_catalog_use_limited_memory() throws Exception {
        try (var receiver = new FakeCatalog().hanging()) {
            LineageService service = service(receiver.url(), 1_000_000);
            for (int i = 0; i < 1_000; i++) {
                push(service, "g" + i);
            }
            assertThat(service.dropped()).isPositive();
            assertThat(share.used()).isBetween(share.capacity() / 2, share.capacity());
            service.close();
            assertThat(share.used()).isZero();
        }
    }

    @Test
    void an_unavailable_catalog_receives_the_latest_descriptions_later() throws Exception {
        URI url;
        try (var catalog = new FakeCatalog()) {
            url = catalog.url();
        }
        LineageService service = service(url, 2);
        push(service, "one");
        push(service, "two");
        push(service, "two");
        await().untilAsserted(() -> assertThat(log.warnings()).anyMatch(line -> line.contains("cannot connect to")));

        try (var catalog = new FakeCatalog(url.getPort())) {
            awaitSent(service, 2);
            assertThat(catalog.received()).hasSize(2);
            assertThat(service.dropped()).isZero();
        }
    }

    @Test
    void closing_sends_queued_events_but_does_not_wait_for_a_catalog_that_does_not_respond() throws Exception {
        try (var catalog = new FakeCatalog();
                var hanging = new FakeCatalog().hanging()) {
            LineageService available = service(catalog.url(), 10);
            LineageService blocked = service(hanging.url(), 10);
            // Loading the classes for the first request can take longer than closing may.
            push(available, "first");
            awaitSent(available, 1);
            for (String group : List.of("a", "b", "c")) {
                push(available, group);
                push(blocked, group);
            }

            long start = System.nanoTime();
            available.close();
            blocked.close();

            assertThat(available.sent()).isEqualTo(4);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
            assertThat(log.warnings()).anyMatch(line -> line.contains("before the lineage events of"));
        }
    }

    @Test
    void settings_do_not_print_the_token() {
        var settings = new OpenLineageSettings(
                URI.create("http://host/"), Optional.of(TOKEN), "n", "d", Duration.ofSeconds(1), 1);

        assertThat(settings.toString()).contains("http://host/").doesNotContain(TOKEN);
    }
}
