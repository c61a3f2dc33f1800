package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the time from the last record of the old version to the first one of the new version, with the broker's
 * default delays, and how long the review delays an unchanged instance. It only runs if {@value #ROUNDS} is set.
 */
@EnabledIfSystemProperty(named = HandoverPauseIT.ROUNDS, matches = "\\d+")
class HandoverPauseIT {

    static final String ROUNDS = "topoxy.deploy.rounds";

    @TempDir
    Path directory;

    @Test
    void prints_the_pause_of_each_deployment() throws Exception {
        ClusterSpec spec = ClusterSpec.of(DeployedApplication.BROKER_VERSION)
                .withProperty("group.streams.initial.rebalance.delay.ms", "3000");
        List<Long> pauses = new ArrayList<>();
        List<Long> reviews = new ArrayList<>();
        try (KafkaCluster cluster = KafkaCluster.start(spec);
                ProxyProcess proxy = DeployedApplication.startProxy(
                        cluster.bootstrap(), "pause", directory, Duration.ofMinutes(30))) {
            for (int round = 0; round < Integer.getInteger(ROUNDS); round++) {
                DeployedApplication application = DeployedApplication.create(cluster, "pause-" + round, Map.of());
                pauses.add(pauseMs(application, proxy));
                reviews.add(reviewMs(application, proxy));
            }
        }
        assertThat(pauses)
                .as("the versions never process records at the same time")
                .allMatch(pause -> pause > 0);
        print("Pause", pauses);
        print("From the start of an unchanged instance to its join", reviews);
    }

    private static long pauseMs(DeployedApplication application, ProxyProcess proxy) throws Exception {
        AtomicLong lastOfOld = new AtomicLong();
        AtomicLong firstOfNew = new AtomicLong();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", application.cluster().bootstrap()),
                        new StringSerializer(),
                        new StringSerializer());
                StreamsApp old = application.start(
                        proxy, topics -> Versions.observing(topics, () -> lastOfOld.set(System.nanoTime())))) {
            load.scheduleAtFixedRate(
                    () -> producer.send(
                            new ProducerRecord<>(application.setup().topics().orders(), "product")),
                    0,
                    10,
                    TimeUnit.MILLISECONDS);
            Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> lastOfOld.get() != 0);
            try (StreamsApp changed = application.start(
                    proxy,
                    topics -> Versions.observingAndCounting(
                            topics, () -> firstOfNew.compareAndSet(0, System.nanoTime())))) {
                old.close();
                Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> firstOfNew.get() != 0);
            }
        } finally {
            load.shutdownNow();
        }
        return TimeUnit.NANOSECONDS.toMillis(firstOfNew.get() - lastOfOld.get());
    }

    private static long reviewMs(DeployedApplication application, ProxyProcess proxy) throws Exception {
        String group = application.setup().applicationId();
        try (Admin admin = application.cluster().admin();
                StreamsApp unchanged = application.startWithoutWaiting(
                        proxy, topics -> Versions.observingAndCounting(topics, () -> {}))) {
            long start = System.nanoTime();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> admin.describeStreamsGroups(List.of(group)).all().get().values().stream()
                            .anyMatch(described -> !described.members().isEmpty()));
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        }
    }

    private static void print(String what, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        System.out.printf("%s: median %d ms, all %s%n", what, sorted.get(sorted.size() / 2), sorted);
    }
}
