package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Publish;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Heartbeats;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishes descriptions through the API and the command line, for a client that cannot push them. */
class PublishApiTest extends AbstractApiTest {

    private static final String RUNNING = text("in", "step");
    private static final String OLD = groupPath("old");

    @TempDir
    Path directory;

    private static String text(String input, String step) {
        return """
            Topologies:
               Sub-topology: 0
                Source: source (topics: [%1$s])
                  --> %2$s
                Processor: %2$s (stores: [])
                  --> sink
                  <-- source
                Sink: sink (topic: out)
                  <-- %2$s
            """.formatted(input, step);
    }

    /** The timeline only has the versions of the last day, so the model needs the clock of the store. */
    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics metrics) {
        return new StubbedModel(registry, Clocks.wall(InstantSource.system()))
                .streams(streams)
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .deployments(name -> deployment, name -> allowedChanges)
                .start();
    }

    @BeforeEach
    void run() {
        allow(Publish.ANYONE);
        runs("old", "in");
    }

    private void runs(String group, String input) {
        joinWithoutDescription(group, input);
        Heartbeats.observe(
                registry,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId("member")
                        .setMemberEpoch(1),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(60_000),
                TestClient.ALICE);
        model.updateVersions();
    }

    private void allow(Publish publishers) {
        var access = new AdminAccess(List.of(), Optional.empty(), publishers, Optional.empty());
        server.orElseThrow()
                .configure(new AdminConfig(
                        Optional.of(listen), Optional.empty(), access, AdminConfig.Open.HEALTH, List.of()));
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return post(path, body.getBytes(StandardCharsets.UTF_8));
    }

    private HttpResponse<String> post(String path, byte[] body) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + path))
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode publish(String group, String text) throws Exception {
        HttpResponse<String> response = post(group + "/topology", text);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    private String command(String name, Map<String, String> environment, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--admin", "http://" + listen, "--group", "old"));
        arguments.addAll(List.of(options));
        return Command.named(name).orElseThrow().run(arguments, environment);
    }

    @Test
    void a_stored_output_keeps_its_writer_if_the_published_description_has_a_dynamic_sink() throws Exception {
        var seen = new PartialTopology(
                List.of(PartialTopology.Subtopology.reading("0", List.of("payments"), List.of())),
                List.of(),
                true,
                List.of("routed"),
                List.of(),
                true);
        var version = DescriptionVersion.observed(
                seen, Optional.empty(), "member", Instant.now().minusSeconds(60));
        store.replaceObserved("stopped", ObservedHistory.NONE, ObservedHistory.NONE.withNext(version));
        String dynamic = text("payments", "step").replace("topic: out", "extractor class: Router");

        post(groupPath("stopped") + "/topology?running=true", dynamic);

        assertThat(json(groupPath("stopped")).get("state").textValue()).isEqualTo("stored");
        assertThat(texts(json("/api/v1/clusters/main/topics/routed").get("writers")))
                .containsExactly("stopped");
    }

    @Test
    void a_matching_description_completes_the_drawing_the_lineage_and_the_history() throws Exception {
        assertThat(get(OLD + "/topology").body()).contains("publish-topology");

        assertThat(publish(OLD, RUNNING).get("running").booleanValue()).isTrue();

        assertThat(json(OLD).get("state").textValue()).isEqualTo("stored");
        assertThat(json(OLD + "/drawing").has("partial")).isFalse();
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: step");
        assertThat(texts(json("/api/v1/clusters/main/topics/out").get("writers")))
                .containsExactly("old");
        assertThat(json(OLD + "/history").get("versions").findValuesAsText("origin"))
                .containsExactly("published");
        assertThat(json("/api/v1/clusters/main/applications/old")
                        .at("/version/number")
                        .intValue())
                .isEqualTo(1);
    }

    @Test
    void a_version_that_does_not_run_yet_is_kept_but_not_shown() throws Exception {
        publish(OLD, RUNNING);

        JsonNode next = publish(OLD, text("other", "next"));

        assertThat(next.get("running").booleanValue()).isFalse();
        assertThat(next.get("text").textValue()).contains("does not read 'other' in subtopology 0");
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: step");
        String digest = json(OLD + "/history").at("/published/0/digest").textValue();
        assertThat(get(OLD + "/diff.txt?to=" + digest).body()).contains("in will no longer be processed");

        streams.learn(new TopologyVersion("old", 1, new Uuid(8, 8)));
        runs("old", "other");
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: next");
    }

    @Test
    void the_drawing_says_if_no_published_description_matches() throws Exception {
        publish(OLD, RUNNING);
        runs("old", "other");

        JsonNode drawing = json(OLD + "/drawing");

        assertThat(drawing.get("partial").booleanValue()).isTrue();
        assertThat(drawing.get("reason").textValue()).contains("no published topology matches what runs", "'in'");
        assertThat(json(OLD + "/diff").get("partial").booleanValue()).isTrue();
        assertThat(json(OLD + "/drawing/diff").get("shapes").findValuesAsText("change"))
                .containsExactlyInAnyOrder("added", "removed");
        assertThat(get(OLD + "/topology?version=2").statusCode()).isEqualTo(404);
    }

    @Test
    void the_description_that_clients_push_is_not_replaced() throws Exception {
        push("new", new Uuid(1, 1), Described.small("in", "pushed", "store", "out"));

        assertThat(post(groupPath("new") + "/topology?running=true", RUNNING).body())
                .contains("send their own");

        assertThat(get(groupPath("new") + "/topology.txt").body()).contains("Processor: pushed");
    }

    @Test
    void a_publisher_can_replace_the_running_version_of_an_unseen_group_by_one_with_other_topics() throws Exception {
        String group = groupPath("unseen");
        post(group + "/topology?running=true", RUNNING);
        await().pollDelay(Duration.ofMillis(2))
                .until(() -> json(group).get("state").textValue().equals("stored"));

        post(group + "/topology?running=true", text("other", "next"));

        assertThat(get(group + "/topology.txt").body()).contains("Processor: next");
        assertThat(json(group + "/history").get("versions")).hasSize(2);
    }

    @Test
    void the_check_does_not_promise_a_review_to_clients_that_send_no_description() throws Exception {
        allowedChanges = TopologyChanges.ALLOW_SAFE;
        publish(OLD, RUNNING);
        Path file = Files.writeString(directory.resolve("next.txt"), text("in", "next"));

        assertThat(command("check-topology", Map.of(), "--topology", file.toString()))
                .contains("Not compared: anything but topics")
                .doesNotContain("the proxy would");
    }

    @Test
    void a_description_can_be_published_before_the_first_start() throws Exception {
        String group = groupPath("later");
        assertThat(publish(group, RUNNING).get("running").booleanValue()).isFalse();
        for (String path : List.of("/drawing", "/topology", "/diff")) {
            assertThat(get(group + path).statusCode()).as(path).isEqualTo(404);
        }
        assertThat(json(group + "/history").get("versions")).isEmpty();

        runs("later", "in");

        assertThat(json(group).get("state").textValue()).isEqualTo("stored");
    }

    @Test
    void the_history_of_a_deleted_group_is_not_written_again() throws Exception {
        Heartbeats.leave(registry, "old", "member");
        store.remove("old").get();

        model.updateVersions();

        assertThat(get(OLD + "/history").statusCode()).isEqualTo(404);
    }

    @Test
    void what_is_not_allowed_too_large_or_no_topology_is_not_stored() throws Exception {
        HttpResponse<String> large = post(OLD + "/topology", text("in", "x".repeat(MAX_DESCRIPTION_BYTES)));
        assertThat(large.statusCode()).isEqualTo(413);
        assertThat(large.body()).contains("max.bytes = " + MAX_DESCRIPTION_BYTES);
        assertThat(post(OLD + "/topology", "hello").statusCode()).isEqualTo(400);
        assertThat(post(OLD + "/topology?running=maybe", RUNNING).statusCode()).isEqualTo(400);
        allow(Publish.AUTHORIZED);
        assertThat(post(OLD + "/topology", RUNNING).statusCode()).isEqualTo(403);

        assertThat(json(OLD + "/history").findValuesAsText("origin")).containsExactly("observed");
    }

    @Test
    void a_build_publishes_a_file_or_standard_input_and_then_checks_against_it() throws Exception {
        Path running =
                Files.writeString(directory.resolve("running.txt"), "\uFEFF" + RUNNING, StandardCharsets.UTF_16LE);
        Path next = Files.writeString(directory.resolve("next.txt"), text("other", "step"));
        assertThatThrownBy(() -> command("check-topology", Map.of(), "--topology", next.toString()))
                .hasMessageContaining("publish-topology");

        assertThat(command("publish-topology", Map.of(), "--topology", running.toString()))
                .isEqualTo("Published the topology of 'old'. It is shown as the running topology.\n");
        assertThatThrownBy(() -> command("check-topology", Map.of(), "--topology", next.toString()))
                .hasMessageContaining("loses state or skips records");

        InputStream terminal = System.in;
        System.setIn(new ByteArrayInputStream(text("in", "piped").getBytes(StandardCharsets.UTF_8)));
        try {
            command("publish-topology", Map.of(), "--topology", "-", "--running");
        } finally {
            System.setIn(terminal);
        }
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: piped");
    }

    @Test
    void a_body_in_utf_16_needs_a_byte_order_mark() throws Exception {
        assertThat(post(OLD + "/topology", RUNNING.getBytes(StandardCharsets.UTF_16LE))
                        .body())
                .contains("byte order mark");
        assertThat(post(OLD + "/topology", RUNNING.getBytes(StandardCharsets.UTF_16))
                        .statusCode())
                .isEqualTo(200);
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: step");
    }

    @Test
    void a_url_may_serve_text_or_the_topologies_of_several_applications() throws Exception {
        Map<String, String> bodies = Map.of(
                "/q/kafka-streams/topology", text("in", "quarkus"),
                "/actuator/kafkastreamstopology",
                        MAPPER.writeValueAsString(Map.of("old", text("in", "spring"), "another", text("x", "y"))));
        HttpServer application = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        application.createContext("/", exchange -> {
            boolean allowed = "Bearer key".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] body =
                    bodies.getOrDefault(exchange.getRequestURI().getPath(), "?").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(allowed ? 200 : 401, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        application.start();
        try {
            String address = "127.0.0.1:" + application.getAddress().getPort();
            Map<String, String> login = Map.of("TOPOXY_URL_AUTHORIZATION", "Bearer key");
            command("publish-topology", login, "--topology", "http://" + address + "/q/kafka-streams/topology");
            command("publish-topology", login, "--topology", "http://" + address + "/actuator/kafkastreamstopology");
            assertThat(get(OLD + "/topology.txt").body()).contains("Processor: spring");
            assertThat(get(OLD + "/topology.txt?version=1").body()).contains("Processor: quarkus");

            assertThatThrownBy(() ->
                            command("publish-topology", Map.of(), "--topology", "http://me:secret@" + address + "/"))
                    .hasMessageContaining("status 401")
                    .hasMessageNotContaining("secret");
            assertThatThrownBy(() -> command("publish-topology", login, "--topology", "http://my_app.invalid/topology"))
                    .hasMessageContainingAll("no valid host name", "--topology -");
        } finally {
            application.stop(0);
        }
    }

    private String publishRunning(String group, String text) throws Exception {
        await().pollDelay(Duration.ofMillis(2)).until(() -> true);
        String digest = MAPPER.readTree(
                        post(group + "/topology?running=true", text).body())
                .get("digest")
                .textValue();
        model.diagnose();
        return digest;
    }

    private HttpResponse<String> withdraw(String group, String digest) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + group + "/topology?digest=" + digest))
                        .DELETE()
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private List<String> versionEvents() throws Exception {
        return json("/api/v1/clusters/main/applications/old/timeline").findParents("type").stream()
                .filter(event -> event.get("type").asText().equals("version"))
                .map(event -> event.get("title").asText())
                .toList();
    }

    private String stored(String group) {
        return store.document(group)
                .map(document -> new String(GroupDocumentJson.write(document), StandardCharsets.UTF_8))
                .orElse("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrong right", "right wrong", "right wrong right", "wrong right wrong"})
    void a_withdrawn_description_was_no_deployment(String pasted) throws Exception {
        model.diagnose();
        String started = json(OLD + "/history").at("/versions/0/storedAt").textValue();
        Map<String, String> digests = new HashMap<>();
        for (String step : pasted.split(" ", -1)) {
            digests.put(step, publishRunning(OLD, text("in", step)));
        }
        List<String> shown = versionEvents();
        assertThat(shown).hasSizeGreaterThan(1);

        for (int left = Collections.frequency(List.of(pasted.split(" ", -1)), "wrong"); left > 0; left--) {
            JsonNode result = MAPPER.readTree(
                    withdraw(OLD, digests.getOrDefault("wrong", "")).body());
            assertThat(result.get("withdrawn").asBoolean()).isTrue();
            assertThat(result.get("remains").asBoolean()).isEqualTo(left > 1);
        }
        model.diagnose();

        assertThat(stored("old")).doesNotContain("wrong");
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: right");
        assertThat(json(OLD + "/history").get("versions").findValuesAsText("storedAt"))
                .containsExactly(started);
        assertThat(json("/api/v1/clusters/main/versions").findValuesAsText("event"))
                .containsExactly("deployed");
        assertThat(versionEvents())
                .containsAll(shown)
                .containsOnlyOnce("A published topology was withdrawn.")
                .hasSize(shown.size() + 1);
    }

    /** With the same input, the pasted text is shown at once. With another, it waits for a deployment. */
    @ParameterizedTest
    @ValueSource(strings = {"in", "other"})
    void an_earlier_version_keeps_its_description_if_that_is_pasted_again_and_withdrawn(String input) throws Exception {
        String first = publishRunning(OLD, text("in", "first"));
        streams.learn(new TopologyVersion("old", 1, new Uuid(8, 8)));
        runs("old", input);
        publishRunning(OLD, text(input, "second"));
        JsonNode before = json(OLD + "/history");
        assertThat(before.get("versions").findValuesAsText("origin")).containsExactly("published", "published");

        publishRunning(OLD, text("in", "first"));
        assertThat(json(OLD + "/history")).isNotEqualTo(before);
        withdraw(OLD, first);
        model.diagnose();

        JsonNode after = json(OLD + "/history");
        assertThat(after.get("versions")).isEqualTo(before.get("versions"));
        assertThat(after.path("published")).isEmpty();
        assertThat(get(OLD + "/topology.txt?version=1").body()).contains("Processor: first");
        assertThat(get(OLD + "/topology.txt").body()).contains("Processor: second");
    }

    @Test
    void a_version_that_has_run_keeps_its_topics_and_time_without_its_description() throws Exception {
        String wrong = publishRunning(OLD, text("in", "wrong"));
        streams.learn(new TopologyVersion("old", 1, new Uuid(8, 8)));
        runs("old", "other");
        model.diagnose();
        List<String> times = json(OLD + "/history").findValuesAsText("storedAt");

        withdraw(OLD, wrong);

        assertThat(stored("old")).doesNotContain("wrong");
        assertThat(json(OLD + "/history").findValuesAsText("origin")).containsExactly("observed", "observed");
        assertThat(json(OLD + "/history").findValuesAsText("storedAt")).isEqualTo(times);
        assertThat(versionEvents()).hasSize(2);
    }

    @Test
    void nothing_is_left_of_a_description_for_an_application_that_topoxy_has_never_seen() throws Exception {
        String group = groupPath("unseen");
        String wrong = publishRunning(group, text("foreign-input", "step"));
        String right = publishRunning(group, RUNNING);

        withdraw(group, wrong);
        assertThat(stored("unseen")).contains(right).doesNotContain("foreign");

        withdraw(group, right);
        assertThat(get(group).statusCode()).isEqualTo(404);
        assertThat(stored("unseen")).isEmpty();
    }

    @Test
    void only_a_publisher_can_withdraw_and_only_what_was_published() throws Exception {
        push("new", new Uuid(1, 1), Described.small("in", "pushed", "store", "out"));
        for (String group : List.of(OLD, groupPath("new"))) {
            String digest = json(group + "/history").at("/versions/0/digest").textValue();
            assertThat(withdraw(group, digest).body()).contains("false");
            assertThat(json(group + "/history").get("versions")).hasSize(1);
        }
        String digest = publishRunning(OLD, RUNNING);
        allow(Publish.AUTHORIZED);
        assertThat(withdraw(OLD, digest).statusCode()).isEqualTo(403);
        assertThat(stored("old")).contains(digest);
    }

    @Test
    void the_command_lists_the_published_topologies_and_withdraws_one() throws Exception {
        assertThatThrownBy(() -> command("withdraw-topology", Map.of())).hasMessageContaining("no published topology");
        String right = publishRunning(OLD, RUNNING).substring(0, 12);
        String wrong = publishRunning(OLD, text("foreign-input", "step")).substring(0, 12);

        for (String[] options : List.of(new String[0], new String[] {"--digest", "none"})) {
            assertThatThrownBy(() -> command("withdraw-topology", Map.of(), options))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            e -> assertThat(e.output())
                                    .containsSubsequence(wrong, "not running yet", right, "version 1"));
        }
        assertThat(command("withdraw-topology", Map.of(), "--digest", wrong)).startsWith("Withdrew");

        assertThat(stored("old")).contains(right).doesNotContain("foreign");
    }
}
