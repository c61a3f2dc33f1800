package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.startup.ConfigSummary;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which listeners may serve other machines. */
class ExposedListenerCheckTest {

    private static final String HIDDEN = "allow.hidden.addresses: true";
    private static final String EXPOSED =
            "listen: '0.0.0.0:19092', advertised: 'proxy.example.com:19092', " + HIDDEN + ", ";

    private static final Map<String, String> PARTS = Map.of(
            "$sasl", "sasl: {sasl.mechanism: PLAIN, sasl.username: orders, sasl.password: p}",
            "$key", "ssl.keystore.location: key.pem",
            "$own", "security.protocol: SASL_SSL, sasl.mechanism: PLAIN, sasl.username: topoxy, sasl.password: p",
            "$tls", "tls: {ssl.keystore.location: key.pem}",
            "$mutual",
                    "tls: {ssl.keystore.location: key.pem, ssl.truststore.location: key.pem, ssl.client.auth: required}");

    @TempDir
    Path home;

    @BeforeEach
    void writeFiles() throws IOException {
        Files.writeString(home.resolve("key.pem"), "");
        Files.writeString(home.resolve("ssl.properties"), "security.protocol=SSL\nssl.keystore.location=key.pem");
        Files.writeString(
                home.resolve("sasl.properties"),
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=orders\nsasl.password=p");
    }

    /** The cluster follows a harmless one, because each is checked on its own. */
    private ProxyConfig load(String mode, String cluster) throws InvalidConfigException {
        String yaml =
                "mode: " + mode + "\nclusters: [{name: a, bootstrap.servers: 'a:9092', listen: '127.0.0.1:29092'},"
                        + " {name: b, bootstrap.servers: 'b:9092', " + cluster + "}]";
        for (Map.Entry<String, String> part : PARTS.entrySet()) {
            yaml = yaml.replace(part.getKey(), part.getValue());
        }
        return new ConfigLoader(home, Map.of()).fromText("test.yaml", yaml);
    }

    private List<String> errors(String mode, String cluster) {
        InvalidConfigException invalid = catchThrowableOfType(InvalidConfigException.class, () -> load(mode, cluster));
        return invalid == null ? List.of() : invalid.errors();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        $tls, upstream: {tls: {$key}}                                        | upstream.client.login: shared-certificate
        $mutual, upstream: {tls: {$key}}                                     | upstream.client.login: shared-certificate
        $tls, upstream: {$own, tls: {$key}}                                  | upstream.client.login: shared-certificate
        $tls, upstream.tls.ssl.keystore.location: key.pem                    | upstream.client.login: shared-certificate
        $tls, upstream: {tls: {$key}}, brokers.hosts: b$(nodeId).example.com | upstream.client.login: shared-certificate
        $tls, upstream: {$own, client.credentials.file: ssl.properties}      | upstream.client.login: shared-certificate
        $tls, upstream: {$own, client.credentials.file: sasl.properties}     | upstream.client.login: shared
        upstream: {$sasl}                                                    | upstream.client.login: shared
        $mutual, upstream: {$sasl, command.config: ssl.properties}           | upstream.client.login: shared
        upstream: {tls: {}}                                                  | allow.plaintext: true
        upstream: {$own}                                                     | allow.plaintext: true
        upstream: {command.config: sasl.properties}                          | allow.plaintext: true
        upstream: {command.config: ssl.properties, client.login: shared}     | allow.plaintext: true
        """)
    void other_machines_get_more_than_from_the_brokers_only_with_the_line_that_the_error_names(
            String settings, String line) throws Exception {
        for (String mode : List.of("gateway", "sidecar")) {
            assertThat(errors(mode, EXPOSED + settings))
                    .singleElement()
                    .asString()
                    .contains("clusters[1].listen", "other machines", "'" + line + "'");
        }
        assertThat(errors("viewer", EXPOSED + settings)).isEmpty();

        ClusterConfig onLoopback = load("gateway", "advertised: 'proxy.example.com:19092', " + settings)
                .clusters()
                .get(1);
        ClusterConfig allowed =
                load("gateway", EXPOSED + settings + ", " + line).clusters().get(1);

        assertThat(allowed.upstream()).as("The line lends nothing else").isEqualTo(onLoopback.upstream());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max.connections: 0",
                "$tls, upstream: {$own}",
                "$tls, upstream: {$own, $key}",
                "$tls, upstream: {command.config: ssl.properties}",
                "$tls, upstream: {command.config: ssl.properties, tls: {}}"
            })
    void credentials_that_only_topoxy_uses_need_no_setting(String settings) throws Exception {
        var relayed = load("gateway", EXPOSED + settings).clusters().get(1).upstream();

        assertThat(relayed.login()).isEmpty();
        assertThat(relayed.tls().stream().flatMap(tls -> tls.tls().keys().stream()))
                .isEmpty();
    }

    @Test
    void sharing_the_certificate_shares_no_login() throws Exception {
        String shared = "$tls, upstream.client.login: shared-certificate, upstream: ";
        var relayed = load("gateway", EXPOSED + shared + "{$own, $key}")
                .clusters()
                .get(1)
                .upstream();

        assertThat(relayed.tls().orElseThrow().hasKeys()).isTrue();
        assertThat(relayed.login()).isEmpty();
        assertThat(errors("gateway", EXPOSED + shared + "{$sasl, tls: {$key}}"))
                .singleElement()
                .asString()
                .contains("'upstream.client.login: shared'");
        assertThat(errors("gateway", shared + "{$own}"))
                .singleElement()
                .asString()
                .contains("no credentials to share");
    }

    @Test
    void shared_credentials_warn_unless_clients_need_certificates() throws Exception {
        String shared = "upstream: {$sasl, client.login: shared}";

        assertThat(load("gateway", EXPOSED + shared).warnings())
                .singleElement()
                .asString()
                .contains("whoever reaches");
        assertThat(load("gateway", EXPOSED + "$mutual, " + shared).warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        1 | listen: '[::]:19092', advertised: 'localhost:19092'
        1 | listen: '192.0.2.1:19092'
        1 | listen: 'gateway.invalid:19092'
        1 | proxy.protocol: required, advertised: '192.0.2.1:19092'
        0 | proxy.protocol: required
        0 | listen: 'localhost:19092'
        0 | listen: '[::1]:19092'
        0 | listen: '127.0.0.2:19092'
        """)
    void only_the_loopback_interface_is_trusted(int expected, String listener) {
        assertThat(errors("gateway", listener + ", upstream: {$sasl}, " + HIDDEN))
                .hasSize(expected);
        for (String mode : List.of("gateway", "sidecar")) {
            assertThat(errors(mode, listener))
                    .hasSize(expected)
                    .allSatisfy(error -> assertThat(error).contains("ACL that names a host", "'" + HIDDEN + "'"));
            assertThat(errors(mode, listener + ", " + HIDDEN)).isEmpty();
        }
        assertThat(errors("viewer", listener)).isEmpty();
    }

    @Test
    void a_proxy_header_is_accepted_from_everyone_only_with_the_line_that_the_error_names() throws Exception {
        String settings = EXPOSED + "proxy.protocol: allowed";
        String line = "proxy.protocol.trusted: [0.0.0.0/0, \"::/0\"]";

        assertThat(errors("gateway", settings)).singleElement().asString().contains(line);
        var trusted = load("gateway", settings + ", " + line)
                .clusters()
                .get(1)
                .listen()
                .proxyHeaders()
                .trusted();
        for (InetAddress peer : List.of(InetAddress.getByName("192.0.2.1"), InetAddress.getByName("2001:db8::1"))) {
            assertThat(trusted).anyMatch(subnet -> subnet.contains(peer));
        }
    }

    @Test
    void options_are_checked_too_and_the_summary_advises_no_plaintext_protocol() throws Exception {
        var loader = new ConfigLoader(home, Map.of());
        Map<CommandLineSetting, String> options = new EnumMap<>(Map.of(
                CommandLineSetting.BOOTSTRAP_SERVERS, "SASL_SSL://b:9093",
                CommandLineSetting.LISTEN, "192.0.2.1:19092"));

        assertThatThrownBy(() -> loader.fromOptions(options))
                .hasMessageContainingAll("--allow-plaintext", "--allow-hidden-addresses");

        options.put(CommandLineSetting.ALLOW_PLAINTEXT, "true");
        options.put(CommandLineSetting.ALLOW_HIDDEN_ADDRESSES, "true");

        assertThat(ConfigSummary.of(loader.fromOptions(options)).get(0))
                .contains("does not encrypt")
                .doesNotContain("PLAINTEXT");
    }
}
