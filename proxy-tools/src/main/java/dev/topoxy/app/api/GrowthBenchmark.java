package dev.topoxy.app.api;

import static dev.topoxy.app.testkit.RequestContexts.ANONYMOUS_PUSH;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.drawing.Mermaid;
import dev.topoxy.app.drawing.PartialDiagram;
import dev.topoxy.app.http.AdminPorts;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.MemoryTopologyStore;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.diff.PartialTopologyComparison;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.testkit.ClassicMembers;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.tools.bench.TopologyShape;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Measures how much more CPU time the commands and routes take at ten times the size: 400 and 4,000 nodes, 100 and
 * 1,000 applications, 20 and 200 readers of a topic, or 30 and 300 subtopologies behind it. The admin server runs in this
 * process, and the time is that of all Java threads, without the garbage collector and the compiler. Exits with 1 if
 * anything takes more than 15 times as long.
 */
public final class GrowthBenchmark implements AutoCloseable {

    private static final int MAX_RATIO = 15;
    private static final int ROUNDS = Integer.getInteger("rounds", 7);
    private static final int TOPIC_WARM_UP_ROUNDS = 10;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final List<String> OF_TOPOLOGY = List.of(
            "diff.txt",
            "check-topology",
            "topology.mmd",
            "topology.dot",
            "topology.svg",
            "diff.svg",
            "topologies",
            "partial");
    private static final List<String> OF_CLUSTER =
            List.of("topologies", "versions?", "protocol-switch", "export", "versions", "check-protocol");
    private static final List<TopicCase> OF_TOPIC = List.of(
            new TopicCase("READERS with chains", TopicScenario::readersWithChains, 20),
            new TopicCase("READERS with one output", TopicScenario::readersWithOneOutput, 20),
            new TopicCase("READERS with state", TopicScenario::readersWithState, 20),
            new TopicCase("APPLICATIONS, one reader", TopicScenario::oneReaderAmong, 100),
            new TopicCase("SUBTOPOLOGIES", TopicScenario::row, 30),
            new TopicCase("SUBTOPOLOGIES repartition()", TopicScenario::rowWithRepartitions, 30),
            new TopicCase("SUBTOPOLOGIES mixed sizes", TopicScenario::rowWithMixedSizes, 30));

    private final HostPort listen = new HostPort("127.0.0.1", FreePorts.consecutive(1));
    private final MemoryTopologyStore store = new MemoryTopologyStore(HeapShare.unlimited());
    private final GroupRegistry registry =
            new GroupRegistry(HeapShare.unlimited(), System::nanoTime, InstantSource.system());
    private final Path directory = Files.createTempDirectory("topoxy-growth");
    private final StubbedModel.Running model;
    private final AdminServer server;
    private int groups;

    private interface Work {
        /** Returns false if the proxy has refused a drawing because of its size. */
        boolean run() throws Exception;
    }

    /** Prepares one round at a size, and returns the work to measure. */
    private interface Round {
        Work prepare(boolean isLarge) throws Exception;
    }

    private record TopicCase(String name, IntFunction<TopicScenario> ofSize, int usualSize) {}

    private GrowthBenchmark() throws IOException {
        this(UnaryOperator.identity());
    }

    private GrowthBenchmark(TopicScenario scenario) throws IOException {
        this(parts -> parts.brokers(scenario.brokers()));
        scenario.applications().forEach(this::publish);
        model.diagnose();
    }

    private GrowthBenchmark(UnaryOperator<StubbedModel> setup) throws IOException {
        Heap heap = Heap.of(1L << 30);
        Throttle throttle = new Throttle();
        throttle.setMaxPausePerMinute(Duration.ofMinutes(1));
        store.configure(Map.of());
        model = setup.apply(new StubbedModel(registry, Clocks.wall(Instant::now)))
                .store(store, Integer.MAX_VALUE, new TopologySummaryCache(heap.admin(), throttle))
                .start();
        var routes =
                Admin.apiRoutes(new ClusterLookup(List.of(model.applications())), new Drawings(heap.admin()), heap);
        var config = new AdminConfig(
                Optional.of(listen), Optional.empty(), AdminAccess.NO_LOGIN, AdminConfig.Open.HEALTH, List.of());
        server = AdminServer.start(config, AdminPorts.plain(listen), heap.admin(), routes, Admin::explain);
    }

    /** Takes an optional regular expression that selects cases by name. */
    public static void main(String[] arguments) throws Exception {
        Pattern selected = Pattern.compile(arguments.length > 0 ? arguments[0] : "");
        System.out.printf("%-44s %10s %10s %7s%n", "CPU ms, best of " + ROUNDS, "usual", "ten times", "ratio");
        boolean passed = true;
        for (TopologyShape shape : TopologyShape.values()) {
            try (GrowthBenchmark proxy = new GrowthBenchmark()) {
                for (boolean isNamed : List.of(true, false)) {
                    for (String task : OF_TOPOLOGY) {
                        passed &= compare(
                                task + " " + shape + (isNamed ? " named" : " numbered"),
                                selected,
                                isLarge -> proxy.topologyTask(task, shape, isLarge ? 4_000 : 400, isNamed));
                    }
                }
            }
        }
        try (GrowthBenchmark usual = new GrowthBenchmark();
                GrowthBenchmark large = new GrowthBenchmark()) {
            for (String task : OF_CLUSTER) {
                passed &= compare(
                        task + " APPLICATIONS",
                        selected,
                        isLarge -> isLarge ? large.clusterTask(task, 1_000) : usual.clusterTask(task, 100));
            }
        }
        for (TopicCase each : OF_TOPIC) {
            passed &= compare(each, selected);
        }
        System.exit(passed ? 0 : 1);
    }

    private static boolean compare(TopicCase topicCase, Pattern selected) throws Exception {
        String name = "ifPartitions " + topicCase.name;
        if (!selected.matcher(name).find()) {
            return true;
        }
        try (GrowthBenchmark usual = new GrowthBenchmark(topicCase.ofSize.apply(topicCase.usualSize));
                GrowthBenchmark large = new GrowthBenchmark(topicCase.ofSize.apply(10 * topicCase.usualSize))) {
            // Code that is not compiled yet would make the usual size look slow, and so lower the ratio.
            for (int i = 0; i < TOPIC_WARM_UP_ROUNDS; i++) {
                usual.requireFullAnswer();
                large.requireFullAnswer();
            }
            return compare(name, selected, isLarge -> () -> (isLarge ? large : usual).get(TopicScenario.QUESTION));
        }
    }

    private static boolean compare(String name, Pattern selected, Round round) throws Exception {
        if (!selected.matcher(name).find()) {
            return true;
        }
        double usual = Double.MAX_VALUE;
        double large = Double.MAX_VALUE;
        boolean isRefused = false;
        for (int i = 0; i < ROUNDS; i++) {
            usual = Math.min(usual, measure(round.prepare(false)).cpuMillis);
            Measurement measured = measure(round.prepare(true));
            large = Math.min(large, measured.cpuMillis);
            isRefused |= measured.isRefused;
        }
        boolean passed = large <= MAX_RATIO * usual;
        System.out.printf(
                "%-44s %10.1f %10.1f %7.1f%s%n",
                name,
                usual,
                large,
                large / usual,
                (passed ? "" : " too slow") + (isRefused ? " refused as too large" : ""));
        return passed;
    }

    private record Measurement(double cpuMillis, boolean isRefused) {}

    private static Measurement measure(Work work) throws Exception {
        Map<Long, Long> before = cpuNanosByThread();
        boolean isDone = work.run();
        long nanos = cpuNanosByThread().entrySet().stream()
                .mapToLong(each -> Math.max(0, each.getValue() - before.getOrDefault(each.getKey(), 0L)))
                .sum();
        return new Measurement(nanos / 1e6, !isDone);
    }

    private static Map<Long, Long> cpuNanosByThread() {
        Map<Long, Long> nanos = new HashMap<>();
        Arrays.stream(THREADS.getAllThreadIds()).forEach(id -> nanos.put(id, THREADS.getThreadCpuTime(id)));
        return nanos;
    }

    /** Uses a new group each time, so that no drawing comes from the cache. */
    private Work topologyTask(String task, TopologyShape shape, int nodes, boolean isNamed) throws Exception {
        StreamsGroupTopologyDescription before = shape.build(nodes, isNamed, false);
        StreamsGroupTopologyDescription after = shape.build(nodes + 1, isNamed, true);
        if (task.equals("check-topology")) {
            Path running = Files.writeString(directory.resolve("running"), Described.text(before));
            Path next = Files.writeString(directory.resolve("next"), Described.text(after));
            return () -> command(task, "app", "--fail-on=never", "--against=" + running, "--topology=" + next);
        }
        if (task.equals("partial")) {
            return () -> compareAndDraw(PartialTopologies.of(before), PartialTopologies.of(after));
        }
        String group = push(before, after);
        return () -> get(task.equals("topologies") ? task + "?group=" + group : "groups/" + group + "/" + task);
    }

    /** Does what the routes for applications without a description do. */
    private static boolean compareAndDraw(PartialTopology before, PartialTopology after) {
        PrintWriter out = new PrintWriter(Writer.nullWriter());
        out.append(PartialTopologyComparison.between("app", before, after).toString());
        Mermaid.write(PartialDiagram.ofChange(before, after, "app"), out);
        return true;
    }

    /** Half of the applications have two described versions, and the others use the classic protocol. */
    private Work clusterTask(String task, int applications) throws Exception {
        while (groups < applications) {
            List<TopologyShape> shapes = List.of(TopologyShape.values());
            TopologyShape shape = shapes.get(groups / 2 % shapes.size());
            push(shape.build(40, true, false), shape.build(41, true, true));
            ClassicMembers.join(registry, "classic-" + groups++, Optional.of("pod-0"), "4.4.0", List.of());
        }
        model.diagnose();
        String admin = "--admin=http://" + listen;
        return switch (task) {
            case "export" -> () -> command(task, admin, "--directory=" + directory);
            case "versions", "check-protocol" -> () -> command(task, admin);
            default -> () -> get(task);
        };
    }

    /** An answer that gives up early would be quick at any size. */
    private void requireFullAnswer() throws IOException, InterruptedException {
        String body = send(TopicScenario.QUESTION).body();
        JsonNode answer = JSON.readTree(body);
        if (answer.path("readers").isEmpty() || !answer.path("gaps").isEmpty() || body.contains("too many joins")) {
            throw new IOException("The answer is incomplete: " + body);
        }
    }

    /** Stores what remains of a classic application that has published its topology, and has stopped. */
    private void publish(String group, StreamsGroupTopologyDescription description) {
        Instant time = Instant.now();
        var published = DescriptionVersion.published(description, "pipeline", "member", time);
        var version =
                DescriptionVersion.observed(PartialTopologies.of(description), Optional.of(published), "member", time);
        store.replaceObserved(group, ObservedHistory.NONE, ObservedHistory.NONE.withNext(version));
    }

    private String push(StreamsGroupTopologyDescription before, StreamsGroupTopologyDescription after)
            throws Exception {
        String group = "app-" + groups++;
        store.add(ANONYMOUS_PUSH, group, new Uuid(1, 1), before).get();
        store.add(ANONYMOUS_PUSH, group, new Uuid(1, 2), after).get();
        return group;
    }

    private boolean get(String path) throws IOException, InterruptedException {
        var response = send(path);
        boolean isRefused = path.endsWith(".svg") && response.statusCode() == 503;
        if (response.statusCode() != 200 && !isRefused) {
            throw new IOException(path + ": " + response.body());
        }
        return !isRefused;
    }

    private HttpResponse<String> send(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + listen + "/api/v1/clusters/main/" + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Runs a command to its result, which may be negative. */
    private static boolean command(String name, String... arguments) throws CommandException {
        try {
            var unused = Command.named(name).orElseThrow().run(List.of(arguments), Map.of());
        } catch (CommandException e) {
            if (e.output().isEmpty()) {
                throw e;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        server.close();
        store.close();
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
