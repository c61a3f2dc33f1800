package dev.topoxy.bench;

import dev.topoxy.testkit.Coordinators;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures a cooperative rebalance of 200 members with 2,000 tasks, through a proxy that observes it and one that only
 * relays it. Members join over the default heartbeat interval, as real ones do. A second figure lets them join at once,
 * which leaves nothing but the time of proxy and broker.
 */
final class RebalanceMeasurement implements AutoCloseable {

    private static final int MEMBERS = 200;
    private static final int WARM_UP_BURSTS = 40;
    private static final int BURSTS = 9;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);

    private static final String RELAY_ONLY = """
            topology.description: {group.streams.topology.description.class: none}
            telemetry: {enabled: false}
        """;

    private record Subject(String name, ProxyProcess proxy, SimulatedGroup group) {}

    private final Testbed testbed;
    private final BenchResults samples;
    private final List<Subject> subjects = new ArrayList<>();

    RebalanceMeasurement(Testbed testbed, BenchResults samples) {
        this.testbed = testbed;
        this.samples = samples;
    }

    void prepare() throws IOException {
        Coordinators.awaitReady(testbed.cluster());
        start("relaying", RELAY_ONLY);
        start("observing", "");
    }

    private void start(String name, String settings) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path place = Files.createTempDirectory(testbed.directory(), "rebalance-");
        Path config =
                Files.writeString(place.resolve("topoxy.yaml"), """
                    admin: {listen: none}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                    """.formatted(testbed.direct(), listen) + settings);
        ProxyProcess proxy = ProxyProcess.withConfig(config, listen, place.resolve("topoxy.log"));
        subjects.add(new Subject(name, proxy, new SimulatedGroup(listen, "bench-" + name, MEMBERS)));
    }

    /** Measures both proxies, which take turns at being first. Round 0 only warms them up, and the broker. */
    void round(int round) throws IOException {
        if (round == 0) {
            warmUp();
            return;
        }
        for (int i = 0; i < subjects.size(); i++) {
            Subject subject = subjects.get((round + i) % subjects.size());
            double[] bursts = new double[BURSTS];
            for (int each = 0; each < BURSTS; each++) {
                bursts[each] = millis(subject, Duration.ZERO);
            }
            Arrays.sort(bursts);
            add(subject, round, BenchMetric.BURST_MILLIS, bursts[BURSTS / 2]);
            add(subject, round, BenchMetric.REBALANCE_MILLIS, millis(subject, HEARTBEAT_INTERVAL));
        }
    }

    private void warmUp() throws IOException {
        for (int each = 0; each < WARM_UP_BURSTS; each++) {
            for (Subject subject : subjects) {
                subject.group.rebalance(Duration.ZERO);
            }
        }
    }

    private static double millis(Subject subject, Duration heartbeatInterval) throws IOException {
        long start = System.nanoTime();
        subject.group.rebalance(heartbeatInterval);
        return (System.nanoTime() - start) / 1e6;
    }

    private void add(Subject subject, int round, BenchMetric metric, double value) {
        samples.add(new Sample(Workloads.REBALANCE, subject.name, round, metric, value));
    }

    @Override
    public void close() throws IOException {
        for (Subject subject : subjects) {
            subject.group.close();
            subject.proxy.close();
        }
    }
}
