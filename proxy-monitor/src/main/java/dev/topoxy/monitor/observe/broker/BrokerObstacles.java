package dev.topoxy.monitor.observe.broker;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The broker outages and proxy stalls that keep one application from reaching its brokers. A stall is a period in which
 * a proxy relayed nothing, for example for lack of CPU time. Proxies exchange this record, so do not rename its
 * components.
 *
 * @param outages the brokers that are down, and the unreachable ones that the application needs, sorted by node id
 * @param lastReturn when an outage of any broker last ended
 * @param stalls the stalls of one of the application's proxies: the proxy that has stalled most
 */
public record BrokerObstacles(List<Outage> outages, Optional<Instant> lastReturn, ProxyStalls stalls) {

    public static final BrokerObstacles NONE = new BrokerObstacles(List.of(), Optional.empty(), ProxyStalls.NONE);

    /** Returns whether all brokers are back, and the last outage has ended after the given time. */
    public boolean haveEndedSince(Instant time) {
        return outages.isEmpty() && lastReturn.filter(time::isBefore).isPresent();
    }

    /** Merges what several proxies have seen. The result depends neither on their order nor on repeats. */
    public static BrokerObstacles of(List<BrokerObstacles> parts) {
        return new BrokerObstacles(
                List.copyOf(parts.stream()
                        .flatMap(part -> part.outages.stream())
                        .collect(Collectors.toMap(Outage::broker, outage -> outage, Outage::merge, TreeMap::new))
                        .values()),
                parts.stream().flatMap(part -> part.lastReturn.stream()).max(Comparator.naturalOrder()),
                parts.stream()
                        .map(BrokerObstacles::stalls)
                        .max(Comparator.comparing(ProxyStalls::repeated).thenComparing(ProxyStalls::toString))
                        .orElse(ProxyStalls.NONE));
    }
}
