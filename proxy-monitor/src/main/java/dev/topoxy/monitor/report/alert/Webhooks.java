package dev.topoxy.monitor.report.alert;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.report.alert.AlertSettings.Route;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Sends alerts about the applications of one cluster to the configured webhooks. Each webhook gets the problems of the
 * applications that are routed to it. Thread-safe.
 */
public final class Webhooks implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * A webhook, and the record of what it has been told.
     *
     * @param isOriginal whether the webhook was already configured when the proxy started, so that the previous run of
     *     the proxy probably sent to it, too
     */
    private record Receiver(Announcer announcer, Webhook webhook, boolean isOriginal) {}

    private final String cluster;
    private final Supplier<Optional<Applications>> applications;
    private final HeapShare share;
    private final TaskRunner runner;
    private final Map<HttpEndpoint, Receiver> receivers = new HashMap<>();
    private final Map<DeliveryResult, Long> deliveries = new ConcurrentHashMap<>();
    private AlertSettings settings = new AlertSettings(Optional.empty(), List.of());

    private boolean isConfigured;

    /** The queue that runs the periodic updates; empty while there are no receivers. */
    private Optional<TaskQueue> updates = Optional.empty();

    /**
     * Creates an object that does nothing until it is configured.
     *
     * @param share the memory budget of the admin port
     */
    public Webhooks(String cluster, Supplier<Optional<Applications>> applications, HeapShare share, TaskRunner runner) {
        this.cluster = cluster;
        this.applications = applications;
        this.share = share;
        this.runner = runner;
    }

    /** Applies the settings. A receiver whose own settings are unchanged keeps its queue, and gets no message twice. */
    public synchronized void configure(AlertSettings next) {
        settings = next;
        List<HttpEndpoint> endpoints =
                next.routes().stream().map(Route::endpoint).toList();
        receivers.forEach((endpoint, receiver) -> {
            if (!endpoints.contains(endpoint)) {
                receiver.webhook.close();
            }
        });
        receivers.keySet().retainAll(endpoints);
        endpoints.forEach(endpoint -> receivers.computeIfAbsent(endpoint, this::newReceiver));
        isConfigured = true;
        if (receivers.isEmpty()) {
            updates.ifPresent(TaskQueue::close);
            updates = Optional.empty();
        } else if (updates.isEmpty()) {
            updates = Optional.of(runner.newQueue("alerts-" + cluster));
            updates.get().repeat(() -> INTERVAL, this::update);
        }
    }

    private Receiver newReceiver(HttpEndpoint endpoint) {
        HeapShare queue = share.part(MonitorHeapParts.WEBHOOK_QUEUE);
        Webhook webhook = new Webhook(
                cluster, endpoint, HttpWorker.RETRY_BACKOFF, queue, result -> deliveries.merge(result, 1L, Long::sum));
        return new Receiver(new Announcer(share.part(MonitorHeapParts.ALERTS), runner.clock()), webhook, !isConfigured);
    }

    private synchronized void update() {
        applications.get().ifPresent(all -> {
            Map<Optional<Route>, List<String>> suspects = all.diagnosed().stream()
                    .filter(verdict -> verdict.visibility().isFollowed()
                            && !verdict.problems().isEmpty())
                    .map(Verdict::name)
                    .collect(Collectors.groupingBy(settings::routeOf));
            settings.routes()
                    .forEach(route -> update(route, suspects.getOrDefault(Optional.of(route), List.of()), all));
        });
    }

    private void update(Route route, List<String> suspects, Applications all) {
        // A team's messages do not name the applications of other teams.
        Applications visible = route.matchesAll() ? all : all.restrictedTo(route::matches);
        Receiver receiver = Objects.requireNonNull(receivers.get(route.endpoint()));
        MessageWriter writer = new MessageWriter(cluster, settings.page(), visible.groups()::team);
        receiver.announcer.update(
                suspects, name -> verdict(visible, name, receiver), each -> receiver.webhook.offer(writer.write(each)));
    }

    private static Announcer.ApplicationProblems verdict(Applications applications, String name, Receiver receiver) {
        Verdict verdict = applications.verdictOn(name);
        // A group that is only known from the brokers' list may belong to anybody. Its problem is remembered but not
        // sent, so that the recovery is sent if the group connects again.
        boolean isOnlyListed = verdict.visibility().isOnlyListed();
        return new Announcer.ApplicationProblems(
                verdict.problems().stream()
                        .filter(problem ->
                                !isOnlyListed || problem.estimatedStart().isBefore(applications.startedAt()))
                        .toList(),
                verdict.findings().ignored().stream().map(Problem::kind).collect(Collectors.toSet()),
                problem -> isOnlyListed
                        || (receiver.isOriginal
                                && verdict.findings().inherited().contains(problem)),
                !isOnlyListed && verdict.status() == Verdict.Status.HEALTHY,
                applications.isDeleted(name));
    }

    /** Returns the number of messages that have had the given result. Does not block. */
    public long count(DeliveryResult delivery) {
        return deliveries.getOrDefault(delivery, 0L);
    }

    /**
     * Sends the queued messages, and the problems that were not due yet. Blocks for a few seconds for each receiver
     * that is unavailable.
     */
    @Override
    public synchronized void close() {
        receivers.values().forEach(receiver -> receiver.announcer.endSoon());
        update();
        configure(new AlertSettings(Optional.empty(), List.of()));
    }
}
