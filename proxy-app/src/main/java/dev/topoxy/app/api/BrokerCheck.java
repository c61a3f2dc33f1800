package dev.topoxy.app.api;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.filters.support.PortCheck;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A periodic readiness check that passes if at least one bootstrap server or known broker of a cluster accepts TCP
 * connections. Known brokers count because running clients need no bootstrap server. The proxy must stay ready for
 * these clients when only the bootstrap servers are down.
 */
final class BrokerCheck implements Runnable {

    private final String cluster;
    private final List<HostPort> servers;
    private final Supplier<List<HostPort>> knownBrokers;
    private volatile Optional<String> failure;

    BrokerCheck(String cluster, List<HostPort> servers, Supplier<List<HostPort>> knownBrokers) {
        this.cluster = cluster;
        this.servers = servers;
        this.knownBrokers = knownBrokers;
        this.failure = Optional.of("The brokers of cluster " + cluster + " have not been checked yet.");
    }

    /** Returns whether this object checks the current bootstrap servers of the cluster. */
    boolean isFor(ClusterConfig config) {
        return cluster.equals(config.name()) && servers.equals(config.upstream().bootstrapServers());
    }

    /** Returns the name under which {@code /readyz} lists this check. */
    String condition() {
        return "brokers of " + cluster;
    }

    @Override
    public void run() {
        failure = servers.stream().anyMatch(PortCheck::isReachable)
                        || knownBrokers.get().stream().anyMatch(PortCheck::isReachable)
                ? Optional.empty()
                : Optional.of("No broker of cluster " + cluster + " accepts connections at "
                        + servers.stream().map(HostPort::toString).collect(Collectors.joining(",")) + ".");
    }

    /** Returns the failure that the last check found, or empty if it succeeded. */
    Optional<String> failure() {
        return failure;
    }
}
