package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops the running version while two others wait, which use the same new store for a count and for a reduce. In every
 * second trial their joins are delayed, so that both have found the group empty. {@value #TRIALS} sets the number of trials.
 */
class CompetingVersionsIT {

    static final String TRIALS = "topoxy.deploy.trials";

    private static final int TRIALS_AT_ONCE = 4;
    private static final int RECORDS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration JOIN_DELAY = Duration.ofMillis(1_500);

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(
            ClusterSpec.of(DeployedApplication.BROKER_VERSION).withLinks().withFastHeartbeats());
    private final String name = "competing-" + UUID.randomUUID();

    @Test
    void only_one_version_processes_records_behind_a_gateway() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                ProxyProcess gateway =
                        DeployedApplication.startProxy(link.address(), name, directory, Duration.ofMinutes(30))) {
            runTrials(link, gateway, gateway);
        }
    }

    @Test
    void only_one_version_processes_records_behind_sidecars() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                ProxyProcess one = DeployedApplication.startSidecar(link.address(), name, directory);
                ProxyProcess two = DeployedApplication.startSidecar(link.address(), name, directory)) {
            runTrials(link, one, two);
        }
    }

    private void runTrials(BreakpointLink link, ProxyProcess one, ProxyProcess two) throws Exception {
        List<Callable<Boolean>> trials = IntStream.range(0, Integer.getInteger(TRIALS, 2))
                .<Callable<Boolean>>mapToObj(trial -> () -> countingWins(trial, link, one, two))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(TRIALS_AT_ONCE);
        try {
            int wins = 0;
            for (Future<Boolean> trial : threads.invokeAll(trials)) {
                wins += trial.get() ? 1 : 0;
            }
            System.out.printf("The count has won %d of %d trials, and the reduce all others.%n", wins, trials.size());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Asserts that one version processes all records and the other is rejected. Returns which. */
    private boolean countingWins(int trial, BreakpointLink link, ProxyProcess one, ProxyProcess two) {
        DeployedApplication application = DeployedApplication.create(cluster, name + "-" + trial, Map.of());
        AtomicInteger counted = new AtomicInteger();
        AtomicInteger reduced = new AtomicInteger();
        String clientIds = "trial-" + trial + "-";
        try (StreamsApp old = application.start(one, topics -> Versions.observing(topics, () -> {}))) {
            application.awaitDescription(two, "KSTREAM-FOREACH");
            try (StreamsApp counting = application.startWithoutWaiting(
                            one,
                            topics -> Versions.observingAndCounting(topics, counted::incrementAndGet),
                            Map.of("client.id", clientIds + "count"));
                    StreamsApp reducing = application.start(
                            two,
                            topics -> Versions.observingAndReducing(topics, reduced::incrementAndGet),
                            Map.of("client.id", clientIds + "reduce"))) {
                counting.awaitRunning();
                if (trial % 2 == 1) {
                    link.delay(clientIds, ApiKeys.STREAMS_GROUP_HEARTBEAT, 2, JOIN_DELAY);
                }
                old.close();
                StreamsApp.produce(application.setup(), RECORDS);

                Awaitility.await("trial " + trial)
                        .atMost(TIMEOUT)
                        .failFast("both versions process records", () -> counted.get() > 0 && reduced.get() > 0)
                        .until(() -> counted.get() + reduced.get() >= RECORDS
                                && counting.failure().or(reducing::failure).isPresent());
                boolean countingWins = counted.get() > 0;
                assertThat(countingWins ? reduced : counted).hasValue(0);
                assertThat((countingWins ? counting : reducing).failure()).isEmpty();
                assertThat(DeployedApplication.awaitFailure(countingWins ? reducing : counting))
                        .contains("another kind of operator");
                return countingWins;
            }
        }
    }
}
