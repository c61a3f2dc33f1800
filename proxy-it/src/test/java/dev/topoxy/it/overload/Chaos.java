package dev.topoxy.it.overload;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Causes failures of brokers, proxies and links, which clients must tolerate. Counts the failures. */
final class Chaos {

    private static final Duration FAULT_DURATION = Duration.ofSeconds(2);

    /** Kinds of failures. */
    enum Fault {
        BROKER_KILLED,
        PROXY_DRAINED,
        PROXY_KILLED,
        LINK_RESET,
        LINK_LOST,
        LINK_CUT_IN_MIDDLE
    }

    private final KafkaCluster cluster;
    private final List<FaultyLink> links;
    private final List<CheckedProxy> proxies;
    private final Random random;
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private int round;

    /**
     * Creates the failures for a cluster.
     *
     * @param links links to the brokers of the cluster, in their order
     * @param proxies proxies of the clients; empty if clients connect directly
     */
    Chaos(KafkaCluster cluster, List<FaultyLink> links, List<CheckedProxy> proxies, Random random) {
        this.cluster = cluster;
        this.links = links;
        this.proxies = proxies;
        this.random = random;
    }

    /** Kills and restarts a broker. In the meantime, a proxy and the links of other brokers fail. */
    void round() {
        int victim = random.nextInt(links.size());
        KafkaBroker broker = cluster.brokers().get(victim);
        broker.kill9();
        count(Fault.BROKER_KILLED);
        links.get((victim + 1) % links.size()).reset();
        count(Fault.LINK_RESET);
        if (!proxies.isEmpty()) {
            breakProxy(proxies.get(round % proxies.size()), (round / proxies.size()) % 2 == 0);
        }
        cluster.restart(broker);
        breakLink(links.get((victim + 2) % links.size()));
        round++;
    }

    private void breakProxy(CheckedProxy proxy, boolean drained) {
        if (drained) {
            proxy.terminate();
            proxy.exitCode();
            count(Fault.PROXY_DRAINED);
        } else {
            proxy.kill9();
            count(Fault.PROXY_KILLED);
        }
        proxy.restart();
    }

    private void breakLink(FaultyLink link) {
        boolean lost = random.nextBoolean();
        link.set(lost ? new FaultyLink.Lost() : new FaultyLink.CutAfter(1 + random.nextInt(20_000)));
        LockSupport.parkNanos(FAULT_DURATION.toNanos());
        link.set(new FaultyLink.Clear());
        // Lost bytes are never sent again, so the connections are unusable.
        link.reset();
        count(lost ? Fault.LINK_LOST : Fault.LINK_CUT_IN_MIDDLE);
    }

    private void count(Fault fault) {
        injected.merge(fault, 1, Integer::sum);
    }

    Map<Fault, Integer> injected() {
        return injected;
    }
}
