package dev.topoxy.core.broker;

import dev.topoxy.core.address.HostPort;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the proxy from connecting to itself when a broker's address leads back to the proxy. In such a loop, each
 * connection opens the next one, until no file descriptor is left. There is one guard for each cluster. Thread-safe.
 *
 * <p>An address on which the proxy itself listens is always rejected. An address that the proxy advertises to clients,
 * such as that of a load balancer, is only suspect. It may still lead to a real broker, because the proxy and its
 * clients may use different DNS servers.
 *
 * <p>The proxy therefore opens at most 32 connections at a time to a suspect address. The limit is lifted when one of
 * these connections gets a response, which never happens in a loop.
 */
public final class LoopGuard {

    private static final int MAX_WITHOUT_RESPONSE = 32;

    private final OwnListeners listeners;
    private final Predicate<HostPort> advertised;

    /** The number of open connections to each suspect address. */
    private final Map<HostPort, Integer> open = new HashMap<>();

    /** The suspect addresses that have responded, and therefore lead to real brokers. */
    private final Set<HostPort> cleared = new HashSet<>();

    /**
     * @param advertised tests whether an address is one that the proxy advertises to clients
     */
    public LoopGuard(OwnListeners listeners, Predicate<HostPort> advertised) {
        this.listeners = listeners;
        this.advertised = advertised;
    }

    /** Returns whether a connection to this address of a broker would lead back to the proxy. */
    boolean leadsBack(HostPort broker, InetSocketAddress address) {
        return listeners.accept(address) || isFull(broker);
    }

    private synchronized boolean isFull(HostPort broker) {
        return !cleared.contains(broker) && open.getOrDefault(broker, 0) >= MAX_WITHOUT_RESPONSE;
    }

    /** Counts a newly opened connection until it is closed, if its address is suspect. */
    void connected(HostPort broker, Channel channel) {
        if (advertised.test(broker)) {
            count(broker, 1);
            channel.closeFuture().addListener(closed -> count(broker, -1));
        }
    }

    private synchronized void count(HostPort broker, int change) {
        open.merge(broker, change, (before, added) -> before + added == 0 ? null : before + added);
    }

    synchronized void responded(HostPort broker) {
        if (open.containsKey(broker)) {
            cleared.add(broker);
        }
    }
}
