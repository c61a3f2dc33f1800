package dev.topoxy.it.security;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;

/**
 * A native 4.4 broker with a plugin, and the proxy in front of a 4.3 broker. Both have the users and ACLs of each
 * {@link AclCase}.
 */
final class SecuredTargets implements AutoCloseable {

    /**
     * A target of the test cases.
     *
     * @param bootstrap address for clients that log in
     */
    record SecuredTarget(String name, KafkaCluster cluster, String bootstrap) {

        @Override
        public String toString() {
            return name;
        }
    }

    private static final Set<KafkaCluster> PREPARED = new HashSet<>();

    private final SecuredTarget reference;
    private final SecuredTarget proxied;
    private final ProxyProcess proxy;

    private SecuredTargets(SecuredTarget reference, SecuredTarget proxied, ProxyProcess proxy) {
        this.reference = reference;
        this.proxied = proxied;
        this.proxy = proxy;
    }

    static SecuredTargets start() throws Exception {
        KafkaCluster v44 = SharedBrokers.of(spec(KafkaArtifacts.V4_4).withTopologyPlugin());
        KafkaCluster v43 = SharedBrokers.of(spec(KafkaArtifacts.V4_3));
        prepare(v44);
        prepare(v43);
        ProxyProcess proxy =
                ProxyProcess.inFrontOf(v43.bootstrap(), Workspace.target("logs").resolve("secured-proxy.log"));
        return new SecuredTargets(
                new SecuredTarget("native", v44, v44.bootstrap()),
                new SecuredTarget("proxy", v43, proxy.bootstrap()),
                proxy);
    }

    /** Returns the cluster without a proxy, for tests that need other settings of the proxy. */
    static KafkaCluster upstreamCluster() throws Exception {
        KafkaCluster v43 = SharedBrokers.of(spec(KafkaArtifacts.V4_3));
        prepare(v43);
        return v43;
    }

    /** Creates the topic and ACLs once for all test classes in this JVM. */
    private static synchronized void prepare(KafkaCluster cluster) throws Exception {
        if (PREPARED.add(cluster)) {
            cluster.createTopics(2, AclCase.INPUT);
            try (Admin admin = cluster.admin()) {
                for (AclCase each : AclCase.values()) {
                    Grant.createAcls(admin, each.user(), each.grants);
                }
            }
        }
    }

    private static ClusterSpec spec(String version) {
        BrokerSasl sasl = BrokerSasl.withAdmin();
        for (AclCase each : AclCase.values()) {
            sasl = sasl.withPlainUser(each.user(), each.password()).withScramUser(each.user(), each.password());
        }
        sasl = new BrokerSasl(sasl.plain(), sasl.scram(), Set.of("admin", AclCase.SUPER_USER.user()));
        return ClusterSpec.of(version).withSasl(sasl).withFastHeartbeats();
    }

    SecuredTarget reference() {
        return reference;
    }

    SecuredTarget proxied() {
        return proxied;
    }

    List<SecuredTarget> both() {
        return List.of(reference, proxied);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
