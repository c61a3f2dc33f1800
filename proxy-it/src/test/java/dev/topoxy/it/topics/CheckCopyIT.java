package dev.topoxy.it.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.zip.CRC32;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.kstream.TimeWindowedSerializer;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.TimeWindow;
import org.apache.kafka.streams.kstream.internals.WindowedStreamPartitioner;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code topoxy check-copy} judges what real producers have written, and reveals none of it. */
class CheckCopyIT {

    private static final ClusterSpec WITH_ACLS =
            ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin().withPlainUser("red", "red-secret"));

    /** Is part of each key, value and header. */
    private static final String PRIVATE = "confidential";

    private static final int LIMIT = 1_048_588;
    private static final int YES = 0;
    private static final int CANNOT_TELL = 1;
    private static final int NO = 4;

    private static KafkaCluster cluster;
    private static Admin admin;

    @TempDir
    Path directory;

    @BeforeAll
    static void connect() {
        cluster = SharedBrokers.of(WITH_ACLS);
        admin = cluster.admin();
    }

    @AfterAll
    static void disconnect() {
        admin.close();
    }

    @Test
    void java_keys_pass_beside_records_without_a_key() throws Exception {
        String topic = topic("java", 3);
        write(300, i -> record(topic, null, i % 5 == 0 ? null : key(i)));

        assertThat(check(YES, topic, 3)).contains("Read 300 records", "240 distinct keys", "60 records without a key");
    }

    @Test
    void keys_of_librdkafka_lead_to_the_move_unless_the_application_changes_them() throws Exception {
        String topic = topic("crc32", 3);
        write(30, i -> {
            CRC32 crc = new CRC32();
            crc.update(key(i));
            return record(topic, (int) (crc.getValue() % 3), key(i));
        });

        assertThat(check(NO, topic, 3)).contains("librdkafka", "docs/move.md");
        assertThat(run(YES, topic, "--max-request-size=" + LIMIT, openListener()))
                .contains("Keys: not checked");
    }

    @Test
    void windowed_keys_of_kafka_streams_fail() throws Exception {
        String topic = topic("windowed", 3);
        var serializer = new TimeWindowedSerializer<>(new StringSerializer());
        var partitioner = new WindowedStreamPartitioner<String, String>(serializer);
        write(30, i -> {
            var key = new Windowed<>(PRIVATE + i, new TimeWindow(0, 1_000));
            var partitions = partitioner
                    .partitions(topic, key, "", new RecordHeaders(), 3)
                    .orElseThrow();
            return record(topic, partitions.iterator().next(), serializer.serialize(topic, key));
        });

        assertThat(check(NO, topic, 3)).contains("windowed keys");
    }

    @Test
    void a_topic_without_keys_fails() throws Exception {
        String topic = topic("keyless", 2);
        write(10, i -> record(topic, null, null));

        assertThat(check(NO, topic, 2)).contains("none of the records has a key");
    }

    @Test
    void one_record_without_a_timestamp_fails() throws Exception {
        String topic = topic("timeless", 1);
        write(5, i -> new ProducerRecord<>(topic, key(i), key(i)) {
            @Override
            public Long timestamp() {
                // The constructor rejects what other clients write.
                return i == 3 ? -1 : System.currentTimeMillis();
            }
        });

        assertThat(check(NO, topic, 1)).contains("1 record without a timestamp", "offset 3 of partition 0");
    }

    @Test
    void a_compressed_record_fails_exactly_if_the_producer_rejects_it() throws Exception {
        String topic = topic("large", 1);
        var large = new ProducerRecord<>(topic, key(0), PRIVATE.repeat(200_000).getBytes(UTF_8));
        large.headers().add(PRIVATE, key(0));
        IntFunction<Map<String, Object>> gzip = limit -> Map.of("compression.type", "gzip", "max.request.size", limit);
        write(gzip.apply(5_000_000), 1, i -> large);

        String text = check(NO, topic, 1);
        int needed = Integer.parseInt(text.replaceAll(".* needs (\\d+) bytes.*", "$1"));

        run(YES, topic, "--max-request-size=" + needed, openListener());
        write(gzip.apply(needed), 1, i -> large);
        run(NO, topic, "--max-request-size=" + (needed - 1), openListener());
        assertThatThrownBy(() -> write(gzip.apply(needed - 1), 1, i -> large))
                .hasCauseInstanceOf(RecordTooLargeException.class);
    }

    @Test
    void committed_aborted_and_open_transactions_are_read_to_the_end() throws Exception {
        String topic = topic("transactions", 2);
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            for (int i = 0; i < 12; i++) {
                producer.beginTransaction();
                producer.send(record(topic, null, key(i % 2))).get();
                if (i % 3 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            // Two keys only suffice because the markers are not taken for deleted records.
            assertThat(check(YES, topic, 2)).contains("Read 12 records", "all that the topic has ever had");

            producer.beginTransaction();
            producer.send(record(topic, null, key(0))).get();
            assertThat(check(YES, topic, 2)).contains("Read 13 records");
            producer.abortTransaction();
        }
    }

    @Test
    void few_keys_no_longer_suffice_once_a_record_is_deleted() throws Exception {
        String topic = topic("deleted", 2);
        write(3, i -> record(topic, null, key(0)));
        check(YES, topic, 2);

        int partition;
        try (var producer = producer(Map.of())) {
            partition = producer.send(record(topic, null, key(0))).get().partition();
        }
        admin.deleteRecords(Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();

        assertThat(check(CANNOT_TELL, topic, 2)).contains("may be chance", "Read 3 records", "only recent");
    }

    @Test
    void the_gaps_of_a_compacted_topic_are_crossed_and_count_as_deleted_records() throws Exception {
        String topic = topic(
                "compacted",
                2,
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        write(1_000, i -> record(topic, null, key(0)));

        await().untilAsserted(() -> {
            write(1, i -> record(topic, null, key(0)));
            assertThat(check(CANNOT_TELL, topic, 2)).contains("may be chance").doesNotContain("in time");
        });
    }

    @Test
    void a_grown_topic_passes_with_the_size_of_the_state_only() throws Exception {
        String topic = topic("grown", 3);
        write(50, i -> record(topic, null, key(i)));
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all().get();
        NewTopics.awaitLogs(admin, List.of(topic), 4);
        write(50, i -> record(topic, null, key(i)));

        assertThat(check(YES, topic, 3)).contains("Read 100 records from 4 partitions");
        check(NO, topic, 4);
    }

    @Test
    void only_the_most_recent_records_of_a_long_partition_are_read() throws Exception {
        String topic = topic("long", 50);
        write(500, i -> new ProducerRecord<>(topic, i % 50, key(i), key(i)));
        byte[] tooLarge = new byte[2_000];
        write(10_000, i -> new ProducerRecord<>(topic, 7, key(i), i == 0 || i == 9_999 ? tooLarge : key(i)));

        assertThat(run(NO, topic, "--max-request-size=1000", openListener()))
                .contains("Read 2,490 records", "only recent", "Found 1 record above", "offset 10009 of partition 7");
    }

    @Test
    void an_empty_or_missing_topic_shows_nothing_and_nothing_is_created() throws Exception {
        assertThat(check(CANNOT_TELL, "check-copy-missing", 2)).contains("does not exist");
        assertThat(check(CANNOT_TELL, topic("empty", 2), 2)).contains("has never had any");

        assertThat(admin.listTopics().names().get()).doesNotContain("check-copy-missing");
    }

    @Test
    void an_acl_to_read_the_topic_is_enough() throws Exception {
        String topic = topic("secured", 2);
        write(20, i -> record(topic, null, key(i)));
        Properties settings = new Properties();
        settings.putAll(BrokerSasl.plainClient("red", "red-secret"));
        settings.put("bootstrap.servers", cluster.bootstrap());
        Path file = directory.resolve("client.properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            settings.store(out, null);
        }
        String[] arguments = {topic, "--partitions=2", "--max-request-size=" + LIMIT, "--command-config=" + file};
        assertThat(run(CANNOT_TELL, arguments)).contains("ACL for READ");

        allow(topic, AclOperation.DESCRIBE);
        assertThat(run(CANNOT_TELL, arguments)).contains("ACL for READ");

        allow(topic, AclOperation.READ);
        await().untilAsserted(() -> run(YES, arguments));
    }

    @Test
    void the_distribution_runs_the_printed_command_on_each_codec() throws Exception {
        String topic = topic("codecs", 2);
        var config = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
            var entry = new ConfigEntry("compression.type", codec);
            var set = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(config, List.of(set))).all().get();
            await().untilAsserted(() -> assertThat(
                            admin.describeConfigs(List.of(config)).all().get().values())
                    .allMatch(
                            settings -> codec.equals(settings.get(entry.name()).value())));
            write(50, i -> record(topic, null, key(i)));
        }

        try (Shell shell = new Shell(directory)) {
            shell.export(
                    "TOPOXY", Workspace.distribution().resolve("bin/topoxy").toString());
            shell.export("BOOTSTRAP_SERVERS", cluster.bootstrap(KafkaBroker.INTERNAL));
            shell.export("COMMAND_CONFIG", "");
            String output = shell.run("\"$TOPOXY\" check-copy " + topic + " --partitions 2 --max-request-size " + LIMIT
                    + " --bootstrap-servers \"$BOOTSTRAP_SERVERS\" --command-config \"${COMMAND_CONFIG:-/dev/null}\"");

            assertThat(output).contains("Yes", "Read 200 records").doesNotContain(PRIVATE);
        }
    }

    private static String topic(String name, int partitions) {
        return topic(name, partitions, Map.of());
    }

    private static String topic(String name, int partitions, Map<String, String> settings) {
        String topic = "check-copy-" + name;
        NewTopics.create(admin, List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)));
        NewTopics.awaitLogs(admin, List.of(topic), partitions);
        return topic;
    }

    private static void allow(String topic, AclOperation operation) throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                        new AccessControlEntry("User:red", "*", operation, AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    private static byte[] key(int number) {
        return (PRIVATE + number).getBytes(UTF_8);
    }

    private static ProducerRecord<byte[], byte[]> record(
            String topic, @Nullable Integer partition, byte @Nullable [] key) {
        var record = new ProducerRecord<>(topic, partition, key, PRIVATE.getBytes(UTF_8));
        record.headers().add(PRIVATE, PRIVATE.getBytes(UTF_8));
        return record;
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrap(KafkaBroker.INTERNAL));
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void write(int count, IntFunction<ProducerRecord<byte[], byte[]>> records) throws Exception {
        write(Map.of(), count, records);
    }

    private static void write(
            Map<String, Object> settings, int count, IntFunction<ProducerRecord<byte[], byte[]>> records)
            throws Exception {
        try (var producer = producer(settings)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(records.apply(i)));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
    }

    private static String openListener() {
        return "--bootstrap-servers=" + cluster.bootstrap(KafkaBroker.INTERNAL);
    }

    private static String check(int exitCode, String topic, int partitions) {
        return run(exitCode, topic, "--partitions=" + partitions, "--max-request-size=" + LIMIT, openListener());
    }

    /** Asserts the exit code, and that no content of a record is printed. Returns all text on one line. */
    private static String run(int exitCode, String... arguments) {
        String text;
        int actual = 0;
        try {
            text = Command.named("check-copy").orElseThrow().run(List.of(arguments), Map.of());
        } catch (CommandException e) {
            text = e.output() + e.getMessage();
            actual = e.exitCode();
        }
        assertThat(actual).as(text).isEqualTo(exitCode);
        assertThat(text).doesNotContain(PRIVATE);
        return text.replaceAll("\\s+", " ");
    }
}
