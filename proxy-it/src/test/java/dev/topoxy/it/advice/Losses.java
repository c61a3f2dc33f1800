package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.process.OperatorShell;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;

/**
 * The losses that need no broker to fail. Each waits for the warning, and then lets the loss happen. Most get there by
 * writing records with old timestamps, so that a slow machine cannot change the order of the two.
 */
final class Losses {

    private static final String HOUR = String.valueOf(Duration.ofHours(1).toMillis());
    private static final Map<String, String> STREAMS_PROTOCOL = Map.of("group.protocol", "streams");
    private static final String LARGE = "x".repeat(100_000);

    interface Scenario {
        void play(EndangeredApp app) throws Exception;
    }

    private Losses() {}

    /** Returns the scenarios by the ids of their applications. */
    static Map<String, Scenario> all() {
        Map<String, Scenario> all = new LinkedHashMap<>();
        all.put("slow_failover", Losses::slowFailover);
        all.put("unread_by_age", Losses::unreadByAge);
        all.put("unread_by_size", Losses::unreadBySize);
        all.put("offsets_expire", Losses::offsetsExpire);
        all.put("not_compacted", Losses::changelogNotCompacted);
        all.put("keys_expire", Losses::keysExpire);
        all.put("windows_expire", Losses::windowsExpire);
        all.put("global_table", Losses::globalTable);
        all.put("source_table", Losses::sourceTable);
        all.put("repartition_compacted", Losses::repartitionCompacted);
        all.put("repartition_expires", Losses::repartitionExpires);
        all.put("reads_uncommitted", Losses::readsUncommitted);
        all.put("purge_fails", Losses::purgeFails);
        all.put("unused_topics", Losses::unusedTopics);
        all.put("missing_right", Losses::missingRight);
        return all;
    }

    static Consumer<StreamsBuilder> copy(EndangeredApp app) {
        return builder -> builder.stream(app.input).to(app.output);
    }

    /** Appends each value to those before it, and writes the result. */
    static Consumer<StreamsBuilder> append(EndangeredApp app, String store) {
        return builder -> builder.<String, String>stream(app.input)
                .groupByKey()
                .reduce(String::concat, Materialized.as(store))
                .toStream()
                .to(app.output);
    }

    private static String changelog(EndangeredApp app) {
        return app.name + "-all-changelog";
    }

    private static Instant longAgo() {
        return Instant.now().minus(Duration.ofHours(2));
    }

    private static void changelogNotCompacted(EndangeredApp app) throws Exception {
        app.create(app.input, app.output);
        app.create(changelog(app), Map.of("cleanup.policy", "delete", "retention.ms", HOUR));
        app.start(append(app, "all"));
        JsonNode risk = app.awaitOnly(Kind.CHANGELOG_NOT_COMPACTED);
        await("risks not to change the status")
                .until(() -> app.shown().path("status").asText().equals("healthy"));

        assertStateIsLost(app, append(app, "all"));

        new OperatorShell(app.around.directory(), Map.of("BOOTSTRAP_SERVERS", app.around.brokers()))
                .paste(risk.path("command").asText());
        await("the command to remove the risk").until(() -> app.risks().isEmpty());
    }

    /** Only the request that has created the changelog shows that it belongs to a key-value store. */
    private static void keysExpire(EndangeredApp app) throws Exception {
        app.create(app.input, app.output);
        app.start(append(app, "all"));
        app.alter(changelog(app), Map.of("cleanup.policy", "compact,delete", "retention.ms", HOUR));
        app.awaitOnly(Kind.CHANGELOG_EXPIRES);

        assertStateIsLost(app, append(app, "all"));
    }

    private static void windowsExpire(EndangeredApp app) throws Exception {
        Consumer<StreamsBuilder> weekly = builder -> builder.<String, String>stream(app.input)
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(7)))
                .reduce(String::concat, Materialized.as("all"))
                .toStream((window, value) -> window.key())
                .to(app.output);
        app.create(app.input, app.output);
        app.create(changelog(app), Map.of("cleanup.policy", "compact,delete", "retention.ms", HOUR));
        app.with(STREAMS_PROTOCOL).start(weekly);

        assertThat(app.awaitOnly(Kind.CHANGELOG_EXPIRES).path("command").asText())
                .contains("retention.ms=" + Duration.ofDays(8).toMillis());

        assertStateIsLost(app, weekly);
    }

    private static void assertStateIsLost(EndangeredApp app, Consumer<StreamsBuilder> topology) throws Exception {
        Instant time = longAgo();
        app.send(app.input, "key", "a", time);
        app.awaitCommit(1);
        app.awaitDeletion(changelog(app));
        app.close();
        app.start(topology);
        app.send(app.input, "key", "b", time);

        assertThat(app.awaitOutput(2)).as("the second would be ab").containsExactly("a", "b");
    }

    private static void globalTable(EndangeredApp app) throws Exception {
        assertTableIsLost(
                app,
                builder -> builder.<String, String>stream(app.input)
                        .leftJoin(
                                builder.<String, String>globalTable(table(app)),
                                (key, value) -> key,
                                (value, row) -> value + row)
                        .to(app.output));
    }

    private static void sourceTable(EndangeredApp app) throws Exception {
        app.with(STREAMS_PROTOCOL).with(Map.of("topology.optimization", "all"));
        assertTableIsLost(
                app,
                builder -> builder.<String, String>stream(app.input)
                        .leftJoin(builder.<String, String>table(table(app)), (value, row) -> value + row)
                        .to(app.output));
    }

    private static String table(EndangeredApp app) {
        return "table-" + app.name;
    }

    private static void assertTableIsLost(EndangeredApp app, Consumer<StreamsBuilder> join) throws Exception {
        app.create(app.input, app.output);
        app.create(table(app), Map.of("retention.ms", HOUR));
        app.start(join);
        assertThat(app.awaitOnly(Kind.TABLE_INPUT_EXPIRES).path("topics"))
                .extracting(JsonNode::asText)
                .containsExactly(table(app));

        // The row reaches the table first, and then grows old.
        app.alter(table(app), Map.of("retention.ms", "-1"));
        await("the table to have a row").until(() -> {
            app.send(table(app), "key", "-row", longAgo());
            app.send("before");
            return app.read(app.output).contains("before-row");
        });
        app.alter(table(app), Map.of("retention.ms", HOUR));
        await("the row to expire").until(() -> app.read(table(app)).isEmpty());
        app.close();
        app.start(join);
        app.send("after");

        await("the join to miss the row")
                .untilAsserted(() -> assertThat(app.read(app.output)).endsWith("afternull"));
    }

    private static String repartitionTopic(EndangeredApp app) {
        return app.name + "-keyed-repartition";
    }

    private static void repartitionExpires(EndangeredApp app) throws Exception {
        assertRecordsVanish(app, Kind.REPARTITION_EXPIRES, Map.of("retention.ms", HOUR), longAgo());
    }

    private static void repartitionCompacted(EndangeredApp app) throws Exception {
        assertRecordsVanish(
                app,
                Kind.REPARTITION_COMPACTED,
                Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"),
                Instant.now());
    }

    /** The second subtopology waits at a gate, while the first one goes on in another thread. */
    private static void assertRecordsVanish(EndangeredApp app, Kind kind, Map<String, String> config, Instant time)
            throws Exception {
        Semaphore gate = new Semaphore(0);
        String topic = repartitionTopic(app);
        app.create(app.input, app.output);
        app.create(topic, config);
        app.with(Map.of("num.stream.threads", 2))
                .start(builder -> builder.<String, String>stream(app.input)
                        .repartition(Repartitioned.as("keyed"))
                        .peek((key, value) -> gate.acquireUninterruptibly())
                        .to(app.output));
        app.awaitOnly(kind);

        try {
            await("a record to reach the gate").until(() -> {
                app.send(app.input, "key", "first", time);
                return gate.hasQueuedThreads();
            });
            // One response may already be on its way to the thread that waits.
            for (int i = 1; i <= 5; i++) {
                app.send(app.input, "key", "record " + i, time.plusSeconds(i));
                await("a repartitioned record").until(() -> app.end(topic) == app.end(app.input));
            }
            await("an unread record to vanish").until(() -> !app.read(topic).contains("record 3"));
        } finally {
            gate.release(1_000);
        }
        app.send("last");

        await("the last record").until(() -> app.read(app.output).contains("last"));
        assertThat(app.read(app.output)).doesNotContain("record 3");
    }

    private static void runAndStopAtOffsetZero(EndangeredApp app, Map<String, String> config) throws Exception {
        app.create(app.input, config);
        app.create(app.output);
        app.start(copy(app));
        app.close();
        await("the offset to be set")
                .untilAsserted(() -> app.around
                        .admin()
                        .alterConsumerGroupOffsets(
                                app.name, Map.of(new TopicPartition(app.input, 0), new OffsetAndMetadata(0)))
                        .all()
                        .get());
    }

    private static void unreadByAge(EndangeredApp app) throws Exception {
        runAndStopAtOffsetZero(
                app, Map.of("retention.ms", String.valueOf(Duration.ofMinutes(5).toMillis())));
        Instant expiry = Instant.now().plusSeconds(75);
        for (int i = 0; i < 10; i++) {
            app.send(app.input, "key", "unread", expiry.minus(Duration.ofMinutes(5)));
        }
        JsonNode risk = app.awaitWarning(Kind.UNREAD_RECORDS_EXPIRE);
        assertThat(app.start(app.input))
                .as("the first offset after the warning")
                .isZero();
        assertThat(Instant.parse(risk.path("deadline").asText()))
                .isBetween(expiry.minusSeconds(1), expiry.plusSeconds(40));

        app.awaitDeletion(app.input);
        app.start(copy(app));
        app.send("later");
        assertThat(app.awaitOutput(1)).containsExactly("later");
    }

    private static void unreadBySize(EndangeredApp app) throws Exception {
        runAndStopAtOffsetZero(app, Map.of("retention.bytes", "2000000", "segment.bytes", "1048576"));
        for (int i = 0; i < 15; i++) {
            app.send(i + LARGE);
        }
        app.awaitWarning(Kind.UNREAD_RECORDS_EXPIRE);
        assertThat(app.start(app.input))
                .as("the first offset after the warning")
                .isZero();

        for (int i = 15; i < 35; i++) {
            app.send(i + LARGE);
        }
        app.awaitDeletion(app.input);
        app.start(copy(app));
        app.awaitCommit(35);
        assertThat(app.end(app.output)).isLessThan(35);
    }

    private static void offsetsExpire(EndangeredApp app) throws Exception {
        app.create(app.input, app.output);
        app.start(append(app, "all"));
        app.send("a");
        app.awaitCommit(1);
        app.close();
        app.awaitOnly(Kind.OFFSETS_EXPIRE);
        assertThat(app.committed(app.input)).as("the offset after the warning").isEqualTo(1);

        await("the offsets to expire").until(() -> app.committed(app.input) < 0);
        app.start(append(app, "all"));
        assertThat(app.awaitOutput(2)).containsExactly("a", "aa");
    }

    private static void readsUncommitted(EndangeredApp app) throws Exception {
        app.create(app.input, app.output);
        app.start(copy(app));
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                app.around.brokers(),
                "transactional.id",
                app.name,
                "transaction.timeout.ms",
                300_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(app.input, "committed")).get();
            app.awaitOnly(Kind.READS_UNCOMMITTED);
            producer.commitTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>(app.input, "aborted")).get();
            producer.abortTransaction();
        }
        assertThat(app.awaitOutput(2)).containsExactly("committed", "aborted");

        app.close();
        app.with(Map.of("isolation.level", "read_committed")).start(copy(app));
        await("the fix to remove the risk").until(() -> app.risks().isEmpty());
    }

    /** Allows everything else, because a topic without ACLs is open to all, but one with any is not. */
    private static AclBinding deny(EndangeredApp app, String user, AclOperation operation, String topic)
            throws Exception {
        var resource = new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
        var denial = new AclBinding(
                resource, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.DENY));
        var rest = new AclBinding(
                resource, new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        app.around.admin().createAcls(Set.of(denial, rest)).all().get();
        return denial;
    }

    private static void purgeFails(EndangeredApp app) throws Exception {
        String topic = repartitionTopic(app);
        AclBinding denial = deny(app, "app", AclOperation.DELETE, topic);
        app.create(app.input, app.output);
        app.with(BrokerSasl.plainClient("app", "secret"))
                .with(Map.of("repartition.purge.interval.ms", 1_000))
                .start(builder -> builder.stream(app.input)
                        .repartition(Repartitioned.as("keyed"))
                        .to(app.output));
        await("a purge to fail").until(() -> {
            app.send("record");
            return !app.risks().isEmpty();
        });
        assertThat(app.awaitOnly(Kind.PURGE_FAILS).path("command").asText())
                .endsWith("User:app --operation Delete --topic " + topic);

        long before = app.end(topic);
        await("more records to be processed").until(() -> {
            app.send("record");
            return app.committed(topic) > before + 5;
        });
        assertThat(app.start(topic))
                .as("the first processed record that is left")
                .isZero();

        app.around.admin().deleteAcls(Set.of(denial.toFilter())).all().get();
        await("the fix to remove the risk").until(() -> {
            app.send("record");
            return app.risks().isEmpty();
        });
        app.awaitDeletion(topic);
    }

    private static void unusedTopics(EndangeredApp app) throws Exception {
        app.create(app.input, app.output, app.name + "-eu-counts-changelog");
        // The proxy lists the cluster's topics rarely, and might do so just before Streams creates this one.
        app.create(changelog(app), Map.of("cleanup.policy", "compact"));
        app.start(append(app, "all"));
        app.send("a");
        app.awaitCommit(1);
        await("the proxy to keep the first version").until(() -> app.versions() == 1);
        app.close();
        app.start(append(app, "renamed"));
        JsonNode risk = app.awaitOnly(Kind.UNUSED_TOPICS);
        assertThat(risk.path("topics")).extracting(JsonNode::asText).containsExactly(changelog(app));

        app.send("b");
        assertThat(app.awaitOutput(2)).containsExactly("a", "b");
        assertThat(app.read(changelog(app))).as("what nobody reads or deletes").containsExactly("a");
    }

    private static void slowFailover(EndangeredApp app) throws Exception {
        app.create(app.input, app.output);
        app.create(changelog(app), Map.of("cleanup.policy", "compact"));
        for (int i = 0; i < 160; i++) {
            app.send(changelog(app), "key " + i, LARGE, Instant.now());
        }
        app.with(Map.of("restore.consumer.max.partition.fetch.bytes", 305_000));
        SlowDisk disk = new SlowDisk();
        KafkaStreams first = disk.start(app);
        app.awaitOnly(Kind.SLOW_FAILOVER);
        disk.slow.set(false);
        await("the first instance to run").until(() -> first.state() == KafkaStreams.State.RUNNING);

        app.close();
        Instant failure = Instant.now();
        new SlowDisk().start(app);
        app.send("a");
        app.awaitOutput(1);
        assertThat(Duration.between(failure, Instant.now()))
                .as("the time without output")
                .isGreaterThan(Duration.ofMinutes(1));
    }

    /** Restores two records per second. */
    private static final class SlowDisk implements StateRestoreListener {
        private final AtomicBoolean slow = new AtomicBoolean(true);

        KafkaStreams start(EndangeredApp app) {
            KafkaStreams instance = app.prepare(append(app, "all"));
            instance.setGlobalStateRestoreListener(this);
            instance.start();
            return instance;
        }

        @Override
        public void onBatchRestored(TopicPartition partition, String store, long offset, long records) {
            try {
                Thread.sleep(slow.get() ? records * 500 : 0);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onRestoreStart(TopicPartition partition, String store, long from, long to) {}

        @Override
        public void onRestoreEnd(TopicPartition partition, String store, long records) {}
    }

    /** No loss: what Topoxy may not see is not called fine. */
    private static void missingRight(EndangeredApp app) throws Exception {
        deny(app, "topoxy", AclOperation.DESCRIBE_CONFIGS, changelog(app));
        app.create(app.input, app.output);
        app.create(changelog(app), Map.of("cleanup.policy", "delete"));
        app.start(append(app, "all"));

        await("the missing right")
                .untilAsserted(() -> assertThat(app.shown().path("notChecked"))
                        .singleElement()
                        .satisfies(entry -> {
                            assertThat(entry.path("right").asText()).isEqualTo("DESCRIBE_CONFIGS on the topic");
                            assertThat(entry.path("topics"))
                                    .extracting(JsonNode::asText)
                                    .containsExactly(changelog(app));
                            assertThat(entry.path("kinds"))
                                    .extracting(JsonNode::asText)
                                    .contains("changelog_not_compacted");
                        }));
        assertThat(app.risks()).isEmpty();
    }
}
