package dev.topoxy.bench;

import dev.topoxy.testkit.ChildJvm;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.RawClient;
import dev.topoxy.testkit.Workspace;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the time from exec to the first ApiVersions response, and the start time of an empty program for comparison.
 */
final class StartMeasurement {

    private static final double NANOS_PER_MILLI = 1e6;
    private static final long TIMEOUT_NANOS = 30_000_000_000L;
    private static final int STARTS_PER_ROUND = 3;
    private static final long SETTLE_NANOS = 2_000_000_000L;

    private final Testbed testbed;
    private final BenchResults samples;

    private record Subject(String name, Path distribution, String profile) {}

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

    /** Runs one round for all JDKs. Uses the fastest of several starts, because delays have other causes. */
    void round(int round) throws IOException {
        for (Path jdk : testbed.options().jdks()) {
            String java = "JDK " + version(jdk);
            double empty = Double.MAX_VALUE;
            for (int i = 0; i < STARTS_PER_ROUND; i++) {
                empty = Math.min(empty, emptyMain(jdk));
            }
            samples.add(new Sample(Workloads.START, "empty main, " + java, round, BenchMetric.START_MILLIS, empty));
            for (Subject subject : subjects()) {
                String name = subject.name + ", " + java;
                measure(jdk, subject)
                        .forEach((metric, value) ->
                                samples.add(new Sample(Workloads.START, name, round, metric, value)));
            }
        }
    }

    private List<Subject> subjects() {
        Path own = Path.of(System.getProperty("topoxy.distribution", ""));
        Optional<Path> baseline = testbed.options().baseline();
        if (baseline.isPresent()) {
            String profile = TopoxyRoute.DEFAULT_PROFILE;
            return List.of(
                    new Subject("Topoxy " + profile, own, profile),
                    new Subject(CommandProxy.BASELINE, baseline.get(), profile));
        }
        return TopoxyRoute.PROFILES.stream()
                .map(profile -> new Subject("Topoxy " + profile, own, profile))
                .toList();
    }

    private Map<BenchMetric, Double> measure(Path jdk, Subject subject) {
        Map<BenchMetric, Double> results = new EnumMap<>(BenchMetric.class);
        for (int i = 1; i <= STARTS_PER_ROUND; i++) {
            String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
            long start = System.nanoTime();
            try (ChildJvm jvm = launch(jdk, subject, listen)) {
                awaitResponse(listen, jvm);
                results.merge(BenchMetric.START_MILLIS, (System.nanoTime() - start) / NANOS_PER_MILLI, Math::min);
                if (i == STARTS_PER_ROUND) {
                    LockSupport.parkNanos(SETTLE_NANOS);
                    ProcessStats process = new ProcessStats(jvm.pid());
                    results.put(BenchMetric.RSS_MEBIBYTES, process.rssMebibytes());
                    results.put(BenchMetric.PRIVATE_MEBIBYTES, process.privateMebibytes());
                }
            }
        }
        return results;
    }

    private static String version(Path jdk) throws IOException {
        Properties release = new Properties();
        try (Reader file = Files.newBufferedReader(jdk.resolve("release"))) {
            release.load(file);
        }
        return release.getProperty("JAVA_VERSION", "of an unknown version").replace("\"", "");
    }

    private ChildJvm launch(Path jdk, Subject subject, String listen) {
        return ChildJvm.startScript(
                "topoxy",
                List.of(
                        subject.distribution + "/bin/topoxy",
                        "--profile",
                        subject.profile,
                        "--bootstrap-servers",
                        testbed.direct(),
                        "--listen",
                        listen),
                Map.of("JAVA_HOME", jdk.toString()),
                testbed.directory().resolve("start.log"));
    }

    private double emptyMain(Path jdk) throws IOException {
        long start = System.nanoTime();
        List<String> line = List.of(
                jdk.resolve("bin/java").toString(),
                "-cp",
                Workspace.module().resolve("target/test-classes").toString(),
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
    static void awaitResponse(String listen, ChildJvm jvm) {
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
