package dev.topoxy.it.advice;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the fixes in the manual and in messages that change offsets, topics or state, and checks the results of the
 * application. {@code -Dtopoxy.fixes} selects fixes by a regular expression. The broker cleans up within seconds.
 */
class FollowedAdviceIT {

    private static final Pattern SELECTED = Pattern.compile(System.getProperty("topoxy.fixes", ""));
    private static final ExecutorService THREADS = Executors.newFixedThreadPool(10);

    /** Gets an application into trouble, applies a fix, and checks the results. */
    interface Fix {
        void follow(Operator operator) throws Exception;
    }

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;
    private static EndangeredApp.Surroundings around;

    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    static void start() throws IOException {
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                .withProperty("auto.create.topics.enable", "false")
                .withProperty("log.index.size.max.bytes", "4096")
                .withProperty("log.initial.task.delay.ms", "1000")
                .withProperty("log.retention.check.interval.ms", "1000")
                .withProperty("log.cleaner.backoff.ms", "1000"));
        int adminPort = FreePorts.one();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                admin: {listen: 127.0.0.1:%d}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.changes: allow
                    %s
                """.formatted(
                        adminPort, cluster.bootstrap(), listen, ProxyConfigFile.fileStore(directory.resolve("store"))));
        proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
        around = new EndangeredApp.Surroundings(
                cluster.bootstrap(),
                cluster.admin(),
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer()),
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

    /** Plays the fixes side by side. The name of each is the id of its application. */
    @TestFactory
    List<DynamicTest> the_results_are_right_after_the_fix() {
        return Stream.of(PartitionFixes.all(), TopicFixes.all(), StateFixes.all())
                .flatMap(fixes -> fixes.entrySet().stream())
                .filter(fix -> SELECTED.matcher(fix.getKey()).find())
                .map(fix -> {
                    Future<?> followed = THREADS.submit(() -> {
                        try (EndangeredApp app = new EndangeredApp(fix.getKey(), around)) {
                            fix.getValue().follow(new Operator(app.with(Map.of("security.protocol", "PLAINTEXT"))));
                        }
                        return null;
                    });
                    return DynamicTest.dynamicTest(fix.getKey(), followed::get);
                })
                .toList();
    }
}
