package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the credentials of running sidecars with the {@code kafka} store, without a signal. The broker restarts with
 * each change, so that every connection has to authenticate again.
 */
class RotatedCredentialsIT {

    private static final String BROKER_PRINCIPAL = "kafka/broker1";
    private static final String SCRAM = "SCRAM-SHA-256";
    private static final String OLD = "s3cret-old";
    private static final String NEW = "s3cret-new";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int RECORDS = 10;

    @TempDir
    static Path directory;

    private static KerberosRealm realm;
    private static TokenIssuer issuer;
    private static KafkaCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        realm = new KerberosRealm(directory, BROKER_PRINCIPAL, "orders", "topoxy");
        issuer = new TokenIssuer(OLD, HOUR);
        write("hosts", "127.0.0.1 broker1 localhost\n");
        String oauth = "listener.name.client.oauthbearer.";
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                // Otherwise a restarted broker cannot register until its previous session has expired.
                .withProperty("controlled.shutdown.enable", "true")
                .withSasl(new BrokerSasl(
                        Map.of(),
                        Map.of("shop", OLD, "store", OLD),
                        Set.of("orders", "topoxy", "shop", "store", "carol")))
                .withProperty("sasl.enabled.mechanisms", "GSSAPI,OAUTHBEARER," + SCRAM)
                .withProperty("sasl.kerberos.service.name", "kafka")
                .withProperty("listener.name.client.gssapi.sasl.jaas.config", realm.jaasEntry(BROKER_PRINCIPAL))
                .withProperty(
                        oauth + "sasl.jaas.config",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;")
                .withProperty(
                        oauth + "sasl.server.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler")
                .withProperty("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl())
                .withJvmArgs(ChildJvm.shortLived(
                        "-Xmx256m",
                        "-Djava.security.krb5.conf=" + realm.krb5Conf(),
                        "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + issuer.keysUrl())));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        issuer.close();
        realm.close();
    }

    @Test
    void new_keytabs_a_new_jaas_file_and_a_new_kdc_need_no_restart() throws Exception {
        String bootstrap = "bootstrap.servers=" + cluster.bootstrap().replace("127.0.0.1", "broker1") + "\n";
        String common = bootstrap + "security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n";
        write("jaas.conf", "KafkaClient { " + keytabEntry("orders") + " };");
        String upstream = "upstream: {client.credentials.file: '%s', command.config: '%s'}"
                .formatted(
                        write("orders.properties", common),
                        write("topoxy.properties", common + "sasl.jaas.config=" + keytabEntry("topoxy")));
        try (FaultyLink firstKdc = realm.link();
                FaultyLink secondKdc = realm.link()) {
            Path krb5Conf = realm.krb5Conf(firstKdc.address(), HOUR);
            String options = "-Djava.security.krb5.conf=%s -Djava.security.auth.login.config=%s -Djdk.net.hosts.file=%s"
                    .formatted(krb5Conf, directory.resolve("jaas.conf"), directory.resolve("hosts"));
            try (Sidecar sidecar = new Sidecar("kerberos", upstream, "", options)) {
                realm.replaceKeytab(BROKER_PRINCIPAL);
                cluster.restart(cluster.broker());
                sidecar.awaitWorking();

                realm.replaceKeytab("topoxy");
                realm.replaceKeytab("orders");
                Files.move(realm.keytab("orders"), directory.resolve("moved.keytab"));
                write(
                        "jaas.conf",
                        "KafkaClient { " + keytabEntry("orders").replace("orders.keytab", "moved.keytab") + " };");
                firstKdc.set(new FaultyLink.CutAfter(0));
                Files.move(realm.krb5Conf(secondKdc.address(), HOUR), krb5Conf, StandardCopyOption.REPLACE_EXISTING);
                realm.replaceKeytab(BROKER_PRINCIPAL);
                cluster.restart(cluster.broker());
                sidecar.awaitWorking();
            }
        }
    }

    private static String keytabEntry(String principal) {
        return realm.jaasEntry(principal).replace("refreshKrb5Config=true ", "");
    }

    @Test
    void new_scram_passwords_and_a_new_client_secret_need_no_restart_and_broken_files_take_nothing_away()
            throws Exception {
        String servers = "bootstrap.servers: " + cluster.bootstrap() + "\n    ";
        Path shop = write("shop.properties", scramProperties(OLD));
        Path storePassword = write("store-password", OLD + "\n");
        Path clientSecret = write("client-secret", OLD);
        String ofStore = """
            client.security.protocol: SASL_PLAINTEXT, client.sasl.mechanism: %s, client.config.providers: secret,
                      client.config.providers.secret.class: dev.topoxy.core.sasl.JaasValueProvider,
                      client.sasl.jaas.config: '%s'""".formatted(
                SCRAM,
                scramEntry("store", "PASSWORD").replace("\"PASSWORD\"", "$${secret:" + directory + ":store-password}"));
        String oauth = """
            upstream:
                  sasl:
                    sasl.mechanism: OAUTHBEARER
                    sasl.oauthbearer.token.endpoint.url: %s
                    sasl.oauthbearer.client.credentials.client.id: topoxy
                    sasl.oauthbearer.client.credentials.client.secret.file: '%s'""".formatted(issuer.tokenUrl(), clientSecret);
        try (Sidecar withScram = new Sidecar(
                        "scram", servers + "upstream: {client.credentials.file: '" + shop + "'}", ofStore, "");
                Sidecar withOauth = new Sidecar("oauth", servers + oauth, "", "")) {
            assertThat(issuer.requests())
                    .as("tokens for the relay, the store and the queries")
                    .isOne();

            Files.writeString(shop, scramProperties(OLD).replace("old\";", ""));
            Files.writeString(storePassword, "s3c");
            Files.delete(clientSecret);
            cluster.restart(cluster.broker());
            withScram.awaitWorking();
            withOauth.awaitWorking();

            setPasswords(NEW, "shop", "store");
            issuer.rotate(NEW);
            cluster.restart(cluster.broker());
            int before = issuer.requests();
            await().until(() -> issuer.requests() > before);
            Files.writeString(shop, scramProperties(NEW));
            Files.writeString(storePassword, NEW + "\n");
            Files.writeString(clientSecret, NEW);
            withScram.awaitWorking();
            withOauth.awaitWorking();
        }
    }

    private static String scramProperties(String password) {
        return "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=" + SCRAM + "\nsasl.jaas.config="
                + scramEntry("shop", password);
    }

    private static String scramEntry(String user, String password) {
        return BrokerSasl.scramClient(SCRAM, user, password).getOrDefault("sasl.jaas.config", "");
    }

    private static void setPasswords(String password, String... users) throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        try (Admin admin = cluster.admin()) {
            for (String user : users) {
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, info, password)))
                        .all()
                        .get();
            }
        }
    }

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    /** A sidecar, and an application that runs behind it for the whole test. */
    private static final class Sidecar implements AutoCloseable {

        private final String name;
        private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        private final Path log;
        private final ProxyProcess proxy;
        private final StreamsApp app;
        private int rounds;

        Sidecar(String name, String clusterSettings, String storeSettings, String jvmOptions) throws IOException {
            this.name = name;
            log = Workspace.target("logs").resolve("rotated-" + name + ".log");
            Path config = write(name + ".yaml", """
                mode: sidecar
                admin: {listen: '127.0.0.1:%d'}
                clusters:
                  - listen: %s
                    %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {push.backoff.ms: 1000, %s}
                """.formatted(FreePorts.one(), listen, clusterSettings, storeSettings));
            Map<String, String> environment = Map.of("TOPOXY_JVM_OPTS", jvmOptions, "TOPOXY_LOG_LEVEL", "DEBUG");
            proxy = ImageRuntime.start(List.of("--config", config.toString()), environment, listen, log);
            app = startApplication(name);
            awaitDescription(name);
        }

        private StreamsApp startApplication(String id) {
            StreamsApp.Setup setup = StreamsApp.Setup.of(listen, id).withSetting("commit.interval.ms", "500");
            cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
            return StreamsApp.start(setup);
        }

        /** Waits until the application has processed more records, and the store has taken a new description. */
        void awaitWorking() {
            app.produce(RECORDS);
            rounds++;
            try (Admin direct = cluster.admin()) {
                await().untilAsserted(() -> assertThat(direct.listConsumerGroupOffsets(name)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .hasEntrySatisfying(
                                new TopicPartition(app.setup().topics().orders(), 0),
                                committed -> assertThat(committed.offset()).isEqualTo((long) rounds * RECORDS)));
            }
            try (StreamsApp another = startApplication(name + rounds)) {
                awaitDescription(name + rounds);
            }
            awaitDescription(name);
            assertThat(app.failure()).isEmpty();
            assertThat(log).content().doesNotContain("s3c", TokenIssuer.TOKEN_HEADER, "Session Key", "keyBytes");
        }

        private void awaitDescription(String group) {
            NativeTopology.awaitStatus(
                    Map.of("bootstrap.servers", listen), group, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
        }

        @Override
        public void close() {
            try (proxy) {
                app.close();
            }
        }
    }
}
