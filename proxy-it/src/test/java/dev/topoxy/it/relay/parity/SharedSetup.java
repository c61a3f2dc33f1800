package dev.topoxy.it.relay.parity;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.it.relay.parity.Fault.Library;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.TestEnvironment;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/** The processes that all faults share: three clusters, one proxy, and one process of producers for each library. */
final class SharedSetup {

    /** All clusters have this node. */
    static final int NODE = 1001;

    /** Only the twin cluster has this node, which gets the same automatic port. */
    private static final int SECOND_NODE = 1123;

    private final Certificates certificates;
    private final Path directory;
    private final Path hosts;
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private final Path proxyLog = log("proxy");
    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private final Map<Library, ProducerProcess> producers = new EnumMap<>(Library.class);
    private @Nullable TestEnvironment oldCluster;
    private @Nullable TestEnvironment newCluster;

    /** Has the id of the old cluster. */
    private @Nullable TestEnvironment twinCluster;

    SharedSetup(Path directory) throws Exception {
        this.directory = directory;
        hosts = Files.writeString(directory.resolve("hosts"), Fault.HOSTS_FILE);
        certificates = new Certificates(directory);
    }

    static Path log(String name) {
        return Workspace.target("it").resolve("direct-or-proxied-" + name + ".log");
    }

    /** Starts all processes, and returns a stage for each fault and each of its libraries. */
    List<FaultStage> start(List<Fault> faults) throws Exception {
        List<FaultStage> stages = new ArrayList<>();
        for (Fault fault : faults) {
            fault.libraries.forEach(library -> stages.add(new FaultStage(this, stages.size(), fault, library)));
        }
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3);
        List<FaultStage> withTwin =
                stages.stream().filter(stage -> usesTwin(stage.fault)).toList();
        List<FaultStage> others =
                stages.stream().filter(stage -> !usesTwin(stage.fault)).toList();
        oldCluster = keepWithAdmin(
                KafkaCluster.start(withListeners(spec.withNodes(NODE), stages, fault -> fault.oldAdvertises)));
        newCluster = keepWithAdmin(
                KafkaCluster.start(withListeners(spec.withNodes(NODE), others, fault -> fault.newAdvertises)));
        twinCluster = keepWithAdmin(oldCluster()
                .startWithSameId(withListeners(
                        spec.withNodes(NODE, SECOND_NODE).withOnlyController(NODE),
                        withTwin,
                        fault -> fault.newAdvertises)));
        Coordinators.awaitReady(oldCluster.cluster);
        Coordinators.awaitReady(newCluster.cluster);

        startProxy(stages);
        producers.put(Library.JAVA, keep(ProducerProcess.java(hosts, log("java"))));
        if (ProducerProcess.canRunLibrdkafka(hosts, log("librdkafka"))) {
            producers.put(Library.LIBRDKAFKA, keep(ProducerProcess.librdkafka(hosts, log("librdkafka"))));
        }
        return stages;
    }

    private static ClusterSpec withListeners(ClusterSpec nodes, List<FaultStage> stages, Function<Fault, String> host) {
        ClusterSpec spec =
                nodes.withProperty("num.network.threads", "1").withProperty("broker.session.timeout.ms", "60000");
        for (FaultStage stage : stages) {
            spec = spec.withAdvertisedListener(stage.listener(), stage.address(host.apply(stage.fault)));
            if (stage.fault.movingBroker) {
                spec = spec.withAdvertisedListener(stage.movedListener(), stage.address(Fault.NEW));
            }
        }
        return spec;
    }

    private TestEnvironment keepWithAdmin(KafkaCluster cluster) {
        return keep(new TestEnvironment(cluster));
    }

    private void startProxy(List<FaultStage> stages) throws IOException {
        String yaml = stages.stream()
                .flatMap(stage -> stage.proxyConfigs().stream())
                .map(cluster -> "  - " + cluster + "\n")
                .collect(Collectors.joining("", "admin: {listen: '" + admin + "'}\nclusters:\n", ""));
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), yaml);
        Files.deleteIfExists(proxyLog);
        keep(ImageRuntime.start(
                List.of("--config", config.toString()),
                environment(),
                stages.get(stages.size() - 1).proxyAddress(),
                proxyLog));
    }

    /** Starts a command of {@code bin/topoxy}, on the same Java and with the same host names as the proxy. */
    ChildJvm startCommand(List<String> arguments, Path log) {
        List<String> line = new ArrayList<>(
                List.of(Workspace.distribution().resolve("bin/topoxy").toString()));
        line.addAll(arguments);
        return ChildJvm.startScript(arguments.get(0), line, ImageRuntime.environment(environment()), log);
    }

    private Map<String, String> environment() {
        return Map.of(
                "TOPOXY_JVM_OPTS",
                String.join(" ", ChildJvm.shortLived("-Xmx256m", Fault.NO_DNS_CACHE, "-Djdk.net.hosts.file=" + hosts)));
    }

    private <T extends AutoCloseable> T keep(T resource) {
        running.push(resource);
        return resource;
    }

    KafkaCluster oldCluster() {
        return Objects.requireNonNull(oldCluster).cluster;
    }

    KafkaCluster newCluster(Fault fault) {
        return newClusterOf(fault).cluster;
    }

    private TestEnvironment newClusterOf(Fault fault) {
        return Objects.requireNonNull(usesTwin(fault) ? twinCluster : newCluster);
    }

    private static boolean usesTwin(Fault fault) {
        return fault.sameClusterId || fault.twoNodes;
    }

    /** Points {@link Fault#REPOINTED} at an address. Does not truncate the file, because other rows are reading it. */
    void repointTo(String address) throws IOException {
        Files.writeString(hosts, Fault.HOSTS_FILE.replace(Fault.BOOTSTRAP, address), StandardOpenOption.WRITE);
    }

    Path directory() {
        return directory;
    }

    Certificates certificates() {
        return certificates;
    }

    boolean has(Library library) {
        return producers.containsKey(library);
    }

    ProducerProcess producers(Library library) {
        return Objects.requireNonNull(producers.get(library));
    }

    /** Creates topics in both clusters, with partition 0 on the first node, and perhaps partition 1 on the second. */
    void createTopics(List<String> names, Fault fault) throws Exception {
        Map<Integer, List<Integer>> onFirst = Map.of(0, List.of(NODE));
        create(oldCluster, names, onFirst);
        create(
                newClusterOf(fault),
                names,
                fault.twoNodes ? Map.of(0, List.of(NODE), 1, List.of(SECOND_NODE)) : onFirst);
    }

    private static void create(
            @Nullable TestEnvironment environment, List<String> names, Map<Integer, List<Integer>> replicas)
            throws Exception {
        List<NewTopic> topics =
                names.stream().map(name -> new NewTopic(name, replicas)).toList();
        Objects.requireNonNull(environment).admin.createTopics(topics).all().get(2, TimeUnit.MINUTES);
    }

    Scrape metrics() throws IOException, InterruptedException {
        return Scrape.of(admin);
    }

    HttpResponse<String> readiness() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + admin + "/readyz"))
                .timeout(FaultStage.TIMEOUT)
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    List<String> proxyLog() throws IOException {
        return Files.readAllLines(proxyLog);
    }

    void stop() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }
}
