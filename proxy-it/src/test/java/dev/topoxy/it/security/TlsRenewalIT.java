package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import dev.topoxy.testkit.streams.RunningSums;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the client certificate and the CA of a running sidecar and viewer. The sidecar has its certificate inlined in
 * a {@code client.properties}. The viewer's store has TLS settings of its own, as the Helm chart writes them. Both keys
 * have the format PKCS1.
 */
class TlsRenewalIT {

    private static final String SIDECAR = """
            mode: sidecar
            admin: {listen: "%s"}
            clusters:
              - name: main
                bootstrap.servers: %s
                listen: %s
                upstream: {command.config: %s/client.properties, client.login: shared}
                topology.description: {group.streams.topology.description.class: kafka}
            """;
    private static final String VIEWER = """
            mode: viewer
            admin: {listen: "%1$s"}
            clusters:
              - name: main
                bootstrap.servers: %2$s
                upstream:
                  tls:
                    ssl.truststore.location: %3$s/ca.crt
                    ssl.certificate.location: %3$s/tls.crt
                    ssl.key.location: %3$s/tls.key
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config:
                    client.security.protocol: SSL
                    client.config.providers: secret
                    client.config.providers.secret.class: org.apache.kafka.common.config.provider.DirectoryConfigProvider
                    client.ssl.truststore.type: PEM
                    client.ssl.truststore.location: %3$s/ca.crt
                    client.ssl.keystore.type: PEM
                    client.ssl.keystore.certificate.chain: $${secret:%3$s:tls.crt}
                    client.ssl.keystore.key: $${secret:%3$s:tls.key}
            """;

    @TempDir
    Path directory;

    private final String sidecarAdmin = "127.0.0.1:" + FreePorts.one();
    private final String viewerAdmin = "127.0.0.1:" + FreePorts.one();
    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);

    @Test
    void records_and_descriptions_flow_after_each_change_of_the_client_certificate_and_the_ca() throws Exception {
        List<SelfSigned> cas = List.of(make("ca-1"), make("ca-2"), make("ca-3"));
        List<SelfSigned> clients = List.of(make("client-1"), make("client-2"));
        mountCa(cas.get(0));
        mountCertificate(clients.get(0));
        writeBrokerFiles(cas.get(0), clients.get(0));

        try (KafkaCluster cluster = KafkaCluster.start(spec());
                ProxyProcess sidecar = start(
                        "sidecar", SIDECAR.formatted(sidecarAdmin, cluster.bootstrap(), listen, directory), listen);
                ProxyProcess viewer =
                        start("viewer", VIEWER.formatted(viewerAdmin, cluster.bootstrap(), directory), viewerAdmin)) {
            cluster.createTopics(1, "numbers", "sums");
            try (StreamsApp app = startApplication();
                    NumberedProducer producer = NumberedProducer.idempotent(listen, "numbers", 1)) {
                awaitShown("renewal");

                // The broker changes first, and rejects the certificate in use.
                restart(cluster, cas.get(0), clients.get(1));
                awaitLogged(viewer, "SslAuthenticationException");
                mountCertificate(clients.get(1));
                assertServed(cluster, producer, "new-certificate");

                // The files change first, so for a while the truststore is wrong.
                mountWrongCa(cas.get(1));
                restart(cluster, cas.get(1), clients.get(1));
                assertServed(cluster, producer, "second-ca");

                // All clients reconnect while the truststore is wrong, and need the CA that it no longer has.
                mountWrongCa(cas.get(2));
                restart(cluster, cas.get(1), clients.get(1));
                assertServed(cluster, producer, "wrong-truststore");

                restart(cluster, cas.get(2), clients.get(1));
                assertServed(cluster, producer, "third-ca");

                RunningSums.assertComplete(
                        cluster.bootstrap(KafkaBroker.INTERNAL), List.of(app), "sums", 0, producer.stop());
            }
            for (ProxyProcess proxy : List.of(sidecar, viewer)) {
                for (SelfSigned client : clients) {
                    assertThat(Files.readString(proxy.jvm().log()))
                            .doesNotContain(
                                    client.pkcs1KeyPem().lines().toList().get(10));
                }
            }
        }
    }

    /**
     * Follows the manual's advice for outages, because the only broker restarts. Right after its start, a broker can
     * respond to EndTxn with UNKNOWN_SERVER_ERROR, which ends the stream thread. The sums must still be exact.
     */
    private StreamsApp startApplication() {
        return StreamsApp.start(RunningSums.setup(listen, "renewal", "numbers", "sums")
                .withSetting("transaction.timeout.ms", "60000")
                .withSetting(
                        StreamsApp.REPLACE_THREAD_AFTER,
                        ".*Unhandled error in EndTxnResponse: The server experienced an unexpected error.*"));
    }

    private void assertServed(KafkaCluster cluster, NumberedProducer producer, String group) {
        Instant start = Instant.now();
        producer.awaitProgress(10);
        Duration untilRecords = Duration.between(start, Instant.now());
        var setup = StreamsApp.Setup.of(listen, group);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (StreamsApp unusedApp = StreamsApp.start(setup)) {
            NativeTopology.awaitAvailable(listen, group);
            awaitShown(group);
        }
        System.out.printf(
                "%s: records after %s, description after %s%n",
                group, untilRecords, Duration.between(start, Instant.now()));
    }

    /** The viewer only knows a description that the sidecar has written to the topic. */
    private void awaitShown(String group) {
        URI uri = URI.create("http://" + viewerAdmin + "/api/v1/clusters/main/groups/" + group);
        await().pollInterval(Duration.ofMillis(500)).ignoreExceptions().untilAsserted(() -> {
            try (InputStream in = uri.toURL().openStream()) {
                assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("\"stored\"");
            }
        });
    }

    private static void awaitLogged(ProxyProcess proxy, String text) {
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(
                        () -> assertThat(Files.readString(proxy.jvm().log())).contains(text));
    }

    private void mountWrongCa(SelfSigned ca) throws Exception {
        double before = refusedFiles();
        mountCa(ca);
        // The sidecar has one set of files, and the viewer two.
        await().pollInterval(Duration.ofMillis(500)).until(() -> refusedFiles() >= before + 3);
    }

    private double refusedFiles() throws Exception {
        String metric = "topoxy_tls_reload_failures_total";
        return Scrape.of(sidecarAdmin).sum(metric) + Scrape.of(viewerAdmin).sum(metric);
    }

    private void mountCa(SelfSigned ca) throws IOException {
        Files.writeString(directory.resolve("ca.crt"), ca.certificatePem());
    }

    private void mountCertificate(SelfSigned client) throws IOException {
        Files.writeString(directory.resolve("tls.crt"), client.certificatePem());
        Files.writeString(directory.resolve("tls.key"), client.pkcs1KeyPem());
        Files.write(
                directory.resolve("client.properties"),
                List.of(
                        "security.protocol=SSL",
                        "ssl.truststore.location=ca.crt",
                        "ssl.keystore.certificate.chain="
                                + client.certificatePem().replaceAll("\\R", " "),
                        "ssl.keystore.key=" + client.pkcs1KeyPem().replaceAll("\\R", " ")));
    }

    private void restart(KafkaCluster cluster, SelfSigned key, SelfSigned trusted) throws IOException {
        writeBrokerFiles(key, trusted);
        cluster.restart(cluster.broker());
    }

    private void writeBrokerFiles(SelfSigned key, SelfSigned trusted) throws IOException {
        Files.write(directory.resolve("broker.p12"), Files.readAllBytes(key.keystore()));
        Files.write(directory.resolve("clients.p12"), Files.readAllBytes(trusted.truststore()));
    }

    private ClusterSpec spec() {
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                // Otherwise a restarted broker cannot register until its previous session has expired.
                .withProperty("controlled.shutdown.enable", "true")
                .withProperty("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,CLIENT:SSL")
                .withProperty("ssl.client.auth", "required")
                .withProperty(
                        "ssl.keystore.location", directory.resolve("broker.p12").toString())
                .withProperty("ssl.keystore.password", SelfSigned.PASSWORD)
                .withProperty(
                        "ssl.truststore.location",
                        directory.resolve("clients.p12").toString())
                .withProperty("ssl.truststore.password", SelfSigned.PASSWORD);
    }

    private SelfSigned make(String name) {
        return SelfSigned.make(directory, name, "CN=" + name, "ip:127.0.0.1", SelfSigned.RSA);
    }

    private static ProxyProcess start(String name, String config, String address) {
        return ProxyProcess.start(
                List.of(),
                Map.of("TOPOXY_CONFIG", config, "TOPOXY_LOG_LEVEL", "DEBUG"),
                address,
                Workspace.target("logs").resolve("tls-renewal-" + name + ".log"));
    }
}
