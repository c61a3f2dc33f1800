package dev.topoxy.core.server;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.session.Session;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds out whether the known cluster is gone, when a bootstrap server has led a client to another cluster. If it is,
 * all clients move to the other cluster.
 *
 * <p>If the client's retry reaches the known cluster through another bootstrap server, nothing happens. Otherwise, the
 * search sends a request on each open connection, and connects to each broker and bootstrap server. It gives up when
 * Kafka's Java client would return to its bootstrap servers (KIP-899, KIP-1102): at once if all brokers refuse
 * connections, and otherwise after one of that client's timeouts. Apart from {@link #request}, runs on one event loop.
 *
 * <p>These timeouts are the defaults of {@code request.timeout.ms} and
 * {@code metadata.recovery.rebootstrap.trigger.ms}. They begin when a client first reaches the new cluster.
 */
final class ClusterSearch {

    /** The time that a client's retry gets to reach the known cluster, and the time between the steps of a search. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** How long a cluster that has responded is left alone, because waiting clients may retry for hours. */
    private static final Duration QUIET = Duration.ofSeconds(10);

    /** The default of {@code request.timeout.ms}. After it, a client with one silent broker has none left to try. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** The default of {@code metadata.recovery.rebootstrap.trigger.ms}. Until then, a client tries silent brokers in turn. */
    private static final Duration REBOOTSTRAP_TRIGGER = Duration.ofMinutes(5);

    private static final CloseReason REPLACED =
            new CloseReason(CloseReason.Kind.BROKER_MOVED, "another cluster has replaced the broker's");

    private final AddressBook addresses;
    private final BiFunction<EventLoop, HostPort, CompletableFuture<Void>> probe;
    private final Collection<Session> sessions;
    private final EventLoop eventLoop;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile long admissionsWhenRequested;

    /**
     * @param probe see {@link dev.topoxy.core.broker.BrokerConnector#probe}
     * @param sessions a live view of the cluster's sessions
     */
    ClusterSearch(
            AddressBook addresses,
            BiFunction<EventLoop, HostPort, CompletableFuture<Void>> probe,
            Collection<Session> sessions,
            EventLoop eventLoop) {
        this.addresses = addresses;
        this.probe = probe;
        this.sessions = sessions;
        this.eventLoop = eventLoop;
    }

    /** Schedules a search, unless one is scheduled, runs, or has just found the cluster. Can be called from any thread. */
    void request() {
        admissionsWhenRequested = addresses.admissions();
        if (isBusy.compareAndSet(false, true)) {
            after(RETRY, () -> new Search().begin());
        }
    }

    private void after(Duration delay, Runnable action) {
        eventLoop.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private final class Search {
        private final long admissions = addresses.admissions();
        private final Map<HostPort, CompletableFuture<Void>> probes = new HashMap<>();
        private List<CompletableFuture<Void>> questions = List.of();

        void begin() {
            if (admissions != admissionsWhenRequested) {
                isBusy.set(false);
                return;
            }
            questions = sessions.stream().map(Session::askForCluster).toList();
            Stream.concat(addresses.brokers().stream(), addresses.bootstrapServers().stream())
                    .distinct()
                    .forEach(address -> probes.put(address, probe.apply(eventLoop, address)));
            CompletableFuture<Void> firstStep = CompletableFuture.allOf(
                    Stream.concat(questions.stream(), probes.values().stream()).toArray(CompletableFuture<?>[]::new));
            after(RETRY, () -> firstStep.complete(null));
            var unused = firstStep.whenCompleteAsync((all, failure) -> step(RETRY, List.of()), eventLoop);
        }

        /**
         * @param waited the sum of the steps. A clock would also count a pause of the proxy itself as silence.
         * @param pendingBefore the addresses whose probe was pending at the last step. If it has timed out since, the
         *     address is still silent.
         */
        private void step(Duration waited, List<HostPort> pendingBefore) {
            List<HostPort> brokers = addresses.remainingBrokers();
            List<HostPort> responding = probed(Search::hasSucceeded);
            List<HostPort> pending = probed(each -> !each.isDone());
            long silentBrokers = brokers.stream()
                    .filter(broker -> pending.contains(broker) || pendingBefore.contains(broker))
                    .count();
            boolean isAnySilent = silentBrokers > 0 || !questions.stream().allMatch(CompletableFuture::isDone);
            Duration timeout = silentBrokers > 1 ? REBOOTSTRAP_TRIGGER : isAnySilent ? REQUEST_TIMEOUT : Duration.ZERO;

            if (admissions != addresses.admissions()
                    || questions.stream().anyMatch(Search::hasSucceeded)
                    || !Collections.disjoint(brokers, responding)) {
                end(QUIET);
            } else if (waited.compareTo(timeout) >= 0 && addresses.forgetClusterIfGone(admissions, responding)) {
                sessions.forEach(session -> session.eventLoop().execute(() -> session.close(REPLACED)));
                end(Duration.ZERO);
            } else if ((isAnySilent || !pending.isEmpty()) && waited.compareTo(REBOOTSTRAP_TRIGGER) < 0) {
                probed(CompletableFuture::isCompletedExceptionally)
                        .forEach(address -> probes.put(address, probe.apply(eventLoop, address)));
                after(RETRY, () -> step(waited.plus(RETRY), pending));
            } else {
                end(Duration.ZERO);
            }
        }

        private List<HostPort> probed(Predicate<CompletableFuture<Void>> state) {
            return probes.keySet().stream()
                    .filter(address -> state.test(probes.get(address)))
                    .toList();
        }

        private static boolean hasSucceeded(CompletableFuture<Void> request) {
            return request.isDone() && !request.isCompletedExceptionally();
        }

        private void end(Duration pause) {
            probes.values().forEach(each -> each.cancel(false));
            after(pause, () -> isBusy.set(false));
        }
    }
}
