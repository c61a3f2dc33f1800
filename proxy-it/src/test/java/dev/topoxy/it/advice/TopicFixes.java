package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.advice.FollowedAdviceIT.Fix;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.Stores;

/**
 * The fixes that create a topic or change its settings. {@link Losses} shows what happens without them. A <em>witness</em> is
 * a topic with the old settings and the same records, so it shows when the broker would have removed them.
 */
final class TopicFixes {

    private static final List<String> VALUES = List.of("a", "b", "c");
    private static final Duration WEEK = Duration.ofDays(7);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Map<String, String> EXPIRING = Map.of("cleanup.policy", "delete", "retention.ms", "3600000");
    private static final Map<String, String> COMPACTED_SOON =
            Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");

    /** What the command for {@code changelog_not_compacted} leaves, but ready for a quick compaction. */
    private static final Map<String, String> UNLIMITED =
            Map.of("retention.ms", "-1", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");

    private final Operator operator;
    private final EndangeredApp app;
    private final String changelog;
    private final String repartitionTopic;
    private final String table;
    private final String witness;
    private final Instant longAgo = Instant.now().truncatedTo(ChronoUnit.HOURS).minus(Duration.ofHours(2));

    private TopicFixes(Operator operator) {
        this.operator = operator;
        app = operator.app;
        changelog = app.name + "-all-changelog";
        repartitionTopic = app.name + "-keyed-repartition";
        table = "table-" + app.name;
        witness = "witness-" + app.name;
    }

    static Map<String, Fix> all() {
        Map<String, Fix> all = new LinkedHashMap<>();
        all.put("unread_records", operator -> new TopicFixes(operator).unreadRecords());
        all.put("not_compacted", operator -> new TopicFixes(operator).changelogNotCompacted());
        all.put("windows_expire", operator -> new TopicFixes(operator).windowsExpire());
        all.put("table_expires", operator -> new TopicFixes(operator).tableExpires());
        all.put("repartition_expires", operator -> new TopicFixes(operator).repartitionExpires());
        all.put("repartition_compacted", operator -> new TopicFixes(operator).repartitionCompacted());
        all.put("compact_keys", operator -> new TopicFixes(operator).compactKeys());
        all.put("compact_windows", operator -> new TopicFixes(operator).compactWindows());
        all.put("compact_versions", operator -> new TopicFixes(operator).compactVersions());
        all.put("large_record", operator -> new TopicFixes(operator).largeRecord());
        all.put("missing_input", operator -> new TopicFixes(operator).missingInput());
        return all;
    }

    private void unreadRecords() throws Exception {
        Duration retention = Duration.ofMinutes(10);
        Map<String, String> expiring = Map.of("retention.ms", String.valueOf(retention.toMillis()));
        app.create(app.input, expiring);
        app.create(app.output);
        app.start(Losses.copy(app));
        Instant time = Instant.now().minus(retention).plus(Duration.ofMinutes(2));
        app.send(app.input, "key", "read", time);
        app.awaitCommit(1);
        operator.stop();
        for (int i = 0; i < 10; i++) {
            app.send(app.input, "key", "unread", time);
        }

        pasteFix(Kind.UNREAD_RECORDS_EXPIRE, app.input);

        awaitExpiry(expiring, time);
        app.start(Losses.copy(app));
        assertThat(app.awaitOutput(11)).hasSize(11);
    }

    private void changelogNotCompacted() throws Exception {
        assertStateIsKept(Kind.CHANGELOG_NOT_COMPACTED, EXPIRING, Losses.append(app, "all"));
    }

    private void windowsExpire() throws Exception {
        operator.withProtocol("streams");
        assertStateIsKept(
                Kind.CHANGELOG_EXPIRES,
                Map.of("cleanup.policy", "compact,delete", "retention.ms", "3600000"),
                this::weekly);
    }

    private void weekly(StreamsBuilder builder) {
        builder.<String, String>stream(app.input)
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(WEEK))
                .reduce(String::concat, Materialized.as("all"))
                .toStream((window, value) -> window.key())
                .to(app.output);
    }

    private void assertStateIsKept(Kind risk, Map<String, String> settings, Consumer<StreamsBuilder> topology)
            throws Exception {
        app.create(app.input, app.output);
        app.create(changelog, settings);
        app.start(topology);

        pasteFix(risk, changelog);

        app.send(app.input, "key", "a", longAgo);
        app.awaitCommit(1);
        awaitExpiry(settings, longAgo);
        operator.deploy(topology);
        app.send(app.input, "key", "b", longAgo);
        operator.awaitLastOutput("ab");
    }

    private void tableExpires() throws Exception {
        Consumer<StreamsBuilder> lookUp = builder -> builder.<String, String>stream(app.input)
                .join(builder.<String, String>globalTable(table), (key, value) -> key, String::concat)
                .to(app.output);
        app.create(app.input, app.output);
        app.create(table, EXPIRING);
        app.start(lookUp);

        pasteFix(Kind.TABLE_INPUT_EXPIRES, table);

        app.send(table, "key", "-row", longAgo);
        awaitExpiry(EXPIRING, longAgo);
        operator.deploy(lookUp);
        app.send("a");
        operator.awaitLastOutput("a-row");
    }

    private void repartitionExpires() throws Exception {
        fixRepartitionTopicAndLetRecordsWait(Kind.REPARTITION_EXPIRES, EXPIRING);
        awaitExpiry(EXPIRING, longAgo);
        assertWaitingRecordsAreProcessed();
    }

    private void repartitionCompacted() throws Exception {
        fixRepartitionTopicAndLetRecordsWait(Kind.REPARTITION_COMPACTED, COMPACTED_SOON);
        awaitCompaction();
        assertWaitingRecordsAreProcessed();
    }

    private void fixRepartitionTopicAndLetRecordsWait(Kind risk, Map<String, String> settings) throws Exception {
        app.create(app.input, app.output);
        app.create(repartitionTopic, settings);
        app.start(this::repartitioning);
        pasteFix(risk, repartitionTopic);
        operator.stop();
        sendThreeValues(repartitionTopic);
    }

    private void assertWaitingRecordsAreProcessed() {
        app.start(this::repartitioning);
        assertThat(app.awaitOutput(3)).containsExactly("a", "b", "c");
    }

    private void repartitioning(StreamsBuilder builder) {
        builder.stream(app.input).repartition(Repartitioned.as("keyed")).to(app.output);
    }

    private void compactKeys() throws Exception {
        assertStateSurvivesCompaction("cleanup.policy=compact", Losses.append(app, "all"));
    }

    private void compactWindows() throws Exception {
        assertStateSurvivesCompaction(
                "cleanup.policy=[compact,delete],retention.ms=" + WEEK.plus(DAY).toMillis(), this::weekly);
    }

    private void assertStateSurvivesCompaction(String settings, Consumer<StreamsBuilder> topology) throws Exception {
        app.create(app.input, app.output);
        app.create(changelog, UNLIMITED);
        app.start(topology);
        processThreeValues(app.input);

        compact(settings);

        await("the first value to be compacted")
                .until(() -> !app.read(changelog).contains("a"));
        operator.deploy(topology);
        app.send(app.input, "key", "d", longAgo.plusSeconds(30));
        operator.awaitLastOutput("abcd");
    }

    private void compactVersions() throws Exception {
        Consumer<StreamsBuilder> lookUp = builder -> builder.<String, String>stream(app.input)
                .join(
                        builder.<String, String>table(
                                table, Materialized.as(Stores.persistentVersionedKeyValueStore("all", DAY))),
                        String::concat)
                .to(app.output);
        app.create(app.input, app.output, table);
        app.create(changelog, UNLIMITED);
        app.start(lookUp);
        processThreeValues(table);

        compact("cleanup.policy=compact,min.compaction.lag.ms=" + DAY.plus(DAY).toMillis());

        awaitCompaction();
        operator.stop();
        operator.deleteLocalState();
        app.start(lookUp);
        app.send(app.input, "key", "at first: ", longAgo);
        operator.awaitLastOutput("at first: a");
    }

    private void compact(String settings) throws Exception {
        change(
                changelog,
                "kafka-configs.sh --bootstrap-server \"$BOOTSTRAP_SERVERS\" --alter --entity-type topics --entity-name "
                        + changelog + " --add-config '" + settings + "'");
    }

    private void largeRecord() throws Exception {
        String large = "x".repeat(100_000);
        app.create(app.input);
        app.create(app.output, Map.of("max.message.bytes", "1000"));
        app.start(Losses.copy(app));
        app.send(large);

        change(
                app.output,
                operator.awaitProblem("record_too_large", "max.message.bytes=")
                        .path("command")
                        .asText());

        operator.deploy(Losses.copy(app));
        assertThat(app.awaitOutput(1)).containsExactly(large);
    }

    private void missingInput() throws Exception {
        app.create(app.output);
        operator.deployAndAwaitFailure(Losses.copy(app));
        operator.awaitProblem("topic_missing", app.input, "Create it");

        app.create(app.input);
        app.send("a");
        operator.deploy(Losses.copy(app));

        assertThat(app.awaitOutput(1)).containsExactly("a");
    }

    private void pasteFix(Kind risk, String topic) throws Exception {
        change(topic, app.awaitWarning(risk).path("command").asText());
    }

    /** Runs a command, and waits until the broker has other settings for a topic. */
    private void change(String topic, String command) throws Exception {
        Config before = settings(topic);
        operator.paste(command);
        await("new settings of " + topic).until(() -> !settings(topic).equals(before));
    }

    private Config settings(String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return app.around
                .admin()
                .describeConfigs(Set.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next();
    }

    /** Sends values of one key, whose timestamps put each into a segment of its own. */
    private void sendThreeValues(String topic) throws Exception {
        for (int offset = 0; offset < VALUES.size(); offset++) {
            sendValue(topic, offset);
        }
    }

    /** Waits for the commit of each value, because two in one batch of the changelog would share a segment. */
    private void processThreeValues(String topic) throws Exception {
        for (int offset = 0; offset < VALUES.size(); offset++) {
            sendValue(topic, offset);
            int next = offset + 1;
            await("a commit in " + topic).until(() -> app.committed(topic) == next);
        }
    }

    private void sendValue(String topic, int offset) throws Exception {
        app.send(topic, "key", VALUES.get(offset), longAgo.plusSeconds(10L * offset));
    }

    private void awaitExpiry(Map<String, String> oldSettings, Instant timestamp) throws Exception {
        app.create(witness, oldSettings);
        app.send(witness, "key", "a", timestamp);
        app.awaitDeletion(witness);
    }

    private void awaitCompaction() throws Exception {
        app.create(witness, COMPACTED_SOON);
        sendThreeValues(witness);
        await("the witness to be compacted").until(() -> !app.read(witness).contains("a"));
    }
}
