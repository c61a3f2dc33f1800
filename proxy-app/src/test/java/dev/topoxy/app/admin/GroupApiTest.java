package dev.topoxy.app.admin;

import static dev.topoxy.store.RequestContexts.ANONYMOUS_PUSH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.application.Applications;
import dev.topoxy.app.application.ReportedMetrics;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.AdminConfig;
import dev.topoxy.app.groups.Described;
import dev.topoxy.app.groups.GroupCatalog;
import dev.topoxy.app.groups.TopologySummaryCache;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.memory.HeapOwner;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.plugin.TopologyVersion;
import dev.topoxy.filters.store.DescriptionVersion;
import dev.topoxy.filters.store.GroupDocument;
import dev.topoxy.filters.store.GroupSummary;
import dev.topoxy.filters.store.MemoryTopologyStore;
import dev.topoxy.filters.store.StoreFullException;
import dev.topoxy.filters.store.TopologyHistory;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.Topologies;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class GroupApiTest {

    private static final String HOSTILE = "../<img src=x onerror=alert(1)>/\u202e\ud83d\ude00 %2F?#";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    @TempDir
    Path directory;

    private final HostPort listen = new HostPort("127.0.0.1", FreePorts.consecutive(1));
    private final HttpClient http = HttpClient.newHttpClient();
    private final MemoryTopologyStore store = new MemoryTopologyStore(HeapShare.of(HeapOwner.STORE));
    private final GroupRegistry registry = new GroupRegistry(HeapShare.of(HeapOwner.GROUPS), System::nanoTime);
    private Optional<AdminServer> server = Optional.empty();
    private volatile Optional<Deployment> deployment = Optional.empty();

    @BeforeEach
    void start() throws IOException {
        store.configure(Map.of());
        serve(store);
    }

    private void serve(TopologyHistory history) throws IOException {
        GroupCatalog catalogue = new GroupCatalog(
                "main",
                registry,
                Optional.of(history),
                name -> deployment,
                new TopologySummaryCache(AdminPorts.share()),
                InstantSource.system());
        List<Route> routes = new ArrayList<>(GroupApi.all(List.of(catalogue), new Drawings()));
        routes.addAll(ApplicationApi.routes(List.of(new Applications(
                catalogue, Fleet.of(registry), new ReportedMetrics("orders"), () -> ReportedMetrics.NOW))));
        routes.addAll(LogApi.routes());
        routes.addAll(PageFiles.routes(() -> {}));
        routes.addAll(new Health().routes());
        AdminConfig config = new AdminConfig(
                Optional.of(listen), Optional.empty(), Optional.empty(), AdminConfig.Open.HEALTH, List.of());
        server = Optional.of(AdminServer.start(config, AdminPorts.plain(listen), AdminPorts.share(), routes));
    }

    @AfterEach
    void stop() throws Exception {
        server.ifPresent(AdminServer::close);
        store.close();
    }

    private void push(String group, Uuid id, StreamsGroupTopologyDescription description) throws Exception {
        store.setTopology(ANONYMOUS_PUSH, group, id, description).get();
    }

    private void pushOrders() throws Exception {
        push(
                "orders",
                new Uuid(1, 1),
                Described.pushed(
                        Topologies.orders(Topologies.Topics.withPrefix("p-")).describe()));
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode json(String path) throws Exception {
        HttpResponse<String> response = get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::textValue)
                .toList();
    }

    private static String groupPath(String group) {
        return "/api/v1/clusters/main/groups/" + encoded(group);
    }

    @Test
    void a_new_proxy_has_a_cluster_without_groups() throws Exception {
        JsonNode cluster = json("/api/v1/clusters").at("/clusters/0");
        assertThat(cluster.get("cluster").textValue()).isEqualTo("main");
        assertThat(cluster.at("/groups/stored").intValue()).isZero();
        assertThat(json("/api/v1/clusters/main/groups").get("total").intValue()).isZero();
        assertThat(get(groupPath("unknown")).statusCode()).isEqualTo(404);
        assertThat(get("/api/v1/clusters/other/groups").body()).contains("There is no such cluster");
    }

    @Test
    void a_stored_group_is_shown_with_the_contents_of_its_description() throws Exception {
        pushOrders();
        JsonNode group = json(groupPath("orders"));
        assertThat(group.get("state").textValue()).isEqualTo("stored");
        JsonNode facts = group.get("description");
        assertThat(texts(facts.get("reads"))).containsExactly("p-orders", "p-products");
        assertThat(texts(facts.get("writes"))).containsExactly("p-order-totals");
        assertThat(texts(facts.get("internalTopics"))).containsExactly("orders-by-product-repartition");
        assertThat(texts(facts.get("stores"))).containsExactly("products-by-id", "totals");
        assertThat(facts.get("bytes").intValue()).isBetween(100, 5_000);
    }

    @Test
    void a_group_without_a_description_says_why() throws Exception {
        registry.learn(new TopologyVersion("g", 0, new Uuid(7, 7)));
        assertThat(json(groupPath("g")).get("state").textValue()).isEqualTo("not_requested");
        registry.requestPush(new TopologyVersion("g", 0, new Uuid(7, 7)), () -> true);
        assertThat(json(groupPath("g")).get("state").textValue()).isEqualTo("requested");
        registry.pushed("g", Optional.of("The topology description of 412031 bytes is larger than the 358400 bytes."));
        JsonNode refused = json(groupPath("g"));
        assertThat(refused.get("state").textValue()).isEqualTo("refused");
        assertThat(refused.get("reason").textValue()).contains("412031", "358400");
        HttpResponse<String> topology = get(groupPath("g") + "/topology");
        assertThat(topology.statusCode()).isEqualTo(404);
        assertThat(topology.body()).contains("412031");
    }

    @Test
    void a_group_with_another_topology_than_the_stored_one_is_not_shown_as_stored() throws Exception {
        pushOrders();
        registry.learn(new TopologyVersion("orders", 0, new Uuid(7, 7)));
        assertThat(json(groupPath("orders")).get("state").textValue()).isEqualTo("not_requested");
        assertThat(json(groupPath("orders")).has("description")).isTrue();
    }

    @Test
    void an_older_client_is_shown_with_its_partial_topology() throws Exception {
        registry.learn(new TopologyVersion("old", 0, new Uuid(7, 7)));
        registry.learnPartialTopology(
                "old",
                new StreamsGroupHeartbeatRequestData.Topology()
                        .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of("in")))));
        assertThat(json(groupPath("old")).get("state").textValue()).isEqualTo("partial");
        JsonNode drawing = json(groupPath("old") + "/drawing");
        assertThat(drawing.get("partial").booleanValue()).isTrue();
        assertThat(drawing.get("reason").textValue()).contains("older than 4.4");
        assertThat(drawing.get("shapes").findValuesAsText("name")).containsExactly("in");
        assertThat(texts(json("/api/v1/clusters/main/topics/in").get("readers")))
                .containsExactly("old");
        assertThat(json("/api/v1/clusters/main/lineage").get("applications").toString())
                .isEqualTo("[{\"group\":\"old\",\"reads\":[\"in\"]}]");
    }

    @Test
    void a_topology_is_drawn_for_the_page() throws Exception {
        pushOrders();
        JsonNode drawing = json(groupPath("orders") + "/drawing");
        assertThat(drawing.get("frames").findValuesAsText("id")).containsExactly("1", "2", "global-1");
        assertThat(drawing.get("shapes").findValuesAsText("name"))
                .contains("p-orders", "p-order-totals", "totals", "products-by-id");
        assertThat(drawing.get("shapes").findValuesAsText("label"))
                .contains("by-product", "repartition source", "totals-sink");
        assertThat(json(groupPath("orders") + "/drawing")).isEqualTo(drawing);
    }

    @Test
    void groups_are_found_by_parts_of_names_and_paged() throws Exception {
        for (int i = 0; i < 25; i++) {
            push("g" + i, new Uuid(1, i), Described.small("in-" + i % 2, "p", "store-" + i, "out"));
        }
        JsonNode page = json("/api/v1/clusters/main/groups?search=IN-1&offset=10&limit=5");
        assertThat(page.get("total").intValue()).isEqualTo(12);
        assertThat(page.get("groups")).hasSize(2);
        assertThat(json("/api/v1/clusters/main/groups?search=store-7")
                        .get("total")
                        .intValue())
                .isEqualTo(1);
        assertThat(json("/api/v1/clusters/main/groups?state=refused")
                        .get("total")
                        .intValue())
                .isZero();
        for (String wrong : List.of("limit=0", "limit=x", "limit=1001", "offset=-1", "state=best")) {
            assertThat(get("/api/v1/clusters/main/groups?" + wrong).statusCode())
                    .as(wrong)
                    .isEqualTo(400);
        }
    }

    @Test
    void the_users_of_a_topic_or_store_are_listed() throws Exception {
        push("one", new Uuid(1, 1), Described.small("in", "p", "kept", "between"));
        push("two", new Uuid(1, 2), Described.small("between", "p", "kept", "out"));
        JsonNode topic = json("/api/v1/clusters/main/topics/between");
        assertThat(texts(topic.get("writers"))).containsExactly("one");
        assertThat(texts(topic.get("readers"))).containsExactly("two");
        assertThat(texts(json("/api/v1/clusters/main/stores/kept").get("users")))
                .containsExactly("one", "two");
        assertThat(json("/api/v1/clusters/main/lineage").get("applications")).hasSize(2);
        assertThat(json("/api/v1/clusters/main/lineage/drawing").get("shapes").findValuesAsText("name"))
                .contains("between", "one", "two");
    }

    @Test
    void any_two_descriptions_of_the_history_are_compared() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        push("g", new Uuid(1, 2), Described.small("in", "p", "renamed", "out"));
        push("g", new Uuid(1, 3), Described.small("other", "p", "renamed", "out"));
        JsonNode versions = json(groupPath("g") + "/history").get("versions");
        assertThat(versions).hasSize(3);
        JsonNode newest = json(groupPath("g") + "/diff");
        assertThat(texts(newest.get("consequences"))).anyMatch(text -> text.contains("other"));
        JsonNode whole = json(groupPath("g") + "/diff?from=" + new Uuid(1, 1) + "&to=" + new Uuid(1, 3));
        assertThat(whole.get("text").textValue()).contains("LOSS: ", "renamed");
        assertThat(get(groupPath("g") + "/diff.txt?from=" + new Uuid(1, 1)).body())
                .contains("LOSS: ");
        JsonNode drawing = json(groupPath("g") + "/drawing/diff?from=1&to=3");
        assertThat(drawing).isEqualTo(json(groupPath("g") + "/drawing/diff?from=" + new Uuid(1, 1)));
        assertThat(drawing.get("shapes").findValuesAsText("change")).contains("changed");
        assertThat(get(groupPath("g") + "/diff?from=" + new Uuid(9, 9)).statusCode())
                .isEqualTo(404);
    }

    @Test
    void a_version_that_waits_to_be_deployed_is_compared_by_its_number() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        assertThat(get(groupPath("g") + "/drawing/diff?to=2").statusCode()).isEqualTo(404);
        deployment = Optional.of(new Deployment(
                "g",
                Deployment.State.WAITING,
                Instant.EPOCH,
                Instant.EPOCH,
                List.of(),
                List.of(),
                Optional.of(true),
                Optional.empty(),
                List.of(),
                Optional.of(DescriptionVersion.pushed(
                        ANONYMOUS_PUSH, Uuid.ZERO_UUID, Described.small("in", "p", "renamed", "out"), Instant.EPOCH))));
        JsonNode drawing = json(groupPath("g") + "/drawing/diff?to=2");
        assertThat(drawing.get("shapes").findValuesAsText("change")).contains("added", "removed");
        assertThat(get(groupPath("g") + "/diff.txt?from=1&to=2").body()).contains("LOSS: ", "renamed");
        assertThat(json(groupPath("g") + "/history").get("versions")).hasSize(1);
    }

    @Test
    void a_group_with_one_description_cannot_be_compared() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        assertThat(get(groupPath("g") + "/diff.txt").body())
                .startsWith("Nothing to compare: both are the version of ")
                .endsWith(", " + new Uuid(1, 1) + ".\n");
    }

    @Test
    void two_groups_are_compared_and_have_no_state_to_lose_to_each_other() throws Exception {
        push("blue", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        push("green", new Uuid(1, 2), Described.small("in", "p", "renamed", "out"));
        String pair = "?fromGroup=blue&toGroup=green";
        JsonNode diff = json("/api/v1/clusters/main/diff" + pair);
        assertThat(diff.get("consequences")).isEmpty();
        assertThat(diff.get("text").textValue()).contains("renamed").doesNotContain("LOSS: ");
        assertThat(get("/api/v1/clusters/main/diff.txt" + pair).body()).contains("kept", "renamed");
        assertThat(get("/api/v1/clusters/main/diff?fromGroup=blue").statusCode())
                .isEqualTo(400);
        assertThat(get("/api/v1/clusters/main/diff?fromGroup=blue&toGroup=red").body())
                .contains("No topology of this group is known.");
    }

    @Test
    void hostile_names_in_paths_only_match_their_group() throws Exception {
        push(HOSTILE, new Uuid(1, 1), Described.small(HOSTILE, HOSTILE, HOSTILE, HOSTILE));
        HttpResponse<String> response = get(groupPath(HOSTILE));
        assertThat(response.body()).doesNotContain("<", ">");
        assertThat(MAPPER.readTree(response.body()).get("group").textValue()).isEqualTo(HOSTILE);
        for (String form : List.of("topology", "topology.txt", "topology.dot", "topology.mmd", "drawing", "history")) {
            assertThat(get(groupPath(HOSTILE) + "/" + form).statusCode())
                    .as(form)
                    .isEqualTo(200);
        }
        assertThat(get(groupPath(HOSTILE) + "/drawing").body()).doesNotContain("<img");
        assertThat(get("/../../etc/passwd").statusCode()).isEqualTo(404);
        assertThat(get("/%2e%2e/page.js").statusCode()).isEqualTo(404);
    }

    private String run(String command, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--admin", "http://" + listen));
        return Command.named(command).orElseThrow().run(arguments, Map.of());
    }

    @Test
    void the_command_line_prints_what_the_api_returns() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        push("g", new Uuid(1, 2), Described.small("in", "p", "renamed", "out"));
        push("\u001b[31mred", new Uuid(1, 3), Described.small("in", "\u001b[31m", "kept", "out"));
        assertThat(run("groups")).contains("'g'  stored").doesNotContain("\u001b");
        assertThat(run("describe", "--group", "g"))
                .isEqualTo(get(groupPath("g") + "/topology.txt").body());
        assertThat(run("describe", "--group", "\u001b[31mred")).doesNotContain("\u001b");
        assertThat(run("describe", "--group", "g", "--format", "mermaid")).startsWith("flowchart TB");
        assertThat(run("diff", "--group", "g")).contains("LOSS: ");
        assertThatThrownBy(() -> run("describe", "--group", "unknown"))
                .hasMessageStartingWith("No topology of this group is known.");
    }

    @Test
    void a_new_topology_is_checked_against_the_running_one() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        Path file = directory.resolve("topology.txt");
        String running = get(groupPath("g") + "/topology.txt").body();
        Files.writeString(file, running);
        assertThat(run("check-topology", "--group", "g", "--topology", file.toString()))
                .startsWith("No changes.");
        Files.writeString(file, running.replace("kept", "renamed"));
        assertThatThrownBy(() -> run("check-topology", "--group", "g", "--topology", file.toString()))
                .isInstanceOfSatisfying(CommandException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(4);
                    assertThat(e.output()).contains("LOSS: renamed will start empty");
                });
        assertThatThrownBy(() ->
                        run("check-topology", "--cluster", "unknown", "--group", "g", "--topology", file.toString()))
                .hasMessageContaining("--cluster unknown is not a cluster of this proxy");
    }

    @Test
    void the_topology_of_an_unknown_group_only_passes_the_check_if_new_applications_are_allowed() throws Exception {
        Path file = Files.writeString(
                directory.resolve("topology.txt"), Described.text(Described.small("in", "p", "kept", "out")));
        assertThatThrownBy(() -> run("check-topology", "--group", "unknown", "--topology", file.toString()))
                .isInstanceOfSatisfying(CommandException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(1);
                    assertThat(e).hasMessageStartingWith("the proxy does not know group 'unknown': check --group");
                });
        assertThat(run("check-topology", "--group", "unknown", "--allow-new", "--topology", file.toString()))
                .isEqualTo("Passed: the proxy does not know group 'unknown', and --allow-new is set.\n");
    }

    @Test
    void every_response_conforms_to_the_openapi_document() throws Exception {
        pushOrders();
        push("orders", new Uuid(1, 2), Described.small("in", "p", "kept", "out"));
        registry.learn(new TopologyVersion("old", 0, new Uuid(7, 7)));
        registry.learnPartialTopology(
                "old", new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of()));
        registry.learn(new TopologyVersion("refused", 0, new Uuid(7, 8)));
        registry.pushed("refused", Optional.of("too large"));
        OpenApi api = new OpenApi(json("/api/v1/openapi.json"));
        for (String path : api.paths()) {
            if (path.equals("/readyz") || path.equals("/startupz") || path.endsWith("/events")) {
                continue;
            }
            String real = path.replace("{cluster}", "main")
                    .replace("{group}", path.contains("partial") ? "old" : "orders")
                    .replace("{application}", "orders")
                    .replace("{topic}", "p-orders")
                    .replace("{store}", "totals")
                    .replace("{logger}", "ROOT")
                    .concat(path.contains("{cluster}/diff") ? "?fromGroup=orders&toGroup=orders" : "")
                    .concat(path.endsWith("/search") ? "?query=o" : "");
            HttpResponse<String> response = get(real);
            assertThat(response.statusCode()).as(real).isEqualTo(200);
            String type = api.type(path);
            assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                    .startsWith(type);
            if (type.equals("application/json")) {
                api.check(MAPPER.readTree(response.body()), api.schema(path, type), path);
            }
        }
    }

    private HttpResponse<String> put(String path, String body) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + path))
                        .PUT(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void log_levels_can_be_changed_and_reset_at_run_time() throws Exception {
        String path = "/api/v1/loggers/dev.topoxy.app.admin.GroupApiTest";
        Logger logger = LoggerFactory.getLogger(GroupApiTest.class);
        assertThat(put(path, "{\"level\":\"ERROR\"}").statusCode()).isEqualTo(200);
        assertThat(logger.isWarnEnabled()).isFalse();
        assertThat(put(path, "{\"level\":\"TRACE\"}").statusCode()).isEqualTo(200);
        assertThat(logger.isTraceEnabled()).isTrue();
        assertThat(json("/api/v1/loggers").toString()).contains("GroupApiTest");
        assertThat(put(path, "{\"level\":null}").body()).doesNotContain("\"level\"");
        for (String wrong : List.of("", "{}", "[]", "{\"level\":\"LOUD\"}", "nonsense")) {
            assertThat(put(path, wrong).statusCode()).as(wrong).isEqualTo(400);
        }
        assertThat(put("/api/v1/loggers/ROOT", "{\"level\":null}").statusCode()).isEqualTo(400);
        assertThat(put("/api/v1/loggers/" + encoded(HOSTILE), "{\"level\":\"INFO\"}")
                        .statusCode())
                .isEqualTo(404);
    }

    @Test
    void a_search_finds_applications_topics_and_stores_by_a_part_of_their_names() throws Exception {
        push("payments", new Uuid(1, 1), Described.small("orders", "p", "s", "paid-orders"));
        push("reorder", new Uuid(1, 2), Described.small("paid-orders", "p", "ordered", "out"));
        assertThat(json("/api/v1/clusters/main/search?query=ORDER")
                        .get("results")
                        .toString())
                .isEqualTo("[{\"kind\":\"application\",\"name\":\"reorder\",\"applications\":[\"reorder\"]},"
                        + "{\"kind\":\"topic\",\"name\":\"orders\",\"applications\":[\"payments\"]},"
                        + "{\"kind\":\"topic\",\"name\":\"paid-orders\",\"applications\":[\"payments\",\"reorder\"]},"
                        + "{\"kind\":\"store\",\"name\":\"ordered\",\"applications\":[\"reorder\"]}]");
        assertThat(get("/api/v1/clusters/main/search").statusCode()).isEqualTo(400);
    }

    @Test
    void every_path_of_the_api_is_documented() throws Exception {
        Set<String> routes = GroupApi.all(List.of(), new Drawings()).stream()
                .map(route -> "/" + String.join("/", route.pattern()))
                .collect(Collectors.toSet());
        assertThat(new OpenApi(json("/api/v1/openapi.json")).paths()).containsAll(routes);
    }

    @Test
    void a_request_for_an_unknown_logger_does_not_create_it() throws Exception {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        for (String path : List.of("no.such.Logger", "dev.topoxy.NoSuchClass", "dev.topoxy.app.admin.NoSuchClass$1")) {
            assertThat(get("/api/v1/loggers/" + path).statusCode()).as(path).isEqualTo(404);
            assertThat(put("/api/v1/loggers/" + path, "{\"level\":\"DEBUG\"}").statusCode())
                    .as(path)
                    .isEqualTo(404);
            assertThat(context.exists(path)).as(path).isNull();
        }
        // This class has not logged anything yet.
        assertThat(get("/api/v1/loggers/dev.topoxy.core.server.ProxyServer").statusCode())
                .isEqualTo(200);
    }

    @Test
    void text_from_clients_cannot_control_a_terminal() throws Exception {
        String steering = "\u001b[2J\u009b31m\r\b\u202e\u2028x\nSource: forged";
        push("g", new Uuid(1, 1), Described.small(steering, "p", "kept", "out"));
        push("g", new Uuid(1, 2), Described.small(steering, steering, steering, steering));
        for (String form : List.of(
                "",
                "/history",
                "/topology",
                "/topology.txt",
                "/topology.dot",
                "/topology.mmd",
                "/drawing",
                "/diff",
                "/diff.txt",
                "/drawing/diff")) {
            String body = get(groupPath("g") + form).body();
            assertThat(body).as(form).doesNotContainPattern("[\\x00-\\x09\\x0b-\\x1f\\x7f-\\x9f\u202e\u2028]");
            assertThat(body.lines()).as(form).noneMatch(line -> line.startsWith("Source: forged"));
        }
    }

    /** A store that cannot read its descriptions at the moment. */
    private record UnavailableStore(boolean isLoaded, RuntimeException failure) implements TopologyHistory {
        @Override
        public Collection<String> groups() {
            return List.of();
        }

        @Override
        public Optional<GroupSummary> summary(String groupId) {
            return Optional.empty();
        }

        @Override
        public boolean remembers(String groupId) {
            return true;
        }

        @Override
        public Optional<GroupDocument> document(String groupId) {
            throw failure;
        }
    }

    private void assertTemporarilyUnavailable(TopologyHistory history, String reason) throws Exception {
        server.ifPresent(AdminServer::close);
        serve(history);
        for (String form : List.of("/history", "/topology", "/drawing", "/diff")) {
            HttpResponse<String> response = get(groupPath("g") + form);
            assertThat(response.statusCode()).as(form).isEqualTo(503);
            assertThat(response.headers().firstValue("Retry-After")).as(form).isPresent();
            assertThat(response.body()).contains(reason);
        }
    }

    @Test
    void a_store_that_is_still_being_read_is_reported_at_once() throws Exception {
        IllegalStateException waits = new IllegalStateException("a request must not wait for the store");
        assertTemporarilyUnavailable(new UnavailableStore(false, waits), "still being read");
        assertThat(json("/api/v1/clusters/main/groups").get("total").intValue()).isZero();
    }

    @Test
    void clients_can_retry_while_the_store_cannot_read_its_topic() throws Exception {
        CompletionException late = new CompletionException(new TimeoutException("A record was not received in time."));
        assertTemporarilyUnavailable(new UnavailableStore(true, late), "does not respond");
    }

    @Test
    void a_store_without_memory_for_a_group_says_so() throws Exception {
        CompletionException full = new CompletionException(new StoreFullException("This group is not loaded."));
        assertTemporarilyUnavailable(new UnavailableStore(true, full), "This group is not loaded.");
    }

    @Test
    void a_topology_that_is_too_large_to_draw_is_printed() throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 4_000; i++) {
            nodes.add(new Processor("node-" + i, Set.of(), Set.of("node-" + (2 * i + 1), "node-" + (2 * i + 2))));
        }
        push("g", new Uuid(1, 1), new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of()));
        HttpResponse<String> drawing = get(groupPath("g") + "/drawing");
        assertThat(drawing.statusCode()).isEqualTo(503);
        assertThat(drawing.body()).contains("Raise -Xmx");
        assertThat(get(groupPath("g") + "/topology.txt").body()).contains("node-3999");
        assertThat(get(groupPath("g") + "/topology").statusCode()).isEqualTo(200);
    }
}
