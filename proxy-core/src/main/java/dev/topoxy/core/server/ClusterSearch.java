package dev.topoxy.core.server;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.BrokerConnector;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.session.Session;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out whether the cluster that clients use still responds, when a client has been kept from another cluster. If
 * it does not, all clients move to the other cluster.
 *
 * <p>Usually, the client's retry reaches the known cluster, and nothing happens. Otherwise, the search sends a request
 * on each open connection, and connects to each broker and bootstrap server. It does all that at once, so a search takes at most
 * {@code connect.timeout.ms}, however many brokers there are. Apart from {@link #request}, runs on one event loop.
 */
final class ClusterSearch {

    /** The time that a client's retry gets to reach the known cluster, before a search begins. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** If a search ends this much too late, the proxy itself was paused, and may have missed a response. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final CloseReason REPLACED =
            new CloseReason(CloseReason.Kind.BROKER_MOVED, "another cluster has replaced the broker's");

    private final AddressBook addresses;
    private final BrokerConnector connector;
    private final Collection<Session> sessions;
    private final EventLoop eventLoop;
    private final Duration timeout;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile long admissionsWhenRequested;

    /**
     * The earliest time for the next search. A cluster that has responded is left alone for a while, because the
     * clients that are kept from the other cluster may retry for hours.
     */
    private volatile long quietUntil = System.nanoTime();

    /**
     * @param sessions a live view of the cluster's sessions
     * @param timeout how long a search waits for a response
     */
    ClusterSearch(
            AddressBook addresses,
            BrokerConnector connector,
            Collection<Session> sessions,
            EventLoop eventLoop,
            Duration timeout) {
        this.addresses = addresses;
        this.connector = connector;
        this.sessions = sessions;
        this.eventLoop = eventLoop;
        this.timeout = timeout;
    }

    /** Schedules a search, unless one is scheduled or running. Can be called from any thread. */
    void request() {
        admissionsWhenRequested = addresses.admissions();
        if (isBusy.compareAndSet(false, true)) {
            long delay = Math.max(RETRY.toNanos(), quietUntil - System.nanoTime());
            eventLoop.schedule(this::begin, delay, TimeUnit.NANOSECONDS);
        }
    }

    private void begin() {
        long admissions = addresses.admissions();
        if (admissions != admissionsWhenRequested) {
            isBusy.set(false);
            return;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        List<HostPort> brokers = addresses.brokers();
        Map<HostPort, CompletableFuture<Void>> probes = Stream.concat(
                        brokers.stream(), addresses.bootstrapServers().stream())
                .distinct()
                .collect(Collectors.toMap(Function.identity(), address -> connector.probe(eventLoop, address)));

        CompletableFuture<Boolean> hasResponded = new CompletableFuture<>();
        List<CompletableFuture<?>> questions = new ArrayList<>();
        sessions.forEach(session -> questions.add(session.askForCluster().thenRun(() -> hasResponded.complete(true))));
        probes.forEach((address, probe) -> {
            // The other bootstrap servers decide nothing. Their probes spare the clients a wait for those that are
            // dead.
            if (brokers.contains(address) || addresses.leadsToOtherCluster(address)) {
                questions.add(probe);
            }
        });
        var unusedEnd = CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> hasResponded.complete(false));
        eventLoop.schedule(() -> hasResponded.complete(false), timeout.toNanos(), TimeUnit.NANOSECONDS);

        var unused = hasResponded.thenAcceptAsync(
                responded -> {
                    probes.values().forEach(probe -> probe.cancel(false));
                    isBusy.set(false);
                    if (responded) {
                        quietUntil = deadline;
                    } else if (System.nanoTime() - deadline > PAUSE.toNanos()) {
                        request();
                    } else {
                        moveClientsIfGone(admissions, responding(probes));
                    }
                },
                eventLoop);
    }

    private static List<HostPort> responding(Map<HostPort, CompletableFuture<Void>> probes) {
        return probes.entrySet().stream()
                .filter(probe -> !probe.getValue().isCompletedExceptionally())
                .map(Map.Entry::getKey)
                .toList();
    }

    private void moveClientsIfGone(long admissions, List<HostPort> responding) {
        if (addresses.forgetClusterIfGone(admissions, responding)) {
            sessions.forEach(session -> session.eventLoop().execute(() -> session.close(REPLACED)));
        }
    }
}
