package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release that fails at its first record restarts beside the running one, each with a proxy of its own. */
class CrashLoopIT {

    private static final String NAME = "crash-loop";

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final DeployedApplication application = DeployedApplication.create(cluster, NAME, Map.of());
    private final int adminPort = FreePorts.one();

    private static Topology first(Topologies.Topics topics) {
        return Versions.observing(topics, () -> {});
    }

    private static Topology withStore(Topologies.Topics topics) {
        return Versions.observingAndCounting(topics, () -> {});
    }

    private static Topology crashing(Topologies.Topics topics) {
        ProcessorSupplier<String, String, Void, Void> broken = Broken::new;
        return withStore(topics)
                .addProcessor("broken-orders", broken, "KSTREAM-SOURCE-0000000000")
                .addProcessor("broken-returns", broken, "KSTREAM-SOURCE-0000000002");
    }

    private static final class Broken implements Processor<String, String, Void, Void> {
        @Override
        public void process(Record<String, String> record) {
            throw new IllegalStateException("a bad release");
        }
    }

    @Test
    void the_running_version_is_described_the_history_stays_whole_and_the_rollback_works() throws Exception {
        try (ProxyProcess stable = startProxy(adminPort);
                ProxyProcess other = startProxy(FreePorts.one());
                StreamsApp v1 = application.start(other, CrashLoopIT::first)) {
            application.awaitDescription(stable, "KSTREAM-FOREACH");
            v1.close();
            try (StreamsApp v2 = application.start(stable, CrashLoopIT::withStore)) {
                awaitTasks(v2);
                application.awaitDescription(other, "KSTREAM-AGGREGATE");
                for (int crashes = 0; crashes < 2; crashes++) {
                    crash(other, stable);
                    Awaitility.await("the description of the running version")
                            .pollInterval(Duration.ofSeconds(1))
                            .untilAsserted(
                                    () -> assertThat(get("groups", "topology").toString())
                                            .contains("KSTREAM-AGGREGATE")
                                            .doesNotContain("broken"));
                }

                assertThat(new KafkaTools(KafkaArtifacts.V4_4)
                                .describeTopology(stable.bootstrap(), NAME)
                                .outOrThrow())
                        .contains("KSTREAM-AGGREGATE")
                        .doesNotContain("broken");
                Awaitility.await()
                        .untilAsserted(
                                () -> assertThat(get("applications", "timeline").findValuesAsText("title"))
                                        .contains("Version 3 was rolled back to version 2."));
                assertThat(numbers()).containsExactly("2", "3", "1");
            }

            try (StreamsApp rolledBack = application.start(stable, CrashLoopIT::first)) {
                awaitTasks(rolledBack);
                Awaitility.await().untilAsserted(() -> assertThat(numbers()).containsExactly("1", "2", "3"));
            }
        }
    }

    private void crash(ProxyProcess own, ProxyProcess reader) {
        Topologies.Topics topics = application.setup().topics();
        try (StreamsApp v3 = application.startWithoutWaiting(own, CrashLoopIT::crashing);
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            application.awaitDescription(reader, "broken-orders");
            Awaitility.await("the crash").pollInterval(Duration.ofSeconds(1)).until(() -> {
                for (String topic : List.of(topics.orders(), Topologies.returns(topics))) {
                    for (PartitionInfo each : producer.partitionsFor(topic)) {
                        producer.send(new ProducerRecord<>(topic, each.partition(), "customer", "product"))
                                .get();
                    }
                }
                return v3.failure().isPresent();
            });
            assertThat(v3.failure().orElseThrow()).hasRootCauseMessage("a bad release");
        }
    }

    /** The history is short, so that two crashes would fill it if each added entries. */
    private ProxyProcess startProxy(int admin) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve(admin + ".yaml"), """
            admin: {listen: 127.0.0.1:%d}
            clusters:
              - bootstrap.servers: %s
                listen: %s
                topology.changes: allow-safe
                topology.changes.min.broker.version: 4.2.1
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: {topic: crash-loop-topologies, fleet.topic: crash-loop-fleet, history: 5}
            """.formatted(admin, cluster.bootstrap(), listen));
        return ProxyProcess.withConfig(config, listen, Workspace.target("logs").resolve(NAME + "-" + admin + ".log"));
    }

    private List<String> numbers() throws IOException {
        return get("groups", "history").path("versions").findValuesAsText("number");
    }

    private JsonNode get(String collection, String part) throws IOException {
        URI address = URI.create(
                "http://127.0.0.1:%d/api/v1/clusters/main/%s/%s/%s".formatted(adminPort, collection, NAME, part));
        try (InputStream body = address.toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
