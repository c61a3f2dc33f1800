package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.filters.topology.TopicOwners;
import dev.topoxy.filters.topology.TopologyMatch;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.file.TopologyFile;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.ClassicApp;
import dev.topoxy.testkit.streams.ClassicShop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Draws real applications with the classic protocol from their traffic, and follows their versions. */
class WireTopologyIT {

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final List<AutoCloseable> running = new ArrayList<>();

    @TempDir
    Path directory;

    /** Counts in a store with a generated name. */
    public static class Counting implements Function<String, Topology> {

        @Override
        public Topology apply(String id) {
            StreamsBuilder builder = new StreamsBuilder();
            input(builder, id)
                    .groupBy((key, value) -> value)
                    .reduce((all, next) -> next)
                    .toStream()
                    .to(id + ".out");
            return builder.build();
        }

        KStream<String, String> input(StreamsBuilder builder, String id) {
            return builder.stream(id + ".in");
        }
    }

    /** The filter shifts the names of the store and of the repartition topic. */
    public static final class FilteredCounting extends Counting {

        @Override
        KStream<String, String> input(StreamsBuilder builder, String id) {
            return super.input(builder, id).filter((key, value) -> true);
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = running.size() - 1; i >= 0; i--) {
            running.get(i).close();
        }
    }

    private <T extends AutoCloseable> T started(T process) {
        running.add(process);
        return process;
    }

    private ProxyProcess proxy(int admin, String mode, String store, String storeSettings) throws IOException {
        boolean isViewer = mode.equals("viewer");
        String listen = "127.0.0.1:" + (isViewer ? admin : FreePorts.consecutive(ProxyProcess.PORTS));
        Path config = Files.writeString(directory.resolve(admin + ".yaml"), """
            mode: %s
            admin: {listen: "127.0.0.1:%d", publish: anyone}
            clusters:
              - name: main
                bootstrap.servers: %s
                topology.description:
                  group.streams.topology.description.class: %s
                  plugin.config: {%s}
                telemetry: {interval.ms: 2000, accept.rocksdb.crash.risk: true}
                %s
            """.formatted(
                        mode,
                        admin,
                        cluster.bootstrap(KafkaBroker.INTERNAL),
                        store,
                        storeSettings,
                        isViewer ? "" : "listen: " + listen));
        return started(ProxyProcess.withConfig(config, listen, directory.resolve(admin + ".log")));
    }

    private ClassicApp application(ClassicApp.Setup setup) {
        return started(ClassicApp.start(setup, directory.resolve(setup.applicationId() + running.size() + ".log")));
    }

    private void produce(String... topics) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (String topic : topics) {
                var unused = producer.send(new ProducerRecord<>(topic, "key", "key"));
            }
        }
    }

    private static void await(String what, ThrowingRunnable condition) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(condition);
    }

    private static PartialTopology partial(ShownApplication shown) throws Exception {
        JsonNode group = shown.group("");
        assertThat(group.has("partialTopology")).as("%s", group).isTrue();
        return new ObjectMapper().treeToValue(group.get("partialTopology"), PartialTopology.class);
    }

    private String command(String name, ShownApplication shown, String id, ClassicApp application) throws Exception {
        Path file = Files.writeString(directory.resolve(id + ".txt"), application.description());
        return Command.named(name)
                .orElseThrow()
                .run(
                        List.of("--admin", "http://" + shown.admin(), "--group", id, "--topology", file.toString()),
                        Map.of());
    }

    @Test
    void subtopologies_and_topics_are_those_of_the_description_which_then_completes_the_drawing() throws Exception {
        int admin = FreePorts.one();
        ProxyProcess proxy = proxy(admin, "gateway", "file", "directory: " + directory.resolve("store"));
        Map<String, ClassicApp> shops = new LinkedHashMap<>();
        for (String version : List.of(KafkaArtifacts.V2_8, KafkaArtifacts.V3_9, KafkaArtifacts.V4_4)) {
            String id = "wire" + version.charAt(0);
            cluster.createTopics(2, ClassicShop.topics(id));
            produce(ClassicShop.topics(id));
            shops.put(id, application(ClassicApp.Setup.of(version, proxy.bootstrap(), id)));
        }
        for (var shop : shops.entrySet()) {
            String id = shop.getKey();
            var shown = new ShownApplication(admin, id);
            shop.getValue().awaitRunning();
            await(id, () -> assertDescribed(id, partial(shown), shop.getValue(), id.equals("wire4")));
            await(
                    "first version",
                    () -> assertThat(shown.group("/history").findValuesAsText("origin"))
                            .containsExactly("observed"));
            assertThat(command("publish-topology", shown, id, shop.getValue())).contains("It is shown");
            assertThat(command("check-topology", shown, id, shop.getValue())).doesNotContain("LOSS", "TO DO", "reject");
        }
        var older = new ShownApplication(admin, "wire3");
        await("metrics of 3.9", () -> assertThat(older.exported()).contains("topic=\"wire3.orders\""));
        assertThat(older.details().path("topics").findValuesAsText("topic"))
                .contains("wire3.returns.eu")
                .noneMatch(topic -> topic.contains("_"));

        shops.values().forEach(ClassicApp::close);
        proxy.restart();
        for (String id : shops.keySet()) {
            var shown = new ShownApplication(admin, id);
            await(
                    "restart",
                    () -> assertThat(shown.group("/history").findValuesAsText("origin"))
                            .containsExactly("published"));
            assertThat(shown.group("/drawing").findValuesAsText("name")).contains(id + ".returns.eu", "rates");
        }
    }

    /** @param reportsOwners whether the metrics of the clients say which subtopology writes a topic */
    private static void assertDescribed(String id, PartialTopology seen, ClassicApp application, boolean reportsOwners)
            throws Exception {
        StreamsGroupTopologyDescription description = TopologyMatch.withMatchedTopics(
                TopologyFile.parse(application.description()).description(id, topic -> false), seen);
        PartialTopology described = PartialTopologies.of(description);
        assertThat(seen.subtopologies())
                .usingRecursiveFieldByFieldElementComparatorOnFields("id", "sourceTopics", "repartitionSources")
                .isEqualTo(described.subtopologies());
        assertThat(seen.sourceTopics()).contains(id + ".returns.eu");
        assertThat(seen.outputs()).isEqualTo(described.outputs());
        assertThat(seen.globalTopics()).containsExactly(id + ".rates");
        assertThat(seen.changelogsComplete()).isTrue();
        assertThat(seen.loggedStores(id))
                .containsExactlyInAnyOrderElementsOf(TopologyNames.stores(description.subtopologies()));
        TopicOwners owners = new TopicOwners(id, seen);
        for (var each : description.subtopologies()) {
            Set<String> stores = TopologyNames.stores(List.of(each));
            assertThat(seen.changelogs())
                    .filteredOn(topic -> owners.of(topic).stream()
                            .anyMatch(owner -> owner.subtopologyId().equals(each.id())))
                    .allMatch(topic -> stores.contains(InternalTopics.store(id, topic)));
        }
        if (reportsOwners) {
            assertThat(seen.subtopologies())
                    .extracting(Subtopology::repartitionSinks)
                    .isEqualTo(described.subtopologies().stream()
                            .map(Subtopology::repartitionSinks)
                            .toList());
        }
    }

    @Test
    void a_viewer_shows_what_a_new_version_behind_a_sidecar_has_left_behind() throws Exception {
        String id = "shifting";
        String store = "topic: wire-topologies, fleet.topic: wire-fleet";
        cluster.createTopics(2, id + ".in", id + ".out");
        produce(id + ".in");
        int admin = FreePorts.one();
        ProxyProcess sidecar = proxy(FreePorts.one(), "sidecar", "kafka", store);
        var setup = ClassicApp.Setup.of(KafkaArtifacts.V3_9, sidecar.bootstrap(), id);
        ClassicApp first = application(setup.withTopology(Counting.class));
        ProxyProcess viewer = proxy(admin, "viewer", "kafka", store);
        var shown = new ShownApplication(admin, id);
        await("the first version", () -> {
            assertThat(partial(shown).outputs()).containsExactly(id + ".out");
            assertThat(shown.details().at("/version/number").asInt()).isEqualTo(1);
        });
        String changelog = partial(shown).changelogs().get(0);

        try (var reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", sidecar.bootstrap(), "group.id", "wire-reader"),
                new StringDeserializer(),
                new StringDeserializer())) {
            reader.subscribe(List.of(id + ".out"));
            Awaitility.await("the plain consumer")
                    .atMost(Duration.ofMinutes(2))
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        reader.poll(Duration.ofMillis(200));
                        JsonNode users = shown.cluster("/topics/" + id + ".out");
                        assertThat(users.path("writers").toString()).isEqualTo("[\"shifting\"]");
                        assertThat(users.path("readers").toString()).isEqualTo("[\"wire-reader\"]");
                    });
            assertThat(shown.cluster("/search?query=wire-read").findValuesAsText("name"))
                    .contains("wire-reader");
        }

        first.jvm().stop();
        application(setup.withTopology(FilteredCounting.class));
        ThrowingRunnable lossIsShown = () -> {
            assertThat(shown.details().path("problems").toString())
                    .contains("state_lost", changelog, "deploy the previous version");
            assertThat(shown.group("/history").path("versions")).hasSize(2);
            assertThat(shown.group("/diff").at("/rejection/cause").asText()).endsWith("renumbers 1 store");
        };
        await("the second version", lossIsShown);
        viewer.restart();
        await("a restart of the viewer", lossIsShown);
    }
}
