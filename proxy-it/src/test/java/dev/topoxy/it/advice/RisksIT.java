package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** For each kind of risk: Topoxy warns, and then the loss happens. The brokers only differ in how soon they clean up. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RisksIT {

    private static final int CONTROLLER = 1;
    private static final int LEADER = 2;
    private static final int FOLLOWER = 3;
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;
    private static EndangeredApp.Surroundings around;

    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    static void start() throws IOException {
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(CONTROLLER, LEADER, FOLLOWER)
                .withOnlyController(CONTROLLER)
                .withFastHeartbeats()
                .withSasl(BrokerSasl.withAdmin().withPlainUser("app", "secret").withPlainUser("topoxy", "secret"))
                .withProperty("allow.everyone.if.no.acl.found", "true")
                .withProperty("min.insync.replicas", "2")
                .withProperty("log.initial.task.delay.ms", "1000")
                .withProperty("log.retention.check.interval.ms", "1000")
                .withProperty("log.cleaner.backoff.ms", "1000")
                .withProperty("offsets.retention.minutes", "1")
                .withProperty("offsets.retention.check.interval.ms", "2000"));
        Path login = Files.write(
                directory.resolve("topoxy.properties"),
                BrokerSasl.plainClient("topoxy", "secret").entrySet().stream()
                        .map(Object::toString)
                        .toList());
        int adminPort = FreePorts.one();
        proxy = ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                directory.resolve("proxy.log"),
                "--admin-listen",
                "127.0.0.1:" + adminPort,
                "--command-config",
                login.toString());
        String brokers = cluster.broker(CONTROLLER).address(KafkaBroker.INTERNAL);
        around = new EndangeredApp.Surroundings(
                brokers,
                cluster.admin(),
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer()),
                proxy.bootstrap(),
                adminPort,
                directory);
    }

    @AfterAll
    static void stop() {
        THREADS.shutdownNow();
        around.producer().close();
        around.admin().close();
        proxy.close();
        cluster.close();
    }

    /** Plays all scenarios side by side. */
    @TestFactory
    @Order(1)
    List<DynamicTest> the_warning_comes_before_the_loss() {
        return Losses.all().entrySet().stream()
                .map(each -> {
                    Future<?> played = THREADS.submit(() -> {
                        try (EndangeredApp app = new EndangeredApp(each.getKey(), around)) {
                            each.getValue().play(app);
                        }
                        return null;
                    });
                    return DynamicTest.dynamicTest(each.getKey(), played::get);
                })
                .toList();
    }

    @Test
    @Order(2)
    void output_that_was_acknowledged_is_lost_with_a_broker() throws Exception {
        try (EndangeredApp single = new EndangeredApp("single", around);
                EndangeredApp oneInSync = new EndangeredApp("one_in_sync", around);
                EndangeredApp unclean = new EndangeredApp("unclean", around);
                EndangeredApp weakAcks = new EndangeredApp("weak_acks", around).with(Map.of("producer.acks", "1"))) {
            List<EndangeredApp> all = List.of(single, oneInSync, unclean, weakAcks);
            List<Integer> both = List.of(LEADER, FOLLOWER);
            start(single, List.of(LEADER), Map.of("min.insync.replicas", "1"));
            start(oneInSync, both, Map.of("min.insync.replicas", "1"));
            start(unclean, both, Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            start(weakAcks, both, Map.of());
            single.awaitOnly(Kind.SINGLE_REPLICA);
            oneInSync.awaitOnly(Kind.MIN_INSYNC_REPLICAS);
            unclean.awaitWarning(Kind.UNCLEAN_ELECTION);
            weakAcks.awaitOnly(Kind.WEAK_ACKS);
            all.forEach(app -> app.awaitCommit(1));

            cluster.broker(FOLLOWER).suspend();
            awaitBrokers(2);
            for (EndangeredApp app : all) {
                app.send("second");
            }
            all.forEach(app -> app.awaitCommit(2));
            all.forEach(EndangeredApp::close);
            cluster.broker(LEADER).kill9();
            awaitBrokers(1);
            cluster.broker(FOLLOWER).resume();

            assertOutput(unclean, List.of("first"));
            TopicPartition weak = new TopicPartition(weakAcks.output, 0);
            await("the follower to take over").until(() -> ThreeBrokers.leader(around.admin(), weak) == FOLLOWER);

            Stream.of(single, oneInSync)
                    .forEach(app -> Cleanup.delete(cluster.broker(LEADER).data().resolve(app.output + "-0")));
            cluster.restart(cluster.broker(LEADER));

            assertOutput(weakAcks, List.of("first"));
            assertOutput(single, List.of());
            assertOutput(oneInSync, List.of());
        }
    }

    private static void start(EndangeredApp app, List<Integer> replicas, Map<String, String> config) throws Exception {
        app.create(new NewTopic(app.input, Map.of(0, List.of(CONTROLLER, LEADER))));
        app.create(new NewTopic(app.output, Map.of(0, replicas)).configs(config));
        app.prepare(Losses.copy(app)).start();
        app.send("first");
    }

    private static void awaitBrokers(int running) {
        await("the controller to fence a broker")
                .until(() -> around.admin().describeCluster().nodes().get().size() == running);
    }

    private static void assertOutput(EndangeredApp app, List<String> left) {
        await("the output of " + app.name)
                .untilAsserted(() -> assertThat(app.read(app.output)).isEqualTo(left));
    }
}
