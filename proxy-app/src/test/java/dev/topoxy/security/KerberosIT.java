package dev.topoxy.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.testkit.BrokerSasl;
import dev.topoxy.testkit.ChildJvm;
import dev.topoxy.testkit.ClusterSpec;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.KafkaArtifacts;
import dev.topoxy.testkit.KafkaBroker;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.Workspace;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what Kerberos needs. Clients ask for a ticket for the host that they connect to, which is the proxy's. */
@Tag("long")
class KerberosIT {

    private static final String PROXIED = "PROXIED";
    private static final String PROXY_PRINCIPAL = "kafka/localhost";
    private static final String BROKER_PRINCIPAL = "kafka/broker1";
    private static final String USER = "alice";

    @TempDir
    Path directory;

    @Test
    void brokers_need_a_listener_with_the_principal_of_the_proxy_and_not_only_its_key() throws Exception {
        SimpleKdcServer kdc = new SimpleKdcServer();
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcHost("127.0.0.1");
        kdc.setKdcTcpPort(FreePorts.one());
        kdc.setAllowUdp(false);
        kdc.init();
        kdc.start();
        try {
            kdc.createAndExportPrincipals(keytab().toFile(), PROXY_PRINCIPAL, BROKER_PRINCIPAL, USER);
            try (KafkaCluster cluster = KafkaCluster.start(withTwoPrincipals())) {
                cluster.createTopics(1, "kerberos");

                assertThat(produceThroughProxy(cluster, PROXIED)).isZero();
                assertThatThrownBy(() -> produceThroughProxy(cluster, KafkaBroker.CLIENT))
                        .hasRootCauseInstanceOf(SaslAuthenticationException.class);
            }
        } finally {
            kdc.stop();
        }
    }

    private Path keytab() {
        return directory.resolve("all.keytab");
    }

    private String login(String principal) {
        return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true"
                + " storeKey=true keyTab=\"" + keytab() + "\" principal=\"" + principal + "\";";
    }

    private ClusterSpec withTwoPrincipals() {
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withListener(PROXIED)
                .withSasl(new BrokerSasl(Map.of(), Map.of(), Set.of(USER)))
                .withProperty(
                        "listener.security.protocol.map",
                        "%s:SASL_PLAINTEXT,%s:SASL_PLAINTEXT,%s:PLAINTEXT,%s:PLAINTEXT"
                                .formatted(KafkaBroker.CLIENT, PROXIED, KafkaBroker.INTERNAL, KafkaBroker.CONTROLLER))
                .withProperty("sasl.enabled.mechanisms", "GSSAPI")
                .withProperty("sasl.kerberos.service.name", "kafka")
                .withProperty(jaasSetting(KafkaBroker.CLIENT), login(BROKER_PRINCIPAL))
                .withProperty(jaasSetting(PROXIED), login(PROXY_PRINCIPAL))
                .withJvmArgs(
                        ChildJvm.shortLived("-Xmx256m", "-Djava.security.krb5.conf=" + directory.resolve("krb5.conf")));
    }

    private static String jaasSetting(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".gssapi.sasl.jaas.config";
    }

    /** Returns the offset of a record that a client has written through a proxy in front of the listener. */
    private long produceThroughProxy(KafkaCluster cluster, String listener) throws Exception {
        Path log = Workspace.target("logs").resolve("kerberos-" + listener + ".log");
        int port = FreePorts.consecutive(ProxyProcess.PORTS);
        String advertised = "localhost:" + port;
        String listen = "127.0.0.1:" + port;
        List<String> options = List.of(
                "--bootstrap-servers", cluster.bootstrap(listener), "--listen", listen, "--advertised", advertised);
        try (ProxyProcess proxy = ProxyProcess.start(options, Map.of(), listen, log);
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers", advertised,
                                "security.protocol", "SASL_PLAINTEXT",
                                "sasl.mechanism", "GSSAPI",
                                "sasl.kerberos.service.name", "kafka",
                                "sasl.jaas.config", login(USER)),
                        new StringSerializer(),
                        new StringSerializer())) {
            return producer.send(new ProducerRecord<>("kerberos", "value"))
                    .get()
                    .offset();
        }
    }
}
