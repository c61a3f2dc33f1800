package dev.topoxy.filters.support;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * Leads Topoxy's own Kafka clients to the cluster that its applications use. A Kafka client picks a bootstrap server at
 * random, so it could otherwise end up in a standby cluster. Thread-safe.
 *
 * <p>Once the relay knows the cluster, clients only get the addresses of its brokers. Until the first application has
 * connected, they choose as the relay will: the cluster of the first bootstrap server that responds.
 */
public final class ClusterInUse {

    private static final int ASK_TIMEOUT_MS = 15_000;

    private final List<HostPort> servers;
    private final Supplier<Optional<AddressBook>> relay;
    private final AtomicInteger replacements = new AtomicInteger();

    /** The bootstrap servers to use until the relay knows the cluster. Null until they have been chosen. */
    private @Nullable List<HostPort> chosen;

    /** What a bootstrap server says about its cluster. */
    private record Answer(String clusterId, List<HostPort> brokers) {

        boolean agreesWith(Answer other) {
            return clusterId.equals(other.clusterId) && !Collections.disjoint(brokers, other.brokers);
        }
    }

    /**
     * @param servers the configured bootstrap servers
     * @param relay returns what the relay knows about the cluster; empty while no relay runs
     */
    public ClusterInUse(List<HostPort> servers, Supplier<Optional<AddressBook>> relay) {
        this.servers = List.copyOf(servers);
        this.relay = relay;
        chosen = servers.size() == 1 ? this.servers : null;
    }

    /** During a reload, the relay may still serve other bootstrap servers under the same name. */
    private Optional<AddressBook> addresses() {
        return relay.get().filter(book -> book.bootstrapServers().equals(servers));
    }

    /** See {@link KafkaAccess#generation}. */
    int generation() {
        return replacements.get() + addresses().map(AddressBook::generation).orElse(0);
    }

    void replaced() {
        replacements.incrementAndGet();
    }

    /**
     * Changes the settings of a new client, so that it connects to the cluster in use. May block to ask the servers.
     *
     * @throws KafkaException if no address is known to lead to that cluster
     */
    void direct(Map<String, Object> settings) {
        Optional<AddressBook> known =
                addresses().filter(book -> book.knownClusterId().isPresent());
        List<HostPort> brokers = known.map(AddressBook::brokers).orElse(List.of());
        if (brokers.isEmpty()) {
            settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, join(serversOfFirstCluster(settings)));
            return;
        }
        List<HostPort> usable = brokers.stream()
                .filter(broker -> !known.orElseThrow().leadsToOtherCluster(broker))
                .toList();
        if (usable.isEmpty()) {
            throw new KafkaException("the brokers' addresses " + join(brokers)
                    + " now lead to another cluster than the one that the applications use");
        }
        settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, join(usable));
        // The client keeps its list of brokers up to date. Going back to these addresses could only make it older.
        settings.putIfAbsent(CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG, "none");
    }

    /** Returns the first bootstrap server that responds, and the other servers of its cluster. */
    private synchronized List<HostPort> serversOfFirstCluster(Map<String, Object> settings) {
        if (chosen != null) {
            return chosen;
        }
        // An admin client would keep trying a closed port until its timeout.
        List<HostPort> reachable =
                servers.stream().filter(PortCheck::isReachable).toList();
        if (reachable.isEmpty()) {
            throw new KafkaException("no broker accepts connections at " + join(servers));
        }
        for (HostPort server : reachable) {
            Optional<Answer> answer = ask(server, settings);
            if (answer.isPresent()) {
                Answer first = answer.get();
                chosen = servers.stream()
                        .filter(other -> other.equals(server)
                                || first.brokers.contains(other)
                                || (reachable.indexOf(other) > reachable.indexOf(server)
                                        && ask(other, settings)
                                                .filter(first::agreesWith)
                                                .isPresent()))
                        .toList();
                return chosen;
            }
        }
        // The new client will report why the server does not answer, such as a rejected login.
        return reachable.subList(0, 1);
    }

    private static Optional<Answer> ask(HostPort server, Map<String, Object> security) {
        Map<String, Object> settings = new HashMap<>(security);
        settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, server.toString());
        settings.compute(CommonClientConfigs.CLIENT_ID_CONFIG, (key, id) -> (id == null ? "topoxy" : id) + "-choice");
        settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, ASK_TIMEOUT_MS);
        settings.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, ASK_TIMEOUT_MS);
        Admin admin = Admin.create(settings);
        try {
            DescribeClusterResult cluster = admin.describeCluster();
            return Optional.of(new Answer(
                    String.valueOf(cluster.clusterId().get()),
                    cluster.nodes().get().stream()
                            .map(node -> new HostPort(node.host(), node.port()))
                            .toList()));
        } catch (ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static String join(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }
}
