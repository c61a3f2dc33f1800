package dev.topoxy.it.advice;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.UnevenTopologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.Topology;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks {@code topoxy check-protocol} about classic applications. Then the same applications confirm the answer, with the
 * streams protocol and without Topoxy.
 */
class ProtocolCheckIT {

    private static final Map<String, String> CLASSIC =
            Map.of("group.protocol", "classic", "session.timeout.ms", "6000", "heartbeat.interval.ms", "1000");

    private final String admin = "127.0.0.1:" + FreePorts.one();

    @TempDir
    Path directory;

    @Test
    void before_kafka_4_4_a_static_member_and_a_pattern_stop_and_their_neighbor_starts() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        var fixed = application(cluster, "check-static").withSetting("group.instance.id", "pod-0");
        var plain = application(cluster, "check-plain");
        var pattern = application(cluster, "check-pattern")
                .withTopology(topics -> new Topology()
                        .addSource("source", Pattern.compile("check-pattern-i.*"))
                        .addSink("sink", "check-pattern-out", "source"));
        try (ProxyProcess proxy = startProxy(cluster);
                StreamsApp one = startClassic(proxy, fixed);
                StreamsApp two = startClassic(proxy, plain);
                StreamsApp three = startClassic(proxy, pattern)) {
            awaitAnswer(one, "stops", "static_members");
            awaitAnswer(two, "unknown", "topic_patterns");
            Path files = directory.resolve("export");
            Awaitility.await()
                    .untilAsserted(() -> assertThat(run("export", "--directory=" + files))
                            .contains("check-plain.topology.txt (partial)"));
            assertThat(files.resolve("check-plain.topology.txt")).content().contains("check-plain-in");

            publish(plain);
            publish(pattern);

            awaitAnswer(two, "starts", "session_timeout");
            awaitAnswer(three, "stops", "topic_patterns");
            assertThat(run("versions", "check-plain")).contains("deployed", "published");
            assertThat(run("check-protocol"))
                    .contains("check-static: would not start", "Remove group.instance.id", "Not checked: ");
        }
        try (StreamsApp switched = StreamsApp.startWithoutWaiting(asNewGroup(fixed))) {
            assertThat(awaitFailure(switched)).isNotEmpty();
            assertThat(switched.failure().orElseThrow()).hasStackTraceContaining("Static membership");
        }
        assertThatThrownBy(() -> StreamsApp.start(asNewGroup(pattern))).hasStackTraceContaining("Pattern subscription");
        assertStarts(plain);
    }

    @Test
    void with_kafka_4_4_a_static_member_starts() throws Exception {
        KafkaCluster cluster = SharedBrokers.nativeWithPlugin();
        var fixed = application(cluster, "check-static").withSetting("group.instance.id", "pod-0");
        try (ProxyProcess proxy = startProxy(cluster);
                StreamsApp classic = startClassic(proxy, fixed)) {
            publish(fixed);
            awaitAnswer(classic, "starts", "session_timeout");
        }
        assertStarts(fixed);
    }

    @Test
    void topics_that_only_fit_the_classic_protocol_stop_or_stall() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        var merge =
                uneven(cluster, "check-merge", UnevenTopologies::merge).withSetting("application.server", "pod-0:80");
        var fixed = uneven(cluster, "check-fixed", UnevenTopologies::joinBesideFixedSize);
        var views = uneven(cluster, "check-views-0", UnevenTopologies::pageViews);
        try (ProxyProcess proxy = startProxy(cluster);
                StreamsApp one = startClassic(proxy, merge);
                StreamsApp two = startClassic(proxy, fixed);
                StreamsApp three = startClassic(proxy, views)) {
            publish(merge);
            publish(fixed);
            publish(views);

            awaitAnswer(one, "stops", "stalled_tasks");
            // Later patch levels run this one.
            awaitAnswer(two, "unknown", "partitions");
            assertThat(run("check-protocol", "check-fixed")).contains("releases of Kafka, it may stop");
            awaitAnswer(three, "stops", "partitions");
            assertThat(run("check-protocol", "check-merge")).contains("check-merge: would stall", "KAFKA-20887");
        }
        // TopicChangesIT confirms the stall.
        try (Admin brokers = cluster.admin()) {
            List<String> ids = List.of(fixed.applicationId(), views.applicationId());
            Awaitility.await()
                    .until(() -> brokers.describeClassicGroups(ids).all().get().values().stream()
                            .allMatch(group -> group.members().isEmpty()));
        }
        try (StreamsApp two = StreamsApp.startWithoutWaiting(fixed);
                StreamsApp three = StreamsApp.startWithoutWaiting(views)) {
            assertThat(awaitFailure(two)).contains("number of partitions");
            assertThat(awaitFailure(three)).contains("number of partitions");
        }
    }

    @Test
    void a_broker_can_turn_the_protocol_off_although_the_cluster_has_the_feature() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withProperty("group.coordinator.rebalance.protocols", "classic,consumer"));
        var plain = application(cluster, "check-off");
        try (ProxyProcess proxy = startProxy(cluster);
                StreamsApp classic = startClassic(proxy, plain)) {
            publish(plain);
            awaitAnswer(classic, "stops", "brokers");
        }
        try (StreamsApp switched = StreamsApp.startWithoutWaiting(asNewGroup(plain))) {
            assertThat(awaitFailure(switched)).isNotEmpty();
        }
    }

    private static StreamsApp.Setup uneven(KafkaCluster cluster, String id, Function<String, Topology> topology) {
        cluster.createTopics(4, id + "-large");
        cluster.createTopics(2, id + "-small");
        return application(cluster, id)
                .withSetting("default.dsl.store", "in_memory")
                .withTopology(topics -> topology.apply(id));
    }

    private static StreamsApp.Setup application(KafkaCluster cluster, String id) {
        cluster.createTopics(1, id + "-in", id + "-out");
        String serde = Serdes.StringSerde.class.getName();
        return StreamsApp.Setup.of(cluster.bootstrap(), id)
                .withSettings(Map.of("default.key.serde", serde, "default.value.serde", serde))
                .withTopology(topics ->
                        new Topology().addSource("source", id + "-in").addSink("sink", id + "-out", "source"));
    }

    private ProxyProcess startProxy(KafkaCluster cluster) {
        return ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                directory.resolve("proxy.log"),
                "--admin-listen=" + admin,
                "--admin-publish=anyone",
                "--topology-plugin=memory");
    }

    private static StreamsApp startClassic(ProxyProcess proxy, StreamsApp.Setup setup) {
        return StreamsApp.start(new StreamsApp.Setup(
                        proxy.bootstrap(), setup.applicationId(), setup.topics(), setup.topology(), setup.settings())
                .withSettings(CLASSIC));
    }

    /** Saves the wait until the classic member's session has ended. */
    private static StreamsApp.Setup asNewGroup(StreamsApp.Setup setup) {
        return new StreamsApp.Setup(
                setup.bootstrap(), setup.applicationId() + "-2", setup.topics(), setup.topology(), setup.settings());
    }

    private static void assertStarts(StreamsApp.Setup setup) {
        try (StreamsApp switched = StreamsApp.start(asNewGroup(setup))) {
            assertThat(switched.failure()).isEmpty();
        }
    }

    private void publish(StreamsApp.Setup setup) throws IOException, CommandException {
        String text = setup.topology().apply(setup.topics()).describe().toString();
        Path file = Files.writeString(directory.resolve("topology.txt"), text);
        assertThat(run("publish-topology", setup.applicationId(), "--running", "--topology=" + file))
                .isNotEmpty();
    }

    private void awaitAnswer(StreamsApp application, String result, String subject) {
        Awaitility.await()
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(CommandException.class)
                .untilAsserted(() -> {
                    JsonNode answer = JsonRecords.parse(
                            run("check-protocol", application.setup().applicationId(), "--format=json"));
                    JsonNode entry = answer.at("/applications/0");
                    assertThat(entry.path("result").asText()).as("%s", answer).isEqualTo(result);
                    assertThat(entry.findValuesAsText("subject"))
                            .contains(subject)
                            .doesNotContain("client_version", "members");
                });
    }

    /** Returns the output of a command, also if its result is negative. */
    private String run(String command, String... options) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--admin=http://" + admin);
        try {
            return Command.named(command).orElseThrow().run(arguments, Map.of());
        } catch (CommandException e) {
            if (e.output().isEmpty()) {
                throw e;
            }
            return e.output();
        }
    }
}
