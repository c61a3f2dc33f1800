package dev.topoxy.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/** Times {@code topic --partitions} for a topic with many partitions and groups, while each request is delayed. */
final class LargeTopicBenchmark {

    private static final int PARTITIONS = 5_000;
    private static final int GROUPS = 600;
    private static final int OFFSETS_PER_GROUP = 50;
    private static final Duration DELAY = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private LargeTopicBenchmark() {}

    /** Prints the time of the first answers of a new gateway, and returns whether all were complete and in time. */
    static boolean isQuick(Path directory) throws Exception {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withLinks()
                .withProperty("log.index.size.max.bytes", "4096")
                .withJvmArgs(ChildJvm.shortLived("-Xms512m", "-Xmx1g"));
        String address = "127.0.0.1:" + FreePorts.one();
        try (KafkaCluster cluster = KafkaCluster.start(spec);
                FaultyLink link = FaultyLink.before(cluster.broker())) {
            Coordinators.awaitReady(cluster);
            populate(cluster);
            link.setToServer(new FaultyLink.Delayed(DELAY));
            try (ProxyProcess gateway = TopicBenchmark.gateway(link.address(), address, directory)) {
                boolean isQuick = true;
                for (int call = 0; call < 3; call++) {
                    long start = System.nanoTime();
                    JsonNode answer = ask(address);
                    Duration time = Duration.ofNanos(System.nanoTime() - start);
                    int readers = answer.path("uses").size();
                    System.out.printf(
                            "%d partitions, %d groups, %d ms per request: %d readers and %d steps in %d ms%n",
                            PARTITIONS,
                            GROUPS,
                            DELAY.toMillis(),
                            readers,
                            answer.at("/change/steps").size(),
                            time.toMillis());
                    isQuick &= readers == GROUPS / 2 && time.compareTo(LIMIT) < 0;
                }
                return isQuick;
            }
        }
    }

    /** Every other group has offsets in the large topic. Half of those lack its last partition, and so are found last. */
    private static void populate(KafkaCluster cluster) throws ExecutionException, InterruptedException {
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(
                            new NewTopic("large", PARTITIONS, (short) 1),
                            new NewTopic("other", OFFSETS_PER_GROUP, (short) 1)))
                    .all()
                    .get();
            Awaitility.await("the broker to create the logs")
                    .atMost(Duration.ofMinutes(10))
                    .ignoreExceptions()
                    .untilAsserted(() -> NewTopics.awaitLogs(admin, List.of("large"), PARTITIONS));
            for (int group = 0; group < GROUPS; group++) {
                String topic = group % 2 == 0 ? "large" : "other";
                int first = group % 4 == 0 ? PARTITIONS - OFFSETS_PER_GROUP : 0;
                Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(first, first + OFFSETS_PER_GROUP)
                        .boxed()
                        .collect(Collectors.toMap(
                                number -> new TopicPartition(topic, number), any -> new OffsetAndMetadata(0)));
                admin.alterConsumerGroupOffsets("group-" + group, offsets).all().get();
            }
        }
    }

    private static JsonNode ask(String address) throws IOException {
        URI question =
                URI.create("http://" + address + "/api/v1/clusters/main/topics/large?ifPartitions=" + 2 * PARTITIONS);
        try (InputStream body = question.toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
