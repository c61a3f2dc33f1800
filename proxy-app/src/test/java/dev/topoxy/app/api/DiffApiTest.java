package dev.topoxy.app.api;

import static dev.topoxy.app.testkit.RequestContexts.ANONYMOUS_PUSH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.WaitReason;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests the comparison of two versions or two groups. */
class DiffApiTest extends AbstractApiTest {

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
    void a_version_that_returns_keeps_its_number_and_each_is_compared_with_the_one_before_it() throws Exception {
        for (int version : List.of(1, 2, 3, 2, 3, 2)) {
            push("g", new Uuid(1, version), Described.small("in", "p", "store-" + version, "out"));
            long pushedMs = System.currentTimeMillis();
            await().until(() -> System.currentTimeMillis() > pushedMs);
        }

        JsonNode versions = json(groupPath("g") + "/history").get("versions");
        assertThat(versions.findValuesAsText("number")).containsExactly("2", "3", "1");
        assertThat(versions.findValuesAsText("previous")).containsExactly("3", "2");
        assertThat(json(groupPath("g")).at("/description/versions").intValue()).isEqualTo(3);
        assertThat(get(groupPath("g") + "/topology.txt").body()).contains("store-2");
        assertThat(get(groupPath("g") + "/topology.txt?version=3").body()).contains("store-3");
        assertThat(json(groupPath("g") + "/diff")).isEqualTo(json(groupPath("g") + "/diff?from=3&to=2"));
        assertThat(json(groupPath("g") + "/diff?to=3"))
                .isEqualTo(json(groupPath("g") + "/diff?deployment="
                        + versions.at("/1/storedAt").textValue()));
        assertThat(json(groupPath("g") + "/diff?to=3").get("text"))
                .isEqualTo(json(groupPath("g") + "/diff?from=2&to=3").get("text"));
        assertThat(get(groupPath("g") + "/diff.txt").body())
                .contains("store-2 may come back with a gap", "store-3 will be removed")
                .doesNotContain("start empty");
        assertThat(get(groupPath("g") + "/diff.txt?to=3").body())
                .contains("store-3 may come back with a gap")
                .doesNotContain("start empty");
        assertThat(json(groupPath("g") + "/diff?to=3")
                        .at("/consequenceDetails/0/returningStores/0")
                        .asText())
                .isEqualTo("store-3");
        assertThat(get(groupPath("g") + "/diff.txt?from=1&to=2").body()).contains("store-2 will start empty");
    }

    /** Pushes a description in a millisecond of its own, and returns the time of that deployment. */
    private String deploy(int topology, String store) throws Exception {
        push("g", new Uuid(1, topology), Described.small("in", "p", store, "out"));
        long pushedMs = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > pushedMs);
        return json(groupPath("g") + "/history").at("/deployments/0/time").textValue();
    }

    @Test
    void a_version_keeps_its_number_when_older_ones_are_dropped() throws Exception {
        for (int version = 1; version <= 13; version++) {
            deploy(version, "store-" + version);
        }

        assertThat(json(groupPath("g") + "/history").get("versions").findValuesAsText("number"))
                .containsExactly("13", "12", "11", "10", "9", "8", "7", "6", "5", "4");
        assertThat(get(groupPath("g") + "/topology.txt?version=6").body()).contains("store-6");
        assertThat(get(groupPath("g") + "/topology.txt?version=3").statusCode()).isEqualTo(404);
        assertThat(get(groupPath("g") + "/diff.txt").body()).contains("From: version 12,", "To:   version 13,");
    }

    @Test
    void each_deployment_keeps_its_time_and_what_it_did_to_the_stores() throws Exception {
        deploy(1, "old");
        String first = deploy(2, "new");
        String rollback = deploy(1, "old");
        assertThat(get(groupPath("g") + "/diff.txt?from=1&to=2").body())
                .as("what a deployment would do now")
                .contains("new may come back with a gap");
        String again = deploy(2, "new");

        JsonNode deployments = json(groupPath("g") + "/history").get("deployments");
        assertThat(deployments.findValuesAsText("kind")).containsExactly("again", "rollback", "new", "new");
        assertThat(deployments.findValuesAsText("from")).containsExactly("1", "2", "1");
        assertThat(deployments.findValuesAsText("time")).startsWith(again, rollback, first);
        String diff = groupPath("g") + "/diff.txt?deployment=";
        assertThat(get(diff + first).body()).contains("new will start empty").doesNotContain("gap");
        assertThat(get(diff + rollback).body())
                .contains("rollback at", "new will be removed", "old may come back with a gap")
                .doesNotContain("are lost");
        assertThat(get(diff + again).body()).contains("new may come back with a gap");
        assertThat(get(diff + Instant.EPOCH).statusCode()).isEqualTo(404);
        assertThat(get(diff + "yesterday").statusCode()).isEqualTo(400);
    }

    @Test
    void a_store_still_came_back_after_the_version_that_had_filled_it_is_dropped() throws Exception {
        deploy(1, "returning");
        deploy(2, "other");
        push("g", new Uuid(1, 3), Described.small("in", "changed", "returning", "out"));
        String time =
                json(groupPath("g") + "/history").at("/deployments/0/time").textValue();
        for (int version = 4; version < 12; version++) {
            deploy(version, "store-" + version);
        }

        assertThat(get(groupPath("g") + "/topology?version=1").statusCode()).isEqualTo(404);
        assertThat(get(groupPath("g") + "/diff.txt?deployment=" + time).body())
                .contains("returning may come back with a gap");
    }

    @Test
    void the_stores_of_an_earlier_version_are_taken_from_its_published_description() throws Exception {
        var inputsOnly = new PartialTopology(
                List.of(PartialTopology.Subtopology.reading("0", List.of("in"), List.of())),
                List.of(),
                false,
                List.of(),
                List.of(),
                true);
        var published =
                DescriptionVersion.published(Described.small("in", "p", "first", "out"), "ci", "", Instant.EPOCH);
        var ran = DescriptionVersion.observed(
                inputsOnly, Optional.of(published), "", Instant.now().minusSeconds(60));
        store.replaceObserved("g", ObservedHistory.NONE, ObservedHistory.NONE.withNext(ran));
        push("g", new Uuid(1, 2), Described.small("in", "p", "second", "out"));

        assertThat(get(groupPath("g") + "/diff.txt?from=2&to=1").body()).contains("first may come back with a gap");
    }

    @Test
    void a_damaged_earlier_version_does_not_keep_two_others_from_being_compared() throws Exception {
        var first = DescriptionVersion.published(Described.small("in", "p", "first", "out"), "ci", "", Instant.EPOCH);
        var topics = new PartialTopology(List.of(), List.of(), false, List.of(), List.of(), true);
        var altered = new DescriptionVersion(
                Uuid.ONE_UUID, Uuid.ONE_UUID, 0, Instant.EPOCH, "", "", "", "another digest", first.packed());
        var ran = DescriptionVersion.observed(
                topics, Optional.of(altered), "", Instant.now().minusSeconds(60));
        store.replaceObserved("g", ObservedHistory.NONE, ObservedHistory.NONE.withNext(ran));
        push("g", new Uuid(1, 2), Described.small("in", "p", "second", "out"));
        push("g", new Uuid(1, 3), Described.small("in", "p", "third", "out"));

        assertThat(get(groupPath("g") + "/diff.txt").body()).contains("third will start empty");
    }

    @Test
    void the_tag_of_a_comparison_changes_with_the_history_that_it_depends_on() throws Exception {
        push("g", new Uuid(1, 2), Described.small("in", "p", "second", "out"));
        push("g", new Uuid(1, 3), Described.small("in", "p", "first", "out"));
        Optional<String> before = get(groupPath("g") + "/diff").headers().firstValue("ETag");
        var topics = new PartialTopology(List.of(), List.of("g-first-changelog"), true, List.of(), List.of(), true);
        var ran = DescriptionVersion.observed(
                topics, Optional.empty(), "", Instant.now().minusSeconds(60));

        store.replaceObserved("g", ObservedHistory.NONE, ObservedHistory.NONE.withNext(ran));

        assertThat(get(groupPath("g") + "/diff").headers().firstValue("ETag"))
                .isPresent()
                .isNotEqualTo(before);
    }

    private static Optional<Deployment> waiting(String store) {
        return Optional.of(new Deployment(
                "g",
                Deployment.State.WAITING,
                false,
                Instant.EPOCH,
                Instant.EPOCH,
                Optional.of(WaitReason.RUNNING_VERSION),
                List.of(),
                List.of(),
                List.of(),
                Optional.of(true),
                Optional.empty(),
                List.of(),
                Optional.of(DescriptionVersion.pushed(
                        ANONYMOUS_PUSH, Uuid.ZERO_UUID, Described.small("in", "p", store, "out"), Instant.EPOCH))));
    }

    @Test
    void a_version_that_waits_to_return_has_the_number_that_it_had() throws Exception {
        deploy(1, "first");
        deploy(2, "second");

        GroupCatalog catalog = model.applications().groups();
        assertThat(catalog.numberOf(waiting("first").orElseThrow())).contains(1);
        assertThat(catalog.numberOf(waiting("third").orElseThrow())).contains(3);
        deployment = waiting("first");
        assertThat(get(groupPath("g") + "/topology?version=3").statusCode()).isEqualTo(404);
    }

    @Test
    void a_version_that_waits_to_be_deployed_is_compared_by_its_number() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        assertThat(get(groupPath("g") + "/drawing/diff?to=2").statusCode()).isEqualTo(404);
        deployment = waiting("renamed");
        JsonNode drawing = json(groupPath("g") + "/drawing/diff?to=2");
        assertThat(drawing.get("shapes").findValuesAsText("change")).contains("added", "removed");
        assertThat(get(groupPath("g") + "/diff.txt?from=1&to=2").body()).contains("LOSS: ", "renamed");
        assertThat(json(groupPath("g") + "/history").get("versions")).hasSize(1);
    }

    @Test
    void a_rejected_version_is_listed_and_compared_with_the_one_that_was_running() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        String digest = reject("g", Described.small("in", "p", "renamed", "out"), "A store is renamed.");
        Instant rejectedBy = Instant.now();
        await().until(() -> Instant.now().toEpochMilli() > rejectedBy.toEpochMilli());
        push("g", new Uuid(1, 2), Described.small("in", "p", "kept", "other"));

        JsonNode history = json(groupPath("g") + "/history");
        assertThat(history.get("versions")).hasSize(2);
        assertThat(history.at("/rejected/0/version/digest").textValue()).isEqualTo(digest);
        assertThat(history.at("/rejected/0/reason").textValue()).isEqualTo("A store is renamed.");
        assertThat(history.at("/rejected/0/running").intValue()).isEqualTo(1);
        JsonNode diff = json(groupPath("g") + "/diff?to=" + digest);
        assertThat(diff.get("from")).isEqualTo(((ObjectNode) history.at("/versions/1")).without("number"));
        assertThat(diff.get("text").textValue()).contains("LOSS: ", "renamed");
        assertThat(get(groupPath("g") + "/topology.txt?version=" + digest).body())
                .contains("renamed");
        assertThat(get(groupPath("g") + "/topology.txt").body())
                .contains("other")
                .doesNotContain("renamed");
    }

    @Test
    void a_group_with_one_description_cannot_be_compared() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        assertThat(get(groupPath("g") + "/diff.txt").body())
                .startsWith("Nothing to compare: both are the version of ")
                .endsWith(", " + new Uuid(1, 1) + ".\n");
    }

    @Test
    void comparing_two_groups_reports_no_loss_of_state() throws Exception {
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
}
