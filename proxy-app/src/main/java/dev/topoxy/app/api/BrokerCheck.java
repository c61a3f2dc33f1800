package dev.topoxy.app.api;

import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.core.address.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;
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

    private static final int TIMEOUT_MS = 3_000;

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
        failure = servers.stream().anyMatch(BrokerCheck::isReachable)
                        || knownBrokers.get().stream().anyMatch(BrokerCheck::isReachable)
                ? Optional.empty()
                : Optional.of("No broker of cluster " + cluster + " accepts connections at "
                        + servers.stream().map(HostPort::toString).collect(Collectors.joining(",")) + ".");
    }

    /** Returns whether any address of a server accepts connections, because the relay tries all of them. */
    private static boolean isReachable(HostPort server) {
        try {
            return Arrays.stream(InetAddress.getAllByName(server.host()))
                    .anyMatch(address -> accepts(new InetSocketAddress(address, server.port())));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean accepts(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, TIMEOUT_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the failure that the last check found, or empty if it succeeded. */
    Optional<String> failure() {
        return failure;
    }
}
