package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Grant;
import dev.topoxy.app.config.admin.AdminAccess.Token;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.AccessControl.Access;
import dev.topoxy.app.http.AdminPorts;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamProcess;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import dev.topoxy.monitor.view.Applications;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls every route of the admin port with every role. Two teams share a cluster, and each name starts with that of its
 * team. To add a route, teach {@link #urls} and {@link #body} how to call it.
 */
@Tag("long")
class RolesApiTest extends AbstractApiTest {

    private static final String OWN = "mine";
    private static final String FOREIGN = "zebra";
    private static final String ABSENT = "ghost";
    private static final String ADMINISTRATOR = "token-for-everything";
    private static final String CLUSTER = "/api/v1/clusters/main";

    private Admin admin;
    private Applications cluster;
    private List<Route> routes;

    private record Reply(int status, String body) {}

    /** The metrics of several applications. */
    private record TeamMetrics(Map<String, ReportedMetrics> byName) implements LiveMetrics {
        @Override
        public Collection<String> groupIds() {
            return byName.keySet();
        }

        @Override
        public Optional<ApplicationMetrics> current(String groupId) {
            return Optional.ofNullable(byName.get(groupId)).map(ReportedMetrics::current);
        }

        @Override
        public Optional<MetricsHistory> history(String groupId) {
            return Optional.ofNullable(byName.get(groupId)).map(ReportedMetrics::history);
        }
    }

    @BeforeEach
    void shareTheCluster() throws Exception {
        // The foreign application reads the output of the own one, whose problem therefore affects it.
        ReportedMetrics own = addTeam(OWN, OWN + "-in");
        ReportedMetrics foreign = addTeam(FOREIGN, OWN + "-out");
        model = startModel(store, new TeamMetrics(Map.of(OWN + "-app", own, FOREIGN + "-app", foreign)));
        model.diagnose();
        cluster = model.applications();

        Stream<Token> restricted = Arrays.stream(Role.values())
                .map(role -> new Token(role.word(), Secret.of(token(role)), new Grant(role, List.of(OWN + "-*"))));
        AdminAccess access = AdminAccess.of(Stream.concat(restricted, Stream.of(Token.administrator(ADMINISTRATOR)))
                .toArray(Token[]::new));
        AdminConfig config =
                new AdminConfig(Optional.of(listen), Optional.empty(), access, AdminConfig.Open.NOTHING, List.of());
        Health health = new Health();
        health.listening();
        admin = Admin.start(
                config, AdminPorts.plain(new HostPort("127.0.0.1", FreePorts.one())), heap, health, new Metrics());
        routes = admin.routes(new ClusterLookup(List.of(cluster)), Set.of("main"));
        server.orElseThrow().configure(config);
        server.orElseThrow().serve(routes);
    }

    @AfterEach
    void closeAdmin() {
        admin.close();
    }

    private ReportedMetrics addTeam(String team, String input) throws Exception {
        String name = team + "-app";
        push(name, new Uuid(1, 1), Described.small(team + "-in", team + "-step", team + "-old-store", team + "-out"));
        push(name, new Uuid(1, 2), Described.small(input, team + "-step", team + "-store", team + "-out"));
        reject(name, Described.small(input, team + "-step", team + "-renamed", team + "-out"), "A store is renamed.");
        joinWithoutDescription(team + "-old", team + "-in");
        ReportedMetrics metrics = new ReportedMetrics(name);
        metrics.flows.replaceAll(flow -> new Flow(
                flow.direction(),
                flow.direction() == Direction.CONSUMED ? input : team + "-out",
                flow.node(),
                flow.task(),
                flow.records(),
                flow.bytes()));
        metrics.processes.add(new StreamProcess(
                "failed", ReportedMetrics.NOW, State.FAILED, OptionalLong.of(0), OptionalLong.of(1), Optional.empty()));
        return metrics;
    }

    private static String token(Role role) {
        return "token-of-the-role-" + role.word();
    }

    /** Returns the requests for a route that ask about the application, topic or store of a team. */
    private static List<String> urls(Route route, String team) {
        String path = "/" + String.join("/", route.pattern());
        String group = team + (path.contains("partial-") ? "-old" : "-app");
        String url = path.replace("{cluster}", "main")
                .replace("{group}", group)
                .replace("{application}", group)
                .replace("{topic}", team + "-out")
                .replace("{store}", team + "-store")
                .replace("{logger}", "dev.topoxy.app.api.LogApi")
                .replace("{file}", "main.js");
        if (route.method().equals("DELETE")) {
            return List.of(url + "?digest=none");
        }
        assertThat(url).as("This test does not know how to call the route").doesNotContain("{");
        return Stream.of(
                        "",
                        "?query=-&search=-",
                        "?query=" + team + "&search=" + team + "&application=" + group,
                        "?group=" + group,
                        "?fromGroup=" + group + "&toGroup=" + OWN + "-app",
                        "?fromGroup=" + OWN + "-app&toGroup=" + group)
                .map(url::concat)
                .toList();
    }

    private static String body(Route route) {
        return switch (route.role()) {
            case VIEW -> "";
            case PUBLISH -> Described.text(Described.small(OWN + "-in", "step", "store", OWN + "-out"));
            case ADMINISTER -> route.method().equals("GET") ? "" : "{\"level\":null}";
        };
    }

    @Test
    void this_test_can_call_every_route_and_an_administrator_sees_both_teams() throws Exception {
        for (Route route : routes) {
            List<Integer> statuses = new ArrayList<>();
            for (String url : urls(route, FOREIGN)) {
                statuses.add(call(route.method(), url, body(route), ADMINISTRATOR).status);
            }
            if (route.access() != Access.PAGE) {
                assertThat(statuses).as("%s", route.pattern()).anyMatch(status -> status < 300);
            }
        }
        for (String url : List.of(
                CLUSTER + "/applications/mine-app",
                CLUSTER + "/topics/mine-out",
                CLUSTER + "/lineage.svg",
                CLUSTER + "/search?query=-",
                CLUSTER + "/events",
                "/metrics/applications")) {
            assertThat(call("GET", url, "", ADMINISTRATOR).body).as(url).contains(OWN + "-app", FOREIGN + "-app");
        }
    }

    @ParameterizedTest
    @EnumSource(Role.class)
    void no_route_reveals_anything_outside_the_patterns(Role role) throws Exception {
        for (Route route : routes) {
            boolean forTheProxy = route.access() == Access.METRICS || route.role() == Role.ADMINISTER;
            boolean allowed = !forTheProxy && role.compareTo(route.role()) >= 0;
            for (int i = 0; i < urls(route, OWN).size(); i++) {
                String url = urls(route, OWN).get(i);
                // The administrator comes first, and fills the caches.
                int expected = call(route.method(), url, body(route), ADMINISTRATOR).status;
                Reply own = call(route.method(), url, body(route), token(role));
                assertThat(own.body).as(url).doesNotContain(FOREIGN);
                assertThat(own.status / 100).as(url).isEqualTo(allowed ? expected / 100 : 4);
                assertThat(own.status == 403).as(url).isEqualTo(!allowed);
                assertForeignSeemsAbsent(route, i, token(role));
            }
        }
    }

    @Test
    void a_port_that_serves_only_some_applications_reveals_no_others_to_an_administrator() throws Exception {
        Applications served = cluster.restrictedTo(name -> name.startsWith(OWN));
        server.orElseThrow().serve(admin.routes(new ClusterLookup(List.of(served)), Set.of("main")));

        for (Route route : routes) {
            List<Integer> statuses = new ArrayList<>();
            for (int i = 0; i < urls(route, OWN).size(); i++) {
                String url = urls(route, OWN).get(i);
                Reply own = call(route.method(), url, body(route), ADMINISTRATOR);
                statuses.add(own.status);
                assertThat(own.body).as(url).doesNotContain(FOREIGN);
                // The metrics of the process differ from call to call.
                if (route.access() != Access.METRICS) {
                    assertForeignSeemsAbsent(route, i, ADMINISTRATOR);
                }
            }
            assertThat(route.access() == Access.PAGE || statuses.contains(200))
                    .as("%s", route.pattern())
                    .isTrue();
        }
        assertThat(store.groups()).as("groups after publishing").doesNotContain(ABSENT + "-app");
        assertThat(served.problemCounts()).isNotEmpty().isNotEqualTo(cluster.problemCounts());
    }

    private void assertForeignSeemsAbsent(Route route, int variant, String token) throws Exception {
        String url = urls(route, FOREIGN).get(variant);
        Reply foreign = call(route.method(), url, body(route), token);
        Reply absent = call(route.method(), urls(route, ABSENT).get(variant), body(route), token);
        assertThat(foreign.status).as(url).isEqualTo(absent.status);
        assertThat(withoutTimes(foreign.body))
                .as(url)
                .isEqualTo(withoutTimes(absent.body).replace(ABSENT, FOREIGN));
    }

    @Test
    void every_route_but_the_files_of_the_page_needs_a_login() throws Exception {
        for (Route route : routes) {
            String url = urls(route, OWN).get(0);
            assertThat(call(route.method(), url, "", "an-unknown-token-1234").status == 401)
                    .as(url)
                    .isEqualTo(route.access() != Access.PAGE);
        }
    }

    @Test
    void counts_include_only_the_own_applications() throws Exception {
        JsonNode list = view(CLUSTER + "/applications");
        assertThat(list.get("total").asInt()).isEqualTo(2);
        assertThat(list.get("counts").valueStream().mapToInt(JsonNode::asInt).sum())
                .isEqualTo(2);
        assertThat(view(CLUSTER + "/groups").get("total").asInt()).isEqualTo(2);
        assertThat(view("/api/v1/clusters").at("/clusters/0/groups/stored").asInt())
                .isEqualTo(1);
    }

    @Test
    void a_caller_learns_its_name_and_roles() throws Exception {
        assertThat(call("GET", "/api/v1/caller", "", token(Role.PUBLISH)).body)
                .isEqualTo("{\"name\":\"publish\",\"login\":\"token\",\"role\":\"publish\",\"view\":[\"mine-*\"],"
                        + "\"publish\":[\"mine-*\"],\"administer\":[]}");
    }

    @Test
    void a_build_does_not_take_an_application_that_its_token_hides_for_a_new_one(@TempDir Path directory)
            throws Exception {
        Path file = Files.writeString(
                directory.resolve("topology.txt"), Described.text(Described.small("in", "step", "store", "out")));

        assertThat(checkTopology(file, OWN + "-new")).isNotEmpty();
        assertThatThrownBy(() -> checkTopology(file, FOREIGN + "-app"))
                .hasMessageContaining("'view' may only view mine-*, and not group 'zebra-app'");
    }

    private String checkTopology(Path file, String group) throws Exception {
        return Command.named("check-topology")
                .orElseThrow()
                .run(
                        List.of(
                                "--admin",
                                "http://" + listen,
                                "--group",
                                group,
                                "--topology",
                                file.toString(),
                                "--allow-new"),
                        Map.of("TOPOXY_ADMIN_TOKEN", token(Role.VIEW)));
    }

    private JsonNode view(String url) throws Exception {
        return MAPPER.readTree(call("GET", url, "", token(Role.VIEW)).body);
    }

    private static String withoutTimes(String body) {
        return body.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "");
    }

    /** Returns the response, or the first event of a stream. */
    private Reply call(String method, String url, String body, String token) throws Exception {
        HttpResponse<InputStream> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + url))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .header("Authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
        boolean events = response.headers().allValues("Content-Type").contains("text/event-stream");
        try (BufferedReader reader =
                new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            return new Reply(
                    response.statusCode(),
                    reader.lines().takeWhile(line -> !events || !line.isEmpty()).collect(Collectors.joining("\n")));
        }
    }
}
