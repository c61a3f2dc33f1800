package dev.topoxy.it.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.proxy.AuditRun;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.ClassicApp;
import dev.topoxy.testkit.streams.EveryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link EveryStore} with the internal topics that Kafka Streams creates by itself. Their proxy, a discovery and an
 * audit must all find no risk, after they have checked all that they can. With the classic protocol, only the proxy knows
 * which changelogs are those of window stores.
 */
class DefaultTopicsIT {

    private static final Map<String, String> STREAMS_PROTOCOL = Map.of("group.protocol", "streams");

    /** Those of {@link EveryStore}, apart from joins. */
    private static final int WINDOW_STORES = 4;

    @TempDir
    Path directory;

    private record Variant(String id, String version, Map<String, String> settings) {

        /** Returns the number of changelogs of which the brokers do not show the kind of store. */
        int inDoubt() {
            return settings.equals(STREAMS_PROTOCOL) ? 0 : WINDOW_STORES;
        }
    }

    @Test
    void default_topics_on_a_development_broker_have_no_risk() throws Exception {
        assertNoRisk(
                ClusterSpec.of(KafkaArtifacts.V4_3),
                new Variant("v28", KafkaArtifacts.V2_8, Map.of()),
                new Variant("v35", KafkaArtifacts.V3_5, Map.of()),
                new Variant("v44", KafkaArtifacts.V4_4, Map.of()),
                new Variant("v42streams", KafkaArtifacts.V4_2, STREAMS_PROTOCOL));
    }

    @Test
    void default_topics_on_a_well_configured_cluster_have_no_risk() throws Exception {
        assertNoRisk(
                ClusterSpec.of(KafkaArtifacts.V4_3)
                        .withNodes(0, 1, 2)
                        .withOnlyController(0)
                        .withProperty("min.insync.replicas", "2")
                        .withProperty("broker.session.timeout.ms", "60000"),
                new Variant("v39", KafkaArtifacts.V3_9, Map.of("processing.guarantee", "exactly_once_v2")),
                new Variant("v44streams", KafkaArtifacts.V4_4, STREAMS_PROTOCOL));
    }

    private void assertNoRisk(ClusterSpec spec, Variant... variants) throws Exception {
        int proxyAdmin = FreePorts.one();
        int discoveryAdmin = FreePorts.one();
        List<ClassicApp> applications = new ArrayList<>();
        try (KafkaCluster cluster = KafkaCluster.start(spec.withFastHeartbeats());
                ProxyProcess proxy = start(cluster, proxyAdmin)) {
            Coordinators.awaitReady(cluster);
            try {
                for (Variant variant : variants) {
                    createInputs(cluster, variant.id());
                    applications.add(start(variant, proxy));
                }
                applications.forEach(ClassicApp::awaitRunning);
                try (ProxyProcess discovery = start(cluster, discoveryAdmin, "--discover")) {
                    for (Variant variant : variants) {
                        awaitNoRisk(new ShownApplication(proxyAdmin, variant.id()), applications, 0);
                        awaitNoRisk(
                                new ShownApplication(discoveryAdmin, variant.id()), applications, variant.inDoubt());
                    }
                    discovery.stop();
                }
                assertAuditNeedsWindowsConfirmed(cluster, variants);
            } finally {
                applications.forEach(ClassicApp::close);
            }
        }
    }

    private static void assertAuditNeedsWindowsConfirmed(KafkaCluster cluster, Variant... variants) throws Exception {
        AuditRun first = AuditRun.of("--bootstrap-servers", cluster.bootstrap(), "--format", "json");
        List<String> windowed = first.json()
                .path("applications")
                .valueStream()
                .flatMap(each -> inDoubt(each).stream())
                .toList();
        assertThat(first.exitCode()).as(first.out() + first.err()).isOne();
        assertThat(windowed)
                .hasSize(Stream.of(variants).mapToInt(Variant::inDoubt).sum());

        AuditRun audit = AuditRun.of(
                "--bootstrap-servers",
                cluster.bootstrap(),
                "--format",
                "json",
                "--windowed",
                String.join(",", windowed));
        assertThat(audit.exitCode()).as(audit.out() + audit.err()).isZero();
        assertThat(audit.json().path("applications"))
                .hasSameSizeAs(variants)
                .allSatisfy(each -> assertCheckedWithoutRisk(each, 0));
    }

    private ProxyProcess start(KafkaCluster cluster, int admin, String... options) {
        return ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                directory.resolve(admin + ".log"),
                Stream.concat(Stream.of("--admin-listen", "127.0.0.1:" + admin), Stream.of(options))
                        .toArray(String[]::new));
    }

    private ClassicApp start(Variant variant, ProxyProcess proxy) {
        // The short session of the test kit would not survive the start of all these JVMs.
        ClassicApp.Setup setup = ClassicApp.Setup.of(variant.version(), proxy.bootstrap(), variant.id())
                .withTopology(EveryStore.class)
                .withSetting("session.timeout.ms", "60000")
                .withSetting("transaction.timeout.ms", "60000");
        for (Map.Entry<String, String> setting : variant.settings().entrySet()) {
            setup = setup.withSetting(setting.getKey(), setting.getValue());
        }
        return ClassicApp.start(setup, directory.resolve(variant.id() + ".log"));
    }

    private static void createInputs(KafkaCluster cluster, String id) {
        short replicas = (short) cluster.spec().replicationFactor();
        List<NewTopic> topics = Stream.concat(
                        EveryStore.streams(id).stream().map(name -> new NewTopic(name, 1, replicas)),
                        EveryStore.tables(id).stream()
                                .map(name ->
                                        new NewTopic(name, 1, replicas).configs(Map.of("cleanup.policy", "compact"))))
                .toList();
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (Admin admin = cluster.admin();
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            NewTopics.create(admin, topics);
            for (int i = 0; i < 10; i++) {
                String key = "key" + i;
                topics.forEach(topic -> producer.send(new ProducerRecord<>(topic.name(), key, key)));
            }
        }
    }

    /** Fails at once on a risk or a crash. Otherwise waits until all input is processed and all stores are checked. */
    private static void awaitNoRisk(ShownApplication shown, List<ClassicApp> applications, int inDoubt) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofMinutes(3))
                .failFast(() -> {
                    applications.forEach(ClassicApp::awaitRunning);
                    assertThat(shown.details().path("risks")).isEmpty();
                })
                .untilAsserted(() -> {
                    JsonNode details = shown.details();
                    assertThat(details.path("status").asText())
                            .as(details.toString())
                            .isEqualTo("healthy");
                    assertThat(details.path("storeNames")).hasSizeGreaterThanOrEqualTo(14);
                    assertCheckedWithoutRisk(details, inDoubt);
                });
    }

    private static List<String> inDoubt(JsonNode application) {
        return application
                .path("notChecked")
                .valueStream()
                .filter(each -> each.path("cause").asText().equals("uncertain"))
                .flatMap(each -> each.path("topics").valueStream().map(JsonNode::asText))
                .toList();
    }

    private static void assertCheckedWithoutRisk(JsonNode application, int inDoubt) {
        assertThat(inDoubt(application)).hasSize(inDoubt);
        assertThat(application.path("risks").toString()).isEqualTo("[]");
        assertThat(application.path("notChecked"))
                .allSatisfy(each -> assertThat(each.path("cause").asText())
                        .as(each.toString())
                        .isIn("not_proxied", "uncertain"));
    }
}
