package dev.topoxy.filters.client;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.TlsFileException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads Topoxy's own Kafka clients to the cluster that its applications use. A Kafka client picks a bootstrap server at
 * random, so it could otherwise end up in a standby cluster. Thread-safe.
 *
 * <p>Once the relay knows the cluster, clients only get the addresses of its brokers. Until the first application has
 * connected, they choose as the relay will: the cluster of the first bootstrap server that responds.
 *
 * <p>A client with the brokers' addresses never returns to the bootstrap servers, because they may lead to another cluster
 * by then. If the brokers move, the client is replaced instead, as {@link BrokerAddresses} decides. The new addresses come
 * from the relay, or from a {@linkplain #search search} that compares the cluster id.
 */
public final class ClusterInUse {

    static final int ASK_TIMEOUT_MS = 15_000;

    private static final int SEARCH_RECONNECT_MS = 5_000;
    private static final Duration SEARCH_PAUSE = Duration.ofSeconds(20);

    private static final Logger log = LoggerFactory.getLogger(ClusterInUse.class);

    /** Keeps a search from adding much to the connection attempts of an outage. */
    static final Map<String, Object> SEARCH_SETTINGS = Map.of(
            CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG, SEARCH_RECONNECT_MS,
            CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, SEARCH_RECONNECT_MS,
            CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG, "none");

    private final List<HostPort> servers;
    private final Supplier<Optional<AddressBook>> relay;
    private final Optional<BrokerTlsOwners.OfCluster> tls;
    private final CredentialsOwners credentials;
    private final Map<Credentials, CredentialsCheck> checks = new ConcurrentHashMap<>();
    private final ProxiedClusterId id;
    private final SaslRequirement sasl;
    private final BrokerAddresses brokerAddresses = new BrokerAddresses();
    private final AtomicBoolean isSearching = new AtomicBoolean();
    private volatile long nextSearchNanos = System.nanoTime();

    /** The bootstrap servers to use until the relay knows the cluster. Null until they have been chosen. */
    private volatile @Nullable List<HostPort> chosen;

    /** What a bootstrap server says about its cluster. */
    record Answer(String clusterId, List<HostPort> brokers) {

        boolean agreesWith(Answer other) {
            return clusterId.equals(other.clusterId) && !Collections.disjoint(brokers, other.brokers);
        }
    }

    /**
     * @param servers the configured bootstrap servers
     * @param relay returns what the relay knows about the cluster; empty while no relay runs
     * @param tls the keys and CAs that the proxy keeps up to date for this cluster
     * @param credentials the SASL credentials that the proxy keeps up to date
     */
    public ClusterInUse(
            List<HostPort> servers,
            Supplier<Optional<AddressBook>> relay,
            Optional<BrokerTlsOwners.OfCluster> tls,
            CredentialsOwners credentials,
            ProxiedClusterId id) {
        this.id = id;
        this.credentials = credentials;
        this.tls = tls;
        this.servers = List.copyOf(servers);
        this.relay = relay;
        sasl = new SaslRequirement(this.servers);
        chosen = servers.size() == 1 ? this.servers : null;
    }

    public ClusterInUse(List<HostPort> servers, Supplier<Optional<AddressBook>> relay) {
        this(servers, relay, Optional.empty(), new CredentialsOwners(), new ProxiedClusterId());
    }

    ProxiedClusterId id() {
        return id;
    }

    SaslRequirement sasl() {
        return sasl;
    }

    /** Returns the TLS that the proxy keeps up to date for a key, if any. May read its files. */
    Optional<BrokerTls> tls(BrokerTlsOwners.Key key) {
        try {
            return tls.isPresent() ? tls.get().load(key) : Optional.empty();
        } catch (TlsFileException e) {
            throw new KafkaException(e.getMessage(), e);
        }
    }

    /** Returns the credentials that the proxy keeps up to date for a key, if any. */
    Optional<Credentials> credentials(Credentials.Key key) {
        return credentials.find(key);
    }

    /** Returns the check that all clients with these {@link #credentials} share. It ends with their last lease. */
    Optional<CredentialsCheck> credentialsCheck(Credentials.Key key) {
        checks.keySet().removeIf(Credentials::isAbandoned);
        return credentials(key).map(leased -> checks.computeIfAbsent(leased, CredentialsCheck::new));
    }

    /** See {@link ClientRecovery#retryTrigger}. */
    int tlsVersion() {
        return tls.map(BrokerTlsOwners.OfCluster::version).orElse(0);
    }

    /** During a reload, the relay may still serve other bootstrap servers under the same name. */
    private Optional<AddressBook> addresses() {
        return relay.get().filter(book -> book.bootstrapServers().equals(servers));
    }

    /** See {@link ClientRecovery#generation}. */
    int generation() {
        return id.replacements()
                + addresses()
                        .map(book -> book.generation() + brokerAddresses.countMoves(book))
                        .orElse(0);
    }

    /**
     * Returns whether an id that one of Topoxy's own clients has received is that of the proxied cluster. Such a client
     * may use a broker's old address, but only a bootstrap server can lead to another cluster. May block to ask them.
     */
    boolean isProxiedCluster(String reported, Function<HostPort, Optional<Answer>> ask) {
        return id.get().equals(Optional.of(reported))
                || addresses()
                        .flatMap(AddressBook::knownClusterId)
                        .map(reported::equals)
                        .orElse(true)
                || servers.stream()
                        .flatMap(server -> ask.apply(server).stream())
                        .anyMatch(answer -> answer.clusterId.equals(reported));
    }

    /**
     * Changes the settings of a new client, so that it connects to the cluster in use. May block to ask the servers.
     *
     * @throws KafkaException if no address is known to lead to that cluster
     */
    void direct(Map<String, Object> settings) {
        Optional<AddressBook> known =
                addresses().filter(book -> book.knownClusterId().isPresent());
        List<HostPort> brokers = known.map(brokerAddresses::giveToClient).orElse(List.of());
        if (brokers.isEmpty()) {
            brokerAddresses.onBootstrap();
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
        // If the client came back to these addresses much later, they could belong to another cluster.
        settings.putIfAbsent(CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG, "none");
    }

    /** Returns the addresses that are known to lead to the cluster, or else the bootstrap servers. Does not block. */
    String knownAddresses() {
        return join(addresses()
                .map(book -> brokerAddresses.current(book).stream()
                        .filter(broker -> !book.leadsToOtherCluster(broker))
                        .toList())
                .filter(brokers -> !brokers.isEmpty())
                .orElseGet(() -> Objects.requireNonNullElse(chosen, servers)));
    }

    /** Starts a {@link #search} in the background, unless one runs or has just ended, or no client depends on it. */
    void startSearch(Function<HostPort, Optional<Answer>> ask) {
        if (brokerAddresses.hasClients()
                && addresses().flatMap(AddressBook::knownClusterId).isPresent()
                && System.nanoTime() - nextSearchNanos >= 0
                && isSearching.compareAndSet(false, true)) {
            var thread = new Thread(() -> searchAndPause(ask), "broker-search");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void searchAndPause(Function<HostPort, Optional<Answer>> ask) {
        try {
            search(server -> PortCheck.isReachable(server) ? ask.apply(server) : Optional.empty());
        } catch (KafkaException e) {
            log.debug("Cannot search for the brokers of {}", servers, e);
        } finally {
            nextSearchNanos = System.nanoTime() + SEARCH_PAUSE.toNanos();
            isSearching.set(false);
        }
    }

    /**
     * Asks where the brokers are now, which the relay only learns while applications are connected. The known brokers come
     * before the bootstrap servers, because another cluster can have the same id.
     */
    void search(Function<HostPort, Optional<Answer>> ask) {
        // The other bootstrap servers may be those of a standby.
        List<HostPort> ofFirstCluster = Objects.requireNonNullElse(chosen, servers.subList(0, 1));
        addresses()
                .ifPresent(book -> Stream.concat(brokerAddresses.current(book).stream(), ofFirstCluster.stream())
                        .distinct()
                        .filter(server -> !book.leadsToOtherCluster(server))
                        .flatMap(server -> ask.apply(server).stream())
                        .filter(answer -> book.knownClusterId().equals(Optional.of(answer.clusterId))
                                && !answer.brokers.isEmpty())
                        .findFirst()
                        .ifPresent(answer -> {
                            brokerAddresses.onFound(answer.brokers, book);
                            replaceStrandedClients(ofFirstCluster, ask);
                        }));
    }

    /** Replaces the clients that depend on bootstrap servers which stay down, although the brokers respond. */
    private void replaceStrandedClients(List<HostPort> bootstrap, Function<HostPort, Optional<Answer>> ask) {
        if (brokerAddresses.hasBootstrapClients()
                && bootstrap.stream().allMatch(server -> ask.apply(server).isEmpty())) {
            brokerAddresses.replaceClients();
        }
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
                brokerAddresses.onChosen(first.brokers);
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

    /** Asks a server for its cluster. Blocks, and returns empty if there is no answer. */
    static Optional<Answer> ask(HostPort server, Map<String, Object> security) {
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
