package dev.topoxy.core.address;

import dev.topoxy.core.address.ClusterState.Following;
import dev.topoxy.core.address.ClusterState.Moving;
import dev.topoxy.core.address.ClusterState.Sighting;
import dev.topoxy.core.address.ClusterState.Unknown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all clients with one Kafka cluster, which is called the known cluster. The proxy's port for a node id can lead to
 * only one broker, so a new client that reached another cluster would redirect the running clients there. Thread-safe.
 *
 * <p><b>A cluster is what its id says, and only a bootstrap server can lead to another one.</b> The known id is accepted
 * at any address. A broker's address that leads to another cluster is avoided, and has no other effect.
 *
 * <p>A new client must not use a cluster that the bootstrap servers have left, because it would not find that cluster
 * without the proxy. For example, the name of the bootstrap server is switched from cluster A to B:
 *
 * <ol>
 *   <li>A new client reaches B. Its connection is closed, and so are those of its retries.
 *   <li>{@code ClusterSearch} asks all connections, brokers and bootstrap servers.
 *   <li>Once nothing of A responds, the proxy {@linkplain #forgetIfGone forgets} A, and the client's next retry makes B
 *       the known cluster. That A has no client here is not enough, because it may have some at another gateway.
 * </ol>
 *
 * @see ClusterState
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

    private final String name;
    private final List<HostPort> bootstrapServers;
    private final ConnectFailures failures;
    private final LongSupplier nanoClock;
    private final Runnable search;

    /** Replaced only with the lock held. */
    private volatile ClusterState state = new Unknown();

    private long admissions;
    private int generation;

    /**
     * @param name the cluster's name in the configuration
     * @param search starts a search for the known cluster; called whenever a client is kept from the cluster that a
     *     bootstrap server leads to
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
        return state instanceof Following following ? Optional.of(following.id()) : Optional.empty();
    }

    synchronized long admissions() {
        return admissions;
    }

    synchronized int generation() {
        return generation;
    }

    /** Copies the known cluster from the previous configuration of the proxy. */
    synchronized void inherit(KnownCluster earlier) {
        state = earlier.state;
        generation = earlier.generation();
    }

    /** Returns whether a connection may be used, when it reports a cluster id for the first time. */
    synchronized boolean admit(Sighting sighting) {
        ClusterState before = state;
        Sighting last = others().get(sighting.server());
        state = before.after(sighting);
        if (!(state instanceof Following following)) {
            return false;
        }
        if (following.id().equals(sighting.clusterId())) {
            admissions++;
            if (before instanceof Moving) {
                generation++;
            }
            return true;
        }
        if (last == null || !last.clusterId().equals(sighting.clusterId())) {
            log.warn("Cluster {}: {}", name, describe(sighting, following));
        }
        generation = Math.max(generation, 1);
        if (sighting.isAtBootstrapServer()) {
            search.run();
        }
        return false;
    }

    /** See {@link AddressBook#isRepointed}. */
    boolean isRepointed(HostPort server, List<HostPort> ipAddresses) {
        return state instanceof Following following
                && following.bootstrapServers().contains(server)
                && Collections.disjoint(following.ipAddresses(), ipAddresses);
    }

    /**
     * Returns whether another cluster has responded at an address, or a bootstrap server has listed it as a broker of
     * another cluster. The proxy cannot ask the broker there, because it may have no credentials.
     */
    boolean isTakenOver(HostPort address) {
        return othersWithin(BELIEVE)
                .anyMatch(other -> other.server().equals(address)
                        || (other.isAtBootstrapServer() && other.brokers().contains(address)));
    }

    /**
     * Forgets the known cluster if none of its brokers responds, but a bootstrap server of another cluster does. Returns
     * whether it has.
     *
     * @param brokers the addresses that still belong to the known cluster's brokers
     * @param responding the addresses at which a broker of any cluster has responded
     */
    synchronized boolean forgetIfGone(Collection<HostPort> brokers, Collection<HostPort> responding) {
        Optional<HostPort> successor = othersWithin(BELIEVE)
                .filter(other -> other.isAtBootstrapServer() && responding.contains(other.server()))
                .max(Comparator.comparingLong(Sighting::nanos))
                .map(Sighting::server);
        if (successor.isEmpty() || !Collections.disjoint(brokers, responding)) {
            return false;
        }
        log.warn(
                "Cluster {}: no broker of cluster ID {} responds, so all clients move to the cluster at {}. If that is"
                        + " the wrong cluster, correct bootstrap.servers.",
                name,
                id().orElseThrow(),
                successor.get());
        failures.responded(successor.get());
        state = new Moving(successor.get());
        return true;
    }

    /**
     * Returns the addresses to try for a connection that any broker may serve. Addresses that have recently led to a
     * different cluster come last.
     */
    synchronized List<HostPort> order(List<HostPort> servers, List<HostPort> brokers) {
        if (state instanceof Moving moving) {
            return failures.failedLast(
                    Stream.concat(Stream.of(moving.successor()), bootstrapServers.stream())
                            .distinct()
                            .toList(),
                    each -> each);
        }
        Set<HostPort> all = new LinkedHashSet<>(servers);
        all.addAll(brokers);
        Set<HostPort> recent = othersWithin(AVOID).map(Sighting::server).collect(Collectors.toSet());
        List<HostPort> avoided = all.stream().filter(recent::contains).toList();
        if (!Collections.disjoint(avoided, bootstrapServers)) {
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
    boolean hasBeenLeft() {
        return state instanceof Following following
                && (following.bootstrapServers().stream().anyMatch(following.others()::containsKey)
                        || following.others().keySet().containsAll(bootstrapServers));
    }

    /** Returns whether the last cluster id from this address was that of another cluster. Takes no lock. */
    boolean leadsElsewhere(HostPort address) {
        return others().containsKey(address);
    }

    private Map<HostPort, Sighting> others() {
        return state instanceof Following following ? following.others() : Map.of();
    }

    private Stream<Sighting> othersWithin(Duration time) {
        long now = nanoClock.getAsLong();
        return others().values().stream().filter(other -> now - other.nanos() <= time.toNanos());
    }

    /** Forgets which addresses have led to a different cluster, except for the given addresses. */
    synchronized void retainOthersAt(Collection<HostPort> addresses) {
        if (state instanceof Following following) {
            state = following.retainingOthersAt(addresses);
        }
    }

    /** Returns a problem for each of these addresses that leads to another cluster, and one more if new clients wait. */
    synchronized List<BrokerProblem> problemsAt(Collection<HostPort> addresses) {
        if (!(state instanceof Following following)) {
            return List.of();
        }
        List<BrokerProblem> problems = othersWithin(BELIEVE)
                .filter(other -> addresses.contains(other.server()))
                .map(other -> new BrokerProblem(BrokerProblem.Kind.OTHER_CLUSTER, describe(other, following)))
                .collect(Collectors.toCollection(ArrayList::new));
        if (!problems.isEmpty()
                && hasBeenLeft()
                && bootstrapServers.stream().allMatch(server -> leadsElsewhere(server) || failures.hasFailed(server))) {
            problems.add(new BrokerProblem(BrokerProblem.Kind.BOOTSTRAP_MOVED, "New clients are waiting now."));
        }
        return problems;
    }

    private static String describe(Sighting other, Following known) {
        String fact = other.server() + " leads to another cluster, with ID " + other.clusterId() + ". ";
        if (!other.isAtBootstrapServer()) {
            return fact + "Topoxy avoids this address, which a broker of cluster ID " + known.id()
                    + " has advertised. Unless that broker has moved, correct its advertised.listeners.";
        }
        return fact + "Topoxy stays with the brokers of cluster ID " + known.id()
                + " until they are gone, and new clients wait unless a bootstrap server still leads there."
                + " Correct bootstrap.servers or its DNS names. To move all clients instead, restart Topoxy,"
                + " but stop all gateways that share an address before you start one.";
    }
}
