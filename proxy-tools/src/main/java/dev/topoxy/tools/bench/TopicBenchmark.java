package dev.topoxy.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Times the answer for a topic at a warm gateway, with a tenth of a number of applications and then with all. Each has a
 * description and one simulated member, which fetches and commits. Ten applications share an input topic. Then
 * times the answer for a large topic of a distant broker.
 */
final class TopicBenchmark {

    private static final int READERS = 10;
    private static final int PARTITIONS = 4;
    private static final int WARM_UP_CALLS = 20;
    private static final int CALLS = 21;
    private static final double LIMIT_MILLIS = 100;

    /** Kafka allows no such name, so the gateway searches all applications for it, but does not ask the brokers. */
    private static final String WITHOUT_BROKERS = "/topics/no%20topic";

    private final String api;
    private final String bootstrap;
    private final BackgroundLoad load;
    private final List<WorkingMember> members = new ArrayList<>();

    private TopicBenchmark(String admin, String bootstrap, BackgroundLoad load) {
        this.api = "http://" + admin + "/api/v1/clusters/main";
        this.bootstrap = bootstrap;
        this.load = load;
    }

    public static void main(String[] args) throws Exception {
        if (args.length > 1 || !Stream.of(args).allMatch(number -> number.matches("[1-9]\\d{2,3}"))) {
            System.err.println("usage: scripts/run bench-topic [APPLICATIONS]    100 to 9999, and 1000 by default");
            System.exit(2);
        }
        int total = args.length == 0 ? 1_000 : Integer.parseInt(args[0]);
        System.out.println(Machine.cores());
        Path directory = Cleanup.temporaryDirectory("topoxy-bench-");
        String admin = "127.0.0.1:" + FreePorts.one();
        double millis = 0;
        try (KafkaCluster cluster = KafkaCluster.start(
                        ClusterSpec.of(KafkaArtifacts.V4_3).withJvmArgs(ChildJvm.shortLived("-Xms512m", "-Xmx1g")));
                ProxyProcess gateway = gateway(cluster.bootstrap(KafkaBroker.INTERNAL), admin, directory);
                BackgroundLoad load = new BackgroundLoad()) {
            Coordinators.awaitReady(cluster);
            cluster.createTopics(
                    PARTITIONS,
                    IntStream.range(0, total)
                            .mapToObj(TopicBenchmark::input)
                            .distinct()
                            .toArray(String[]::new));
            TopicBenchmark benchmark = new TopicBenchmark(admin, gateway.bootstrap(), load);
            System.out.println("applications  median without brokers  median of --partitions, with brokers");
            for (int size : new int[] {total / 10, total}) {
                benchmark.growTo(size);
                millis = benchmark.median(WITHOUT_BROKERS);
                double whole = benchmark.median("/topics/" + input(0) + "?ifPartitions=" + 2 * PARTITIONS);
                load.check();
                System.out.printf(Locale.ROOT, "%12d  %19.1f ms  %33.1f ms%n", size, millis, whole);
            }
        }
        System.exit(millis < LIMIT_MILLIS && LargeTopicBenchmark.isQuick(directory) ? 0 : 1);
    }

    static ProxyProcess gateway(String brokers, String admin, Path directory) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            mode: gateway
            admin: {listen: "%s"}
            clusters:
              - name: main
                bootstrap.servers: %s
                listen: %s
                topology.description: {group.streams.topology.description.class: memory}
            """.formatted(admin, brokers, listen));
        return ProxyProcess.withConfig(config, listen, directory.resolve("topoxy.log"));
    }

    private static String input(int application) {
        return "input-" + application / READERS;
    }

    /** Starts applications until there are this many, and waits until the gateway has diagnosed them all. */
    private void growTo(int size) throws IOException {
        while (members.size() < size) {
            WorkingMember member = new WorkingMember(bootstrap, "shop-" + members.size(), 0, input(members.size()));
            members.add(member);
            load.repeat(WorkingMember.STEP, member::step);
        }
        Awaitility.await("the gateway to see each application read")
                .atMost(Duration.ofMinutes(3))
                .pollInterval(WorkingMember.STEP)
                .until(() -> get("/topics/" + input(size - 1))
                                .path("uses")
                                .valueStream()
                                .allMatch(use -> use.has("lastSeen"))
                        && get("/lineage").path("applications").size() == size);
    }

    private double median(String path) throws IOException {
        double[] millis = new double[CALLS];
        for (int i = -WARM_UP_CALLS; i < CALLS; i++) {
            long start = System.nanoTime();
            var unused = get(path);
            millis[Math.max(0, i)] = (System.nanoTime() - start) / 1e6;
        }
        Arrays.sort(millis);
        return millis[CALLS / 2];
    }

    private JsonNode get(String path) throws IOException {
        try (InputStream body = URI.create(api + path).toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
