package dev.topoxy.tools.bench;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.ProcessStats;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * Measures the time and the CPU from exec to the first relayed request, and the start time of an empty program for
 * comparison. It also measures the CPU until the start is complete, which shows work that was only postponed. A start is
 * complete one second after the proxy has read its topics.
 *
 * <p>Each distribution runs with its own class archive. With Java 25, {@code bin/topoxy} sets the options of the image.
 */
final class StartMeasurement {

    private static final double NANOS_PER_MILLI = 1e6;
    private static final long TIMEOUT_NANOS = 30_000_000_000L;
    private static final long SETTLE_NANOS = 1_000_000_000L;

    /** The configuration that the Helm chart gives a sidecar. */
    private static final String CHART_CONFIG = """
        mode: sidecar
        shutdown.delay.ms: 0
        admin: {listen: '127.0.0.1:%d', applications: own, open: metrics, token: token-of-the-benchmark}
        clusters:
          - bootstrap.servers: %s
            listen: %s
            monitor.applications: %s
            topology.description:
              group.streams.topology.description.class: kafka
        """;

    private final Testbed testbed;
    private final BenchResults samples;

    /** A way to configure the proxy. */
    private enum Setup {
        GATEWAY(TopoxyRoute.DEFAULT_PROFILE, 0),
        SIDECAR(TopoxyRoute.SIDECAR, 0),
        CHART(TopoxyRoute.SIDECAR, 2),
        CHART_WITHOUT_MONITORING(TopoxyRoute.SIDECAR, 1);

        final String profile;

        /** The number of topics that the proxy reads: that of the {@code kafka} store, and that of the fleet. */
        final int topics;

        Setup(String profile, int topics) {
            this.profile = profile;
            this.topics = topics;
        }

        String label(String java) {
            return profile
                    + (topics > 0 ? " with the kafka store, " : ", ")
                    + java
                    + (this == CHART_WITHOUT_MONITORING ? TopoxyRoute.MONITORING_OFF : "");
        }
    }

    private record Subject(String build, Path distribution, Setup setup) {}

    StartMeasurement(Testbed testbed, BenchResults samples) {
        this.testbed = testbed;
        this.samples = samples;
    }

    /** Creates the CDS archive of each distribution for each JDK, as described in its documentation. */
    void prepare() throws IOException {
        for (Path distribution :
                subjects().stream().map(Subject::distribution).distinct().toList()) {
            for (Path jdk : testbed.options().jdks()) {
                shareClasses(distribution, jdk);
            }
        }
    }

    private void shareClasses(Path distribution, Path jdk) throws IOException {
        try (ChildJvm jvm = ChildJvm.startScript(
                "share-classes",
                List.of(distribution + "/bin/share-classes"),
                Map.of("JAVA_HOME", jdk.toString()),
                testbed.directory().resolve("share-classes.log"))) {
            if (jvm.exitCode(120) != 0) {
                throw new IllegalStateException(jvm.logTail());
            }
        }
    }

    /** Starts each subject once with each JDK. The order alternates between rounds, so that it favors no build. */
    void round(int round) throws IOException {
        List<Subject> subjects = subjects();
        if (round % 2 == 1) {
            Collections.reverse(subjects);
        }
        for (Path jdk : testbed.options().jdks()) {
            String java = "JDK " + version(jdk);
            samples.add(new Sample(
                    Workloads.START, "empty main, " + java, round, BenchMetric.START_MILLIS, emptyMain(jdk)));
            for (Subject subject : subjects) {
                String name = subject.build + " " + subject.setup.label(java);
                measure(jdk, subject)
                        .forEach((metric, value) ->
                                samples.add(new Sample(Workloads.START, name, round, metric, value)));
            }
        }
    }

    private List<Subject> subjects() {
        Path own = Workspace.distribution();
        List<Subject> subjects = new ArrayList<>();
        for (Setup setup : Setup.values()) {
            subjects.add(new Subject("Topoxy", own, setup));
            testbed.options()
                    .baseline()
                    .ifPresent(other -> subjects.add(new Subject(CommandProxy.BASELINE, other, setup)));
        }
        return subjects;
    }

    private Map<BenchMetric, Double> measure(Path jdk, Subject subject) throws IOException {
        Map<BenchMetric, Double> results = new EnumMap<>(BenchMetric.class);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path log = testbed.directory().resolve("start.log");
        Files.deleteIfExists(log);
        long start = System.nanoTime();
        try (ChildJvm jvm = launch(jdk, subject, listen, log)) {
            awaitResponse(listen, jvm);
            results.put(BenchMetric.START_CPU_MILLIS, cpuMillis(jvm));
            results.put(BenchMetric.START_MILLIS, (System.nanoTime() - start) / NANOS_PER_MILLI);
            awaitTopics(subject.setup.topics, jvm);
            LockSupport.parkNanos(SETTLE_NANOS);
            results.put(BenchMetric.COMPLETE_START_CPU_MILLIS, cpuMillis(jvm));
            ProcessStats process = new ProcessStats(jvm.pid());
            results.put(BenchMetric.RSS_MEBIBYTES, process.rssMebibytes());
            results.put(BenchMetric.PRIVATE_MEBIBYTES, process.privateMebibytes());
            jvm.kill9();
        }
        return results;
    }

    private static double cpuMillis(ChildJvm jvm) {
        return ProcessHandle.of(jvm.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow()
                .toMillis();
    }

    private static void awaitTopics(int count, ChildJvm jvm) {
        Awaitility.await()
                .atMost(Duration.ofNanos(TIMEOUT_NANOS))
                .pollDelay(Duration.ZERO)
                .until(() -> Files.readAllLines(jvm.log()).stream()
                                .filter(line -> line.contains(" has been read in "))
                                .count()
                        >= count);
    }

    private static String version(Path jdk) throws IOException {
        Properties release = new Properties();
        try (Reader file = Files.newBufferedReader(jdk.resolve("release"))) {
            release.load(file);
        }
        return release.getProperty("JAVA_VERSION", "of an unknown version").replace("\"", "");
    }

    private ChildJvm launch(Path jdk, Subject subject, String listen, Path log) {
        Setup setup = subject.setup;
        List<String> line = new ArrayList<>(List.of(subject.distribution + "/bin/topoxy", "--profile", setup.profile));
        Map<String, String> environment = new HashMap<>(Map.of("JAVA_HOME", jdk.toString()));
        if (setup.topics > 0) {
            environment.put(
                    "TOPOXY_CONFIG",
                    CHART_CONFIG.formatted(FreePorts.one(), testbed.direct(), listen, setup == Setup.CHART));
        } else {
            line.addAll(List.of("--bootstrap-servers", testbed.direct(), "--listen", listen));
        }
        return ChildJvm.startScript("topoxy", line, environment, log);
    }

    private double emptyMain(Path jdk) throws IOException {
        long start = System.nanoTime();
        List<String> line = List.of(
                jdk.resolve("bin/java").toString(),
                "-cp",
                Workspace.target("classes").toString(),
                EmptyMain.class.getName());
        try (ChildJvm jvm = ChildJvm.startScript(
                "empty main", line, Map.of(), testbed.directory().resolve("start.log"))) {
            if (jvm.exitCode(30) != 0) {
                throw new IllegalStateException(jvm.logTail());
            }
            return (System.nanoTime() - start) / NANOS_PER_MILLI;
        }
    }

    /** Waits for an ApiVersions response. */
    private static void awaitResponse(String listen, ChildJvm jvm) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (System.nanoTime() < deadline && jvm.isAlive()) {
            try (RawClient client = RawClient.connect(listen)) {
                client.apiVersions(3);
                return;
            } catch (IOException e) {
                LockSupport.parkNanos(1_000_000);
            }
        }
        throw new IllegalStateException("No response from " + listen + "\n" + jvm.logTail());
    }
}
