package dev.topoxy.app.api;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.drawing.Drawing;
import dev.topoxy.app.http.AccessControl.Access;
import dev.topoxy.app.http.AdminPort;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.metrics.ApplicationMetricsExport;
import dev.topoxy.app.metrics.EventLoopMetrics;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.server.StallDetector;
import dev.topoxy.filters.coordinator.obstacle.Obstacles;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.report.alert.PageLinks;
import dev.topoxy.monitor.view.Applications;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Assembles the admin port: starts its HTTP server, lists its routes, and runs the background checks of the brokers.
 * Health checks are served from the start. Requests for the web page, the API and metrics wait until {@link #serve} has
 * been called.
 */
public final class Admin implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Admin.class), Duration.ofMinutes(10));

    private static final int BROKER_CHECK_SECONDS = 10;
    private static final int MEASURE_SECONDS = 10;

    private final AdminServer server;
    private final Health health;
    private final Metrics metrics;
    private final ScheduledExecutorService background = newThread("admin-background");

    /** The thread of each cluster's broker check. Checks do not share a thread, because they may wait for timeouts. */
    private final Map<BrokerReadiness, ExecutorService> brokerChecks = new HashMap<>();

    private final Heap heap;
    private final Drawings drawings;
    private final AtomicBoolean drawingsPrepared = new AtomicBoolean();
    private volatile List<Applications> applications = List.of();
    private volatile Optional<PageLinks> page = Optional.empty();

    private Admin(AdminServer server, Heap heap, Health health, Metrics metrics) {
        this.heap = heap;
        this.drawings = new Drawings(heap.admin());
        this.server = server;
        this.health = health;
        this.metrics = metrics;
        server.expectRoutes();
        background.scheduleWithFixedDelay(
                () -> applications.forEach(Admin::measure), MEASURE_SECONDS, MEASURE_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Binds the port and serves health checks.
     *
     * @param metrics metrics to serve later
     * @throws IOException if the port cannot be bound; the message can be shown to the user
     */
    public static Admin start(AdminConfig config, AdminPort port, Heap heap, Health health, Metrics metrics)
            throws IOException {
        health.addHeap(heap);
        return new Admin(
                AdminServer.start(config, port, heap.admin(), health.routes(), Admin::explain), heap, health, metrics);
    }

    static Optional<AdminResponse> explain(Throwable failure) {
        if (failure instanceof DescriptionUnavailableException e) {
            String detail = String.valueOf(e.getMessage());
            return Optional.of(
                    e.isTemporary() ? AdminResponse.retryLater(5, detail) : AdminResponse.problem(503, detail));
        }
        return Optional.empty();
    }

    /** Serves the web page, the API and metrics. Call this again to replace the clusters. */
    public void serve(List<ClusterConfig> clusters, List<Applications> applications, List<Obstacles> obstacles) {
        Set<String> exported = names(
                clusters,
                config ->
                        config.telemetry().filter(TelemetrySettings::prometheus).isPresent());
        Set<String> forgetful = names(clusters, ClusterConfig::forgetsByDefault);
        server.serve(routes(new ClusterLookup(applications, obstacles, forgetful), exported));
        this.applications = List.copyOf(applications);
    }

    private static Set<String> names(List<ClusterConfig> clusters, Predicate<ClusterConfig> condition) {
        return clusters.stream().filter(condition).map(ClusterConfig::name).collect(Collectors.toSet());
    }

    /** Adds the event loops of the relay to the liveness probe and the metrics. */
    public void watch(StallDetector eventLoops) {
        server.everySecond(eventLoops::countSecond);
        health.watchEventLoops(eventLoops::stuckFor);
        metrics.add(new EventLoopMetrics(eventLoops));
    }

    /** Sets the address of the web page, so that the exported metrics of problems can link to their application. */
    public void linkTo(Optional<PageLinks> next) {
        page = next;
    }

    /** Applies changed tokens and roles. Reads the token files again, so it may block. */
    public void configure(AdminConfig config) {
        server.configure(config);
    }

    /**
     * Returns all routes.
     *
     * @param exported names of the clusters that export the metrics of their applications
     */
    List<Route> routes(ClusterLookup clusters, Set<String> exported) {
        List<Route> routes = new ArrayList<>(health.routes());
        routes.add(Route.get(
                "/metrics",
                Access.METRICS,
                request -> AdminResponse.uncached(200, Metrics.CONTENT_TYPE, metrics.scrape())));
        routes.add(applicationMetrics(clusters, exported));
        routes.addAll(apiRoutes(clusters, drawings, heap));
        routes.addAll(PageFiles.routes(this::prepareDrawings));
        return routes;
    }

    static List<Route> apiRoutes(ClusterLookup clusters, Drawings drawings, Heap heap) {
        List<Route> routes = new ArrayList<>(LogApi.routes());
        routes.addAll(new ApplicationApi(clusters, heap::shortages).routes());
        routes.addAll(
                new GroupApi(clusters, drawings, heap::shortages, heap.admin().capacity() / 4).routes());
        ReportPages pages =
                new ReportPages(clusters, heap::shortages, heap.admin().capacity() / 16);
        routes.addAll(new ReportApi(clusters, pages).routes());
        routes.addAll(new DiffApi(clusters, drawings).routes());
        routes.addAll(new LineageApi(clusters, drawings, heap.admin().capacity() / 4).routes());
        routes.add(new TopicApi(clusters).route());
        routes.add(new SearchApi(clusters).route());
        routes.addAll(new PublishApi(clusters).routes());
        routes.add(CallerApi.route());
        return routes;
    }

    /** Returns the route for the Prometheus metrics of the clusters that export them. */
    private Route applicationMetrics(ClusterLookup clusters, Set<String> exported) {
        return Route.get("/metrics/applications", request -> {
            List<Applications> visible = clusters.all(request).stream()
                    .filter(cluster -> exported.contains(cluster.groups().cluster()))
                    .toList();
            return AdminResponse.text(Metrics.CONTENT_TYPE, out -> ApplicationMetricsExport.write(visible, page, out));
        });
    }

    private void prepareDrawings() {
        if (!drawingsPrepared.getAndSet(true)) {
            background.execute(Drawing::prepare);
        }
    }

    /**
     * Checks periodically whether brokers are reachable. Call this again to replace the clusters.
     *
     * @param whyNotReady returns why the brokers of a cluster cannot be used; may block
     */
    public void checkBrokers(List<ClusterConfig> clusters, Function<ClusterConfig, Optional<String>> whyNotReady) {
        brokerChecks.entrySet().removeIf(running -> {
            BrokerReadiness check = running.getKey();
            if (clusters.stream().anyMatch(check::isFor)) {
                return false;
            }
            running.getValue().shutdownNow();
            health.remove(check.condition());
            return true;
        });
        for (ClusterConfig cluster : clusters) {
            Optional<BrokerReadiness> running = brokerChecks.keySet().stream()
                    .filter(check -> check.isFor(cluster))
                    .findAny();
            if (running.isPresent()) {
                running.get().configure(cluster);
            } else {
                BrokerReadiness check = new BrokerReadiness(cluster, whyNotReady);
                health.addBrokers(check.condition(), check::failure);
                ScheduledExecutorService thread = newThread("broker-check");
                thread.scheduleWithFixedDelay(check, 0, BROKER_CHECK_SECONDS, TimeUnit.SECONDS);
                brokerChecks.put(check, thread);
            }
        }
    }

    private static ScheduledExecutorService newThread(String name) {
        return Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory(name, true));
    }

    private static void measure(Applications applications) {
        try {

            applications.sizes().update();
        } catch (RuntimeException e) {
            log.warn(
                    applications.groups().cluster(),
                    "Cannot measure the descriptions of cluster {}. The metrics may show an old size.",
                    applications.groups().cluster(),
                    e);
        }
    }

    @Override
    public void close() {
        background.shutdownNow();
        brokerChecks.values().forEach(ExecutorService::shutdownNow);
        server.close();
    }
}
