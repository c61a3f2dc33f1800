package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.testkit.Acceptor;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.filters.client.ClusterInUse;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.client.ProxiedClusterId;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class OwnClientsTlsTest {

    private static final String FROM_FILE = "upstream: {command.config: client.properties}";

    private static SelfSigned ca;
    private static Path first;
    private static Path renewed;

    private final Path home;
    private final Acceptor broker;
    private final TlsReloader reloader = new TlsReloader();
    private final BrokerTlsOwners owners = new BrokerTlsOwners(reloader, Duration.ofSeconds(30));

    /** The principals of Kafka's clients, without those of the checks of changed files. */
    private final List<String> principals = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void issue(@TempDir Path directory) throws Exception {
        ca = SelfSigned.make(directory, "ca", "CN=ca", "ip:127.0.0.1", List.of("-keyalg", "EC", "-ext", "bc:c"));
        first = ca.issue("first", "CN=first", "dns:topoxy.test");
        renewed = ca.issue("renewed", "CN=renewed", "dns:topoxy.test");
    }

    OwnClientsTlsTest(@TempDir Path home) throws IOException {
        this.home = home;
        Path pem = Files.copy(ca.pem(), home.resolve("ca.pem"));
        var port = (SSLServerSocket) HttpClientTls.context(Optional.of(pem), Optional.of(pem))
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        // This broker would accept a connection without a certificate.
        port.setWantClientAuth(true);
        broker = new Acceptor(port, this::serve);
    }

    @AfterEach
    void stop() throws Exception {
        reloader.close();
        broker.close();
    }

    @Test
    void a_running_client_presents_a_renewed_certificate_whose_keystore_has_another_name_and_password()
            throws Exception {
        writeKeystore(first, "first.p12", "old");
        writeProperties("ssl.keystore.location=first.p12", "ssl.keystore.password=old");
        KafkaAccess access = open(FROM_FILE);
        Admin admin = access.admin(Map.of());
        try {
            awaitPrincipal("CN=first");

            writeKeystore(renewed, "next.p12", "new");
            writeProperties("ssl.keystore.location=next.p12", "ssl.keystore.password=new");
            awaitPrincipal("CN=renewed");

            writeKeystore(first, "next.p12", "new");
            awaitPrincipal("CN=first");
            assertThat(access.recovery().retryTrigger()).isEqualTo(2);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    @Test
    void a_file_of_a_config_provider_is_watched_too() throws Exception {
        Path names = Files.writeString(home.resolve("names"), "keystore=" + first);
        writeProperties(
                "config.providers=file",
                "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
                "ssl.keystore.location=${file:" + names + ":keystore}",
                "ssl.keystore.password=" + SelfSigned.PASSWORD);
        KafkaAccess access = open(FROM_FILE);

        Files.writeString(names, "keystore=" + renewed);

        awaitPrincipalOfNewClient(access, "CN=renewed");
    }

    @Test
    void a_new_client_keeps_the_certificate_while_the_files_are_half_written_or_missing() throws Exception {
        writeKeystore(first, "client.p12", "old");
        writeProperties("ssl.keystore.location=client.p12", "ssl.keystore.password=old");
        KafkaAccess access = open(FROM_FILE);

        writeProperties();
        awaitRefusals(1);
        awaitPrincipalOfNewClient(access, "CN=first");

        Files.delete(home.resolve("client.properties"));
        awaitRefusals(2);
        awaitPrincipalOfNewClient(access, "CN=first");
        assertThat(access.recovery().retryTrigger()).isZero();
    }

    @Test
    void the_relay_gets_no_certificate_from_a_file_that_is_not_shared() throws Exception {
        writeProperties();
        var ofRelay = load(FROM_FILE).clusters().get(0).upstream().tls().orElseThrow();

        writeProperties("ssl.keystore.location=" + first, "ssl.keystore.password=" + SelfSigned.PASSWORD);

        assertThat(ofRelay.source().read().tls().keys()).isEmpty();
        assertThat(ofRelay.source().read().tls().trust()).isPresent();
    }

    @Test
    void the_relay_the_store_and_the_queries_share_equal_settings_until_the_last_lease_ends() throws Exception {
        Path pem = home.resolve("ca.pem");
        ProxyConfig config = load("upstream: {tls: {ssl.truststore.location: " + pem + "}}, topology.description: {"
                + "group.streams.topology.description.class: kafka, plugin.config: {client.security.protocol: SSL,"
                + " client.ssl.truststore.type: PEM, client.ssl.truststore.location: " + pem + "}}");
        var ofRelay =
                BrokerTlsOwners.Key.of(config.clusters().get(0).upstream()).orElseThrow();

        OwnClientsLeases before =
                OwnClientsLeases.open(config, owners, new CredentialsOwners(), name -> Optional.empty());
        OwnClientsLeases afterReload =
                OwnClientsLeases.open(config, owners, new CredentialsOwners(), name -> Optional.empty());
        before.close();
        assertThat(owners.of("main").load(ofRelay)).isPresent();
        assertThat(reloader.failures()).containsOnlyKeys("cluster main: upstream.tls");

        afterReload.close();
        assertThat(owners.of("main").load(ofRelay)).isEmpty();
        assertThat(reloader.failures()).isEmpty();
    }

    @Test
    void files_of_the_store_that_arrive_after_the_start_are_loaded_then_and_renewed_later() throws Exception {
        Map<String, String> client = Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.location",
                home.resolve("ca.pem").toString(),
                "ssl.keystore.location",
                home.resolve("late.p12").toString(),
                "ssl.keystore.password",
                "old");
        KafkaAccess access =
                open("topology.description: {group.streams.topology.description.class: kafka, plugin.config: {"
                        + client.entrySet().stream()
                                .map(setting -> "client." + setting.getKey() + ": '" + setting.getValue() + "'")
                                .collect(Collectors.joining(", "))
                        + "}}");
        assertThatThrownBy(() -> access.admin(client)).hasMessageContaining("late.p12: does not exist");

        writeKeystore(first, "late.p12", "old");
        Admin admin = access.admin(client);
        try {
            awaitPrincipal("CN=first");

            writeKeystore(renewed, "late.p12", "old");
            awaitPrincipal("CN=renewed");
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    @Test
    void behind_a_load_balancer_that_needs_proxy_headers_a_renewal_raises_no_alert() throws Exception {
        writeKeystore(first, "client.p12", "old");
        ProxyConfig config = load("upstream: {proxy.protocol.send: true, tls: {ssl.keystore.location: client.p12,"
                + " ssl.keystore.password: old}}");
        // Like such a load balancer, this broker responds to no check.
        broker.close();
        OwnClientsLeases.open(config, owners, new CredentialsOwners(), name -> Optional.empty());

        writeKeystore(renewed, "client.p12", "old");

        await().until(() -> owners.of("main").version() > 0);
        assertThat(reloader.failures()).containsExactly(Map.entry("cluster main: upstream.tls", 0L));
    }

    private ProxyConfig load(String settings) throws Exception {
        return new ConfigLoader(home, Map.of())
                .fromText(
                        "test.yaml",
                        "clusters: [{name: main, bootstrap.servers: '" + broker.address() + "', " + settings + "}]");
    }

    private KafkaAccess open(String settings) throws Exception {
        ProxyConfig config = load(settings);
        OwnClientsLeases.open(config, owners, new CredentialsOwners(), name -> Optional.empty());
        ClusterConfig cluster = config.clusters().get(0);
        return cluster.access()
                .following(new ClusterInUse(
                        cluster.upstream().bootstrapServers(),
                        Optional::empty,
                        Optional.of(owners.of("main")),
                        new CredentialsOwners(),
                        new ProxiedClusterId()));
    }

    private void writeProperties(String... more) throws IOException {
        Files.writeString(
                home.resolve("client.properties"),
                "security.protocol=SSL\nssl.truststore.location=ca.pem\n" + String.join("\n", more));
    }

    private void writeKeystore(Path from, String name, String password) throws IOException, GeneralSecurityException {
        char[] original = SelfSigned.PASSWORD.toCharArray();
        KeyStore store = KeyStore.getInstance(from.toFile(), original);
        String alias = store.aliases().nextElement();
        store.setKeyEntry(
                alias, store.getKey(alias, original), password.toCharArray(), store.getCertificateChain(alias));
        try (OutputStream out = Files.newOutputStream(home.resolve(name))) {
            store.store(out, password.toCharArray());
        }
    }

    private void awaitRefusals(long count) {
        await().until(() -> Objects.requireNonNull(reloader.failures().get("cluster main: upstream")) >= count);
    }

    private void awaitPrincipalOfNewClient(KafkaAccess access, String name) {
        Admin admin = access.admin(Map.of());
        try {
            awaitPrincipal(name);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private void awaitPrincipal(String name) {
        principals.clear();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(principals).contains(name));
    }

    /** Responds to ApiVersions of version 0, which only a check sends, and disconnects Kafka's clients. */
    private void serve(Socket socket) {
        try (socket) {
            var in = new DataInputStream(socket.getInputStream());
            ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            if (request.getShort(2) == 0) {
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(14)
                                .putInt(10)
                                .putInt(request.getInt(4))
                                .array());
            } else {
                principals.add(
                        ((SSLSocket) socket).getSession().getPeerPrincipal().getName());
            }
        } catch (IOException e) {
            principals.add(e.toString());
        }
    }
}
