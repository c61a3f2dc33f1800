package dev.topoxy.core.server;

import dev.topoxy.core.address.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData;

/** What a connection meets at each address, in a simulation whose time passes in whole seconds. */
final class SimulatedNetwork {

    sealed interface Host {}

    /** The ways in which an address fails. */
    enum Fault implements Host {
        REFUSES(0),
        DROPS_PACKETS(10),
        HANGS(30);

        /** How long a client waits for such an address, with the default timeouts. */
        final int seconds;

        Fault(int seconds) {
            this.seconds = seconds;
        }
    }

    /** A cluster, whose node ids are the positions in its list of brokers. */
    record Cluster(String id, List<HostPort> brokers) implements Host {

        MetadataResponseData metadata() {
            MetadataResponseData metadata = new MetadataResponseData().setClusterId(id);
            for (HostPort broker : brokers) {
                metadata.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setNodeId(metadata.brokers().size())
                                .setHost(broker.host())
                                .setPort(broker.port()));
            }
            return metadata;
        }
    }

    private final Map<HostPort, Host> hosts = new HashMap<>();
    private int addresses;
    private long second;

    long second() {
        return second;
    }

    void tick() {
        second++;
    }

    Host at(HostPort address) {
        return hosts.getOrDefault(address, Fault.REFUSES);
    }

    void put(HostPort address, Host host) {
        hosts.put(address, host);
    }

    /** Returns addresses that have never been used. */
    List<HostPort> newAddresses(int count) {
        List<HostPort> fresh = new ArrayList<>();
        while (fresh.size() < count) {
            fresh.add(new HostPort("host-" + ++addresses, 9092));
        }
        return fresh;
    }

    /** Lets a cluster respond at the addresses of its brokers. */
    Cluster start(Cluster cluster) {
        cluster.brokers.forEach(broker -> put(broker, cluster));
        return cluster;
    }
}
