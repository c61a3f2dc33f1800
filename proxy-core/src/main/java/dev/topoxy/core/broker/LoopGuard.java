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
 * Keeps the proxy from connecting to itself when a broker's address leads back to it. In such a loop, each connection
 * opens the next one, until no file descriptor is left. There is one guard for each cluster. Thread-safe.
 *
 * <p>An address of the proxy's own sockets is always rejected. An address that the proxy advertises to clients, such as
 * that of a load balancer in front of it, is only a suspect: if the proxy's DNS differs from that of the clients, it
 * may lead to a real broker. So a suspect gets at most 32 connections at a time, until one of them has got a response.
 * A loop never responds.
 */
public final class LoopGuard {

    private static final int MAX_WITHOUT_RESPONSE = 32;

    private final OwnListeners listeners;
    private final Predicate<HostPort> advertised;

    /** The number of open connections to each suspect. */
    private final Map<HostPort, Integer> open = new HashMap<>();

    /** The suspects that have responded. */
    private final Set<HostPort> cleared = new HashSet<>();

    /**
     * @param advertised tells whether clients are given an address to reach the proxy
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

    /** Counts a connection that was accepted, until it is closed. */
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
