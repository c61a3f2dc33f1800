package dev.topoxy.tools.bench;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.CpuClock;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Runs the rounds. A workload that fails is reported and skipped. The results of the others are still written. */
final class Bench {

    private static final Path DIRECTORY = Workspace.target("bench");

    private final Options options;
    private final Optional<Path> haproxy = HaProxy.program();
    private final CompanyMeasurement.Link companyLink = new CompanyMeasurement.Link(FreePorts.one());
    private final BenchResults samples;
    private final List<Workload> workloads;
    private final Routes routes;
    private boolean failed;

    private Bench(Options options) {
        this.options = options;
        this.samples = new BenchResults(options.run(LocalDate.now(ZoneOffset.UTC)));
        this.workloads = Workloads.named(options.workloads());
        this.routes = new Routes(options, haproxy, DIRECTORY);
    }

    public static void main(String[] args) throws IOException {
        if (List.of(args).contains("--help")) {
            print(Options.USAGE);
            return;
        }
        Options options;
        try {
            options = Options.parse(List.of(args), Workspace.module());
        } catch (IllegalArgumentException e) {
            System.err.println("bench: " + e.getMessage() + "\n" + Options.USAGE);
            System.exit(2);
            return;
        }
        Bench bench = new Bench(options);
        bench.run();
        System.exit(bench.failed ? 1 : 0);
    }

    private void run() throws IOException {
        Path earlier = options.out().resolve(Report.CSV);
        if (Files.exists(earlier)) {
            samples.keep(Files.readString(earlier), options.workloads());
        }
        if (haproxy.isEmpty()) {
            print("Skipping HAProxy: there is no haproxy on the PATH (Debian: apt-get install haproxy)");
        }
        print("Starting a Kafka " + KafkaArtifacts.V4_3 + " broker ...");
        try (KafkaCluster cluster = KafkaCluster.start(spec())) {
            Testbed testbed = new Testbed(options, cluster, cluster.broker().address(), DIRECTORY);
            attempt(Workloads.STREAMS, () -> measureStreams(testbed, false));
            attempt(Workloads.STREAMS, () -> measureStreams(testbed, true));
            for (Workload workload : workloads) {
                runIfSelected(workload.name(), () -> measure(workload, testbed));
            }
            runIfSelected(Workloads.START, () -> measureStart(testbed));
            runIfSelected(Workloads.COMPANY, () -> new CompanyMeasurement(testbed, samples, companyLink).run());
            runIfSelected(Workloads.SCALE, () -> measureScale(testbed));
        }
        runIfSelected(Workloads.CROWD, () -> new CrowdMeasurement(options, DIRECTORY, samples).run());
        runIfSelected(Workloads.DIAGNOSIS, () -> DiagnosisMeasurement.run(samples));
        print("Results: " + options.out().resolve("latest.md"));
        print(report().markdown());
    }

    private ClusterSpec spec() {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withJvmArgs(List.of("-Xmx1g", "-XX:+UseG1GC"))
                .withProperty("log.segment.delete.delay.ms", "1000")
                // With thousands of members, joining can take longer than the default session timeout.
                .withProperty("group.streams.session.timeout.ms", "3600000")
                .withProperty("group.streams.max.session.timeout.ms", "3600000");
        return routes.addTo(companyLink.addTo(spec));
    }

    private interface Step {
        void run() throws IOException;
    }

    private void runIfSelected(String workload, Step step) throws IOException {
        if (options.workloads().contains(workload)) {
            attempt(workload, step);
        }
    }

    private void attempt(String workload, Step step) throws IOException {
        try {
            step.run();
        } catch (RuntimeException | IOException e) {
            failed = true;
            System.err.println("bench: " + workload + " failed: " + e);
            e.printStackTrace();
        }
        report().write(options.out());
    }

    private void measure(Workload workload, Testbed testbed) {
        print(workload.name() + ": preparing ...");
        workload.prepare(testbed);
        KafkaBroker broker = testbed.cluster().broker();
        Function<BenchRoute, Map<BenchMetric, Double>> run = route -> workload.run(testbed, route);
        IntStream rounds = IntStream.rangeClosed(1, options.rounds());
        if (workload.cold()) {
            rounds.forEach(round ->
                    routes.with(workload, broker, started -> measureRound(workload.name(), started, round, run)));
        } else {
            routes.with(workload, broker, started -> {
                started.forEach(route -> warmUp(workload, testbed, route));
                rounds.forEach(round -> measureRound(workload.name(), started, round, run));
            });
        }
    }

    private static void warmUp(Workload workload, Testbed testbed, BenchRoute route) {
        route.process().ifPresent(process -> {
            int runs = WarmUp.untilStable(testbed.options().warmUpRuns(), () -> {
                CpuClock cpu = process.startCpuClock();
                workload.run(testbed, route);
                return cpu.seconds();
            });
            print(workload.name() + ", " + route.name() + ": warmed up with " + runs + " runs");
        });
    }

    /** Measures the selected Streams workloads of one processing guarantee, with the same proxies and applications. */
    private void measureStreams(Testbed testbed, boolean exactlyOnce) {
        List<StreamsWorkload> selected = Workloads.streams(options.workloads()).stream()
                .filter(workload -> workload.exactlyOnce() == exactlyOnce)
                .toList();
        if (selected.isEmpty()) {
            return;
        }
        routes.withTlsOnBothSides(testbed.cluster().broker(), started -> {
            try (StreamsMeasurement streams = new StreamsMeasurement(testbed)) {
                print("streams: starting ...");
                streams.prepare(started, exactlyOnce);
                selected.forEach(workload -> measureStreams(streams, workload, started));
            }
        });
    }

    private void measureStreams(StreamsMeasurement streams, StreamsWorkload workload, List<BenchRoute> started) {
        print(workload.name() + ": warming up ...");
        streams.warmUp(workload);
        boolean together = workload.runsTogether(started.size());
        // Otherwise the warm-up was lighter, so a round follows that is not counted.
        IntStream.rangeClosed(together ? 1 : 0, options.rounds()).forEach(round -> {
            if (together) {
                streams.runTogether(workload).forEach((route, results) -> add(workload.name(), route, round, results));
            } else {
                measureRound(workload.name(), started, round, route -> streams.run(workload, route));
            }
        });
    }

    /** Measures each route once. Each round starts with another route, so that the order favors none of them. */
    private void measureRound(
            String workload, List<BenchRoute> started, int round, Function<BenchRoute, Map<BenchMetric, Double>> run) {
        for (int i = 0; i < started.size(); i++) {
            BenchRoute route = started.get(Math.floorMod(round - 1 + i, started.size()));
            add(workload, route.name(), round, run.apply(route));
        }
    }

    private void add(String workload, String route, int round, Map<BenchMetric, Double> results) {
        results.forEach((metric, value) -> samples.add(new Sample(workload, route, round, metric, value)));
        print(workload + ", round " + round + ", " + route + ": " + results);
    }

    private void measureStart(Testbed testbed) throws IOException {
        StartMeasurement start = new StartMeasurement(testbed, samples);
        start.prepare();
        for (int round = 0; round <= options.rounds(); round++) {
            print("start, round " + round);
            start.round(round);
        }
    }

    private void measureScale(Testbed testbed) throws IOException {
        try (ScaleMeasurement scale = new ScaleMeasurement(testbed, samples)) {
            scale.prepare();
            for (int applications : options.applications()) {
                print("scale: " + applications + " applications join ...");
                scale.measure(applications);
            }
        }
    }

    private Report report() {
        return new Report(samples, Machine.facts(haproxy.map(HaProxy::version)));
    }

    private static void print(String line) {
        System.out.println(line);
    }
}
