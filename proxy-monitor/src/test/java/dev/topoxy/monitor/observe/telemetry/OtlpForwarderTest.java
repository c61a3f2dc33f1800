package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.filters.testkit.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The collector decodes requests with the classes that OpenTelemetry generates from its protocol. */
@Timeout(60)
@Tag("long")
class OtlpForwarderTest {

    private static final Map<String, String> ATTRIBUTES = Map.of("service.name", "orders");
    private static final String MALFORMED = "malformed";
    private static final Backoff SHORT_BACKOFF = Backoff.of(10, 50, 0.2);

    private final HeapShare share = HeapShare.ofBytes(1_000_000);
    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private final List<ResourceMetrics> received = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final Outcomes outcomes = new Outcomes();
    private volatile byte[] responseBody = {};
    private HttpServer collector;
    private OtlpForwarder forwarder;

    private static final class Outcomes implements TelemetryListener {
        private final AtomicInteger forwarded = new AtomicInteger();
        private final AtomicInteger failed = new AtomicInteger();
        private final AtomicLong rejected = new AtomicLong();

        @Override
        public void pointsRejected(long points) {
            rejected.addAndGet(points);
        }

        @Override
        public void forwarded(int pushes) {
            forwarded.addAndGet(pushes);
        }

        @Override
        public void forwardingFailed(int pushes) {
            failed.addAndGet(pushes);
        }
    }

    @BeforeEach
    void start() throws IOException {
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/metrics", this::receive);
        collector.start();
        forwarder = forwarder(SHORT_BACKOFF);
    }

    private OtlpForwarder forwarder(Backoff backoff) {
        URI url = URI.create("http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/metrics");
        return new OtlpForwarder(
                "main",
                HttpEndpoint.of(url, Map.of("Authorization", "Bearer t0ken"), Duration.ofSeconds(10)),
                backoff,
                share,
                outcomes);
    }

    @AfterEach
    void stop() {
        forwarder.close();
        collector.stop(0);
    }

    private void receive(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        ExportMetricsServiceRequest request;
        try (GZIPInputStream body = new GZIPInputStream(exchange.getRequestBody())) {
            request = ExportMetricsServiceRequest.parseFrom(body);
        }
        assertThat(exchange.getRequestHeaders().getFirst("Authorization")).isEqualTo("Bearer t0ken");
        Integer status = request.toString().contains(MALFORMED) ? Integer.valueOf(400) : statuses.poll();
        if (status == null) {
            received.addAll(request.getResourceMetricsList());
        } else if (status == 429) {
            exchange.getResponseHeaders().add("Retry-After", "0");
        }
        exchange.sendResponseHeaders(status == null ? 200 : status, 0);
        exchange.getResponseBody().write(responseBody);
        exchange.close();
    }

    private static Otlp metrics(int count) {
        Otlp metrics = Otlp.ofMember("orders", "member");
        for (int i = 0; i < count; i++) {
            metrics.gauge("lag", i, Map.of("topic", "t" + i));
        }
        return metrics;
    }

    @Test
    void a_collector_gets_all_metrics_with_the_attributes_of_the_client() throws Exception {
        Otlp sent = metrics(500);
        forwarder.submit(sent.payload(), ATTRIBUTES);
        forwarder.submit(metrics(1).payload(), ATTRIBUTES);

        await().until(() -> outcomes.forwarded.get() == 2);
        assertThat(received)
                .hasSize(501)
                .allSatisfy(each -> assertThat(each.getResource().getAttributesList())
                        .extracting(attribute ->
                                attribute.getKey() + "=" + attribute.getValue().getStringValue())
                        .contains("group_id=orders", "group_member_id=member", "service.name=orders"));
        assertThat(received.subList(0, 500))
                .extracting(ResourceMetrics::getScopeMetricsList)
                .isEqualTo(MetricsData.parseFrom(sent.bytes()).getResourceMetricsList().stream()
                        .map(ResourceMetrics::getScopeMetricsList)
                        .toList());
        await().until(() -> share.used() == 0);
    }

    @Test
    void a_client_cannot_choose_the_attributes_that_identify_it() {
        forwarder.submit(metrics(1).payload(), Map.of("group_id", "verified", "group_member_id", ""));

        await().until(() -> outcomes.forwarded.get() == 1);
        assertThat(received.get(0).getResource().getAttributesList())
                .extracting(attribute ->
                        attribute.getKey() + "=" + attribute.getValue().getStringValue())
                .containsExactly("client_rack=", "group_id=verified");
    }

    @Test
    void a_client_cannot_add_attributes_with_a_second_resource() {
        forwarder.submit(new TelemetryPayload(new byte[] {0x0a, 4, 0x0a, 0, 0x0a, 0}, false), ATTRIBUTES);

        await().until(() -> outcomes.failed.get() == 1);
        assertThat(requests).hasValue(0);
    }

    @Test
    void metrics_are_sent_again_after_errors_that_allow_it() {
        statuses.addAll(List.of(503, 429, 502));
        forwarder.submit(metrics(1).payload(), ATTRIBUTES);

        await().until(() -> outcomes.forwarded.get() == 1);
        assertThat(requests).hasValue(4);
        assertThat(received).hasSize(1);
    }

    /** The collector responds with {@code Retry-After: 0}. */
    @Test
    void an_overloaded_collector_gets_no_more_requests_than_the_backoff_allows() {
        statuses.addAll(List.of(429, 429));
        long start = System.nanoTime();
        try (OtlpForwarder patient = forwarder(Backoff.of(200, 200, 0))) {
            patient.submit(metrics(1).payload(), ATTRIBUTES);
            await().until(() -> outcomes.forwarded.get() == 1);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(300));
    }

    @Test
    void metrics_are_not_sent_again_after_other_errors() {
        statuses.add(400);
        forwarder.submit(metrics(1).payload(), ATTRIBUTES);
        await().until(() -> outcomes.failed.get() == 1);

        forwarder.submit(metrics(2).payload(), ATTRIBUTES);
        await().until(() -> outcomes.forwarded.get() == 1);
        assertThat(requests).hasValue(2);
    }

    @Test
    void the_log_only_asks_for_a_change_of_settings_if_the_collector_rejects_the_metrics_because_of_them() {
        statuses.addAll(List.of(503, 400, 401));
        try (LogLines log = new LogLines(OtlpForwarder.class);
                LogLines retries = new LogLines(HttpWorker.class)) {
            forwarder.submit(metrics(1).payload(), ATTRIBUTES);
            await().until(() -> outcomes.failed.get() == 1);
            forwarder.submit(metrics(1).payload(), ATTRIBUTES);
            await().until(() -> outcomes.failed.get() == 2);

            assertThat(retries.warnings())
                    .singleElement()
                    .asString()
                    .endsWith("returned HTTP status 503 for client metrics. Retrying.");
            assertThat(log.warnings())
                    .satisfiesExactly(
                            malformed -> assertThat(malformed)
                                    .endsWith("Dropped them. The log of the collector may contain the reason."),
                            rejected -> assertThat(rejected)
                                    .endsWith("Dropped them. Check the URL and the credentials in telemetry.otlp."));
        }
    }

    /** After a change of the settings, clients still use the old connections for a while. */
    @Test
    void a_closed_forwarder_does_not_report_a_slow_collector() {
        forwarder.close();
        try (LogLines log = new LogLines(OtlpForwarder.class)) {
            forwarder.submit(metrics(1).payload(), ATTRIBUTES);
            assertThat(log.warnings()).isEmpty();
        }
        assertThat(outcomes.failed).hasValue(1);
    }

    @Test
    void malformed_metrics_do_not_affect_others() {
        forwarder.submit(new TelemetryPayload(new byte[] {1, 2, 3}, false), ATTRIBUTES);
        forwarder.submit(metrics(3).payload(), ATTRIBUTES);

        await().until(() -> outcomes.forwarded.get() == 1);
        assertThat(outcomes.failed).hasValue(1);
        assertThat(received).hasSize(3);
    }

    /** The first response delays the others, so that they share a request. */
    @Test
    void metrics_that_only_the_collector_recognizes_as_malformed_do_not_affect_others() {
        statuses.add(503);
        forwarder.submit(metrics(1).payload(), ATTRIBUTES);
        forwarder.submit(metrics(1).gauge(MALFORMED, 1, Map.of()).payload(), ATTRIBUTES);
        forwarder.submit(metrics(1).payload(), ATTRIBUTES);

        await().until(() -> outcomes.forwarded.get() == 2);
        await().until(() -> outcomes.failed.get() == 1);
        assertThat(received).hasSize(2);
    }

    @Test
    void attributes_are_not_added_to_a_million_empty_resources() {
        byte[] bomb = new byte[1_000_000];
        for (int i = 0; i < bomb.length; i += 4) {
            bomb[i] = 0x0a;
            bomb[i + 1] = 2;
            bomb[i + 2] = 0x0a;
        }
        forwarder.submit(new TelemetryPayload(bomb, false), Map.of("service.name", "x".repeat(500)));

        await().until(() -> outcomes.failed.get() == 1);
        assertThat(requests).hasValue(0);
    }

    @Test
    void metrics_are_dropped_when_an_unavailable_collector_has_filled_the_queue() {
        collector.stop(0);
        TelemetryPayload large = metrics(300).payload();
        // Until the worker retries its first request, it may move the whole queue into that request.
        try (LogLines retries = new LogLines(HttpWorker.class)) {
            forwarder.submit(large, ATTRIBUTES);
            await().until(() -> !retries.warnings().isEmpty());
        }
        while (outcomes.failed.get() == 0) {
            forwarder.submit(large, ATTRIBUTES);
        }
        assertThat(share.used()).isPositive().isLessThanOrEqualTo(share.capacity() / 8);

        forwarder.close();
        await().until(() -> share.used() == 0);
    }

    @Test
    void points_that_a_collector_rejects_with_status_200_are_counted_and_not_sent_again() {
        responseBody = ExportMetricsServiceResponse.newBuilder()
                .setPartialSuccess(ExportMetricsPartialSuccess.newBuilder()
                        .setRejectedDataPoints(3)
                        .setErrorMessage("too many\nseries"))
                .build()
                .toByteArray();
        try (LogLines log = new LogLines(OtlpForwarder.class)) {
            forwarder.submit(metrics(5).payload(), ATTRIBUTES);

            await().until(() -> outcomes.forwarded.get() == 1);
            assertThat(outcomes.rejected).hasValue(3);
            assertThat(requests).hasValue(1);
            assertThat(log.warnings())
                    .singleElement()
                    .asString()
                    .contains("3 data points", "too many")
                    .doesNotContain("\n");
        }
    }

    @Test
    void a_response_that_is_large_or_no_protobuf_counts_as_a_success() {
        responseBody = "<html>".repeat(100_000).getBytes(StandardCharsets.UTF_8);

        forwarder.submit(metrics(1).payload(), ATTRIBUTES);

        await().until(() -> outcomes.forwarded.get() == 1);
        assertThat(outcomes.rejected).hasValue(0);
    }
}
