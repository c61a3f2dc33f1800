package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies.Topics;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the advice for an application that counts the records of an input that has got more partitions. */
class GrownInputIT {

    private static final int KEYS = 24;
    private static final int OLD_PARTITIONS = 4;

    /** The name that Kafka Streams generates for the store of the first version. */
    private static final String STORE = "KSTREAM-AGGREGATE-STATE-STORE-0000000002";

    /** The same after a {@code selectKey}. It is also the name of the repartition topic. */
    private static final String STORE_AFTER_NEW_KEY = "KSTREAM-AGGREGATE-STATE-STORE-0000000003";

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final int adminPort = FreePorts.one();
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void a_repartition_after_the_source_keeps_the_counts_by_the_key_of_the_input(String protocol) throws Exception {
        assertThat(manual()).contains("`.repartition(Repartitioned.numberOfPartitions(OLD))`");

        growAndRepair(application("grown-" + protocol, protocol), this::counting, this::repartitioning);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void a_fixed_size_of_the_repartition_topic_keeps_the_counts_by_a_new_key(String protocol) throws Exception {
        assertThat(manual()).contains("`.repartition(Repartitioned.as(\"NAME\").withNumberOfPartitions(OLD))`");
        UnaryOperator<KStream<String, String>> newKey = orders -> orders.selectKey((key, value) -> "new-" + key);
        Repartitioned<String, String> fixed =
                Repartitioned.<String, String>as(STORE_AFTER_NEW_KEY).withNumberOfPartitions(OLD_PARTITIONS);

        growAndRepair(
                application("grown-rekeyed-" + protocol, protocol),
                topics -> topology(topics, newKey, Materialized.with(null, null)),
                topics -> topology(
                        topics,
                        orders -> newKey.apply(orders).repartition(fixed),
                        Materialized.as(STORE_AFTER_NEW_KEY)));
    }

    /** Sends each key once before the input grows, once while the application is broken, and once after the repair. */
    private void growAndRepair(
            DeployedApplication application, Function<Topics, Topology> first, Function<Topics, Topology> repaired)
            throws Exception {
        try (ProxyProcess proxy = startProxy()) {
            StreamsApp.produce(application.setup(), KEYS);
            try (StreamsApp running = application.start(proxy, first)) {
                awaitCounts(1);
            }
            grow(application, 2 * OLD_PARTITIONS);
            StreamsApp.produce(application.setup(), KEYS);
            try (StreamsApp stopped = application.startWithoutWaiting(proxy, first)) {
                assertThat(awaitFailure(stopped)).contains("partitions");
            }

            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(problems(application).toString())
                            .contains("`repartition()` with 4 partitions", "problems.md#an-input-has-grown")
                            .doesNotContain("#rebuild-the-state"));

            try (StreamsApp running = application.startWithoutWaiting(proxy, repaired)) {
                awaitCounts(2);
                StreamsApp.produce(application.setup(), KEYS);
                awaitCounts(3);
            }
        }
    }

    @Test
    void counts_that_are_split_between_tasks_are_right_after_a_repartition_and_a_rebuild() throws Exception {
        DeployedApplication application = application("grown-rebuilt", "classic");
        StreamsApp.Setup setup = application.setup();
        StreamsApp.produce(setup, KEYS);
        grow(application, OLD_PARTITIONS + 1);
        StreamsApp.produce(setup, KEYS);
        try (StreamsApp split = StreamsApp.start(setup.withTopology(this::counting))) {
            await().until(() -> application.offsets().values().stream()
                            .mapToLong(Long::longValue)
                            .sum()
                    == 2 * KEYS);
            assertThat(counts).as("what a rebuild alone gives").hasSize(KEYS).containsValue(1L);
        }
        counts.clear();

        awaitEmptyGroup(setup.applicationId());
        Matcher reset = Pattern.compile("`(kafka-streams-application-reset.sh [^`]+) --dry-run`")
                .matcher(manual());
        assertThat(reset.find()).isTrue();
        new OperatorShell(directory, Map.of())
                .paste(reset.group(1)
                                .replace("orders", setup.applicationId())
                                .replace("INPUTS", setup.topics().orders())
                                .replace("INTERNAL", setup.applicationId() + "-" + STORE + "-changelog")
                        + " --bootstrap-server " + cluster.bootstrap());

        try (StreamsApp rebuilt = StreamsApp.start(setup.withTopology(this::repartitioning))) {
            awaitCounts(2);
        }
    }

    private Topology counting(Topics topics) {
        return topology(topics, orders -> orders, Materialized.with(null, null));
    }

    private Topology repartitioning(Topics topics) {
        return topology(
                topics,
                orders -> orders.repartition(Repartitioned.numberOfPartitions(OLD_PARTITIONS)),
                Materialized.as(STORE));
    }

    private Topology topology(
            Topics topics,
            UnaryOperator<KStream<String, String>> steps,
            Materialized<String, Long, KeyValueStore<Bytes, byte[]>> store) {
        StreamsBuilder builder = new StreamsBuilder();
        steps.apply(builder.stream(topics.orders()))
                .groupByKey()
                .count(store)
                .toStream()
                .foreach(counts::put);
        return builder.build();
    }

    private DeployedApplication application(String name, String protocol) {
        String text = Serdes.StringSerde.class.getName();
        Map<String, String> settings = new HashMap<>(
                Map.of("group.protocol", protocol, "default.key.serde", text, "default.value.serde", text));
        if (protocol.equals("classic")) {
            // A classic instance does not leave its group when it closes.
            settings.put("consumer.session.timeout.ms", "10000");
        }
        return DeployedApplication.create(cluster, name, settings);
    }

    private void grow(DeployedApplication application, int partitions) throws Exception {
        String input = application.setup().topics().orders();
        try (Admin admin = cluster.admin()) {
            admin.createPartitions(Map.of(input, NewPartitions.increaseTo(partitions)))
                    .all()
                    .get();
            await().ignoreExceptions()
                    .until(() ->
                            admin.listOffsets(Map.of(new TopicPartition(input, partitions - 1), OffsetSpec.latest()))
                                            .all()
                                            .get()
                                            .size()
                                    == 1);
        }
    }

    private void awaitEmptyGroup(String group) {
        try (Admin admin = cluster.admin()) {
            await().until(() -> admin.describeClassicGroups(List.of(group)).all().get().values().stream()
                    .allMatch(described -> described.members().isEmpty()));
        }
    }

    private void awaitCounts(long expected) {
        await().untilAsserted(() -> assertThat(counts.values()).hasSize(KEYS).containsOnly(expected));
    }

    private ProxyProcess startProxy() throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                admin: {listen: 127.0.0.1:%d}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.changes: allow
                    %s
                    %s
                """.formatted(
                        adminPort,
                        cluster.bootstrap(),
                        listen,
                        DeployedApplication.CONFIRMED,
                        ProxyConfigFile.fileStore(directory.resolve("store"))));
        return ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
    }

    private JsonNode problems(DeployedApplication application) throws IOException {
        URI address = URI.create("http://127.0.0.1:%d/api/v1/clusters/main/applications/%s"
                .formatted(adminPort, application.setup().applicationId()));
        try (InputStream body = address.toURL().openStream()) {
            return new ObjectMapper().readTree(body).path("problems");
        }
    }

    private static String manual() throws IOException {
        return Files.readString(Workspace.root().resolve("docs/problems.md"));
    }
}
