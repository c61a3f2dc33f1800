package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.core.filter.Client;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.StoreFullException;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.TopologyVersion;
import java.net.http.HttpResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests listing and reading groups and their descriptions. */
class GroupApiTest extends AbstractApiTest {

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
        JsonNode summary = group.get("description");
        assertThat(texts(summary.get("reads"))).containsExactly("p-orders", "p-products");
        assertThat(texts(summary.get("writes"))).containsExactly("p-order-totals");
        assertThat(texts(summary.get("internalTopics"))).containsExactly("orders-by-product-repartition");
        assertThat(texts(summary.get("stores"))).containsExactly("products-by-id", "totals");
        assertThat(summary.get("bytes").intValue()).isBetween(100, 5_000);
    }

    @Test
    void the_summary_follows_a_rollback() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "first", "kept", "out"));
        assertThat(json(groupPath("g")).at("/description/versions").intValue()).isEqualTo(1);

        push("g", new Uuid(1, 2), Described.small("in", "second", "kept", "out"));
        push("g", new Uuid(1, 3), Described.small("in", "first", "kept", "out"));

        JsonNode summary = json(groupPath("g")).get("description");
        assertThat(summary.get("versions").intValue()).isEqualTo(2);
        assertThat(summary.get("storedAt"))
                .isEqualTo(json(groupPath("g") + "/history").at("/versions/0/storedAt"));
    }

    @Test
    void a_list_shows_the_topics_of_each_group() throws Exception {
        pushOrders();
        joinWithoutDescription("old", "in");
        assertThat(json("/api/v1/clusters/main/groups").get("groups"))
                .extracting(
                        group -> group.at("/description/reads/0").asText(),
                        group -> group.at("/partialTopology/subtopologies/0/sourceTopics/0")
                                .asText())
                .containsExactly(tuple("", "in"), tuple("p-orders", ""));
    }

    @Test
    void a_list_omits_the_names_that_it_has_no_room_for() throws Exception {
        String name = "x".repeat(30_000);
        for (int i = 0; i < 60; i++) {
            push("large-" + i, new Uuid(1, i), Described.small(name + "in", "p", name, name + "out"));
        }
        pushOrders();

        JsonNode groups = json("/api/v1/clusters/main/groups").get("groups");

        assertThat(groups.at("/0/description/stores/0").textValue()).isEqualTo(name);
        assertThat(groups.at("/59/description").has("stores")).isFalse();
        assertThat(groups.at("/59/description/nodes").intValue()).isEqualTo(3);
        assertThat(groups.at("/59/problem").textValue()).contains("no room", "lower limit");
        assertThat(texts(groups.at("/60/description/reads"))).contains("p-orders");
    }

    @Test
    void a_group_has_the_current_setting_for_topology_changes() throws Exception {
        pushOrders();
        assertThat(json(groupPath("orders")).get("topologyChanges").textValue()).isEqualTo("reject");
        allowedChanges = TopologyChanges.ALLOW_SAFE;
        assertThat(json(groupPath("orders")).get("topologyChanges").textValue()).isEqualTo("allow-safe");
    }

    @Test
    void the_reason_for_a_missing_description_is_returned() throws Exception {
        streams.learn(new TopologyVersion("g", 0, new Uuid(7, 7)));
        assertThat(json(groupPath("g")).get("state").textValue()).isEqualTo("not_requested");
        streams.pushRequested("g");
        assertThat(json(groupPath("g")).get("state").textValue()).isEqualTo("requested");
        streams.pushed("g", Optional.of("The topology description of 412031 bytes is larger than the 358400 bytes."));
        JsonNode refused = json(groupPath("g"));
        assertThat(refused.get("state").textValue()).isEqualTo("refused");
        assertThat(refused.get("reason").textValue()).contains("412031", "358400");
        HttpResponse<String> topology = get(groupPath("g") + "/topology");
        assertThat(topology.statusCode()).isEqualTo(404);
        assertThat(topology.body()).contains("412031");
    }

    @Test
    void the_list_of_applications_has_failed_descriptions_first_and_counts_them_on_every_page() throws Exception {
        push("fine", new Uuid(1, 2), Described.small("in", "p", "kept", "out"));
        streams.learn(new TopologyVersion("rejected", 0, new Uuid(7, 7)));
        streams.pushed("rejected", Optional.of("It is too large."));

        JsonNode first = json("/api/v1/clusters/main/applications?limit=1").at("/applications/0");
        assertThat(first.get("problems")).isEmpty();
        assertThat(first.get("topologyDescription")).isEqualTo(MAPPER.readTree("""
                {"state": "refused", "reason": "It is too large.", "failed": true}"""));
        JsonNode rest = json("/api/v1/clusters/main/applications?search=fine");
        assertThat(rest.get("failedDescriptions").intValue()).isOne();
        assertThat(rest.at("/applications/0/topologyDescription")).hasToString("{\"state\":\"stored\"}");

        streams.pushed("rejected", Optional.empty());
        assertThat(json("/api/v1/clusters/main/applications").has("failedDescriptions"))
                .isFalse();
    }

    @Test
    void a_description_has_failed_while_the_plugin_cannot_decide_about_a_push() throws Exception {
        streams.learn(new TopologyVersion("g", 0, new Uuid(7, 7)));
        streams.pluginDecided("g", true);
        JsonNode description = json("/api/v1/clusters/main/applications/g").get("topologyDescription");
        assertThat(description.get("failed").booleanValue()).isTrue();
        assertThat(description.get("reason").textValue()).contains("requiresTopologyPush");

        streams.pluginDecided("g", false);
        assertThat(json("/api/v1/clusters/main/applications").has("failedDescriptions"))
                .isFalse();
    }

    @Test
    void a_group_with_another_topology_than_the_stored_one_is_not_shown_as_stored() throws Exception {
        pushOrders();
        streams.learn(new TopologyVersion("orders", 0, new Uuid(7, 7)));
        assertThat(json(groupPath("orders")).get("state").textValue()).isEqualTo("not_requested");
        assertThat(json(groupPath("orders")).has("description")).isTrue();
    }

    @Test
    void a_pushed_version_is_not_served_as_current_while_members_run_other_topics_and_no_push_is_expected()
            throws Exception {
        pushOrders();
        var member = new MemberEvent.Origin(
                "orders", "m", Protocol.STREAMS, new ConnectionId("c"), Client.of(TestClient.ALICE));
        streams.record(MemberEvent.Accepted.alive(member, 1));
        streams.learn(new TopologyVersion("orders", 0, new Uuid(7, 7)));
        streams.storedByBroker("orders");

        HttpResponse<String> current = get(groupPath("orders") + "/topology");

        assertThat(current.statusCode()).isEqualTo(404);
        assertThat(current.body()).contains("broker's own plugin");
        assertThat(get(groupPath("orders") + "/topology?version=1").statusCode())
                .isEqualTo(200);
    }

    @Test
    void a_group_whose_latest_description_was_rejected_says_that_an_earlier_one_is_stored() throws Exception {
        pushOrders();
        streams.learn(new TopologyVersion("orders", 0, new Uuid(1, 1)));
        streams.pushed("orders", Optional.of("It is too large."));
        assertThat(json(groupPath("orders")).get("reason").textValue())
                .contains("an earlier description is stored", "It is too large.");
    }

    @Test
    void an_older_client_is_shown_with_its_partial_topology() throws Exception {
        joinWithoutDescription("old", "in");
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

    @ParameterizedTest
    @CsvSource({"requested, 1", "not_requested, 2", "partial, 3"})
    void each_group_is_selected_and_counted_by_one_state(String state, int count) throws Exception {
        for (int group = 0; group < 6; group++) {
            streams.learn(new TopologyVersion("g" + group, 0, new Uuid(7, group)));
        }
        streams.pushRequested("g0");
        for (String group : List.of("g1", "g2", "g3")) {
            streams.learnPartialTopology(
                    group, new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of()));
        }

        assertThat(json("/api/v1/clusters/main/groups?state=" + state).findValuesAsText("state"))
                .hasSize(count)
                .containsOnly(state);
        JsonNode counts = json("/api/v1/clusters").at("/clusters/0/groups");
        assertThat(counts.path(state).intValue()).isEqualTo(count);
        assertThat(counts.valueStream().mapToInt(JsonNode::intValue).sum()).isEqualTo(6);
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

    @Test
    void text_from_clients_cannot_control_a_terminal() throws Exception {
        String controlCharacters = "\u001b[2J\u009b31m\r\b\u202e\u2028x\nSource: forged";
        push("g", new Uuid(1, 1), Described.small(controlCharacters, "p", "kept", "out"));
        push(
                "g",
                new Uuid(1, 2),
                Described.small(controlCharacters, controlCharacters, controlCharacters, controlCharacters));
        for (String form : List.of(
                "",
                "/history",
                "/topology",
                "/topology.txt",
                "/topology.dot",
                "/topology.mmd",
                "/topology.svg",
                "/drawing",
                "/diff",
                "/diff.txt",
                "/diff.svg",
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
        public boolean isOmitted(String groupId) {
            return false;
        }

        @Override
        public boolean remembers(String groupId) {
            return true;
        }

        @Override
        public Optional<GroupDocument> document(String groupId) {
            throw failure;
        }

        @Override
        public void addRejected(String groupId, RejectedVersion version) {}
    }

    private void assertTemporarilyUnavailable(TopologyHistory history, String reason) throws Exception {
        server.ifPresent(AdminServer::close);
        serve(history);
        for (String form : List.of("/history", "/topology", "/topology.svg", "/drawing", "/diff", "/diff.svg")) {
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
        assertTemporarilyUnavailable(new UnavailableStore(true, late), "is not responding");
    }

    @Test
    void a_group_that_does_not_fit_in_the_store_is_reported_as_unavailable() throws Exception {
        CompletionException full = new CompletionException(new StoreFullException("This group is not loaded."));
        assertTemporarilyUnavailable(new UnavailableStore(true, full), "This group is not loaded.");
    }

    @Test
    void a_sink_without_a_fixed_topic_has_null_as_its_topic() throws Exception {
        List<Node> nodes = List.of(new StreamsGroupTopologyDescription.Sink("sink", Optional.empty(), Set.of()));
        push("g", new Uuid(1, 1), new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of()));

        assertThat(get(groupPath("g") + "/topology").body())
                .contains("{\"name\":\"sink\",\"type\":\"sink\",\"topic\":null,\"successors\":[]}");
    }
}
