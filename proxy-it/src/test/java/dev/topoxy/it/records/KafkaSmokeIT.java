package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.streams.tests.SmokeTestClient;
import org.apache.kafka.streams.tests.SmokeTestDriver;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the smoke test of Kafka Streams, with its topology, its data and its verification. */
class KafkaSmokeIT {

    private static final int KEYS = 10;
    private static final int RECORDS_PER_KEY = 200;
    private static final Duration LOAD = Duration.ofSeconds(40);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void results_are_exactly_once_although_the_proxy_is_killed_during_rebalances() throws Exception {
        // The test has fixed topic names, so it cannot share a broker.
        try (KafkaCluster cluster = KafkaCluster.start(
                        ClusterSpec.of(KafkaArtifacts.V4_3).withLinks().withFastHeartbeats());
                BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), "kafka-smoke")) {
            cluster.createTopics(2, SmokeTestDriver.topics());
            try (StreamsApp first = start(proxy, "first")) {
                Awaitility.await().atMost(TIMEOUT).until(first::hasReportedRunning);
                // The driver ends the JVM if it cannot produce, so it bypasses the proxy.
                var input = new FutureTask<>(
                        () -> SmokeTestDriver.generate(cluster.bootstrap(), KEYS, RECORDS_PER_KEY, LOAD));
                new Thread(input, "smoke-input").start();
                try {
                    rebalanceAndVerify(link, proxy, first, input);
                } finally {
                    input.get();
                }
            }
        }
    }

    private static void rebalanceAndVerify(
            BreakpointLink link, RepairingProxy proxy, StreamsApp first, Future<Map<String, Set<Integer>>> input)
            throws Exception {
        CompletableFuture<Void> revocation = link.cutAt("first", LostAssignmentIT::hasTasks);
        CompletableFuture<Void> assignment = link.cutAt("second", LostAssignmentIT::hasTasks);
        try (StreamsApp second = start(proxy, "second")) {
            killAfter(revocation, proxy);
            killAfter(assignment, proxy);

            Map<String, Set<Integer>> produced = input.get();
            // The driver gives up if the application is still catching up. It reads all output, so wrong results stay
            // wrong.
            Awaitility.await().atMost(TIMEOUT.multipliedBy(2)).untilAsserted(() -> {
                var result = SmokeTestDriver.verify(proxy.bootstrap(), produced, RECORDS_PER_KEY, true);
                assertThat(result.passed()).as(result.result()).isTrue();
            });
            assertThat(first.failure().or(second::failure)).isEmpty();
        }
    }

    private static void killAfter(CompletableFuture<Void> lostResponse, RepairingProxy proxy) {
        assertThat(lostResponse).succeedsWithin(TIMEOUT);
        proxy.process().kill9();
        proxy.process().restart();
    }

    private static StreamsApp start(RepairingProxy proxy, String instance) {
        return StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), "SmokeTest")
                .withTopology(topics -> new SmokeTestClient(instance).getTopology())
                .withSetting("client.id", instance)
                .withSetting("processing.guarantee", "exactly_once_v2")
                .withSetting("commit.interval.ms", "1000")
                .withSetting("producer.transaction.timeout.ms", "60000")
                // The driver's records are two days old.
                .withSetting(
                        "windowstore.changelog.additional.retention.ms",
                        String.valueOf(Duration.ofDays(3).toMillis())));
    }
}
