package dev.topoxy.app.api;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.http.AccessControl.Access;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.Caller;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.Json;
import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Serves the probes {@code /livez}, {@code /startupz} and {@code /readyz}. Thread-safe.
 *
 * <p>A load balancer stops using a proxy that is not ready, so readiness depends only on conditions without which no
 * traffic can be relayed. Other failed conditions, such as an unavailable description store, are reported as degraded.
 */
public final class Health implements MetricSource {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Health.class), Duration.ofMinutes(1));

    /**
     * How long an event loop may be stuck before the liveness probe fails. By then, the requests of its clients have
     * timed out. High load alone does not delay an event loop for so long.
     */
    private static final Duration MAX_STUCK = Duration.ofMinutes(1);

    /** The effect of a failed condition. */
    private enum Effect {
        NOT_READY,
        /**
         * For the brokers of one cluster. The proxy stays ready as long as it can serve the clients of another cluster.
         */
        NOT_READY_IF_ALL_FAIL,
        DEGRADED
    }

    /**
     * A condition for normal operation.
     *
     * @param name machine-readable name
     * @param failure returns the problem as a sentence, or empty while the condition is met
     */
    private record Condition(String name, Effect effect, Supplier<Optional<String>> failure) {}

    /** The result of checking a condition. */
    private record Finding(Condition condition, Optional<String> failure) {}

    private final List<Condition> conditions = new CopyOnWriteArrayList<>();
    private volatile Supplier<Duration> stuckFor = () -> Duration.ZERO;
    private volatile boolean listening;
    private volatile boolean draining;

    public Health() {
        add(
                "listeners",
                Effect.NOT_READY,
                () -> listening ? Optional.empty() : Optional.of("Not all listeners are bound yet."));
        add("draining", Effect.NOT_READY, () -> draining ? Optional.of("The proxy is stopping.") : Optional.empty());
    }

    /**
     * Adds the condition that the brokers of a cluster are reachable. The proxy is ready while this holds for at least
     * one cluster.
     *
     * @param failure returns the problem as a sentence, or empty if there is none; must not block
     */
    public void addBrokers(String name, Supplier<Optional<String>> failure) {
        add(name, Effect.NOT_READY_IF_ALL_FAIL, failure);
    }

    /**
     * Adds a condition that is not required to serve clients.
     *
     * @param failure returns the problem as a sentence, or empty if there is none; must not block
     */
    public void addOptional(String name, Supplier<Optional<String>> failure) {
        add(name, Effect.DEGRADED, failure);
    }

    /**
     * Adds the condition that no part of the proxy has used up its heap budget. If this condition fails, the proxy is
     * degraded, but stays ready.
     */
    public void addHeap(Heap heap) {
        addOptional("heap", () -> heap.shortages().stream().reduce((one, other) -> one + " " + other));
    }

    /** Sets the function that returns for how long an event loop has been stuck. Liveness depends on nothing else. */
    void watchEventLoops(Supplier<Duration> stuckFor) {
        this.stuckFor = stuckFor;
    }

    /** Removes a condition, if it exists. */
    public void remove(String name) {
        conditions.removeIf(condition -> condition.name.equals(name));
    }

    private void add(String name, Effect effect, Supplier<Optional<String>> failure) {
        conditions.add(new Condition(name, effect, failure));
    }

    /** Records that all listeners are bound. */
    public void listening() {
        listening = true;
    }

    /** Records that the proxy should not receive new connections from now on. */
    public void draining() {
        draining = true;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/livez", Access.HEALTH, request -> liveness()),
                Route.get(
                        "/startupz",
                        Access.HEALTH,
                        request -> status(listening ? 200 : 503, listening ? "started" : "starting")),
                Route.get("/readyz", Access.HEALTH, request -> readiness(request.caller())));
    }

    private AdminResponse liveness() {
        Duration stuck = stuckFor.get();
        if (stuck.compareTo(MAX_STUCK) < 0) {
            return status(200, "alive");
        }
        log.warn(
                "stuck",
                "An event loop has been stuck for {} s, so its clients wait and /livez fails. Take a thread dump with `kill -3`, and restart Topoxy.",
                stuck.toSeconds());
        return status(503, "stuck");
    }

    /**
     * Answers {@code /readyz}. The messages of failed conditions contain broker addresses, so only callers with a role
     * get them.
     */
    private AdminResponse readiness(Caller caller) {
        List<Finding> findings = findings();
        boolean ready = isReady(findings);
        boolean degraded = findings.stream().anyMatch(finding -> finding.failure.isPresent());
        return status(
                ready ? 200 : 503,
                ready ? (degraded ? "degraded" : "ready") : "not ready",
                findings,
                caller.role().isPresent());
    }

    private List<Finding> findings() {
        return conditions.stream()
                .map(condition -> new Finding(condition, condition.failure.get()))
                .toList();
    }

    private static boolean isReady(List<Finding> findings) {
        List<Finding> brokers = findings.stream()
                .filter(finding -> finding.condition.effect == Effect.NOT_READY_IF_ALL_FAIL)
                .toList();
        return findings.stream()
                        .filter(finding -> finding.condition.effect == Effect.NOT_READY)
                        .allMatch(finding -> finding.failure.isEmpty())
                && (brokers.isEmpty() || brokers.stream().anyMatch(finding -> finding.failure.isEmpty()));
    }

    private static AdminResponse status(int status, String text) {
        return status(status, text, List.of(), false);
    }

    /**
     * Writes the JSON field by field instead of from a Java record, so that a proxy that only gets health checks never
     * loads Jackson databind.
     */
    private static AdminResponse status(int status, String text, List<Finding> findings, boolean withFailures) {
        String body = Json.object(json -> {
            json.writeStringField("status", text);
            if (!findings.isEmpty()) {
                json.writeArrayFieldStart("conditions");
                for (Finding finding : findings) {
                    json.writeStartObject();
                    json.writeStringField("condition", finding.condition.name);
                    json.writeBooleanField("ok", finding.failure.isEmpty());
                    if (withFailures && finding.failure.isPresent()) {
                        json.writeStringField("failure", finding.failure.get());
                    }
                    json.writeEndObject();
                }
                json.writeEndArray();
            }
        });
        return AdminResponse.uncached(status, AdminResponse.JSON, body);
    }

    @Override
    public void collect(Samples out) {
        out.add(Metric.READY, isReady(findings()) ? 1 : 0);
    }
}
