package dev.topoxy.app.api;

import dev.topoxy.app.config.AdminConfig;
import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.drawing.Drawing;
import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminPort;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.application.Applications;
import dev.topoxy.filters.application.GroupCatalog;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** The admin server. Serves health checks from the start, and everything else from {@link #serve} on. */
public final class Admin implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Admin.class), Duration.ofMinutes(10));

    private static final int BROKER_CHECK_SECONDS = 10;

    /** One thread for broker checks, which may wait for a timeout, and one for applications. */
    private static final int BACKGROUND_THREADS = 2;

    private final AdminServer server;
    private final Health health;
    private final Metrics metrics;
    private final ScheduledExecutorService background =
            Executors.newScheduledThreadPool(BACKGROUND_THREADS, new DefaultThreadFactory("admin-background", true));
    private final Map<BrokerCheck, Future<?>> brokerChecks = new HashMap<>();
    private final Drawings drawings = new Drawings();
    private final AtomicBoolean drawingsPrepared = new AtomicBoolean();
    private volatile List<Applications> applications = List.of();

    private Admin(AdminServer server, Health health, Metrics metrics) {
        this.server = server;
        this.health = health;
        this.metrics = metrics;
        long interval = Applications.INTERVAL.toSeconds();
        background.scheduleWithFixedDelay(
                () -> applications.forEach(Admin::diagnose), interval, interval, TimeUnit.SECONDS);
    }

    /**
     * Binds the port and serves health checks.
     *
     * @param metrics metrics to serve later
     * @throws IOException if the port cannot be bound; the message can be shown to the user
     */
    public static Admin start(AdminConfig config, AdminPort port, Health health, Metrics metrics) throws IOException {
        return new Admin(
                AdminServer.start(config, port, HeapShare.of(HeapOwner.ADMIN), health.routes()), health, metrics);
    }

    /**
     * Serves the web page, the API and metrics, and checks periodically whether brokers are reachable. Another call
     * replaces the clusters.
     */
    public void serve(List<ClusterConfig> clusters, List<GroupCatalog> catalogs, List<Applications> applications) {
        List<Route> routes = new ArrayList<>(List.of(Route.get(
                "/metrics",
                AccessControl.Access.METRICS,
                (request, arguments) -> AdminResponse.uncached(200, Metrics.CONTENT_TYPE, metrics.scrape()))));
        routes.addAll(GroupApi.all(catalogs, drawings));
        routes.addAll(ApplicationApi.routes(applications));
        routes.add(ApplicationApi.metricsRoute(clusters, applications));
        routes.addAll(LogApi.routes());
        routes.addAll(PageFiles.routes(this::prepareDrawings));
        server.serve(routes);
        this.applications = List.copyOf(applications);
        checkBrokers(clusters);
    }

    private void prepareDrawings() {
        if (!drawingsPrepared.getAndSet(true)) {
            background.execute(Drawing::prepare);
        }
    }

    private void checkBrokers(List<ClusterConfig> clusters) {
        brokerChecks.entrySet().removeIf(running -> {
            BrokerCheck check = running.getKey();
            if (clusters.stream().anyMatch(check::isFor)) {
                return false;
            }
            running.getValue().cancel(false);
            health.remove(check.condition());
            return true;
        });
        for (ClusterConfig cluster : clusters) {
            if (brokerChecks.keySet().stream().noneMatch(check -> check.isFor(cluster))) {
                BrokerCheck check =
                        new BrokerCheck(cluster.name(), cluster.upstream().bootstrapServers());
                health.addBrokers(check.condition(), check::failure);
                brokerChecks.put(
                        check, background.scheduleWithFixedDelay(check, 0, BROKER_CHECK_SECONDS, TimeUnit.SECONDS));
            }
        }
    }

    private static void diagnose(Applications applications) {
        try {
            applications.diagnose();
        } catch (RuntimeException e) {
            log.warn(
                    applications.groups().cluster(),
                    "Cannot diagnose the applications of cluster {}. The web page and metrics may show old"
                            + " problems.",
                    applications.groups().cluster(),
                    e);
        }
    }

    @Override
    public void close() {
        background.shutdownNow();
        server.close();
    }
}
