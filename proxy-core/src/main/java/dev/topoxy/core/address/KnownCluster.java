package dev.topoxy.core.address;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all clients with one Kafka cluster, even if the bootstrap servers lead to several. The first cluster whose id a
 * broker reports is called the known cluster. The proxy's port for a node id can lead to only one broker. Without this
 * class, a new client that reached a different cluster would therefore redirect the running clients to that cluster.
 * Thread-safe.
 *
 * <p>A new client must not use a cluster that the bootstrap servers have left either, because it would not find that
 * cluster without the proxy. For example, the name of the bootstrap server is switched from cluster A to B:
 *
 * <ol>
 *   <li>A new client reaches B. Its connection is closed, and so are those of its retries.
 *   <li>{@code ClusterSearch} asks all connections, brokers and bootstrap servers.
 *   <li>Once nothing of A responds, the proxy {@linkplain #forgetIfGone forgets} A, and the client's next retry makes B
 *       the known cluster. That A has no client here is not enough, because it may have some at another gateway.
 * </ol>
 */
final class KnownCluster {

    private static final Logger log = LoggerFactory.getLogger(AddressBook.class);

    /**
     * How long an address that has led to another cluster is avoided. After that, a client tries the address again,
     * which shows where the address leads.
     */
    private static final Duration AVOID = Duration.ofSeconds(10);

    /**
     * How long such an address is believed to lead there. It may have been corrected since, which only a new client
     * would show.
     */
    private static final Duration BELIEVE = Duration.ofMinutes(5);

    private static final int MAX_IP_ADDRESSES = 4096;

    private record Sighting(String clusterId, List<HostPort> brokers, long nanos) {}

    private final String name;
    private final List<HostPort> bootstrapServers;
    private final ConnectFailures failures;
    private final LongSupplier nanoClock;
    private final Runnable search;

    /** The addresses whose broker last belonged to a different cluster. Modified only with the lock held. */
    private final Map<HostPort, Sighting> others = new ConcurrentHashMap<>();

    /** The bootstrap servers that have led to the known cluster at any time. */
    private final Set<HostPort> serversSeenHere = new HashSet<>();

    /** The IP addresses at which the known cluster has responded, with the most recent one last. */
    private final Set<HostPort> ipAddressesSeenHere = new LinkedHashSet<>();

    private volatile @Nullable String id;

    /** The address of the cluster that is about to replace a forgotten one. Null while a cluster is known. */
    private @Nullable HostPort successor;

    private boolean hasSeenOther;
    private long admissions;
    private int generation;

    /**
     * @param name the cluster's name in the configuration
     * @param search starts a search for the known cluster; called whenever a client is kept from another cluster
     */
    KnownCluster(
            String name,
            List<HostPort> bootstrapServers,
            ConnectFailures failures,
            LongSupplier nanoClock,
            Runnable search) {
        this.name = name;
        this.bootstrapServers = bootstrapServers;
        this.failures = failures;
        this.nanoClock = nanoClock;
        this.search = search;
    }

    Optional<String> id() {
        return Optional.ofNullable(id);
    }

    synchronized long admissions() {
        return admissions;
    }

    synchronized int generation() {
        return generation;
    }

    /** Copies the known cluster from the previous configuration of the proxy. */
    synchronized void inherit(KnownCluster earlier) {
        id = earlier.id;
        others.putAll(earlier.others);
        serversSeenHere.addAll(earlier.serversSeenHere);
        ipAddressesSeenHere.addAll(earlier.ipAddressesSeenHere);
        hasSeenOther = earlier.hasSeenOther;
        generation = earlier.generation;
    }

    /**
     * Returns whether a connection may be used, when it reports a cluster id for the first time.
     *
     * @param connectedNanos when the connection was opened
     * @param listed the addresses of the brokers in the response
     * @param hasKnownBrokers whether the connection's brokers can be those of the known cluster. The id alone does not
     *     show that, because ids are copied along with configuration files.
     */
    synchronized boolean admit(
            String reported,
            HostPort server,
            HostPort ipAddress,
            long connectedNanos,
            List<HostPort> listed,
            boolean hasKnownBrokers) {
        if (id == null || (id.equals(reported) && hasKnownBrokers)) {
            if (successor != null) {
                successor = null;
                generation++;
            }
            id = reported;
            if (bootstrapServers.contains(server)) {
                serversSeenHere.add(server);
            }
            remember(ipAddress);
            // An older connection does not show where the address leads now.
            others.computeIfPresent(server, (address, other) -> other.nanos - connectedNanos > 0 ? other : null);
            admissions++;
            return true;
        }
        Sighting before = others.put(server, new Sighting(reported, listed, nanoClock.getAsLong()));
        if (before == null || !before.clusterId.equals(reported)) {
            log.warn("Cluster {}: {}", name, describe(server, reported));
        }
        if (!hasSeenOther) {
            hasSeenOther = true;
            generation++;
        }
        search.run();
        return false;
    }

    private void remember(HostPort ipAddress) {
        ipAddressesSeenHere.remove(ipAddress);
        ipAddressesSeenHere.add(ipAddress);
        if (ipAddressesSeenHere.size() > MAX_IP_ADDRESSES) {
            ipAddressesSeenHere.remove(ipAddressesSeenHere.iterator().next());
        }
    }

    /** See {@link AddressBook#isRepointed}. */
    synchronized boolean isRepointed(HostPort server, List<HostPort> ipAddresses) {
        return serversSeenHere.contains(server) && Collections.disjoint(ipAddressesSeenHere, ipAddresses);
    }

    /**
     * Returns whether another cluster has responded at an address, or has listed it as one of its brokers. The proxy cannot
     * ask the broker there, because it may have no credentials.
     */
    boolean isTakenOver(HostPort address) {
        return others.entrySet().stream()
                .filter(other -> isSightedWithin(other.getKey(), BELIEVE))
                .anyMatch(other -> other.getKey().equals(address)
                        || other.getValue().brokers.contains(address));
    }

    /**
     * Forgets the known cluster if none of its brokers responds, but another cluster does. Returns whether it has.
     *
     * @param brokers the addresses that still belong to the known cluster's brokers
     * @param responding the addresses at which a broker of any cluster has responded
     */
    synchronized boolean forgetIfGone(Collection<HostPort> brokers, Collection<HostPort> responding) {
        Optional<HostPort> next = responding.stream()
                .filter(address -> isSightedWithin(address, BELIEVE))
                .min(Comparator.comparingLong(this::nanosSinceSighting));
        if (next.isEmpty() || !Collections.disjoint(brokers, responding)) {
            return false;
        }
        log.warn(
                "Cluster {}: no broker of cluster ID {} responds, so all clients move to the cluster at {}. If that is"
                        + " the wrong cluster, correct bootstrap.servers.",
                name,
                id,
                next.get());
        id = null;
        successor = next.get();
        failures.responded(next.get());
        others.clear();
        serversSeenHere.clear();
        ipAddressesSeenHere.clear();
        return true;
    }

    /**
     * Returns the addresses to try for a connection that any broker may serve. Addresses that have recently led to a
     * different cluster come last.
     */
    synchronized List<HostPort> order(List<HostPort> servers, List<HostPort> brokers) {
        if (successor != null) {
            return failures.failedLast(
                    Stream.concat(Stream.of(successor), servers.stream())
                            .distinct()
                            .toList(),
                    each -> each);
        }
        Set<HostPort> all = new LinkedHashSet<>(servers);
        all.addAll(brokers);
        List<HostPort> avoided =
                all.stream().filter(each -> isSightedWithin(each, AVOID)).toList();
        if (!avoided.isEmpty()) {
            search.run();
        }
        avoided.forEach(all::remove);
        List<HostPort> ordered = new ArrayList<>(all);
        ordered.addAll(failures.failedLast(avoided, each -> each));
        return ordered;
    }

    /**
     * Returns whether a bootstrap server of the known cluster leads to another cluster by now. A standby that has always
     * been among the bootstrap servers does not count, or else the restart of one broker would cause a failover.
     */
    synchronized boolean hasBeenLeft() {
        return serversSeenHere.stream().anyMatch(this::leadsElsewhere)
                || bootstrapServers.stream().allMatch(this::leadsElsewhere);
    }

    private boolean isSightedWithin(HostPort address, Duration time) {
        return nanosSinceSighting(address) <= time.toNanos();
    }

    private long nanosSinceSighting(HostPort address) {
        Sighting last = others.get(address);
        return last == null ? Long.MAX_VALUE : nanoClock.getAsLong() - last.nanos;
    }

    /** Returns whether the last cluster id from this address was that of another cluster. Takes no lock. */
    boolean leadsElsewhere(HostPort address) {
        return others.containsKey(address);
    }

    /** Forgets which addresses have led to a different cluster, except for the given addresses. */
    synchronized void retainOthersAt(Collection<HostPort> addresses) {
        others.keySet().retainAll(addresses);
    }

    /** Returns a problem for each of these addresses that leads to another cluster, and one more if new clients wait. */
    synchronized List<BrokerProblem> problemsAt(Collection<HostPort> addresses) {
        List<BrokerProblem> problems = others.entrySet().stream()
                .filter(other -> addresses.contains(other.getKey()) && isSightedWithin(other.getKey(), BELIEVE))
                .map(other -> new BrokerProblem(
                        BrokerProblem.Kind.OTHER_CLUSTER, describe(other.getKey(), other.getValue().clusterId)))
                .collect(Collectors.toCollection(ArrayList::new));
        if (!problems.isEmpty()
                && hasBeenLeft()
                && bootstrapServers.stream().allMatch(server -> leadsElsewhere(server) || failures.hasFailed(server))) {
            problems.add(new BrokerProblem(BrokerProblem.Kind.BOOTSTRAP_MOVED, "New clients are waiting now."));
        }
        return problems;
    }

    private String describe(HostPort server, String otherId) {
        String target = otherId.equals(id) ? "other brokers with the same cluster ID " : "another cluster, with ID ";
        return server + " leads to " + target + otherId + ". Topoxy stays with the brokers of cluster ID " + id
                + " until they are gone, and new clients wait unless a bootstrap server still leads there."
                + " Correct bootstrap.servers or its DNS names. To move all clients instead, restart Topoxy,"
                + " but stop all gateways that share an address before you start one.";
    }
}
