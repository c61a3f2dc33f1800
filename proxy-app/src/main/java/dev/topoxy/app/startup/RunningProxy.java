package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.api.Admin;
import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.http.AdminPort;
import dev.topoxy.app.metrics.HeapMetrics;
import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.app.metrics.TlsMetrics;
import dev.topoxy.app.startup.ProcessSignals.Request;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.core.server.ProxyServer;
import dev.topoxy.core.server.RelayHeap;
import dev.topoxy.core.tls.ServerTls;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.filters.application.TopologySummaryCache;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running proxy: the relay, the filters of each cluster and the admin server. All methods must be called by the same
 * thread.
 */
public final class RunningProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Topoxy.class);

    /** The time between two checks of the configuration file and the heap. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The time between two attempts after a failure whose cause may be outside of the configuration file. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final Heap heap = Heap.of(Runtime.getRuntime().maxMemory());
    private final RelayHeap relayHeap =
            new RelayHeap(heap.connections(), new DecodeBudget(heap.requests()), heap.observers());
    private final TlsReloader tlsReloader = new TlsReloader();
    private final TopologySummaryCache summaries = new TopologySummaryCache(heap.admin());
    private final Health health = new Health();
    private final Metrics metrics = new Metrics();
    private final List<ClusterFeatures> features = new CopyOnWriteArrayList<>();
    private Optional<Admin> admin = Optional.empty();
    private volatile Optional<ProxyServer> server = Optional.empty();

    /** The configuration at startup. Some of its settings apply until the proxy stops. */
    private final ProxyConfig started;

    private ProxyConfig current;
    private volatile Instant appliedAt = Instant.now();

    /** Whether the last change was rejected. */
    private volatile boolean rejected;

    /** The errors in the file if the last change was rejected because it is invalid. */
    private List<String> errors = List.of();

    /** Whether clusters may not work, because the current configuration could not be restored after a failed change. */
    private boolean incomplete;

    private long lastAttemptNanos;

    private RunningProxy(ProxyConfig config) {
        started = config;
        current = config;
    }

    /**
     * Starts the proxy. Returns when all listeners are bound.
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
        // Start this before the relay, which must not accept clients if the proxy then fails to start.
        startAdmin();
        List<ClusterSettings> clusters = clusters(started);
        // The API and metrics must be complete before clients can connect.
        addMetrics();
        serveAdmin(started);
        server = Optional.of(ProxyServer.start(started.relay(), relayHeap, clusters, tlsReloader));
        health.listening();
        Summary.of(started).forEach(log::info);
        Summary.warnings(started).forEach(log::warn);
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
        });
        metrics.add(out -> server.ifPresent(relay -> {
            out.add(Metric.DIRECT_MEMORY, relay.directMemory().total());
            out.add(Metric.DIRECT_MEMORY_USED, relay.directMemory().used());
            out.add(Metric.AGGREGATION_BUDGET, relay.aggregationBudget().total());
            out.add(Metric.AGGREGATION_USED, relay.aggregationBudget().used());
        }));
        metrics.add(new HeapMetrics(heap));
        metrics.add(new TlsMetrics(tlsReloader, InstantSource.system()));
        metrics.add(out -> {
            out.add(Metric.RELOAD_SUCCESSFUL, rejected ? 0 : 1);
            out.add(Metric.RELOAD_TIME, appliedAt.getEpochSecond());
        });
        metrics.add(out -> features.forEach(each -> each.collect(out)));
        health.addOptional(
                "configuration",
                () -> rejected
                        ? Optional.of("The changed configuration was rejected. The log contains the reason.")
                        : Optional.empty());
    }

    private void serveAdmin(ProxyConfig config) {
        admin.ifPresent(running -> running.serve(
                config.clusters(),
                features.stream().flatMap(each -> each.applications().stream()).toList()));
    }

    /** Returns the settings of all clusters. Starts their filters, unless they are already running. */
    private List<ClusterSettings> clusters(ProxyConfig config) throws PluginLoadException {
        List<ClusterSettings> clusters = new ArrayList<>();
        for (ClusterConfig cluster : config.clusters()) {
            ClusterFeatures serving = features(cluster);
            clusters.add(new ClusterSettings(
                    cluster.name(),
                    cluster.listen(),
                    cluster.upstream(),
                    cluster.maxConnections(),
                    serving.features(),
                    serving.relayListener()));
        }
        return clusters;
    }

    private ClusterFeatures features(ClusterConfig cluster) throws PluginLoadException {
        for (ClusterFeatures running : features) {
            if (running.canServe(cluster)) {
                return running;
            }
        }
        ClusterFeatures created =
                new ClusterFeatures(cluster, heap, started.admin().listen().isPresent(), summaries, health);
        features.add(created);
        return created;
    }

    /**
     * Serves clients until a signal stops the proxy, and then closes all connections gracefully. Applies changes of the
     * file. If it is invalid or cannot be applied, logs the reason and continues with the previous configuration.
     */
    public void serve(Optional<ConfigFile> file, ProcessSignals signals) throws InterruptedException {
        HeapGrowth growth = new HeapGrowth();
        for (Request request = signals.await(INTERVAL); request != Request.STOP; request = signals.await(INTERVAL)) {
            growth.check();
            if (file.isPresent() && (request == Request.RELOAD || file.get().hasChanged())) {
                read(file.get(), List.of());
            } else {
                file.ifPresent(this::retry);
            }
        }
        health.draining();
        server.orElseThrow().drain(current.drain());
    }

    /**
     * Tries again if the last change has failed, because a file that the configuration names may have appeared, or a
     * port may be free now.
     */
    private void retry(ConfigFile file) {
        if (System.nanoTime() - lastAttemptNanos < RETRY.toNanos()) {
            return;
        }
        if (incomplete) {
            restore();
            lastAttemptNanos = System.nanoTime();
        } else if (!errors.isEmpty() && file.isUnchanged()) {
            read(file, errors);
        }
    }

    /**
     * Reads the file and applies it.
     *
     * @param logged errors that the log already contains
     */
    private void read(ConfigFile file, List<String> logged) {
        try {
            file.read().ifPresent(changed -> apply(file, changed));
        } catch (InvalidConfigException e) {
            errors = e.errors();
            if (!errors.equals(logged)) {
                errors.forEach(log::error);
                reject(file, "it is invalid");
            }
        }
        lastAttemptNanos = System.nanoTime();
    }

    private void apply(ConfigFile file, ProxyConfig changed) {
        errors = List.of();
        try {
            change(changed);
            incomplete = false;
            logChange(file, changed);
            current = changed;
            appliedAt = Instant.now();
            rejected = false;
        } catch (IOException | PluginLoadException e) {
            reject(file, String.valueOf(e.getMessage()));
            restore();
        } catch (RuntimeException e) {
            log.error("Unexpected error", e);
            reject(file, String.valueOf(e));
            restore();
        }
    }

    private void reject(ConfigFile file, String reason) {
        rejected = true;
        log.error("Rejected the changed configuration {}: {}. The previous configuration stays in use", file, reason);
    }

    private void logChange(ConfigFile file, ProxyConfig changed) {
        log.info("Applied the configuration {}", file);
        changed.clusters().stream()
                .filter(cluster -> !current.clusters().contains(cluster))
                .forEach(cluster -> log.info(Summary.of(cluster)));
        current.clusters().stream()
                .filter(cluster -> changed.clusters().stream()
                        .noneMatch(each -> each.name().equals(cluster.name())))
                .forEach(cluster -> log.info("cluster '{}': removed", cluster.name()));
        Summary.warnings(changed).forEach(log::warn);
        List<String> later = changed.restartSettings(started);
        if (!later.isEmpty()) {
            log.warn("Restart the proxy to apply the changes to {}", String.join(", ", later));
        }
    }

    /**
     * Replaces the clusters whose settings differ. The plugin of a changed cluster is closed before the new one starts,
     * because both may need the same directory or port.
     */
    private void change(ProxyConfig next) throws IOException, PluginLoadException {
        List<ClusterFeatures> unused = features.stream()
                .filter(running -> next.clusters().stream().noneMatch(running::canServe))
                .toList();
        features.removeAll(unused);
        unused.forEach(ClusterFeatures::close);
        server.orElseThrow()
                .update(clusters(next), next.relay().limits(), next.drain().deadline());
        serveAdmin(next);
        for (ClusterConfig cluster : next.clusters()) {
            features(cluster).configure(cluster);
        }
    }

    /** Starts plugins with their previous settings again after a change has failed. */
    private void restore() {
        try {
            change(current);
            incomplete = false;
        } catch (IOException | PluginLoadException | RuntimeException e) {
            incomplete = true;
            log.error(
                    "Cannot restore the previous configuration: {}. Trying again in {} s",
                    e.getMessage(),
                    RETRY.toSeconds());
        }
    }

    /**
     * Closes the relay first, because the filters of its connections use the plugins. Repeated calls have no effect.
     */
    @Override
    public void close() {
        server.ifPresent(ProxyServer::close);
        tlsReloader.close();
        features.forEach(ClusterFeatures::close);
        admin.ifPresent(Admin::close);
        if (server.isPresent()) {
            log.info("stopped");
        }
    }
}
