package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.testkit.ClassicMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code topoxy export}, {@code versions} and {@code check-protocol} against the API. */
class ReportCommandsTest extends AbstractApiTest {

    @TempDir
    Path directory;

    @Test
    void export_writes_described_and_partial_topologies() throws Exception {
        pushOrders();
        joinWithoutDescription("old", "legacy-in");

        assertThat(export()).contains("orders: orders.topology.txt\n", "old: old.topology.txt (partial)");

        assertThat(directory.resolve("out/old.topology.txt"))
                .content()
                .startsWith("Partial")
                .contains("legacy-in");
        String file = directory.resolve("out/orders.topology.txt").toString();
        assertThat(MAPPER.readTree(run("check-topology", "orders", "--topology", file, "--format", "json"))
                        .findValues("consequences"))
                .allMatch(JsonNode::isEmpty);
        assertThat(Path.of(file)).content().containsSubsequence("Source:", "Processor:", "Sink:");
    }

    @Test
    void each_group_gets_its_own_file_inside_the_directory() throws Exception {
        List<String> groups =
                List.of("shop", "Shop", "SHOP", "..", "../up", "/abs", "a\\b", "nul", "-rf", "x".repeat(300), HOSTILE);
        for (String group : groups) {
            push(group, new Uuid(1, 1), Described.small("in-" + groups.indexOf(group), "p", "s", "out"));
        }

        JsonNode result = MAPPER.readTree(export("--format", "json"));

        assertThat(files(directory)).containsExactly("out");
        assertThat(files(directory.resolve("out")))
                .hasSameSizeAs(groups)
                .allMatch(name -> name.equals(name.toLowerCase(Locale.ROOT)) && name.matches("\\w[\\w.-]*"))
                .doesNotContain("nul.topology.txt");
        for (JsonNode each : result.get("topologies")) {
            assertThat(directory.resolve("out").resolve(each.get("file").asText()))
                    .content()
                    .contains("[in-" + groups.indexOf(each.get("group").asText()) + "]");
        }
    }

    @Test
    void export_replaces_a_link_instead_of_following_it() throws Exception {
        pushOrders();
        Path outside = Files.writeString(directory.resolve("outside"), "untouched");
        Path link = Files.createDirectory(directory.resolve("out")).resolve("orders.topology.txt");
        Files.createSymbolicLink(link, outside);

        export();

        assertThat(outside).hasContent("untouched");
        assertThat(link).content().startsWith("Topologies:");
    }

    @Test
    void export_names_the_fix_if_it_cannot_write() throws Exception {
        pushOrders();
        Files.writeString(directory.resolve("out"), "a file");

        assertThatThrownBy(this::export).hasMessageContainingAll("orders.topology.txt", "--directory");
    }

    @Test
    void versions_lists_deployments_rollbacks_and_rejections_newest_first() throws Exception {
        pushLater("a", 1, "first");
        pushLater("b", 1, "first");
        pushLater("a", 2, "second");
        pushLater("a", 1, "first");
        reject("b", Described.small("in", "p", "renamed", "out"), "A store is renamed.");

        JsonNode all = MAPPER.readTree(run("versions", "--format", "json")).get("versions");

        assertThat(all.valueStream()
                        .map(each -> each.get("group").asText() + " "
                                + each.get("event").asText() + " " + each.path("number")))
                .containsExactly("b rejected ", "a returned 1", "a deployed 2", "b deployed 1", "a deployed 1");
        assertThat(run("versions", "b"))
                .containsPattern("Z +deployed +1 +pushed +streams +b\n")
                .doesNotContain(" a\n");
        assertThat(run("versions", "a", "--since", all.at("/2/time").asText()))
                .containsOnlyOnce("deployed")
                .contains("rollback");
        assertThat(run("versions", "--since", "1d")).isEqualTo(run("versions", "--since", "2020-01-01"));
        assertThat(run("diff", "a", "--from", "1", "--to", all.at("/2/id").asText()))
                .contains(seconds(all.at("/1/time")), seconds(all.at("/2/time")));
    }

    @Test
    void versions_shows_that_the_protocol_was_switched() throws Exception {
        var topics = new PartialTopology(
                List.of(PartialTopology.Subtopology.reading("0", List.of("in"), List.of())),
                List.of(),
                false,
                List.of(),
                List.of(),
                true);
        var classic = DescriptionVersion.observed(
                topics, Optional.empty(), "", Instant.now().minusSeconds(60));
        store.replaceObserved("a", ObservedHistory.NONE, ObservedHistory.NONE.withNext(classic));
        pushLater("a", 1, "first");

        assertThat(run("versions", "a"))
                .containsPattern("deployed +2 +pushed +streams +a\n")
                .containsPattern("deployed +1 +observed +classic +a\n");
    }

    @Test
    void versions_rejects_an_unknown_group_and_an_invalid_time() throws Exception {
        assertThatThrownBy(() -> run("versions", "nobody")).hasMessageContaining("no such group");
        assertThatThrownBy(() -> run("versions", "--since", "yesterday")).hasMessageContainingAll("yesterday", "2d");
        assertThat(get("/api/v1/clusters/main/versions?since=soon").statusCode())
                .isEqualTo(400);
    }

    @Test
    void check_protocol_covers_only_classic_applications_and_its_exit_code_tells_the_worst_result() throws Exception {
        pushOrders();
        joinWithoutDescription("switched", "in");
        ClassicMembers.join(registry, "old\u001b[2J", Optional.empty(), "3.9.1", List.of("0_1"));
        ClassicMembers.join(registry, "new", Optional.empty(), "4.4.0", List.of());
        model.diagnose();

        assertThatThrownBy(() -> run("check-protocol")).isInstanceOfSatisfying(CommandException.class, e -> {
            assertThat(e.exitCode()).isEqualTo(4);
            assertThat(e.output())
                    .containsSubsequence(
                            "new: cannot tell", "old", "would not start", "3.9.1", "standby tasks disappear")
                    .doesNotContain("orders", "switched", "\u001b");
        });
        assertThatThrownBy(() -> run("check-protocol", "new")).isInstanceOfSatisfying(CommandException.class, e -> {
            assertThat(e.exitCode()).isEqualTo(1);
            assertThat(e.output()).contains("could not ask", "publish-topology", "only knows its own clients");
        });
        assertThat(run("check-protocol", "orders")).contains("no such application with the classic protocol");
        new OpenApi(json("/api/v1/openapi.json"))
                .check(
                        json("/api/v1/clusters/main/protocol-switch"),
                        MAPPER.readTree("{\"$ref\":\"#/components/schemas/ProtocolSwitch\"}"),
                        "protocol-switch");
    }

    @Test
    void names_stay_text() throws Exception {
        push("$ rm\n\u001b[2J" + HOSTILE, new Uuid(1, 1), Described.small("in", "\u001b[31m", "s", "out"));
        joinWithoutDescription("old", "\u001b[31m\n  Changelog: forged");

        for (String output : List.of(export(), export("--format", "json"), run("versions"))) {
            assertThat(output).contains("rm").doesNotContain("\u001b", "\u202e").doesNotContainPattern("(?m)^\\$");
        }
        for (String file : files(directory.resolve("out"))) {
            assertThat(directory.resolve("out").resolve(file)).content().doesNotContain("\u001b", "\n  Changelog");
        }
    }

    @Test
    void a_restricted_answer_names_no_other_group_and_says_what_it_lacks() throws Exception {
        push("mine", new Uuid(1, 1), Described.small("in", "p", "s", "out"));
        push("theirs", new Uuid(1, 2), Described.small("in", "p", "s", "out"));
        var clusters = new ClusterLookup(List.of(model.applications().restrictedTo("mine"::equals)));
        server.orElseThrow().serve(Admin.apiRoutes(clusters, new Drawings(heap.admin()), heap));

        for (String output : List.of(export(), run("versions"))) {
            assertThat(output)
                    .contains("mine", "applications that you may view", "only knows its own clients")
                    .doesNotContain("theirs");
        }
        assertThatThrownBy(() -> run("versions", "theirs")).hasMessageContaining("no such group");
    }

    @Test
    void a_command_reads_all_pages_asks_again_if_throttled_and_fails_if_a_group_stays_unread() throws Exception {
        List<String> groups = List.of("damaged", "plain", "throttled");
        for (String group : groups) {
            push(group, new Uuid(1, 1), Described.small("in", "p", "s", "out"));
        }
        AtomicInteger throttledReads = new AtomicInteger();
        var pages = new ReportPages(new ClusterLookup(List.of(model.applications())), List::of, 1);
        server.orElseThrow()
                .serve(List.of(Route.heavy(
                        ClusterLookup.CLUSTER + "/topologies",
                        request -> AdminResponse.json(pages.<TopologyExport.Entry, TopologyExport>page(
                                request,
                                () -> groups,
                                id -> {
                                    if (id.equals("damaged")
                                            || (id.equals("throttled") && throttledReads.getAndIncrement() == 0)) {
                                        throw new DescriptionUnavailableException("Why not.", id.equals("throttled"));
                                    }
                                    return TopologyExport.entries(
                                            model.applications().groups(), id);
                                },
                                TopologyExport::new)))));

        assertThatThrownBy(() -> export("--cluster", "main")).isInstanceOfSatisfying(CommandException.class, e -> {
            assertThat(e.exitCode()).isEqualTo(1);
            assertThat(e.output()).contains("damaged is missing. Why not.");
        });
        assertThat(files(directory.resolve("out"))).containsExactly("plain.topology.txt", "throttled.topology.txt");
    }

    /** Pushes a version at a later millisecond than any other event. */
    private void pushLater(String group, int id, String store) throws Exception {
        push(group, new Uuid(1, id), Described.small("in", "p", store, "out"));
        long stored = System.currentTimeMillis();
        while (System.currentTimeMillis() <= stored + 1) {
            Thread.onSpinWait();
        }
    }

    private static String seconds(JsonNode time) {
        return Instant.ofEpochSecond(Instant.parse(time.asText()).getEpochSecond())
                .toString();
    }

    private static List<String> files(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private String export(String... options) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--directory=" + directory.resolve("out"));
        return run("export", arguments.toArray(String[]::new));
    }

    private String run(String command, String... options) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--admin", "http://" + listen));
        return Command.named(command).orElseThrow().run(arguments, Map.of());
    }
}
