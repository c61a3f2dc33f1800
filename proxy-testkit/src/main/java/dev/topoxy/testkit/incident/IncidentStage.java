package dev.topoxy.testkit.incident;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.harness.TestEnvironment;
import dev.topoxy.testkit.incident.Setup.Route;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The cluster and the proxies that all scenes of a run share. Thread-safe. */
public final class IncidentStage extends TestEnvironment {

    /** Static, because SLF4J returns a substitute to a second stage while the first one is initializing it. */
    private static final Logger CLIENT_LOG = (Logger) LoggerFactory.getLogger("org.apache.kafka");

    private static final @Nullable Level CLIENT_LOG_LEVEL = CLIENT_LOG.getLevel();

    /** Writes the input of all applications, directly. */
    public final KafkaProducer<String, String> producer;

    /** Has the logs of the proxies, and what they have shown of each application. */
    public final Path directory;

    /** Present while the scenes are recorded. */
    private Optional<TruthPoller> poller = Optional.empty();

    /** The distribution of another release, which the second sidecar runs. */
    private Optional<Path> otherRelease = Optional.empty();

    private final Map<String, String> proxyEnvironment;

    /** The networks between the proxy of {@link Route#PROXY} and each broker, if the cluster has links. */
    private final Map<Integer, FaultyLink> links = new HashMap<>();

    private final Map<Route, List<Proxy>> routes = new EnumMap<>(Route.class);

    /**
     * Starts the cluster. Proxies start when they are needed.
     *
     * @param proxyEnvironment variables for the proxy of {@link Route#PROXY}
     */
    public IncidentStage(ClusterSpec spec, Map<String, String> proxyEnvironment, Path directory) {
        super(KafkaCluster.start(spec.withProperty("auto.create.topics.enable", "false")));
        this.directory = directory;
        this.proxyEnvironment = proxyEnvironment;
        Coordinators.awaitReady(cluster);
        if (spec.linked()) {
            cluster.brokers().forEach(broker -> links.put(broker.nodeId(), linkTo(broker)));
        }
        // The input must outlast an outage of the brokers.
        producer = producer(Map.of("delivery.timeout.ms", Integer.MAX_VALUE));
        // The applications fail on purpose. Each scene reports their exceptions.
        CLIENT_LOG.setLevel(Level.OFF);
    }

    private static FaultyLink linkTo(KafkaBroker broker) {
        try {
            return FaultyLink.before(broker);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the network between the proxy and a broker. Only a scene with its own cluster has one. */
    FaultyLink link(int broker) {
        return Objects.requireNonNull(links.get(broker));
    }

    /** Records the scenes that are created from now on, instead of checking what the proxies say. */
    public synchronized void startRecording() {
        poller = Optional.of(new TruthPoller(cluster));
    }

    /** Makes the second sidecar run another release. Call it before the sidecars start. */
    public synchronized void mixWith(Path distribution) {
        otherRelease = Optional.of(distribution);
    }

    /** Returns the source of the brokers' truth, if scenes are recorded. */
    synchronized Optional<TruthPoller> poller() {
        return poller;
    }

    /** Returns a new producer that connects directly. */
    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return KafkaClients.producer(cluster.bootstrap(KafkaBroker.INTERNAL), settings);
    }

    public synchronized List<Proxy> proxies(Route route) {
        return routes.computeIfAbsent(route, first -> switch (route) {
            case PROXY -> {
                String listener = links.isEmpty() ? KafkaBroker.INTERNAL : KafkaBroker.LINKED;
                yield List.of(start("proxy", newGateway(listener).environmentVariables(proxyEnvironment)));
            }
            case MEASURED -> List.of(start("measured", newGateway(KafkaBroker.INTERNAL), true));
            case SECURED -> List.of(start("secured", newGateway(KafkaBroker.CLIENT)));
            case SIDECARS -> {
                ProxyBuilder second = newFleetMember(Mode.SIDECAR);
                yield List.of(
                        sidecar("sidecar-0"),
                        start("sidecar-1", otherRelease.map(second::release).orElse(second)));
            }
        });
    }

    /** Starts another gateway, with a {@code file} store. */
    Proxy gateway(String name) throws IOException {
        Path data = Files.createTempDirectory(directory, "data-");
        return start(name, newGateway(KafkaBroker.INTERNAL).clusterSettings(ProxyConfigFile.fileStore(data)));
    }

    /** Starts another sidecar. */
    public Proxy sidecar(String name) {
        return start(name, newFleetMember(Mode.SIDECAR));
    }

    /** Starts a proxy that shows what the sidecars share. */
    Proxy viewer() {
        return start("viewer", newFleetMember(Mode.VIEWER));
    }

    private ProxyBuilder newGateway(String listener) {
        return newProxy(listener).mode(Mode.GATEWAY);
    }

    private ProxyBuilder newFleetMember(Mode mode) {
        return newProxy(KafkaBroker.INTERNAL).mode(mode).store("kafka");
    }

    private Proxy start(String name, ProxyBuilder builder) {
        // A recording has all metrics, so that it can be replayed with and without them.
        return start(name, builder, poller().isPresent());
    }

    private Proxy start(String name, ProxyBuilder builder, boolean measuresThreads) {
        Path log = directory.resolve(name + ".log");
        try {
            Files.deleteIfExists(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return (measuresThreads ? builder.threadMetrics() : builder)
                .section(DeclaredJobs.yaml())
                .adminSetting("applications: all")
                .start(directory.resolve(name + ".log.yaml"), log);
    }

    @Override
    public void close() {
        poller().ifPresent(TruthPoller::close);
        producer.close(Duration.ZERO);
        super.close();
        links.values().forEach(link -> Utils.closeQuietly(link, "link"));
        CLIENT_LOG.setLevel(CLIENT_LOG_LEVEL);
    }
}
