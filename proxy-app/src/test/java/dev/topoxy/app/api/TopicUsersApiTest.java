package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.file.TopologyFile;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Heartbeats;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;

/** Tests who is said to use a topic, where a description alone would give the wrong answer. */
class TopicUsersApiTest extends AbstractApiTest {

    private static final String CLUSTER = "/api/v1/clusters/main";
    private static final String PRICES_CHANGELOG = "shop-prices-changelog";
    private static final String COUNTS_CHANGELOG = "shop-counts-changelog";

    private final StubbedTopics brokers = new StubbedTopics();

    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics metrics) {
        return new StubbedModel(registry, Clocks.wall(InstantSource.system()))
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .brokers(brokers)
                .checksRisks()
                .start();
    }

    /** Returns a topology with the source table {@code prices}, and the aggregation {@code counts}. */
    private static StreamsGroupTopologyDescription withTable() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.table("catalog", Materialized.as("prices"));
        builder.stream("orders").groupByKey().count(Materialized.as("counts"));
        return Described.pushed(builder.build().describe());
    }

    /** Lets a member run a task of {@code shop}, whose group coordinator names these changelogs. */
    private void runWithChangelogs(String... changelogs) {
        CleanupPolicy compact = CleanupPolicy.of(Map.of("cleanup.policy", "compact"));
        brokers.requested.put(
                "shop",
                new RequestedTopics(
                        Stream.of(changelogs).collect(Collectors.toMap(topic -> topic, any -> compact)), Set.of()));
        Heartbeats.observe(
                registry,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("shop")
                        .setMemberId("member")
                        .setMemberEpoch(1)
                        .setActiveTasks(List.of(new StreamsGroupHeartbeatRequestData.TaskIds()
                                .setSubtopologyId("0")
                                .setPartitions(List.of(0))))
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of()),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(60_000),
                TestClient.ALICE);
        IntStream.range(0, 3).forEach(any -> model.diagnose());
    }

    /** Stores a published description of {@code shop}, with the topology that the traffic has shown. */
    private void publish(StreamsGroupTopologyDescription description, PartialTopology running) {
        Instant time = Instant.now().minusSeconds(60);
        var published = DescriptionVersion.published(description, "pipeline", "member", time);
        var version = DescriptionVersion.observed(running, Optional.of(published), "member", time);
        store.replaceObserved("shop", ObservedHistory.NONE, ObservedHistory.NONE.withNext(version));
    }

    private static PartialTopology classic(List<String> inputs, List<String> changelogs) {
        var subtopology = PartialTopology.Subtopology.reading("0", inputs, List.of());
        return new PartialTopology(List.of(subtopology), changelogs, true, List.of(), List.of(), true);
    }

    private List<String> roles(String topic) throws Exception {
        return json(CLUSTER + "/topics/" + topic).get("uses").findValuesAsText("role");
    }

    private JsonNode deletionOf(String topic) throws Exception {
        return json(CLUSTER + "/topics/" + topic + "?ifDeleted=true").at("/change/impacts/0");
    }

    private List<String> search(String query) throws Exception {
        return json(CLUSTER + "/search?query=" + query).findValuesAsText("name");
    }

    private void assertThatOnlyTheInputBacksUpTheTable() throws Exception {
        assertThat(search("changelog")).containsExactly(COUNTS_CHANGELOG);
        assertThat(roles(PRICES_CHANGELOG)).isEmpty();
        assertThat(roles("catalog")).containsExactly("input", "table_input");
        assertThat(deletionOf("catalog").get("reason").asText()).contains("input topic is missing", "only backup");
        assertThat(deletionOf("orders").get("reason").asText()).doesNotContain("backup");
        assertThat(deletionOf(COUNTS_CHANGELOG).get("outcome").asText()).isEqualTo("loses_state");
    }

    @Test
    void a_topic_of_the_user_that_only_ends_like_a_repartition_topic_is_an_input_and_an_output() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders").to("orders-repartition");
        builder.stream("orders-repartition").to("totals");

        push("shop", new Uuid(1, 1), Described.pushed(builder.build().describe()));

        assertThat(roles("orders-repartition")).containsExactly("input", "output");
    }

    @Test
    void the_group_coordinator_says_which_stores_of_a_pushed_description_have_a_changelog() throws Exception {
        push("shop", new Uuid(1, 1), withTable());

        runWithChangelogs("catalog", COUNTS_CHANGELOG);

        assertThatOnlyTheInputBacksUpTheTable();
    }

    @Test
    void the_traffic_says_so_for_the_published_description_of_a_classic_application() throws Exception {
        publish(withTable(), classic(List.of("catalog", "orders"), List.of(COUNTS_CHANGELOG)));

        assertThatOnlyTheInputBacksUpTheTable();
    }

    @Test
    void a_table_with_a_changelog_of_its_own_does_not_need_its_input_as_a_backup() throws Exception {
        publish(withTable(), classic(List.of("catalog", "orders"), List.of(COUNTS_CHANGELOG, PRICES_CHANGELOG)));

        assertThat(roles("catalog")).containsExactly("input");
        assertThat(roles(PRICES_CHANGELOG)).containsExactly("changelog");
    }

    @Test
    void what_the_group_coordinator_has_said_about_an_earlier_version_hides_no_changelog() throws Exception {
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "unlogged", "out"));
        runWithChangelogs();
        assertThat(search("changelog")).isEmpty();

        push("shop", new Uuid(1, 2), withTable());

        assertThat(search("changelog")).containsExactly(COUNTS_CHANGELOG, PRICES_CHANGELOG);
    }

    @Test
    void a_changelog_is_in_the_lineage_once_another_application_reads_it() throws Exception {
        push("shop", new Uuid(1, 1), withTable());

        push("viewer", new Uuid(2, 1), Described.small(COUNTS_CHANGELOG, "p", "s", "report"));

        JsonNode lineage = json(CLUSTER + "/lineage");
        assertThat(texts(lineage.at("/applications/0/writes"))).containsExactly(COUNTS_CHANGELOG);
        assertThat(texts(lineage.at("/applications/1/writes"))).containsExactly("report");
    }

    @Test
    void the_history_shows_a_changelog_to_be_left_over_although_no_traffic_does() throws Exception {
        brokers.groups.add("shop");
        push("shop", new Uuid(1, 1), withTable());
        push("shop", new Uuid(1, 2), Described.small("orders", "p", "counts", "out"));

        runWithChangelogs();

        assertThat(roles(PRICES_CHANGELOG)).containsExactly("leftover");
        assertThat(deletionOf(PRICES_CHANGELOG).get("outcome").asText()).isEqualTo("fine");
        for (String inDoubt : List.of(COUNTS_CHANGELOG, "shop-eu-totals-changelog")) {
            assertThat(deletionOf(inDoubt).get("outcome").asText()).as(inDoubt).isEqualTo("unknown");
        }
    }

    @Test
    void the_history_shows_who_has_written_a_former_output_although_no_traffic_does() throws Exception {
        brokers.ends.put(new TopicPartition("old-out", 0), 7L);
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "old-out"));
        push("shop", new Uuid(1, 2), Described.small("orders", "p", "counts", "new-out"));
        push("shop", new Uuid(1, 3), Described.small("orders", "q", "counts", "new-out"));
        runWithChangelogs(COUNTS_CHANGELOG);

        JsonNode former = json(CLUSTER + "/topics/old-out?ifDeleted=true");

        assertThat(roles("old-out")).containsExactly("former_output");
        assertThat(former.get("hasUnknownWriter").asBoolean()).isFalse();
        assertThat(former.get("writers")).isEmpty();
        assertThat(former.at("/change/result").asText()).isEqualTo("unknown");
        assertThat(former.at("/change/impacts/0/reason").asText()).contains("earlier version", "rollback");
        assertThat(roles("new-out")).containsExactly("output");
        assertThat(search("-out")).containsExactly("new-out");
        assertThat(texts(json(CLUSTER + "/lineage").at("/applications/0/writes")))
                .containsExactly("new-out");
    }

    @Test
    void more_partitions_have_a_condition_for_state_behind_stateless_applications() throws Exception {
        List<String> topics = List.of("raw", "cleaned", "orders");
        for (int i = 0; i < 2; i++) {
            StreamsBuilder copy = new StreamsBuilder();
            copy.stream(topics.get(i)).to(topics.get(i + 1));
            push("copy-" + i, new Uuid(2, i + 1), Described.pushed(copy.build().describe()));
        }
        String question = CLUSTER + "/topics/raw?ifPartitions=2";
        assertThat(json(question).at("/change/impacts").findValuesAsText("name"))
                .doesNotContain("late_records");

        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "out"));

        assertThat(json(question).at("/change/impacts/0/conditions").toString())
                .contains("late_records", "reader of its output");
        assertThat(json(question).at("/change/impacts/1").toString()).contains("shop", "out_of_order");
    }

    @Test
    void fewer_partitions_are_refused_without_the_name_of_a_parameter() throws Exception {
        brokers.partitions = 4;
        brokers.configs.put("raw", Map.of());

        var response = get(CLUSTER + "/topics/raw?ifPartitions=2");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("2 partitions", "the 4").doesNotContain("ifPartitions");
    }

    @Test
    void a_deletion_only_breaks_a_stopped_application_for_certain_while_its_group_exists() throws Exception {
        brokers.ends.put(new TopicPartition("orders", 0), 7L);
        brokers.commits.put(new TopicPartition("other", 0), Optional.of(new OffsetAndMetadata(1)));
        brokers.groups.add("shop");
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "out"));
        assertThat(deletionOf("orders").get("outcome").asText()).isEqualTo("stops");

        brokers.groups.clear();

        assertThat(deletionOf("orders").get("outcome").asText()).isEqualTo("unknown");
        assertThat(deletionOf("orders").get("reason").asText()).contains("no longer have its group", "input topic");
    }

    @Test
    void a_former_topic_of_the_user_that_only_ends_like_a_repartition_topic_is_not_left_over() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders").to("orders-repartition");
        builder.stream("orders-repartition").to("totals");
        push("shop", new Uuid(1, 1), Described.pushed(builder.build().describe()));

        push("shop", new Uuid(1, 2), Described.small("orders", "p", "counts", "totals"));

        assertThat(roles("orders-repartition")).containsExactly("former_output");
    }

    @Test
    void a_rollback_makes_a_former_output_an_output_again() throws Exception {
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "old-out"));
        push("shop", new Uuid(1, 2), Described.small("orders", "p", "counts", "new-out"));
        assertThat(roles("old-out")).containsExactly("former_output");

        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "old-out"));

        assertThat(roles("old-out")).containsExactly("output");
        assertThat(roles("new-out")).containsExactly("former_output");
    }

    @Test
    void the_history_of_a_classic_application_shows_its_former_topics() throws Exception {
        var reading = List.of(PartialTopology.Subtopology.reading("0", List.of("orders"), List.of()));
        ObservedHistory history = ObservedHistory.NONE;
        Instant time = Instant.now().minusSeconds(60);
        for (String name : List.of("first", "second", "third")) {
            var topology = new PartialTopology(
                    reading, List.of("shop-" + name + "-changelog"), true, List.of(name + "-out"), List.of(), true);
            time = time.plusSeconds(1);
            history = history.withNext(DescriptionVersion.observed(topology, Optional.empty(), "member", time));
        }
        store.replaceObserved("shop", ObservedHistory.NONE, history);

        assertThat(roles("first-out")).containsExactly("former_output");
        assertThat(roles("shop-first-changelog")).containsExactly("leftover");
        assertThat(roles("third-out")).containsExactly("output");
        assertThat(roles("shop-third-changelog")).containsExactly("changelog");
    }

    @Test
    void the_risks_know_a_left_over_changelog_from_the_same_history() throws Exception {
        brokers.configs.put(PRICES_CHANGELOG, Map.of("cleanup.policy", "compact"));
        brokers.configs.put(COUNTS_CHANGELOG, Map.of("cleanup.policy", "compact"));
        brokers.bytes.put(new TopicPartition(PRICES_CHANGELOG, 0), 1L);
        push("shop", new Uuid(1, 1), withTable());
        push("shop", new Uuid(1, 2), Described.small("orders", "p", "counts", "out"));
        assertThat(roles(PRICES_CHANGELOG)).containsExactly("leftover");

        runWithChangelogs(COUNTS_CHANGELOG);

        assertThat(model.applications().verdictOn("shop").risks().risks())
                .filteredOn(risk -> risk.kind() == Risk.Kind.UNUSED_TOPICS)
                .flatExtracting(Risk::topics)
                .containsExactly(PRICES_CHANGELOG);
    }

    @Test
    void a_topic_that_a_published_pattern_matches_is_not_said_to_be_in_the_topology() throws Exception {
        String text = new Topology()
                .addSource("any", Pattern.compile("orders-.*"))
                .addSource("one", "catalog")
                .addSink("sink", "out", "any", "one")
                .describe()
                .toString();
        publish(
                TopologyFile.parse(text).description("shop", any -> false),
                classic(List.of("catalog", "orders-eu"), List.of()));

        JsonNode use = json(CLUSTER + "/topics/orders-eu").at("/uses/0");

        assertThat(use.get("role").asText()).isEqualTo("pattern_input");
        assertThat(use.get("source").asText()).isEqualTo("observed");
        assertThat(deletionOf("orders-eu").get("outcome").asText()).isEqualTo("unknown");
        assertThat(deletionOf("catalog").get("outcome").asText()).isEqualTo("stops");
        assertThat(texts(json(CLUSTER + "/lineage").at("/applications/0/reads")))
                .containsExactly("catalog", "orders-eu");
    }

    @Test
    void a_deleted_output_only_stops_its_writer_if_the_brokers_create_no_topics() throws Exception {
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "out"));
        assertThat(deletionOf("out").get("outcome").asText()).isEqualTo("stops");

        brokers.createsTopics = true;
        assertThat(deletionOf("out").get("outcome").asText()).isEqualTo("unknown");
        assertThat(deletionOf("out").get("reason").asText()).contains("runs on", "default partitions");
        assertThat(deletionOf("orders").get("outcome").asText()).isEqualTo("stops");

        brokers.errors.put("createsTopics", new ClusterAuthorizationException("denied"));
        assertThat(deletionOf("out").get("outcome").asText()).isEqualTo("unknown");
        assertThat(deletionOf("out").get("reason").asText()).contains("DESCRIBE_CONFIGS");
    }

    @Test
    void a_topic_that_the_brokers_do_not_have_is_missing_in_every_view() throws Exception {
        brokers.deleted.add("out");
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "out"));

        await().untilAsserted(() -> assertThat(texts(json(CLUSTER + "/lineage").get("missingTopics")))
                .containsExactly("out"));
        assertThat(get(CLUSTER + "/lineage.mmd").body())
                .contains("out (missing)")
                .containsOnlyOnce("missing");
        assertThat(markedMissing("/search?query=o", "name")).containsExactly("out");
        assertThat(markedMissing("/applications/shop", "topic")).containsExactly("out");
        assertThat(markedMissing("/topics/out", "topic")).containsExactly("out");

        brokers.deleted.clear();
        assertThat(markedMissing("/topics/out", "topic")).isEmpty();
        assertThat(json(CLUSTER + "/lineage").get("missingTopics")).isEmpty();
    }

    private List<String> markedMissing(String path, String nameField) throws Exception {
        return json(CLUSTER + path).findParents("missing").stream()
                .map(each -> each.get(nameField).asText())
                .toList();
    }

    @Test
    void a_topic_that_topoxy_may_not_describe_is_not_missing_and_not_asked_for_with_each_request() throws Exception {
        brokers.errors.put("partitions", new TopicAuthorizationException("denied"));
        push("shop", new Uuid(1, 1), Described.small("orders", "p", "counts", "out"));

        for (int i = 0; i < 5; i++) {
            assertThat(json(CLUSTER + "/lineage").get("missingTopics")).isEmpty();
        }
        assertThat(brokers.asked)
                .filteredOn(batch -> batch.subject().equals("partitions"))
                .hasSizeLessThan(5);
    }

    @Test
    void the_input_of_a_classic_table_without_a_changelog_is_only_guessed_to_be_its_backup() throws Exception {
        publish(withTable(), classic(List.of("catalog", "orders"), List.of(COUNTS_CHANGELOG)));

        assertThat(json(CLUSTER + "/topics/catalog").get("uses").findValuesAsText("source"))
                .containsExactly("described", "guessed");
        assertThat(deletionOf("catalog").get("outcome").asText()).isEqualTo("stops");
    }

    @Test
    void a_topic_of_the_user_that_only_ends_like_a_repartition_topic_is_not_left_behind() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders").to("orders-repartition");
        builder.stream("orders-repartition").to("totals");
        push("shop", new Uuid(1, 1), Described.pushed(builder.build().describe()));
        builder = new StreamsBuilder();
        builder.stream("orders").to("orders-repartition");
        push("shop", new Uuid(1, 2), Described.pushed(builder.build().describe()));

        assertThat(get(groupPath("shop") + "/diff.txt").body())
                .contains("orders-repartition will no longer be processed")
                .doesNotContain("left behind", "new output topic");
    }
}
