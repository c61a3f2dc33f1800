package dev.topoxy.core.address;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all clients with one Kafka cluster, even if the bootstrap servers lead to several. The first cluster whose id a
 * broker reports is called the known cluster. The proxy's port for a node id can lead to only one broker. Without this
 * class, a new client that reached a different cluster would therefore redirect the running clients to that cluster.
 * Thread-safe.
 *
 * <p>A different cluster only takes over when the known cluster is gone. In the same situation, Kafka's Java client
 * starts again from its bootstrap servers (KIP-899). The known cluster is gone if both of these conditions hold:
 *
 * <ul>
 *   <li>All connections that have reported the id of the known cluster are closed.
 *   <li>Since the different cluster appeared, each broker of the known cluster has failed, or has reported a different
 *       cluster id.
 * </ul>
 *
 * <p>The proxy cannot probe the brokers itself, because it may have no login of its own. Instead, it directs the
 * retries of its clients to these brokers. This is called a search. For example, the name of the bootstrap server is
 * switched from cluster A to B:
 *
 * <ol>
 *   <li>A new client reaches B. Its connection is closed, and the search for A begins.
 *   <li>The client connects again, and {@link #order} leads it to a broker of A. If that broker responds, the search
 *       ends.
 *   <li>If all brokers of A fail, the client reaches B again, which now takes over.
 * </ol>
 */
final class KnownCluster {

    private static final Logger log = LoggerFactory.getLogger(AddressBook.class);

    /**
     * How long an address that has led to another cluster is avoided. After that, a client tries the address again,
     * which shows where the address leads.
     */
    private static final Duration AVOID = Duration.ofSeconds(10);

    /** How long such an address is reported. It may have been corrected since, which only a new client would show. */
    private static final Duration REPORT = Duration.ofMinutes(5);

    /** What happens to a connection that has reported a cluster id. */
    enum Decision {
        SAME_CLUSTER,
        TAKES_OVER,
        REJECTED
    }

    private record Sighting(String clusterId, long nanos) {}

    private final String name;
    private final ConnectFailures failures;
    private final LongSupplier nanoClock;

    /** The addresses whose broker last reported the id of a different cluster. Modified only with the lock held. */
    private final Map<HostPort, Sighting> others = new ConcurrentHashMap<>();

    private volatile @Nullable String id;

    /** The number of open connections that have reported {@link #id}. */
    private int connections;

    /**
     * The time at which a different cluster appeared, and the search for the known cluster began. Empty if there is no
     * search.
     */
    private OptionalLong searchingSince = OptionalLong.empty();

    /**
     * @param name the cluster's name in the configuration
     * @param nanoClock the clock of {@code failures}
     */
    KnownCluster(String name, ConnectFailures failures, LongSupplier nanoClock) {
        this.name = name;
        this.failures = failures;
        this.nanoClock = nanoClock;
    }

    Optional<String> id() {
        return Optional.ofNullable(id);
    }

    /** Copies the known cluster from the previous configuration of the proxy. */
    synchronized void inherit(KnownCluster earlier) {
        id = earlier.id;
        others.putAll(earlier.others);
    }

    /**
     * Decides whether a connection may be used, when it reports a cluster id for the first time. Unless the connection
     * is rejected, call {@link #connectionClosed} when it closes.
     *
     * @param brokers the addresses of the known cluster's brokers
     */
    synchronized Decision admit(String reported, HostPort server, List<HostPort> brokers) {
        if (id == null || id.equals(reported)) {
            others.remove(server);
            accept(reported);
            return Decision.SAME_CLUSTER;
        }
        long now = nanoClock.getAsLong();
        searchingSince = OptionalLong.of(searchingSince.orElse(now));
        Sighting before = others.put(server, new Sighting(reported, now));
        if (isGone(brokers)) {
            log.warn(
                    "Cluster {}: the cluster ID was {} and is now {}. No broker of the old cluster responds, so all"
                            + " clients move to the one at {}. If that is the wrong cluster, correct bootstrap.servers.",
                    name,
                    id,
                    reported,
                    server);
            others.clear();
            accept(reported);
            return Decision.TAKES_OVER;
        }
        if (before == null || !before.clusterId.equals(reported)) {
            log.warn("Cluster {}: {}", name, describe(server, reported));
        }
        return Decision.REJECTED;
    }

    private void accept(String reported) {
        id = reported;
        connections++;
        searchingSince = OptionalLong.empty();
    }

    /**
     * Records that an admitted connection has closed. This also ends a search, because the known cluster may have
     * responded on that connection until now.
     */
    synchronized void connectionClosed() {
        connections--;
        searchingSince = OptionalLong.empty();
    }

    private boolean isGone(List<HostPort> brokers) {
        return connections == 0
                && searchingSince.isPresent()
                && unsearched(brokers).isEmpty();
    }

    /** Returns the brokers that the running search has yet to try. */
    private List<HostPort> unsearched(List<HostPort> brokers) {
        if (searchingSince.isEmpty()) {
            return List.of();
        }
        long since = searchingSince.getAsLong();
        return brokers.stream()
                .filter(broker -> !failures.hasFailedSince(broker, since) && !isSightedSince(broker, since))
                .toList();
    }

    private boolean isSightedSince(HostPort address, long nanos) {
        Sighting last = others.get(address);
        return last != null && last.nanos - nanos >= 0;
    }

    /**
     * Returns the addresses to try for a connection that any broker may serve. The brokers that a search has yet to try
     * come first. Addresses that have recently led to a different cluster come last, unless the known cluster is gone.
     */
    synchronized List<HostPort> order(List<HostPort> servers, List<HostPort> brokers) {
        Set<HostPort> all = new LinkedHashSet<>(unsearched(brokers));
        all.addAll(servers);
        all.addAll(brokers);
        if (isGone(brokers)) {
            return List.copyOf(all);
        }
        long recently = nanoClock.getAsLong() - AVOID.toNanos();
        List<HostPort> avoided =
                all.stream().filter(each -> isSightedSince(each, recently)).toList();
        avoided.forEach(all::remove);
        List<HostPort> ordered = new ArrayList<>(all);
        ordered.addAll(failures.failedLast(avoided, each -> each));
        return ordered;
    }

    /** Returns whether the last cluster id from this address was that of another cluster. Takes no lock. */
    boolean leadsElsewhere(HostPort address) {
        return others.containsKey(address);
    }

    /** Forgets which addresses have led to a different cluster, except for the given addresses. */
    synchronized void retainOthersAt(Collection<HostPort> addresses) {
        others.keySet().retainAll(addresses);
    }

    /** Returns a problem for each of these addresses that leads to another cluster. */
    synchronized List<BrokerProblem> problemsAt(Collection<HostPort> addresses) {
        long recently = nanoClock.getAsLong() - REPORT.toNanos();
        return others.entrySet().stream()
                .filter(other -> addresses.contains(other.getKey()) && isSightedSince(other.getKey(), recently))
                .map(other -> new BrokerProblem(
                        BrokerProblem.Kind.OTHER_CLUSTER, describe(other.getKey(), other.getValue().clusterId)))
                .toList();
    }

    private String describe(HostPort server, String otherId) {
        return server + " leads to another cluster, with ID " + otherId + ". Clients stay with cluster ID " + id
                + " while any of its brokers responds. Correct bootstrap.servers or its DNS names, or restart Topoxy to"
                + " move all clients.";
    }
}
