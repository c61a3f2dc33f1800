package dev.topoxy.testkit.incident;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.incident.Setup.Route;
import dev.topoxy.testkit.link.FaultyLink;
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
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The cluster and the proxies that all scenes of a run share. Thread-safe. */
final class IncidentStage implements AutoCloseable {

    /** Static, because SLF4J returns a substitute to a second stage while the first one is initializing it. */
    private static final Logger CLIENT_LOG = (Logger) LoggerFactory.getLogger("org.apache.kafka");

    private static final @Nullable Level CLIENT_LOG_LEVEL = CLIENT_LOG.getLevel();

    /** The name of the proxy of {@link Route#MEASURED}. */
    private static final String MEASURED = "measured";

    private static final String STORE_CLASS = "group.streams.topology.description.class";
    private static final Optional<String> SHARED_STORE = Optional.of("{" + STORE_CLASS + ": kafka}");

    final KafkaCluster cluster;

    /** Connects directly, with all rights. */
    final Admin admin;

    /** Writes the input of all applications, directly. */
    final KafkaProducer<String, String> producer;

    /** Has the logs of the proxies, and what they have shown of each application. */
    final Path directory;

    /** Present while the scenes are recorded. */
    private Optional<TruthPoller> poller = Optional.empty();

    /** The distribution of another release, which the second sidecar runs. */
    private Optional<Path> otherRelease = Optional.empty();

    private final Map<String, String> proxyEnvironment;

    /** The networks between the proxy of {@link Route#PROXY} and each broker, if the cluster has links. */
    private final Map<Integer, FaultyLink> links = new HashMap<>();

    private final Map<Route, List<Proxy>> routes = new EnumMap<>(Route.class);
    private final List<Proxy> started = new CopyOnWriteArrayList<>();

    /**
     * Starts the cluster. Proxies start when they are needed.
     *
     * @param proxyEnvironment variables for the proxy of {@link Route#PROXY}
     */
    IncidentStage(ClusterSpec spec, Map<String, String> proxyEnvironment, Path directory) {
        this.directory = directory;
        this.proxyEnvironment = proxyEnvironment;
        cluster = KafkaCluster.start(spec.withProperty("auto.create.topics.enable", "false"));
        Coordinators.awaitReady(cluster);
        if (spec.linked()) {
            cluster.brokers().forEach(broker -> links.put(broker.nodeId(), linkTo(broker)));
        }
        admin = cluster.admin();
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
    synchronized void startRecording() {
        poller = Optional.of(new TruthPoller(cluster));
    }

    /** Makes the second sidecar run another release. Call it before the sidecars start. */
    synchronized void mixWith(Path distribution) {
        otherRelease = Optional.of(distribution);
    }

    /** Returns the source of the brokers' truth, if scenes are recorded. */
    synchronized Optional<TruthPoller> poller() {
        return poller;
    }

    /** Returns a new producer that connects directly. */
    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrap(KafkaBroker.INTERNAL));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    synchronized List<Proxy> proxies(Route route) {
        return routes.computeIfAbsent(route, first -> switch (route) {
            case PROXY ->
                List.of(start(
                        "proxy",
                        links.isEmpty() ? KafkaBroker.INTERNAL : KafkaBroker.LINKED,
                        Mode.GATEWAY,
                        proxyEnvironment));
            case MEASURED -> List.of(start(MEASURED, KafkaBroker.INTERNAL, Mode.GATEWAY, Map.of()));
            case SECURED -> List.of(start("secured", KafkaBroker.CLIENT, Mode.GATEWAY, Map.of()));
            case SIDECARS ->
                List.of(
                        sidecar("sidecar-0"),
                        start(otherRelease, "sidecar-1", KafkaBroker.INTERNAL, Mode.SIDECAR, SHARED_STORE, Map.of()));
        });
    }

    /** Starts another gateway, with a {@code file} store. */
    Proxy gateway(String name) throws IOException {
        Path data = Files.createTempDirectory(directory, "data-");
        String store = "{%s: file, plugin.config: {directory: '%s'}}".formatted(STORE_CLASS, data);
        return start(Optional.empty(), name, KafkaBroker.INTERNAL, Mode.GATEWAY, Optional.of(store), Map.of());
    }

    /** Starts another sidecar. */
    Proxy sidecar(String name) {
        return start(name, KafkaBroker.INTERNAL, Mode.SIDECAR, Map.of());
    }

    /** Starts a proxy that shows what the sidecars share. */
    Proxy viewer() {
        return start("viewer", KafkaBroker.INTERNAL, Mode.VIEWER, Map.of());
    }

    private Proxy start(String name, String listener, Mode mode, Map<String, String> environment) {
        return start(
                Optional.empty(),
                name,
                listener,
                mode,
                mode == Mode.GATEWAY ? Optional.empty() : SHARED_STORE,
                environment);
    }

    private Proxy start(
            Optional<Path> release,
            String name,
            String listener,
            Mode mode,
            Optional<String> store,
            Map<String, String> environment) {
        // A recording has all metrics, so that it can be replayed with and without them.
        boolean measuresThreads = name.equals(MEASURED) || poller().isPresent();
        Proxy proxy = Proxy.start(
                release,
                cluster.bootstrap(listener),
                mode,
                store,
                measuresThreads,
                environment,
                directory.resolve(name + ".log"));
        started.add(proxy);
        return proxy;
    }

    @Override
    public void close() {
        poller().ifPresent(TruthPoller::close);
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        started.forEach(proxy -> proxy.process().kill9());
        links.values().forEach(link -> Utils.closeQuietly(link, "link"));
        cluster.close();
        CLIENT_LOG.setLevel(CLIENT_LOG_LEVEL);
    }
}
