package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.http.AdminPorts;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.deploy.WaitReason;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamProcess;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamThread;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.GlobalTables;
import dev.topoxy.monitor.testkit.Heartbeats;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ApplicationApiTest {

    private static final String APPLICATIONS = "/api/v1/clusters/main/applications";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final HostPort listen = new HostPort("127.0.0.1", FreePorts.consecutive(1));
    private final HttpClient http = HttpClient.newHttpClient();
    private final ReportedMetrics metrics = new ReportedMetrics("shop");
    private final GlobalTables tables = new GlobalTables();
    private final HeapShare share = AdminPorts.share();
    private final GroupRegistry registry =
            new GroupRegistry(HeapShare.unlimited(), System::nanoTime, InstantSource.system());
    private Optional<AdminServer> server = Optional.empty();
    private volatile @Nullable Deployment deployment;
    private StubbedModel.Running model;

    @BeforeEach
    void start() throws IOException {
        model = new StubbedModel(registry, Clocks.wall(() -> ReportedMetrics.NOW))
                .metrics(metrics)
                .waits(tables)
                .deployments(name -> Optional.ofNullable(deployment), name -> TopologyChanges.ALLOW_SAFE)
                .start();
        AdminConfig config = new AdminConfig(
                Optional.of(listen), Optional.empty(), AdminAccess.NO_LOGIN, AdminConfig.Open.HEALTH, List.of());
        server = Optional.of(AdminServer.start(
                config,
                AdminPorts.plain(listen),
                share,
                new ApplicationApi(new ClusterLookup(List.of(model.applications())), List::of).routes(),
                Admin::explain));
    }

    @AfterEach
    void stop() {
        server.ifPresent(AdminServer::close);
        Awaitility.await().untilAsserted(() -> assertThat(share.used()).isZero());
    }

    private JsonNode json(String path) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + path)).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    @Test
    void the_list_shows_numbers_and_problems() throws Exception {
        metrics.lag(minutesAgo -> Math.max(0, 118_000 - 27_000 * minutesAgo));
        metrics.processes.replaceAll(each -> new StreamProcess(
                each.processId(),
                each.reportedAt(),
                State.FAILED,
                OptionalLong.of(0),
                OptionalLong.of(2),
                Optional.empty()));
        model.diagnose();
        JsonNode list = json(APPLICATIONS);
        assertThat(list.at("/counts/critical").asInt()).isEqualTo(1);
        JsonNode shop = list.at("/applications/0");
        assertThat(shop.path("status").asText()).isEqualTo("critical");
        assertThat(shop.path("recordsInPerSecond").asDouble()).isEqualTo(2_700);
        assertThat(shop.path("lag").asLong()).isBetween(117_990L, 118_000L);
        assertThat(shop.path("diagnosedAt").asText()).isEqualTo(ReportedMetrics.NOW.toString());
        assertThat(shop.path("lagHistory")).hasSize(60);
        assertThat(shop.at("/tasks/total").asInt()).isEqualTo(6);
        assertThat(shop.at("/problems/0/kind").asText()).isEqualTo("instance_failed");
        assertThat(shop.path("estimates").toString()).isEqualTo("[\"lag\",\"recordsInPerSecond\"]");
        assertThat(shop.has("version")).as("unknown values are left out").isFalse();
        assertThat(json(APPLICATIONS + "?search=other").path("total").asInt()).isZero();
    }

    @Test
    void the_number_of_tasks_is_unknown_while_the_tasks_of_a_member_are() throws Exception {
        observe(withTask(heartbeat("known"), 0));
        observe(heartbeat("unknown"));
        assertThat(json(APPLICATIONS).at("/applications/0").has("tasks")).isFalse();

        observe(withTask(heartbeat("unknown"), 1));
        assertThat(json(APPLICATIONS).at("/applications/0/tasks/total").asInt()).isEqualTo(2);
    }

    private static StreamsGroupHeartbeatRequestData heartbeat(String member) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("shop")
                .setMemberId(member)
                .setMemberEpoch(1);
    }

    private static StreamsGroupHeartbeatRequestData withTask(StreamsGroupHeartbeatRequestData request, int partition) {
        return request.setActiveTasks(List.of(new StreamsGroupHeartbeatRequestData.TaskIds()
                        .setSubtopologyId("0")
                        .setPartitions(List.of(partition))))
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    private void observe(StreamsGroupHeartbeatRequestData request) {
        Heartbeats.observe(
                registry, request, new StreamsGroupHeartbeatResponseData().setMemberEpoch(1), TestClient.ALICE);
        model.diagnose();
    }

    @Test
    void the_list_shows_the_numbers_of_each_new_diagnosis() throws Exception {
        for (int rate : List.of(100, 200)) {
            metrics.consume(minutesAgo -> rate);
            model.diagnose();

            JsonNode shop = json(APPLICATIONS).at("/applications/0");
            assertThat(shop.path("recordsInPerSecond").asDouble()).isEqualTo(rate);
            assertThat(json(APPLICATIONS).at("/applications/0")).isEqualTo(shop);
        }
    }

    @Test
    void rebalances_are_only_known_since_the_start_of_the_proxy() throws Exception {
        model.diagnose();

        assertThat(json(APPLICATIONS + "/shop").path("rebalancesSince").asText())
                .isEqualTo(ReportedMetrics.NOW.toString());
    }

    @Test
    void members_of_a_new_version_are_shown_while_they_wait() throws Exception {
        model.diagnose();
        deployment = new Deployment(
                "shop",
                Deployment.State.WAITING,
                false,
                ReportedMetrics.NOW,
                ReportedMetrics.NOW.plusSeconds(600),
                Optional.of(WaitReason.RUNNING_VERSION),
                List.of("m1", "m2"),
                List.of("shop-0"),
                List.of(new Deployment.NewMember(
                        "n1", "shop-2-StreamThread-1-consumer", "process", "shop-2", ReportedMetrics.NOW)),
                Optional.of(true),
                Optional.empty(),
                List.of(new Consequence(Consequence.Severity.LOSS, "Store counts starts empty", "It was renamed.")),
                Optional.empty());
        assertThat(json(APPLICATIONS + "/shop").at("/deployment/state").asText())
                .as("before the next diagnosis")
                .isEqualTo("waiting");
        model.diagnose();
        JsonNode shop = json(APPLICATIONS + "/shop");
        assertThat(shop.at("/problems/0/text").asText()).isEqualTo("It starts when shop-0 has left.");
        assertThat(shop.at("/deployment/consequences/0/severity").asText()).isEqualTo("critical");
        assertThat(shop.at("/members/2/member").asText()).isEqualTo("n1");
        assertThat(shop.at("/members/2/waitingSince").asText()).isEqualTo("2026-12-17T03:12:40Z");
        assertThat(shop.path("status").asText()).as("no alarm, and no offsets").isEqualTo("unknown");
    }

    @Test
    void a_store_is_completely_restored_only_when_no_records_are_left() throws Exception {
        tables.loading(997, 1_000, ReportedMetrics.NOW);
        model.diagnose();
        assertThat(json(APPLICATIONS + "/shop").findValue("progress").asDouble())
                .isEqualTo(0.99);
    }

    @Test
    void two_records_per_minute_are_not_zero() throws Exception {
        metrics.consume(minutesAgo -> 2 / 60.0);
        model.diagnose();
        assertThat(json(APPLICATIONS + "/shop").path("recordsInPerSecond").asDouble())
                .isEqualTo(0.033);
    }

    @Test
    void consumers_with_the_same_client_id_are_counted_separately() throws Exception {
        metrics.threads.replaceAll(thread -> new StreamThread(
                thread.memberId(),
                "consumer-shop-1",
                thread.reportedAt(),
                Optional.empty(),
                OptionalDouble.empty(),
                thread.secondsSincePoll()));
        model.diagnose();
        assertThat(json(APPLICATIONS + "/shop").at("/instances/seen").asInt()).isEqualTo(2);
    }

    @Test
    void the_history_has_null_for_unknown_values() throws Exception {
        model.diagnose();
        JsonNode history = json(APPLICATIONS + "/shop/history?minutes=2");
        assertThat(history.path("in")).hasSize(12);
        assertThat(json(APPLICATIONS + "/shop/history").at("/latencyMs/0").isNull())
                .isTrue();
    }

    /** Reads an event stream as a browser does. */
    private static final class Events implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader in;

        Events(HostPort server, String query) throws IOException {
            socket = new Socket(server.host(), server.port());
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET /api/v1/clusters/main/events" + query + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        }

        String status() throws IOException {
            return String.valueOf(in.readLine());
        }

        /** Returns the status and the headers. */
        String head() throws IOException {
            StringBuilder head = new StringBuilder();
            for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                head.append(line).append('\n');
            }
            return head.toString();
        }

        JsonNode next(String event) throws IOException {
            String line = in.readLine();
            while (line != null && !line.startsWith("event: ")) {
                line = in.readLine();
            }
            assertThat(line).isEqualTo("event: " + event);
            return MAPPER.readTree(String.valueOf(in.readLine()).substring("data: ".length()));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    @Tag("long")
    void events_arrive_at_once_and_after_changes() throws Exception {
        model.diagnose();
        try (Events list = new Events(listen, "");
                Events shop = new Events(listen, "?application=shop")) {
            assertThat(list.status()).contains("200");
            assertThat(list.next("applications").at("/applications/0/status").asText())
                    .isEqualTo("unknown");
            assertThat(shop.next("application").path("lag").asLong()).isEqualTo(600);
            metrics.lag(minutesAgo -> 1_200);
            model.diagnose();
            JsonNode changed = shop.next("application");
            while (changed.path("lag").asLong() != 1_200) {
                changed = shop.next("application");
            }
        }
    }

    @Test
    void a_reverse_proxy_is_told_not_to_delay_events() throws Exception {
        try (Events list = new Events(listen, "")) {
            assertThat(list.head()).containsIgnoringCase("\nX-Accel-Buffering: no\n");
        }
    }

    @Test
    void connections_for_events_are_limited_and_release_their_memory() throws Exception {
        model.diagnose();
        List<Events> open = new ArrayList<>();
        String status;
        do {
            open.add(new Events(listen, "?application=shop"));
            status = open.get(open.size() - 1).status();
        } while (status.contains("200") && open.size() < 1_000);
        assertThat(status).contains("503");
        assertThat(open).hasSizeGreaterThan(100);
        for (Events each : open) {
            each.close();
        }
        Awaitility.await().untilAsserted(() -> {
            try (Events again = new Events(listen, "")) {
                assertThat(again.status()).contains("200");
            }
        });
    }

    @Test
    void events_of_an_unknown_application_are_rejected() throws Exception {
        try (Events unknown = new Events(listen, "?application=none")) {
            assertThat(unknown.status()).contains("404");
        }
    }
}
