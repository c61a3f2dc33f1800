package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.api.Admin;
import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.http.AdminPort;
import dev.topoxy.app.logging.LogOutput;
import dev.topoxy.app.metrics.HeapMetrics;
import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.app.metrics.TlsMetrics;
import dev.topoxy.app.startup.ProcessSignals.Request;
import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.filter.ObserverGuard;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.core.server.ProxyServer;
import dev.topoxy.core.server.RelayHeap;
import dev.topoxy.core.tls.ServerTls;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.core.wire.SpareBuffers;
import dev.topoxy.filters.coordinator.obstacle.Obstacles;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.plugin.ServiceSetup;
import dev.topoxy.filters.description.plugin.StartPolicy;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.view.Applications;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, reconfigures and stops the parts of a running proxy: the relay for Kafka traffic, the features of each
 * cluster, and the admin server. All methods must be called by the same thread.
 */
public final class RunningProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Topoxy.class);

    /** The time between two checks of the configuration file and the heap. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A sidecar is mostly idle, so a check costs it as much CPU time as several requests. */
    private static final Duration SIDECAR_INTERVAL = Duration.ofSeconds(5);

    private final Heap heap;
    private final RelayHeap relayHeap;
    private final Throttle throttle;
    private final TlsReloader tlsReloader = new TlsReloader();
    private final BrokerTlsOwners brokerTls;
    private final CredentialsOwners credentials = new CredentialsOwners();
    private OwnClientsLeases ownClientsLeases = new OwnClientsLeases();
    private final TopologySummaryCache summaries;
    private final Health health = new Health();
    private final Metrics metrics = new Metrics();

    /** Completes when the proxy accepts clients. Work that relaying does not need waits for this. */
    private final CompletableFuture<Void> listening = new CompletableFuture<>();

    private volatile List<ClusterFeatures> features = List.of();

    private volatile List<BrokerStatus> brokers = List.of();

    private Optional<Admin> admin = Optional.empty();

    /** The relay for Kafka traffic. Empty in the mode {@code viewer}, in which the proxy has no clients. */
    private volatile Optional<ProxyServer> server = Optional.empty();

    /** The configuration at startup. Some of its settings apply until the proxy stops. */
    private final ProxyConfig started;

    private final Reloader reloader;
    private final BrokerChecks brokerChecks;

    private RunningProxy(ProxyConfig config) {
        started = config;
        heap = Heap.of(Runtime.getRuntime().maxMemory(), config.mode());
        relayHeap = new RelayHeap(heap.connections(), new DecodeBudget(heap.requests()), heap.observers());
        throttle = relayHeap.requests().throttle();
        summaries = new TopologySummaryCache(heap.admin(), throttle);
        brokerTls = new BrokerTlsOwners(tlsReloader, config.relay().handshakeTimeout());
        reloader = new Reloader(config, this::change);
        brokerChecks = new BrokerChecks(config);
    }

    /**
     * Starts the proxy. Returns when all listeners are bound, and the monitor and the page have started.
     *
     * @throws IOException if the proxy cannot start; the message can be shown to the user
     * @throws PluginLoadException if a plugin cannot be used; the message can be shown to the user
     */
    public static RunningProxy start(ProxyConfig config) throws IOException, PluginLoadException {
        log.info(
                "topoxy {} on Java {}, with a heap of up to {} MiB",
                Topoxy.version(),
                Runtime.version(),
                Runtime.getRuntime().maxMemory() >> 20);
        RunningProxy proxy = new RunningProxy(config);
        try {
            proxy.start();
            return proxy;
        } catch (IOException | PluginLoadException e) {
            proxy.close();
            throw e;
        }
    }

    private void start() throws IOException, PluginLoadException {
        openJars();
        throttle.setMaxPausePerMinute(started.gcPausePerMinute());
        // No port is open yet, because a startup probe may only test whether it can connect.
        Map<String, CheckResult> checked = brokerChecks.beforeStart();
        // Start the admin server before the relay, so that no client is accepted if the admin server fails to start.
        startAdmin();
        health.addOptional("configuration", reloader::problem);
        ownClientsLeases = OwnClientsLeases.open(started, brokerTls, credentials, this::addressesOf);
        Map<ClusterFeatures, ClusterConfig> clusters = featuresFor(started);
        startStores(clusters, started.startPolicy());
        // A connection gets its filters and observers once, so they must exist before clients can connect.
        switchTo(clusters);
        if (started.mode() != Mode.VIEWER) {
            server = Optional.of(ProxyServer.start(
                    started.relay(), relayHeap, relaySettings(clusters), brokerTls, credentials, checked));
            admin.ifPresent(running -> running.watch(server.orElseThrow().stalls()));
        }
        health.listening();
        logReady();

        // Clients are served from here on. Their traffic is recorded until the monitor has started.
        askForClusterIds();
        addMetrics();
        settle(started);
        listening.complete(null);
    }

    private void logReady() {
        ConfigSummary.of(started).forEach(log::info);
        ConfigSummary.warnings(started).forEach(log::warn);
        if (server.isEmpty()) {
            log.info("Ready. Applications appear as their proxies send summaries.");
            return;
        }
        started.clusters()
                .forEach(cluster -> log.info(
                        "Ready. Set bootstrap.servers={} in the applications of cluster '{}'",
                        cluster.listen().advertised(),
                        cluster.name()));
    }

    /**
     * Opens all JAR files of the class path. Error handling may need classes that are not loaded yet. A JAR file stays
     * open after it was searched, so these classes can be loaded even when no file descriptor is left.
     */
    private static void openJars() throws IOException {
        ClassLoader.getSystemResources("in/no.jar").asIterator().forEachRemaining(found -> {});
    }

    private void startAdmin() throws IOException {
        Optional<HostPort> listen = started.admin().listen();
        if (listen.isEmpty()) {
            return;
        }
        Optional<ServerTls> tls = Optional.empty();
        if (started.admin().tls().isPresent()) {
            tls = Optional.of(ServerTls.open("admin: tls", started.admin().tls().get(), tlsReloader));
        }
        AdminPort port = new AdminPort(listen.get(), tls, started.relay().handshakeTimeout());
        admin = Optional.of(Admin.start(started.admin(), port, heap, health, metrics));
    }

    private void addMetrics() {
        if (admin.isEmpty()) {
            return;
        }
        metrics.add(health);
        metrics.add(out -> {
            out.add(Metric.BUILD, 1, Topoxy.version(), Runtime.version().toString());
            out.add(Metric.DECODE_WAITING, relayHeap.requests().waiting());
            out.add(Metric.THROTTLING, throttle.isActive() ? 1 : 0);
            out.add(Metric.LOG_DROPPED, LogOutput.dropped());
            out.add(Metric.OBSERVER_FAILURES, ObserverGuard.failures());
        });
        metrics.add(out -> server.ifPresent(relay -> {
            out.add(Metric.DIRECT_MEMORY, relay.directMemory().total());
            out.add(Metric.DIRECT_MEMORY_USED, SpareBuffers.usedDirectMemory());
            out.add(Metric.AGGREGATION_BUDGET, relay.aggregationBudget().total());
            out.add(Metric.AGGREGATION_USED, relay.aggregationBudget().used());
        }));
        metrics.add(new HeapMetrics(heap));
        metrics.add(new TlsMetrics(tlsReloader, InstantSource.system()));
        metrics.add(out -> credentials
                .failures()
                .forEach((setting, failures) -> out.add(Metric.CREDENTIALS_RENEWAL_FAILURES, failures, setting)));
        metrics.add(reloader);
        metrics.add(out -> features.forEach(each -> each.collect(out)));
        metrics.add(out -> brokers.forEach(each -> each.collect(out)));
    }

    /**
     * Serves clients until a signal stops the proxy, and then closes all connections gracefully. Meanwhile, applies
     * changes of the configuration file. If the file is invalid or cannot be applied, logs the reason and continues
     * with the previous configuration.
     */
    public void serve(Optional<ConfigFile> file, ProcessSignals signals) throws InterruptedException {
        HeapGrowthLimiter growth = new HeapGrowthLimiter();
        Duration interval = started.mode() == Mode.SIDECAR ? SIDECAR_INTERVAL : INTERVAL;
        for (Request request = signals.await(interval); request != Request.STOP; request = signals.await(interval)) {
            growth.check();
            features.forEach(ClusterFeatures::warnIfUnused);
            update(file, request);
            followClusterIds();
        }
        health.draining();
        if (server.isPresent()) {
            server.get().drain(reloader.current().drain());
        }
    }

    /** Keeps each default store with its cluster id. A new id gets new features, and so clients must reconnect. */
    private void followClusterIds() {
        if (features.stream().anyMatch(ClusterFeatures::isClusterReplaced)) {
            reloader.reapply();
        }
        askForClusterIds();
    }

    private void askForClusterIds() {
        boolean hasClients = server.filter(relay -> relay.sessionCount() > 0).isPresent();
        features.forEach(each -> each.askForClusterId(hasClients));
    }

    /** Applies changes of the configuration file, and rereads the admin port's token files. */
    void update(Optional<ConfigFile> file, Request request) {
        file.ifPresent(request == Request.RELOAD ? reloader::reload : reloader::check);
        admin.ifPresent(running -> running.configure(reloader.admin()));
    }

    /**
     * Applies a changed configuration. First runs all steps that can fail, and only then switches over. Description
     * stores are started last among these steps, because an old store may have to be closed before its successor can
     * start.
     */
    private void change(ProxyConfig next) throws IOException, PluginLoadException {
        OwnClientsLeases opened = OwnClientsLeases.open(next, brokerTls, credentials, this::addressesOf);
        try {
            changeClusters(next);
        } catch (IOException | PluginLoadException | RuntimeException e) {
            opened.close();
            throw e;
        }
        ownClientsLeases.close();
        ownClientsLeases = opened;
    }

    private void changeClusters(ProxyConfig next) throws IOException, PluginLoadException {
        Map<ClusterFeatures, ClusterConfig> clusters = featuresFor(next);
        if (server.isEmpty()) {
            startStores(clusters, next.startPolicy());
            switchTo(clusters);
            settle(next);
            return;
        }
        try (ProxyServer.Update update =
                server.get().prepare(relaySettings(clusters), next.relay().limits())) {
            startStores(clusters, next.startPolicy());
            switchTo(clusters);
            settle(next);
            update.commit(next.drain().deadline());
        }
        throttle.setMaxPausePerMinute(next.gcPausePerMinute());
    }

    /**
     * Returns the features of each cluster, in the order of the configuration. Reuses the features of a running
     * cluster, and creates them for a new one.
     */
    private Map<ClusterFeatures, ClusterConfig> featuresFor(ProxyConfig config) {
        Map<ClusterFeatures, ClusterConfig> clusters = new LinkedHashMap<>();
        for (ClusterConfig cluster : config.clusters()) {
            ClusterFeatures serving = features.stream()
                    .filter(running -> running.isFor(cluster))
                    .findFirst()
                    .orElseGet(() -> new ClusterFeatures(cluster, started, heap, admin.isPresent(), summaries));
            clusters.put(
                    serving, serving.following(cluster, () -> addressesOf(cluster.name()), brokerTls, credentials));
        }
        return clusters;
    }

    private static List<ClusterSettings> relaySettings(Map<ClusterFeatures, ClusterConfig> clusters) {
        return clusters.entrySet().stream()
                .map(cluster -> cluster.getKey().relaySettings(cluster.getValue()))
                .toList();
    }

    /**
     * Starts the description stores and plugins whose settings are new. If a start fails, closes the features of all
     * newly added clusters.
     */
    private void startStores(Map<ClusterFeatures, ClusterConfig> clusters, StartPolicy policy)
            throws PluginLoadException {
        for (ClusterFeatures running : features) {
            running.store().release(Optional.ofNullable(clusters.get(running)).flatMap(ClusterConfig::serviceSetup));
        }
        try {
            for (Map.Entry<ClusterFeatures, ClusterConfig> cluster : clusters.entrySet()) {
                Optional<ServiceSetup> setup = cluster.getValue().serviceSetup();
                if (setup.isPresent()) {
                    cluster.getKey().store().start(setup.get(), policy, listening);
                }
            }
        } catch (PluginLoadException | RuntimeException e) {
            clusters.keySet().stream().filter(each -> !features.contains(each)).forEach(ClusterFeatures::close);
            throw e;
        }
    }

    /** Configures the features that serve clients, and the checks for readiness. */
    private void switchTo(Map<ClusterFeatures, ClusterConfig> clusters) {
        List<ClusterFeatures> removed =
                features.stream().filter(each -> !clusters.containsKey(each)).toList();
        features = List.copyOf(clusters.keySet());
        removed.forEach(each -> each.removeFrom(health));
        removed.forEach(ClusterFeatures::close);
        clusters.forEach(ClusterFeatures::configure);
        features.forEach(each -> each.addTo(health));
        if (started.mode() != Mode.VIEWER) {
            watchBrokers(List.copyOf(clusters.values()));
        }

        admin.ifPresent(running -> running.checkBrokers(List.copyOf(clusters.values()), this::whyNotReady));
    }

    /** Completes a switch with what clients do not need: the monitors, the page and the API. */
    private void settle(ProxyConfig config) {
        features.forEach(each -> each.settle(config.alerts()));
        List<Applications> served =
                features.stream().flatMap(each -> each.applications().stream()).toList();
        List<Obstacles> obstacles =
                features.stream().flatMap(each -> each.obstacles().stream()).toList();
        admin.ifPresent(running -> running.linkTo(config.alerts().page()));
        admin.ifPresent(running -> running.serve(config.clusters(), served, obstacles));
    }

    private void watchBrokers(List<ClusterConfig> clusters) {
        brokers.forEach(each -> health.remove(each.condition()));
        brokers = clusters.stream()
                .map(cluster -> new BrokerStatus(cluster.name(), this::addressesOf))
                .toList();
        brokers.forEach(each -> health.addOptional(each.condition(), each::failure));
    }

    /** Only connects to the brokers if the relayed connections do not show that one works. */
    private Optional<String> whyNotReady(ClusterConfig cluster) {
        if (server.isPresent() && server.get().getAndResetBrokerActivity(cluster.name())) {
            return Optional.empty();
        }
        return brokerChecks.whyNotReady(
                cluster, addressesOf(cluster.name()).map(AddressBook::brokers).orElse(List.of()));
    }

    /** Returns the broker addresses that the relay knows for a cluster. Can be called from any thread. */
    private Optional<AddressBook> addressesOf(String cluster) {
        return server.flatMap(relay -> relay.addresses(cluster));
    }

    /**
     * Closes the relay first, because the filters of its connections use the plugins. Repeated calls have no effect.
     */
    @Override
    public void close() {

        server.ifPresent(ProxyServer::close);
        tlsReloader.close();
        features.forEach(ClusterFeatures::close);
        ownClientsLeases.close();
        admin.ifPresent(Admin::close);
        if (server.isPresent()) {
            log.info("stopped");
        }
    }
}
