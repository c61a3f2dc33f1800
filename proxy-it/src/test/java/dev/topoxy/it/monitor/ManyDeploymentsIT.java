package dev.topoxy.it.monitor;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the demo with a slow catch-up, and then 25 more deployments with rollbacks, alternately through two sidecars.
 * After each, both sidecars must tell the whole past as it happened. What a deployment did to a store is read from the
 * store's changelog.
 */
class ManyDeploymentsIT {

    private static final String NAME = "many-deployments";
    private static final String GROUP = "groups/" + NAME;
    private static final int PARTITIONS = 4;
    private static final int HISTORY = 10;

    /** The versions after those of the demo, 1 and 2. */
    private static final List<Integer> PLAN =
            List.of(1, 2, 3, 4, 3, 5, 6, 7, 5, 8, 9, 10, 11, 12, 11, 13, 14, 15, 13, 15, 16, 17, 18, 12, 19);

    private static final Map<String, Set<Integer>> VERSIONS_WITH_STORE = Map.of(
            "per-country", Set.of(2, 3, 4, 8, 9, 15, 16),
            "per-product", Set.of(7, 12, 13, 14),
            "per-day", Set.of(18, 19));

    /**
     * A deployment as the test has made it.
     *
     * @param from 0 for the first
     * @param statements what is true of the stores that came or went
     */
    private record Made(int from, int to, String kind, Instant after, Instant before, Set<String> statements) {

        String title() {
            if (from == 0) {
                return "Topoxy first saw version 1.";
            }
            return switch (kind) {
                case "rollback" -> "Version %d was rolled back to version %d.".formatted(from, to);
                case "again" -> "Version %d returned, and replaced version %d.".formatted(to, from);
                default -> "Version %d replaced version %d.".formatted(to, from);
            };
        }
    }

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final DeployedApplication application = DeployedApplication.create(
            cluster, NAME, Map.of("max.poll.records", "20", "statestore.cache.max.bytes", "0"));
    private final List<Proxy> sidecars = new ArrayList<>();
    private final List<StreamsApp> instances = new ArrayList<>();
    private final List<Made> made = new ArrayList<>();
    private final Map<Proxy, Set<String>> shownEntries = new HashMap<>();

    /** The shop gets 50 orders per second, so it falls behind at more than 20 ms for each. */
    private volatile int millisPerOrder = 100;

    @Test
    void each_number_entry_and_statement_about_a_store_stays_as_it_happened() throws Exception {
        ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();
        try (Admin admin = cluster.admin();
                KafkaProducer<String, String> producer = KafkaClients.producer(cluster.bootstrap(), Map.of())) {
            try {
                sidecars.add(sidecar("a"));
                sidecars.add(sidecar("b"));
                var sent = new AtomicInteger();
                String orders = application.setup().topics().orders();
                customers.scheduleAtFixedRate(
                        () -> producer.send(
                                new ProducerRecord<>(orders, "customer-" + sent.incrementAndGet() % 40, "tea")),
                        0,
                        20,
                        TimeUnit.MILLISECONDS);
                playDemo(admin);
                for (int version : PLAN) {
                    deploy(version, admin);
                }
            } finally {
                customers.shutdownNow();
                instances.forEach(StreamsApp::close);
                sidecars.forEach(sidecar -> sidecar.process().close());
            }
        }
    }

    private void playDemo(Admin admin) throws Exception {
        deploy(1, admin);
        eventually(() -> sidecars.forEach(
                sidecar -> assertThat(entries(sidecar, "problem")).isNotEmpty()));
        millisPerOrder = 15;
        deploy(2, admin);
        // Let the problem be diagnosed with the new version, whose instance and store it could then name.
        eventually(() ->
                assertThat(sidecars.get(0).api().timeline(NAME).toString()).contains(instance(1)));
        sidecars.forEach(this::checkTimeline);
        millisPerOrder = 0;
        eventually(() -> sidecars.forEach(sidecar -> assertThat(
                        sidecar.api().details(NAME).path("problems").toString())
                .isEqualTo("[]")));
        sidecars.forEach(this::checkTimeline);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }

    private Proxy sidecar(String name) {
        return ProxyBuilder.inFrontOf(cluster.bootstrap())
                .mode(Mode.SIDECAR)
                .adminSetting("applications: all")
                .clusterSettings(
                        "topology.changes: allow",
                        DeployedApplication.CONFIRMED,
                        "topology.description: {group.streams.topology.description.class: kafka, plugin.config: {topic: "
                                + NAME + "-topologies, fleet.topic: " + NAME + "-fleet}}")
                .start(
                        directory.resolve(name + ".yaml"),
                        Workspace.target("logs").resolve(NAME + "-" + name + ".log"));
    }

    private static Set<String> storesOf(int version) {
        return VERSIONS_WITH_STORE.keySet().stream()
                .filter(store ->
                        VERSIONS_WITH_STORE.getOrDefault(store, Set.of()).contains(version))
                .collect(Collectors.toSet());
    }

    private static String check(int version) {
        return "check-payment-" + version + "-times";
    }

    private static String instance(int deployment) {
        return "shop-%02d".formatted(deployment);
    }

    private Topology shop(Topologies.Topics topics, int version) {
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(
                topics.orders(), Consumed.with(Serdes.String(), Serdes.String()).withName("orders"));
        orders.foreach(
                (customer, order) -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millisPerOrder)),
                Named.as(check(version)));
        storesOf(version).stream()
                .sorted()
                .forEach(store -> orders.groupByKey()
                        .count(Named.as("count-" + store), Materialized.as(Stores.inMemoryKeyValueStore(store))));
        return builder.build();
    }

    private void deploy(int version, Admin admin) throws Exception {
        int from = made.isEmpty() ? 0 : made.get(made.size() - 1).to;
        boolean hasRun = made.stream().anyMatch(each -> each.to == version);
        Map<String, Long> logged = new HashMap<>();
        Set<String> statements = new HashSet<>();
        for (String store : storesOf(version)) {
            logged.put(store, logged(store, admin));
            if (!storesOf(from).contains(store)) {
                // Orders arrive all the time, so a store with contents has missed some.
                statements.add(store + (logged(store, admin) == 0 ? " is a new store" : " may come back with a gap"));
            }
        }
        storesOf(from).stream()
                .filter(store -> !storesOf(version).contains(store))
                .forEach(store -> statements.add(store + " will be removed"));
        Proxy own = sidecars.get(made.size() % 2);
        Instant started = Instant.now();
        StreamsApp next = application.start(
                own.process(), topics -> shop(topics, version), Map.of("client.id", instance(made.size())));
        instances.add(next);
        if (!statements.isEmpty()) {
            eventually(() -> sidecars.forEach(sidecar -> assertThat(sidecar.api()
                            .details(NAME)
                            .at("/deployment/version")
                            .asInt())
                    .as("the number of the waiting version")
                    .isEqualTo(version)));
        }
        if (instances.size() > 1) {
            instances.remove(0).close();
        }
        awaitTasks(next);
        application.awaitDescription(own.process(), check(version));
        String kind = hasRun ? (version < from ? "rollback" : "again") : "new";
        made.add(new Made(from, version, kind, started, Instant.now(), statements));
        for (Map.Entry<String, Long> store : logged.entrySet()) {
            eventually(() -> assertThat(logged(store.getKey(), admin)).isGreaterThan(store.getValue()));
        }
        for (Proxy sidecar : sidecars) {
            eventually(() -> assertThat(entries(sidecar, "version")).hasSizeGreaterThanOrEqualTo(made.size()));
            checkTimeline(sidecar);
            checkHistory(sidecar);
        }
    }

    /** Returns how many records were ever written to the changelog of a store. */
    private static long logged(String store, Admin admin) throws Exception {
        String topic = NAME + "-" + store + "-changelog";
        if (!admin.listTopics().names().get().contains(topic)) {
            return 0;
        }
        Map<TopicPartition, OffsetSpec> ends = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition(topic, partition), any -> OffsetSpec.latest()));
        return admin.listOffsets(ends).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }

    private static Stream<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    private static List<JsonNode> entries(Proxy sidecar, String type) {
        return elements(sidecar.api().timeline(NAME).path("events"))
                .filter(entry -> entry.path("type").asText().equals(type))
                .toList();
    }

    private static Instant time(JsonNode entry) {
        return Instant.parse(entry.path("time").asText());
    }

    private void checkTimeline(Proxy sidecar) {
        List<JsonNode> versions = entries(sidecar, "version");
        assertThat(versions)
                .extracting(entry -> entry.path("title").asText())
                .containsExactlyElementsOf(made.stream().map(Made::title).toList());
        for (int i = 0; i < made.size(); i++) {
            assertThat(time(versions.get(i))).isBetween(made.get(i).after.minusSeconds(1), made.get(i).before);
        }
        Set<String> shown = new HashSet<>();
        for (JsonNode entry : sidecar.api().timeline(NAME).path("events")) {
            String words =
                    entry.path("title").asText() + " " + entry.path("text").asText();
            shown.add(time(entry) + " " + words);
            for (int i = 0; i < made.size(); i++) {
                if (time(entry).isBefore(made.get(i).after.minusSeconds(2))) {
                    assertThat(words).as("an entry of %s", time(entry)).doesNotContain(instance(i));
                }
            }
        }
        Set<String> shownBefore = shownEntries.computeIfAbsent(sidecar, any -> new HashSet<>());
        assertThat(shownBefore).isSubsetOf(shown);
        shownBefore.addAll(shown);
    }

    private void checkHistory(Proxy sidecar) {
        List<Integer> stored = IntStream.range(0, made.size())
                .mapToObj(i -> made.get(made.size() - 1 - i).to)
                .distinct()
                .limit(HISTORY)
                .toList();
        JsonNode history = get(sidecar, "/history");
        assertThat(elements(history.path("versions"))
                        .map(each -> each.path("number").asInt()))
                .containsExactlyElementsOf(stored);
        eventually(() -> assertThat(
                        sidecar.api().details(NAME).at("/version/number").asInt())
                .isEqualTo(stored.get(0)));
        for (int version : stored) {
            assertThat(sidecar.run("describe", List.of("--group=" + NAME, "--version=" + version))
                            .output())
                    .contains(check(version));
        }
        List<Made> kept = made.stream().filter(each -> stored.contains(each.to)).toList();
        JsonNode deployments = history.path("deployments");
        assertThat(deployments).hasSize(kept.size());
        for (int i = 0; i < kept.size(); i++) {
            Made real = kept.get(i);
            JsonNode listed = deployments.get(kept.size() - 1 - i);
            assertThat(List.of(
                            listed.path("from").asInt(),
                            listed.path("to").asInt(),
                            listed.path("kind").asText()))
                    .isEqualTo(List.of(real.from, real.to, real.kind));
            assertThat(time(listed)).isBetween(real.after, real.before);
            if (stored.contains(real.from)) {
                JsonNode consequences =
                        get(sidecar, "/diff?deployment=" + time(listed)).path("consequenceDetails");
                assertThat(consequences.findValuesAsText("title"))
                        .as("%s", real)
                        .filteredOn(title -> title.startsWith("per-"))
                        .containsExactlyInAnyOrderElementsOf(real.statements);
            }
        }
    }

    private static JsonNode get(Proxy sidecar, String path) {
        return sidecar.api().getIfOk(GROUP + path).orElseThrow();
    }
}
