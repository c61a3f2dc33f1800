package dev.topoxy.it.monitor;

import static dev.topoxy.testkit.broker.KafkaArtifacts.V2_8;
import static dev.topoxy.testkit.broker.KafkaArtifacts.V3_5;
import static dev.topoxy.testkit.broker.KafkaArtifacts.V3_9;
import static dev.topoxy.testkit.broker.KafkaArtifacts.V4_1;
import static dev.topoxy.testkit.broker.KafkaArtifacts.V4_3;
import static dev.topoxy.testkit.broker.KafkaArtifacts.V4_4;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.classic.ClassicGroupDescription;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.ClassicApp;
import dev.topoxy.testkit.streams.ClassicApp.ThreadTasks;
import dev.topoxy.testkit.streams.ClassicShop;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what Topoxy shows of classic applications with what they say themselves. Their versions run side by side. */
class ClassicApplicationsIT {

    private static final List<String> VERSIONS = List.of(V2_8, V3_5, V3_9, V4_1, V4_4);
    private static final int PARTITIONS = 2;
    private static final Pattern SOURCE = Pattern.compile("Source: \\S+ \\(topics: \\[?([^\\]\\n]*)\\]?\\)");

    private final int adminPort = FreePorts.one();
    private final List<Pair> pairs = new ArrayList<>();

    @TempDir
    Path directory;

    /** An application of one version at one broker. */
    private final class Pair {
        final String version;
        final String id;
        final KafkaCluster cluster;
        final ShownApplication shown;
        final List<ClassicApp> instances = new ArrayList<>();

        Pair(String version, KafkaCluster cluster) {
            this.version = version;
            this.id = "classic" + version.replace(".", "");
            this.cluster = cluster;
            this.shown = new ShownApplication(adminPort, id);
            cluster.createTopics(PARTITIONS, ClassicShop.topics(id));
        }

        void start(String bootstrap, String host) {
            ClassicApp.Setup setup = ClassicApp.Setup.of(version, bootstrap, id)
                    .withSetting("application.server", host + ":8080")
                    .withSetting("acceptable.recovery.lag", "0")
                    .withSetting("max.warmup.replicas", "100")
                    .withSetting("probing.rebalance.interval.ms", "60000");
            instances.add(ClassicApp.start(setup, directory.resolve(id + "-" + host + ".log")));
        }

        void assertSameTasks() throws Exception {
            Map<String, ThreadTasks> actual = new TreeMap<>();
            instances.forEach(instance -> actual.putAll(instance.tasks()));
            Map<String, ThreadTasks> seen = new TreeMap<>();
            JsonNode members = shown.details().path("members");
            members.forEach(member -> seen.put(
                    member.path("clientId").asText(),
                    new ThreadTasks(texts(member.path("active")), texts(member.path("standby")))));
            assertThat(instances).allMatch(ClassicApp::isRunning);
            assertThat(members).hasSameSizeAs(instances);
            assertThat(seen).isEqualTo(actual);
            assertThat(seen.values().stream().flatMap(tasks -> tasks.active().stream()))
                    .hasSize(4 * PARTITIONS);
        }

        List<JsonNode> rebalances(String field, String value) throws Exception {
            return shown.details()
                    .path("rebalances")
                    .valueStream()
                    .filter(each -> each.path(field).asText().equals(value))
                    .toList();
        }
    }

    private static Set<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    }

    @AfterEach
    void killInstances() {
        pairs.forEach(pair -> pair.instances.forEach(ClassicApp::close));
    }

    @Test
    void oldest_client_at_the_oldest_broker() throws Exception {
        run(V2_8, List.of(V2_8), false);
    }

    @Test
    void old_broker_with_the_newest_client() throws Exception {
        run(V3_9, List.of(V4_4), false);
    }

    @Test
    void new_broker_with_all_clients_until_their_warm_up_ends() throws Exception {
        run(V4_3, VERSIONS, true);
    }

    private void run(String broker, List<String> versions, boolean awaitsProbe) throws Exception {
        KafkaCluster cluster = SharedBrokers.of(broker);
        try (ProxyProcess proxy = ProxyProcess.inFrontOf(
                        cluster.bootstrap(),
                        directory.resolve("proxy.log"),
                        "--admin-listen",
                        "127.0.0.1:" + adminPort);
                Admin admin = cluster.admin()) {
            versions.forEach(version -> pairs.add(new Pair(version, cluster)));
            pairs.forEach(pair -> pair.start(proxy.bootstrap(), "first"));
            produce(cluster);
            awaitAll("the start", pair -> {
                pair.assertSameTasks();
                assertTopology(pair);
                assertHasState(pair, admin);
            });

            pairs.forEach(pair -> pair.start(proxy.bootstrap(), "second"));
            awaitAll("the warm-up", pair -> {
                pair.assertSameTasks();
                assertThat(pair.rebalances("cause", "joined"))
                        .anyMatch(each -> texts(each.path("instances")).contains("second:8080"));
                assertThat(pair.shown.details().has("nextProbe")).isTrue();
                assertThat(pair.shown.details().path("members"))
                        .anyMatch(member -> !member.path("standby").isEmpty());
            });
            if (awaitsProbe) {
                awaitAll("the handover", pair -> {
                    pair.assertSameTasks();
                    assertThat(pair.rebalances("trigger", "probing")).isNotEmpty();
                    assertThat(pair.shown.details().path("members"))
                            .allMatch(member -> member.path("active").size() == 2 * PARTITIONS);
                });
            }

            pairs.parallelStream().forEach(pair -> pair.instances.get(0).restart());
            awaitAll("the restart", pair -> {
                pair.assertSameTasks();
                assertTopology(pair);
            });

            pairs.forEach(pair -> pair.instances.remove(1).close());
            awaitAll("the kill", pair -> {
                pair.assertSameTasks();
                assertThat(pair.rebalances("cause", "timed_out"))
                        .anyMatch(each -> texts(each.path("instances")).contains("second:8080"));
            });

            awaitAll(
                    "the drawing",
                    pair -> assertThat(pair.shown.drawing())
                            .contains(describedSources(pair).values().stream()
                                    .flatMap(Set::stream)
                                    .toList()));

            pairs.forEach(pair -> pair.instances.remove(0).close());
            awaitAll("the end", pair -> {
                assertThat(pair.shown.details().path("members")).isEmpty();
                assertThat(pair.shown.details().path("protocol").asText()).isEqualTo("classic");
                assertThat(pair.shown.list().findValuesAsText("application")).contains(pair.id);
            });
        }
    }

    private interface Check {
        void of(Pair pair) throws Exception;
    }

    /** Waits until the check has passed once for each application. */
    private void awaitAll(String step, Check check) {
        Set<Pair> open = new HashSet<>(pairs);
        Awaitility.await(step)
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    List<String> failures = new ArrayList<>();
                    for (Pair pair : List.copyOf(open)) {
                        try {
                            check.of(pair);
                            open.remove(pair);
                        } catch (AssertionError e) {
                            failures.add(pair.id + ": " + e.getMessage());
                        }
                    }
                    assertThat(failures).isEmpty();
                });
    }

    private void produce(KafkaCluster cluster) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (Pair pair : pairs) {
                for (int i = 0; i < 20; i++) {
                    var unused =
                            producer.send(new ProducerRecord<>(pair.id + ".orders", "customer-" + i, "product-" + i));
                }
            }
        }
    }

    /** Only tasks with state are warmed up. */
    private static void assertHasState(Pair pair, Admin admin) throws Exception {
        for (int i = 0; i < PARTITIONS; i++) {
            TopicPartition changelog = new TopicPartition(pair.id + "-totals-changelog", i);
            assertThat(admin.listOffsets(Map.of(changelog, OffsetSpec.latest()))
                            .partitionResult(changelog)
                            .get()
                            .offset())
                    .isPositive();
        }
    }

    /** Compares the layout in the group's assignments with {@code Topology#describe()}. */
    private static void assertTopology(Pair pair) throws Exception {
        DescribeGroupsResponseData response;
        try (RawClient client = RawClient.connect(pair.cluster.bootstrap())) {
            response = (DescribeGroupsResponseData)
                    client.call(new DescribeGroupsRequestData().setGroups(List.of(pair.id)), 5)
                            .body();
        }
        Optional<ClassicLayout> layout = ClassicGroupDescription.of(
                        response.groups().get(0))
                .map(group -> group.layout(Optional.empty(), Instant.now()));
        assertThat(layout.filter(ClassicLayout::complete)).isPresent();
        Map<String, Set<String>> sources = new TreeMap<>();
        layout.orElseThrow()
                .subtopologies()
                .forEach(each -> sources.put(each.id(), each.sourceTopics().keySet()));
        assertThat(sources).isEqualTo(describedSources(pair));
    }

    private static Map<String, Set<String>> describedSources(Pair pair) {
        Map<String, Set<String>> sources = new TreeMap<>();
        for (String subtopology : pair.instances.get(0).description().split("Sub-topology: ", -1)) {
            Set<String> topics = SOURCE.matcher(subtopology)
                    .results()
                    .map(match -> match.group(1))
                    .map(topic -> topic.contains(".returns.") ? pair.id + ".returns.eu" : topic)
                    .map(topic -> topic.startsWith(pair.id) ? topic : pair.id + "-" + topic)
                    .collect(Collectors.toSet());
            if (!topics.isEmpty() && !subtopology.contains("for global store")) {
                sources.put(subtopology.lines().findFirst().orElseThrow(), topics);
            }
        }
        return sources;
    }
}
