package dev.topoxy.core.address;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The states of {@link KnownCluster}. A state is immutable, and each step returns the next one.
 *
 * <pre>
 * Unknown --any id--&gt; Following --gone, and a bootstrap server leads elsewhere--&gt; Moving
 *                         ^                                                          |
 *                         +-------------------a bootstrap server's id----------------+
 * </pre>
 */
sealed interface ClusterState {

    /** Returns the state after a connection has reported its cluster. */
    ClusterState after(Sighting sighting);

    /**
     * The first cluster id that a connection has reported.
     *
     * @param server the address that was used to connect
     * @param ipAddress the IP address that the connection leads to
     * @param brokers the addresses of the brokers in the response
     * @param connectedNanos when the connection was opened
     * @param nanos when the response arrived
     */
    record Sighting(
            String clusterId,
            HostPort server,
            boolean isAtBootstrapServer,
            HostPort ipAddress,
            List<HostPort> brokers,
            long connectedNanos,
            long nanos) {}

    /** No broker has reported a cluster id yet. The first one decides. */
    record Unknown() implements ClusterState {

        @Override
        public ClusterState after(Sighting sighting) {
            return Following.first(sighting);
        }
    }

    /**
     * All clients use the cluster with this id, at whichever addresses it has.
     *
     * @param bootstrapServers those that have led to the cluster at any time
     * @param ipAddresses those at which the cluster has responded, oldest first
     * @param others the last sighting at each address that now leads to another cluster
     */
    record Following(
            String id, Set<HostPort> bootstrapServers, Set<HostPort> ipAddresses, Map<HostPort, Sighting> others)
            implements ClusterState {

        private static final int MAX_ADDRESSES = 4096;

        static Following first(Sighting sighting) {
            return new Following(sighting.clusterId, Set.of(), Set.of(), Map.of()).after(sighting);
        }

        @Override
        public Following after(Sighting sighting) {
            Map<HostPort, Sighting> next = new HashMap<>(others);
            if (!id.equals(sighting.clusterId)) {
                next.put(sighting.server, sighting);
                return new Following(id, bootstrapServers, ipAddresses, next);
            }
            // An older connection does not show where the address leads now.
            next.computeIfPresent(
                    sighting.server, (address, other) -> other.nanos - sighting.connectedNanos > 0 ? other : null);
            return new Following(
                    id,
                    sighting.isAtBootstrapServer ? with(bootstrapServers, sighting.server) : bootstrapServers,
                    with(ipAddresses, sighting.ipAddress),
                    next);
        }

        /** Returns the state without the sightings at addresses that are no longer in use. */
        Following retainingOthersAt(Collection<HostPort> inUse) {
            Map<HostPort, Sighting> next = new HashMap<>(others);
            next.keySet().retainAll(inUse);
            return new Following(id, bootstrapServers, ipAddresses, next);
        }

        private static Set<HostPort> with(Set<HostPort> addresses, HostPort added) {
            if (addresses.contains(added)) {
                return addresses;
            }
            Set<HostPort> next = new LinkedHashSet<>(addresses);
            next.add(added);
            if (next.size() > MAX_ADDRESSES) {
                next.remove(next.iterator().next());
            }
            return next;
        }
    }

    /**
     * The cluster is gone, and the next id from a bootstrap server decides. A connection to an old broker address may
     * still be open, and decides nothing.
     *
     * @param successor the bootstrap server that has led to another cluster, and is tried first
     */
    record Moving(HostPort successor) implements ClusterState {

        @Override
        public ClusterState after(Sighting sighting) {
            return sighting.isAtBootstrapServer ? Following.first(sighting) : this;
        }
    }
}
