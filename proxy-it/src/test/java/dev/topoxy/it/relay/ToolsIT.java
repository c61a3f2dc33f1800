package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Runs Kafka's command line tools through the proxy. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ToolsIT {

    private static final String CONFIGS = "org.apache.kafka.tools.ConfigCommand";
    private static final String GROUPS = "org.apache.kafka.tools.GroupsCommand";
    private static final String TOPIC = "tools";
    private static final int RECORDS = 5_000;

    private final KafkaTools tools = new KafkaTools(KafkaArtifacts.V4_4);
    private final KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
            .withProperty("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .withProperty("super.users", "User:ANONYMOUS"));
    private CheckedProxy proxy;

    @BeforeAll
    void start() {
        proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "tools");
    }

    @AfterAll
    void stop() {
        proxy.close();
    }

    @Test
    void admin_tools_have_the_same_output_with_and_without_the_proxy() {
        inParallel(
                () -> run(KafkaTools.TOPICS, "--create", "--topic", TOPIC, "--partitions", "3"),
                () -> run(
                        KafkaTools.ACLS,
                        "--add",
                        "--allow-principal",
                        "User:alice",
                        "--operation",
                        "Read",
                        "--topic",
                        TOPIC));
        run(
                CONFIGS,
                "--alter",
                "--entity-type",
                "topics",
                "--entity-name",
                TOPIC,
                "--add-config",
                "retention.ms=12345");

        inParallel(
                () -> assertThat(assertSameOutput(KafkaTools.TOPICS, "--describe", "--topic", TOPIC))
                        .contains("PartitionCount: 3"),
                () -> assertThat(assertSameOutput(KafkaTools.ACLS, "--list", "--topic", TOPIC))
                        .contains("User:alice"),
                () -> assertThat(assertSameOutput(
                                CONFIGS, "--describe", "--entity-type", "topics", "--entity-name", TOPIC))
                        .contains("retention.ms=12345"),
                () -> assertSameOutput(GROUPS, "--list"));
    }

    @Test
    void the_performance_tools_write_and_read_all_records_through_the_proxy() throws Exception {
        cluster.createTopics(3, "perf");
        String records = Integer.toString(RECORDS);

        String written = run(
                KafkaTools.PRODUCER_PERFORMANCE,
                "--topic",
                "perf",
                "--num-records",
                records,
                "--record-size",
                "1024",
                "--throughput",
                "-1");
        // By default, the tool gives up without an error if it has not got a record within 10 s.
        String read = run(
                KafkaTools.CONSUMER_PERFORMANCE,
                "--topic",
                "perf",
                "--num-records",
                records,
                "--group",
                "perf-group",
                "--timeout",
                "90000");

        assertThat(written).contains(records + " records sent");
        assertThat(read).contains(", " + records + ", ");
        assertThat(count("perf", 3)).isEqualTo(RECORDS);
        String group = assertSameOutput(KafkaTools.CONSUMER_GROUPS, "--describe", "--group", "perf-group");
        assertThat(group).contains("perf-group").contains("perf");
    }

    @Test
    void no_record_without_acks_is_lost_when_the_producer_closes_immediately() throws Exception {
        cluster.createTopics(3, "unacknowledged");

        run(
                KafkaTools.VERIFIABLE_PRODUCER,
                "--topic",
                "unacknowledged",
                "--acks",
                "0",
                "--max-messages",
                Integer.toString(RECORDS));

        await().untilAsserted(() -> assertThat(count("unacknowledged", 3)).isEqualTo(RECORDS));
    }

    private long count(String topic, int partitions) throws Exception {
        long count = 0;
        try (Admin admin = cluster.admin()) {
            for (int partition = 0; partition < partitions; partition++) {
                TopicPartition each = new TopicPartition(topic, partition);
                count += admin.listOffsets(Map.of(each, OffsetSpec.latest()))
                        .partitionResult(each)
                        .get(30, TimeUnit.SECONDS)
                        .offset();
            }
        }
        return count;
    }

    /** Runs a tool with and without the proxy, checks that the output is the same, and returns it. */
    private String assertSameOutput(String tool, String... args) {
        CompletableFuture<String> direct = CompletableFuture.supplyAsync(() -> run(cluster.bootstrap(), tool, args));
        String proxied = run(tool, args);
        assertThat(proxied).isEqualTo(direct.join());
        return proxied;
    }

    private String run(String tool, String... args) {
        return run(proxy.bootstrap(), tool, args);
    }

    private String run(String bootstrap, String tool, String[] args) {
        List<String> all = new ArrayList<>(List.of("--bootstrap-server", bootstrap));
        all.addAll(Arrays.asList(args));
        return tools.run(tool, all.toArray(String[]::new)).outOrThrow();
    }

    private static void inParallel(Runnable... steps) {
        CompletableFuture.allOf(
                        Arrays.stream(steps).map(CompletableFuture::runAsync).toArray(CompletableFuture[]::new))
                .join();
    }
}
