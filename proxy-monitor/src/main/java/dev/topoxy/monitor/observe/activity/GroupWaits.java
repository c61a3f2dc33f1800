package dev.topoxy.monitor.observe.activity;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The latest measurement of one application: what each of its threads waits for, and the response times of its brokers.
 * Proxies exchange this record, so do not rename its components.
 */
public record GroupWaits(List<ThreadWaits> threads, List<BrokerTime> brokers) {

    /** Combines the measurements of several proxies. Their order does not matter. */
    public static GroupWaits merge(List<GroupWaits> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        return new GroupWaits(
                ThreadWaits.byThread(
                        parts.stream().flatMap(part -> part.threads.stream()).toList()),
                byBroker(parts.stream().flatMap(part -> part.brokers.stream()).toList()));
    }

    /** Combines the times of each broker, from several proxies or periods. Returns them sorted by node id. */
    static List<BrokerTime> byBroker(List<BrokerTime> times) {
        return times.stream()
                .collect(Collectors.groupingBy(BrokerTime::broker, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(GroupWaits::combine)
                .toList();
    }

    /**
     * Combines the times of one broker. The parts are not weighted by their number of responses, because a broker that
     * has become slow sends fewer responses than before.
     */
    private static BrokerTime combine(List<BrokerTime> parts) {
        List<Duration> usual = parts.stream()
                .filter(part -> part.responses() > 0)
                .map(BrokerTime::usual)
                .sorted()
                .toList();
        return new BrokerTime(
                parts.get(0).broker(),
                Collections.max(parts, Comparator.comparing(BrokerTime::address))
                        .address(),
                parts.stream().mapToLong(BrokerTime::responses).sum(),
                usual.isEmpty() ? Duration.ZERO : usual.get(usual.size() / 2),
                Collections.max(parts, Comparator.comparing(BrokerTime::oldestOpen))
                        .oldestOpen());
    }
}
