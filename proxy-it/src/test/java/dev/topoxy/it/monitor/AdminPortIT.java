package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admin port of a proxy with running applications. */
class AdminPortIT {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final int MAX_BYTES = 2_000;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final HttpClient http = HttpClient.newHttpClient();
    private final String admin = "127.0.0.1:" + FreePorts.consecutive(1);
    private ProxyProcess proxy;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            admin: {listen: "%s"}
            clusters:
              - bootstrap.servers: %s
                listen: %s
                topology.description:
                  group.streams.topology.description.class: kafka
                  group.streams.topology.description.max.bytes: %d
                  plugin.config: {topic: admin-port-%s}
            """.formatted(
                        admin, cluster.bootstrap(), listen, MAX_BYTES, directory.getFileName()));
        proxy = ProxyProcess.start(
                List.of("--config", config.toString()),
                Map.of("TOPOXY_LOG_FORMAT", "json"),
                listen,
                directory.resolve("proxy.log"));
        Awaitility.await().ignoreExceptions().until(() -> get("clusters").statusCode() == 200);
    }

    @AfterEach
    void stop() {
        proxy.close();
    }

    @Test
    void versions_of_an_application_can_be_listed_described_compared_and_searched() throws Exception {
        assertThat(json("clusters/main/groups").path("total").asInt()).isZero();
        assertThat(get("clusters/main/groups/bookshop").body()).contains("There is no such group.");

        StreamsApp.Setup bookshop = setup("bookshop");
        StreamsApp.Setup audit = setup("audit");
        // Brokers reject a different set of topics as long as the group exists.
        try (StreamsApp before = StreamsApp.start(bookshop.withTopology(topics -> Topologies.wide(topics, 1, 1)))) {
            awaitState("bookshop", "stored");
            assertThat(before.failure()).isEmpty();
        }
        try (StreamsApp now = StreamsApp.start(bookshop.withTopology(topics -> Topologies.wide(topics, 1, 2)));
                StreamsApp other = StreamsApp.start(audit)) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(json("clusters/main/groups/bookshop/history")
                                    .path("versions"))
                            .hasSize(2));
            awaitState("audit", "stored");
            assertThat(now.failure()).isEmpty();
            assertThat(other.failure()).isEmpty();

            String printed = new KafkaTools(KafkaArtifacts.V4_4)
                    .describeTopology(proxy.bootstrap(), "bookshop")
                    .outOrThrow();
            assertThat(printed.strip())
                    .isEqualTo(get("clusters/main/groups/bookshop/topology.txt")
                            .body()
                            .strip());
            assertThat(get("clusters/main/groups/bookshop/diff.txt").body()).contains("copy-0-step-1");
            assertThat(get("clusters/main/diff.txt?fromGroup=audit&toGroup=bookshop")
                            .body())
                    .contains("totals-sink");
            assertThat(names(json("clusters/main/groups?search=bookshop-order-totals")
                            .path("groups")
                            .findValues("group")))
                    .containsExactly("bookshop");
            JsonNode topic = json("clusters/main/topics/bookshop-orders-0");
            assertThat(names(topic.path("readers"))).containsExactly("bookshop");
            assertThat(names(topic.path("writers"))).isEmpty();
            assertThat(get("clusters/main/lineage/drawing").body())
                    .contains("\"a:bookshop\"", "\"a:audit\"", "\"t:bookshop-order-totals\"");
            assertUnchangedIsNotSentAgain("clusters/main/groups/bookshop/drawing");
            // The lag of the store grows while a measurement is overdue.
            Awaitility.await().untilAsserted(this::assertAllMetricsExist);
        }
    }

    @Test
    void the_reason_is_displayed_if_a_description_was_too_large() throws Exception {
        StreamsApp.Setup setup = setup("vast").withTopology(topics -> Topologies.wide(topics, 3, 40));
        try (StreamsApp app = StreamsApp.start(setup)) {
            JsonNode group = awaitState("vast", "refused");
            assertThat(group.path("reason").asText())
                    .matches(".* of \\d{4,} bytes is larger than the " + MAX_BYTES + " bytes that"
                            + " group\\.streams\\.topology\\.description\\.max\\.bytes allows\\.");
            assertThat(app.failure()).isEmpty();
        }
    }

    @Test
    void connection_summaries_are_logged_after_changing_the_log_level() throws Exception {
        String logger = "loggers/dev.topoxy.core.session.Session";
        assertThat(put(logger, "{\"level\":\"DEBUG\"}").statusCode()).isEqualTo(200);
        StreamsApp.produce(setup("summarised"), 3);
        Awaitility.await()
                .untilAsserted(() -> assertThat(log()).anySatisfy(line -> {
                    assertThat(line.path("message").asText()).contains("ended after", " requests, ");
                    assertThat(line.path("connection").asText()).isNotEmpty();
                    assertThat(line.path("broker").asText())
                            .isEqualTo("127.0.0.1:" + cluster.broker().port("CLIENT"));
                    assertThat(line.path("requests").asInt()).isPositive();
                    assertThat(line.path("bytes_from_client").asLong()).isPositive();
                    assertThat(line.path("bytes_from_broker").asLong()).isPositive();
                    assertThat(line.path("reason").asText()).isEqualTo("client_closed");
                }));
        assertThat(put(logger, "{\"level\":null}").statusCode()).isEqualTo(200);
    }

    private StreamsApp.Setup setup(String application) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), application);
        List<String> topics = new ArrayList<>(setup.topics().all());
        for (int i = 0; i < 3; i++) {
            topics.add(setup.topics().orders() + "-" + i);
        }
        cluster.createTopics(1, topics.toArray(String[]::new));
        return setup;
    }

    private JsonNode awaitState(String group, String state) {
        return Awaitility.await()
                .until(
                        () -> MAPPER.readTree(
                                get("clusters/main/groups/" + group).body()),
                        found -> found.path("state").asText().equals(state));
    }

    private void assertUnchangedIsNotSentAgain(String path) throws Exception {
        String tag = get(path).headers().firstValue("ETag").orElseThrow();
        HttpRequest again = request(path).header("If-None-Match", tag).build();
        HttpResponse<String> response = http.send(again, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(304);
        assertThat(response.body()).isEmpty();
    }

    /**
     * Checks that all metrics exist, except for events that need not occur: TLS, rejected connections, messages to a
     * webhook, and reports that a member sends while it leaves.
     */
    private void assertAllMetricsExist() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + admin + "/metrics"))
                .build();
        String metrics =
                http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        List<String> missing = Arrays.stream(Metric.values())
                .map(Metric::exposedName)
                .filter(name -> !metrics.contains("\n" + name))
                .toList();
        assertThat(missing)
                .isSubsetOf(
                        "topoxy_tls_certificate_expiry_seconds",
                        "topoxy_tls_reload_failures_total",
                        "topoxy_credentials_renewal_failures_total",
                        "topoxy_connections_refused_total",
                        "topoxy_webhook_messages_total",
                        "topoxy_sidecar_unused",
                        "topoxy_telemetry_dropped_total");
        assertThat(metrics).containsPattern("topoxy_store_lag_seconds\\{cluster=\"main\"} [0-9]\\.0\n");
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + admin + "/api/v1/" + path));
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return http.send(
                request(path).PUT(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode json(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    private static List<String> names(Iterable<JsonNode> nodes) {
        return StreamSupport.stream(nodes.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    /** Returns the log and checks that each line is JSON. */
    private List<JsonNode> log() throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(directory.resolve("proxy.log"))) {
            try {
                lines.add(MAPPER.readTree(line));
            } catch (JsonProcessingException e) {
                throw new AssertionError("The line is not JSON: " + line, e);
            }
        }
        return lines;
    }
}
