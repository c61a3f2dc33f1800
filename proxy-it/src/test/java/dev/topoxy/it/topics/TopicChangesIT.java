package dev.topoxy.it.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.proxy.AuditRun;
import dev.topoxy.testkit.topics.TopicChangeTrials;
import dev.topoxy.testkit.topics.TopicChanges;
import dev.topoxy.testkit.topics.TopicChanges.Case;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** Confirms the predictions for all {@link TopicChanges}, and finds the users of topics. */
class TopicChangesIT extends TopicChangeTrials {

    /** A broker that creates missing topics would hide the deletion of an output. */
    @Override
    protected ClusterSpec brokers() {
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withProperty("auto.create.topics.enable", "false")
                .withProperty("log.index.size.max.bytes", "4096");
    }

    @Test
    void more_partitions_do_what_was_predicted_and_the_problem_names_the_input() throws Exception {
        confirm(TopicChanges.ALL, each -> Stream.of(each.raise()));

        for (String id : List.of("classic.windowjoin", "streams.windowjoin", "classic.reduce", "streams.reduce")) {
            await("the problem of " + id)
                    .untilAsserted(() -> assertThat(problems(id))
                            .contains("partition_mismatch", id + (id.endsWith("join") ? "-other" : "-in")));
        }
    }

    @Test
    void more_partitions_are_only_safe_with_confirmed_conditions_without_a_backlog_and_without_compaction()
            throws Exception {
        Case copy = TopicChanges.copy("conditions");
        Trial trial = new Trial(copy, copy.raise(), "streams");
        String in = trial.id + "-in";
        String out = trial.id + "-out";
        start(List.of(trial));

        await("the lag to be committed")
                .untilAsserted(() ->
                        assertThat(openConditions(topic(in, "--partitions=2"))).containsExactly("earliest"));
        assertThatThrownBy(() -> run("topic", in, "--partitions=2"))
                .isInstanceOfSatisfying(CommandException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(1);
                    assertThat(e.output())
                            .contains("auto.offset.reset=earliest", "--confirm " + trial.id + ":earliest");
                });
        String[] confirmed = {in, "--partitions=2", "--confirm=" + trial.id + ":earliest"};
        assertThat(topic(confirmed).exitCode()).isZero();

        trial.app.streams().pause();
        await("the backlog").untilAsserted(() -> {
            send("2", Stream.generate(() -> in).limit(100));
            Reply reply = topic(confirmed);
            assertThat(reply.json().findValuesAsText("reason"))
                    .singleElement()
                    .asString()
                    .contains("waiting records");
            assertThat(reply.exitCode()).isEqualTo(1);
        });

        admin.alterConsumerGroupOffsets("plain", Map.of(new TopicPartition(out, 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        assertThat(openConditions(topic(out, "--partitions=2")))
                .containsExactly("stateless", "earliest", "catch_up", "any_order");
        String[] ofConsumer = {out, "--partitions=2", "--confirm=plain:stateless,plain:earliest,plain:any_order"};
        assertThat(topic(ofConsumer).exitCode()).isZero();

        var compact =
                List.of(new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET));
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, out), compact,
                        new ConfigResource(ConfigResource.Type.TOPIC, in), compact))
                .all()
                .get();
        await("the compaction").untilAsserted(() -> {
            assertThat(topic(ofConsumer).exitCode()).isEqualTo(4);
            assertThat(topic(confirmed).json().path("gaps").toString()).contains("is compacted");
        });
    }

    @Test
    void a_merge_that_has_stalled_gets_a_problem_that_names_the_smaller_input() throws Exception {
        Case merge = TopicChanges.merge("stalled");
        Trial trial = new Trial(merge, merge.raise(), "streams");
        start(List.of(trial));
        change(List.of(trial));

        await("the cause").atMost(Duration.ofMinutes(5)).untilAsserted(() -> {
            send("2", Stream.of(trial.topic()));
            assertThat(problems(trial.id)).contains("no_progress", "waits for partition 1 of " + trial.id + "-other");
        });

        feed("2", List.of(trial), Trial::isConfirmed);
        assertThat(trial.keysWith("2")).hasSizeLessThan(trial.keysWith("1").size());
    }

    private static List<String> openConditions(Reply reply) {
        return reply.json().findValues("conditions").stream()
                .flatMap(JsonNode::valueStream)
                .filter(condition -> !condition.path("confirmed").asBoolean())
                .map(condition -> condition.path("name").asText())
                .toList();
    }

    @Test
    void a_deletion_does_what_was_predicted() throws Exception {
        confirm(TopicChanges.ALL, each -> Stream.of(each.delete()));
    }

    @Test
    void users_are_found_beyond_the_description_and_the_changelog_of_a_removed_store_is_safe_to_delete()
            throws Exception {
        Case before = TopicChanges.withStore("per-key-count");
        Trial first = new Trial(before, before.raise(), "streams");
        String out = first.id + "-out";
        String orphan = first.id + "-per-key-count-changelog";
        start(List.of(first));
        admin.alterConsumerGroupOffsets("direct", Map.of(new TopicPartition(out, 0), new OffsetAndMetadata(1)))
                .all()
                .get();

        await("the write to be shown").untilAsserted(() -> {
            JsonNode uses = topic(out).json().path("uses");
            assertThat(uses.findValuesAsText("application")).containsExactly("direct", first.id);
            assertThat(uses.findValuesAsText("role")).containsExactly("offsets", "output");
            assertThat(uses.get(1).has("lastSeen")).isTrue();
        });
        assertThat(topic(out, "--partitions", "2").exitCode()).isEqualTo(1);
        assertThat(topic(first.id + "-in").json().path("hasUnknownWriter").asBoolean())
                .isTrue();
        assertThat(topic(orphan, "--delete").exitCode()).isEqualTo(4);

        first.stop();
        admin.deleteStreamsGroups(List.of(first.id)).all().get();
        new Trial(TopicChanges.withStore("renamed"), before.raise(), "streams").start();

        await("the deletion to be safe").untilAsserted(() -> {
            Reply reply = topic(orphan, "--delete");
            assertThat(reply.exitCode()).as("%s", reply).isZero();
        });
        JsonNode audited = audit(first.id).path("risks");
        assertThat(audited.findValuesAsText("kind")).containsExactly("unused_topics");
        assertThat(audited.at("/0/topics/0").asText()).isEqualTo(orphan);
    }

    @Test
    void an_audit_does_not_call_a_changelog_unused_because_it_has_stopped_growing() throws Exception {
        Case quiet = TopicChanges.withQuietStore();
        Trial trial = new Trial(quiet, quiet.raise(), "classic");
        var input = new TopicPartition(trial.id + "-in", 0);
        start(List.of(trial));

        List.of("2", "3", "4").forEach(round -> send(round, Stream.of(input.topic())));
        long end = admin.listOffsets(Map.of(input, OffsetSpec.latest()))
                .partitionResult(input)
                .get()
                .offset();
        await("the newer records to be committed")
                .untilAsserted(() -> assertThat(admin.listConsumerGroupOffsets(trial.id)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .hasEntrySatisfying(
                                input, commit -> assertThat(commit.offset()).isEqualTo(end)));

        JsonNode audited = audit(trial.id);
        assertThat(audited.path("risks")).isEmpty();
        assertThat(audited.path("notChecked").toString()).contains("unused_topics", trial.id + "-seen-changelog");
    }

    private JsonNode audit(String id) throws IOException {
        return AuditRun.of("--bootstrap-servers", cluster.bootstrap(), "--applications", id, "--format", "json")
                .json()
                .at("/applications/0");
    }
}
