package dev.topoxy.it.monitor;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.testkit.WebhookReceiver;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys through sidecars with {@code allow-safe}, and asks a viewer that does not have this setting. */
class DeploymentsAtViewerIT {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final int viewerAdmin = FreePorts.one();

    @Test
    void a_viewer_reports_a_rejected_and_a_waiting_version_as_their_sidecars_do() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "viewed-rollout", Map.of());
        String name = application.setup().applicationId();
        try (WebhookReceiver webhook = new WebhookReceiver();
                ProxyProcess oldSidecar = sidecar(name, FreePorts.one());
                ProxyProcess viewer = viewer(name, "webhook: {url: '" + webhook.url() + "'}");
                StreamsApp old = application.start(oldSidecar, Topologies::orders)) {
            application.awaitDescription(oldSidecar, "count-orders");
            await().untilAsserted(() ->
                    assertThat(details(viewerAdmin, name).path("members")).isNotEmpty());

            rejectAndKillSidecar(application);
            await().untilAsserted(
                            () -> assertThat(webhook.messages().toString()).contains("deployment_refused"));
            viewer.restart();
            awaitReport(name, "refused");

            int admin = FreePorts.one();
            try (ProxyProcess sidecar = sidecar(name, admin);
                    StreamsApp corrected = application.start(sidecar, Topologies::ordersAndReturns)) {
                awaitReport(name, "waiting");
                assertSameAsAtSidecar(name, admin);
                await().untilAsserted(() -> assertThat(problems(name)).doesNotContain("deployment_refused"));

                old.close();
                awaitTasks(corrected);
                await().untilAsserted(() -> {
                    assertThat(details(viewerAdmin, name).has("deployment")).isFalse();
                    assertThat(problems(name)).doesNotContain("deployment_");
                });
            }
        }
    }

    private void rejectAndKillSidecar(DeployedApplication application) throws Exception {
        String name = application.setup().applicationId();
        int admin = FreePorts.one();
        try (ProxyProcess sidecar = sidecar(name, admin)) {
            try (StreamsApp lossy = application.startWithoutWaiting(sidecar, Versions::withRenamedStore)) {
                awaitFailure(lossy);
            }
            awaitReport(name, "refused");
            assertSameAsAtSidecar(name, admin);
            assertThat(Command.named("top").orElseThrow().run(List.of("--once", adminOption()), Map.of()))
                    .contains("was rejected");
            sidecar.kill9();
        }
    }

    @Test
    void check_topology_at_a_viewer_answers_by_the_setting_of_the_sidecars_or_says_that_it_is_unknown()
            throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "viewed-check", Map.of());
        String name = application.setup().applicationId();
        String next = Topologies.ordersAndReturns(application.setup().topics())
                .describe()
                .toString();
        Path file = Files.writeString(directory.resolve("topology.txt"), next);
        try (ProxyProcess sidecar = sidecar(name, FreePorts.one());
                ProxyProcess unused = viewer(name, "")) {
            try (StreamsApp running = application.start(sidecar, Topologies::orders)) {
                awaitTasks(running);
                awaitCheck(name, file, "With topology.changes: allow-safe, the proxy would let this version through");
            }
            awaitCheck(name, file, "Its value is unknown");
        }
    }

    private void awaitCheck(String name, Path file, String expected) {
        List<String> arguments = List.of(adminOption(), "--group=" + name, "--topology=" + file);
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                Command.named("check-topology").orElseThrow().run(arguments, Map.of()))
                        .contains(expected)
                        .doesNotContain("The broker will reject"));
    }

    /** Waits until the viewer has the deployment in the API, among the problems, in Prometheus and on the timeline. */
    private void awaitReport(String name, String state) {
        await().untilAsserted(() -> {
            assertThat(details(viewerAdmin, name).at("/deployment/state").asText())
                    .isEqualTo(state);
            assertThat(problems(name)).contains("deployment_" + state);
            assertThat(get(viewerAdmin, "/metrics")).containsPattern("topoxy_deployments\\{.*\"" + state + "\".*} 1");
            assertThat(get(viewerAdmin, "/metrics/applications")).contains("deployment_" + state);
            assertThat(get(viewerAdmin, applicationPath(name) + "/timeline")).contains("deployment_" + state);
        });
    }

    /** Compares what the page is made of: the deployment, and the topology of its version. */
    private void assertSameAsAtSidecar(String name, int admin) throws Exception {
        JsonNode own = details(admin, name).path("deployment");
        JsonNode shown = details(viewerAdmin, name).path("deployment");
        for (String field :
                List.of("state", "version", "digest", "reason", "rejection", "consequences", "newMembers")) {
            assertThat(shown.path(field)).as(field).isEqualTo(own.path(field));
        }
        String topology = "/api/v1/clusters/main/groups/" + name + "/topology?version=" + own.path("version");
        // Each proxy converts times to its own clock.
        String time = "\"storedAt\":\"[^\"]*\"";
        assertThat(get(viewerAdmin, topology).replaceAll(time, ""))
                .contains("count-orders")
                .isEqualTo(get(admin, topology).replaceAll(time, ""));
    }

    private String problems(String name) throws Exception {
        return details(viewerAdmin, name).path("problems").toString();
    }

    private String adminOption() {
        return "--admin=http://127.0.0.1:" + viewerAdmin;
    }

    private static String applicationPath(String name) {
        return "/api/v1/clusters/main/applications/" + name;
    }

    private static JsonNode details(int admin, String name) throws Exception {
        return MAPPER.readTree(get(admin, applicationPath(name)));
    }

    private static String get(int admin, String path) throws Exception {
        URI address = URI.create("http://127.0.0.1:" + admin + path);
        return HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private ProxyProcess sidecar(String name, int admin) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        List<String> settings =
                List.of("listen: " + listen, DeployedApplication.ALLOW_SAFE, DeployedApplication.CONFIRMED);
        return start("mode: sidecar", name, admin, String.join("\n    ", settings), listen);
    }

    private ProxyProcess viewer(String name, String more) throws IOException {
        return start("mode: viewer\n" + more, name, viewerAdmin, "", "127.0.0.1:" + viewerAdmin);
    }

    private ProxyProcess start(String top, String name, int admin, String settings, String awaited) throws IOException {
        Path config = Files.writeString(
                directory.resolve(admin + ".yaml"), """
                %s
                admin: {listen: 127.0.0.1:%d}
                clusters:
                  - bootstrap.servers: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {topic: topologies-%s}
                    telemetry: {interval.ms: 2000}
                    %s
                """.formatted(top, admin, cluster.bootstrap(), name, settings));
        return ProxyProcess.withConfig(config, awaited, directory.resolve(admin + ".log"));
    }
}
