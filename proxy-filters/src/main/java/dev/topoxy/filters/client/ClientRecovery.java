package dev.topoxy.filters.client;

import dev.topoxy.core.address.HostPort;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * Brings Topoxy's own Kafka clients back after a failure. A client keeps the brokers and credentials that it was created
 * with. Report its failures to {@link #searchForBrokers} or {@link #checkCredentials}, and replace it when the
 * {@link #generation} changes. Does nothing outside of a running proxy. Thread-safe.
 */
public final class ClientRecovery {

    private final KafkaAccess access;

    ClientRecovery(KafkaAccess access) {
        this.access = access;
    }

    /**
     * Returns a number that changes when existing clients may be connected to the wrong cluster, as after a failover, may
     * have lost brokers that have moved, or have credentials that were renewed. Whoever keeps a client must then replace
     * it. Does not block.
     */
    public int generation() {
        return access.inUse().map(ClusterInUse::generation).orElse(0)
                + credentialsCheck().map(CredentialsCheck::generation).orElse(0);
    }

    /**
     * Returns a number that changes when whoever waits after a failure should try again at once. It changes with the
     * {@link #generation}, and when renewed TLS files have been applied, which existing clients use by themselves. Does not
     * block.
     */
    public int retryTrigger() {
        return generation() + access.inUse().map(ClusterInUse::tlsVersion).orElse(0);
    }

    /**
     * Looks for the brokers in the background, and changes the {@link #generation} if they have moved. Call this method
     * whenever a client gets no response. It also {@linkplain #checkCredentials checks the credentials}, because a broker
     * may reject them by closing the connection. Does not block.
     *
     * @param settings as for {@link KafkaAccess#create}
     */
    public void searchForBrokers(Map<String, ?> settings) {
        checkCredentials(settings);
        access.clusterOf(settings).ifPresent(cluster -> cluster.startSearch(server -> ask(server, settings)));
    }

    /** See {@link ClusterInUse#isProxiedCluster}. */
    boolean isProxiedCluster(String clusterId) {
        return access.inUse()
                .map(cluster -> cluster.isProxiedCluster(clusterId, server -> ask(server, Map.of())))
                .orElse(true);
    }

    private Optional<ClusterInUse.Answer> ask(HostPort server, Map<String, ?> settings) {
        Map<String, Object> all = new ClientFactory(access).properties(settings);
        all.putAll(ClusterInUse.SEARCH_SETTINGS);
        return PluginClasses.during(access.plugins(), all, () -> ClusterInUse.ask(server, all));
    }

    /**
     * Renews the credentials in the background if the brokers reject them, and then changes the {@link #generation}. Call
     * this method whenever a client fails to authenticate. Does not block.
     *
     * @param settings as for {@link KafkaAccess#create}
     */
    public void checkCredentials(Map<String, ?> settings) {
        credentialsCheck().ifPresent(check -> check.request(probe(settings)));
    }

    /**
     * Like {@link #checkCredentials}, but only if their files have changed. Call this method regularly while you keep a
     * client, because the old credentials may never fail. May block on the file system.
     */
    public void checkChangedCredentials(Map<String, ?> settings) {
        credentialsCheck().ifPresent(check -> check.requestIfChanged(() -> probe(settings)));
    }

    /** Like {@link #checkCredentials}. The future completes when a client may try the credentials again. */
    CompletableFuture<Void> awaitUsableCredentials(Map<String, ?> settings) {
        return credentialsCheck()
                .map(check -> check.requestAndAwait(probe(settings)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private Optional<CredentialsCheck> credentialsCheck() {
        return access.inUse().flatMap(cluster -> access.login().flatMap(cluster::credentialsCheck));
    }

    private AuthenticationProbe probe(Map<String, ?> settings) {
        return new AuthenticationProbe(access.plugins(), () -> {
            Map<String, Object> all = new ClientFactory(access).withoutCredentials(settings);
            access.clusterOf(settings)
                    .ifPresent(
                            cluster -> all.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, cluster.knownAddresses()));
            return all;
        });
    }
}
