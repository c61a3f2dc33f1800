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
 * Keeps the proxy from connecting to itself for one cluster. In a loop, each connection opens the next one, until no
 * file descriptor is left. Thread-safe.
 *
 * <p>Its own sockets are known. A load balancer or port mapping in front of it is only a suspect: the address that
 * clients are given may lead the proxy to a real broker, if its DNS differs from theirs. So that address gets only a few
 * connections at a time, until one of them has got a response. A loop never responds.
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
