package dev.topoxy.app.config.connection;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import dev.topoxy.app.config.CommandLineSetting;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.RemovedSettings;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.config.syntax.PropertiesFile;
import dev.topoxy.app.startup.ConfigSummary;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.sasl.SaslSettings;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.testkit.PluginJar;
import java.io.OutputStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ClientPropertiesTest {

    private static final String SECRET = "s3cret";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";

    private static final String CONFLUENT = """
        bootstrap.servers=pkc-1.example.com:9092
        security.protocol=SASL_SSL
        sasl.jaas.config=%s required username='KEY' password='s3cret';
        sasl.mechanism=PLAIN
        # For consumers
        client.dns.lookup=use_all_dns_ips
        session.timeout.ms=45000
        acks=all
        schema.registry.url=https://psrc-1.example.com
        basic.auth.user.info=KEY:s3cret
        """.formatted(PLAIN);

    private static final String AIVEN = """
        bootstrap.servers=kafka.example.com:12345
        security.protocol=SSL
        ssl.protocol=TLS
        ssl.keystore.type=PKCS12
        ssl.keystore.location=client.p12
        ssl.keystore.password=keystore-secret
        ssl.key.password=keystore-secret
        ssl.truststore.location=client-trust.p12
        ssl.truststore.password=keystore-secret
        """;

    @TempDir
    static Path directory;

    private static SelfSigned key;

    @BeforeAll
    static void makeKey() {
        key = SelfSigned.make(directory, "client", "CN=client", "dns:client");
    }

    private static ProxyConfig load(byte[] properties, String login) throws Exception {
        Path file = Files.write(directory.resolve("client.properties"), properties);
        return new ConfigLoader(Path.of("elsewhere"), Map.of(), true)
                .fromOptions(Map.of(
                        CommandLineSetting.COMMAND_CONFIG, file.toString(), CommandLineSetting.CLIENT_LOGIN, login));
    }

    private static ProxyConfig load(String properties, String login) throws Exception {
        return load(properties.getBytes(UTF_8), login);
    }

    private static ClusterConfig cluster(String properties, String login) throws Exception {
        return load(properties, login).clusters().get(0);
    }

    static Stream<String> filesWithALogin() throws Exception {
        String start = "bootstrap.servers=b:9093\nsecurity.protocol=SASL_SSL\n";
        String scram = """
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
                username="me" \\
                password="s3cret";
            """;
        return Stream.of(
                CONFLUENT,
                CONFLUENT.replaceAll("(?m)^(?=\\w)", "spring.kafka.properties."),
                // librdkafka
                start + "sasl.mechanisms=PLAIN\nsasl.username=KEY\nsasl.password=s3cret\n",
                // Event Hubs
                start + "sasl.mechanism=PLAIN\nsasl.jaas.config=" + PLAIN + " required username=\"$ConnectionString\""
                        + " password=\"Endpoint=sb://ns.example.com/;SharedAccessKeyName=k;SharedAccessKey=s3cret=\";",
                // MSK and Redpanda
                start + "sasl.mechanism = SCRAM-SHA-512 \nssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1\n" + scram,
                // Strimzi
                start
                        + "sasl.mechanism=SCRAM-SHA-512\n"
                        + "ssl.endpoint.identification.algorithm=\n"
                        + "ssl.truststore.type=PEM\n"
                        + scram + "ssl.truststore.certificates="
                        + Files.readString(key.pem())
                                .replaceAll("(?s)-----BEGIN PRIVATE.*END PRIVATE KEY-----", "")
                                .replaceAll("\\R", "\\\\\n"),
                // OAuth in guides for Kafka 3
                start + """
                    sasl.mechanism=OAUTHBEARER
                    sasl.oauthbearer.token.endpoint.url=https://issuer.example.com/token
                    sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler
                    sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \\
                      clientId='me' clientSecret='s3cret' extension_logicalCluster='lkc-1';
                    """);
    }

    @ParameterizedTest
    @MethodSource("filesWithALogin")
    void clients_get_the_tls_of_a_file_but_its_login_only_on_request(String file) throws Exception {
        ProxyConfig own = load(file, "own");
        ProxyConfig shared = load(file, "shared");

        assertThat(own.warnings()).isEmpty();
        assertThat(own.clusters().get(0).access().login()).isPresent();
        assertThat(own.clusters().get(0).upstream().tls()).isPresent();
        assertThat(own.clusters().get(0).upstream().login()).isEmpty();
        assertThat(shared.clusters().get(0).upstream().login()).isPresent();
        assertThat(ConfigSummary.of(own).get(0)).contains("security.protocol=SASL_PLAINTEXT, and log in");
        assertThat(ConfigSummary.of(shared).get(0)).contains("security.protocol=PLAINTEXT, and all act as");
        assertThat(List.of(own, shared, ConfigSummary.of(own)).toString()).doesNotContain(SECRET);
    }

    @Test
    void a_shared_login_has_the_user_and_password_of_the_jaas_entry() throws Exception {
        assertThat(relayed(load(CONFLUENT, "shared")))
                .containsEntry("sasl.jaas.config", PLAIN + " required username='KEY' password='s3cret';");
    }

    private static Map<String, Object> relayed(ProxyConfig config) throws Exception {
        return SaslSettings.of(config.clusters().get(0).upstream().login().orElseThrow());
    }

    @Test
    void the_tuning_that_a_vendor_prescribes_causes_a_warning_that_says_where_it_belongs() throws Exception {
        ProxyConfig config = load(CONFLUENT + "request.timeout.ms=60000\n", "own");

        assertThat(config.warnings()).singleElement().asString().contains("client.request.timeout.ms in plugin.config");
        assertThat(config.clusters()).isEqualTo(load(CONFLUENT, "own").clusters());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.provider=s3cret",
                "security.providers=s3cret",
                "ssl.engine.factory.class=com.example.Fips",
                "ssl.secure.random.implementation=NativePRNG",
                "ssl.trustmanager.algorithm=Spiffe",
                "ssl.keystore.type=PKCS11",
                "ssl.truststore.type=Windows-ROOT",
                "ssl.protocol=DTLS",
                "ssl.enabled.protocols=TLSv1.1",
                "ssl.keystore.pasword=s3cret",
                "ssl.key-store-password=s3cret",
                "spring.kafka.ssl.bundle=kafka",
                "spring.kafka.streams.ssl.key-store-password=s3cret",
                "spring.kafka.consumer.properties[ssl.key.password]=s3cret",
                "spring.cloud.stream.kafka.binder.configuration.ssl.truststore.location=ca.pem",
                "quarkus.kafka-streams.ssl.truststore.location=ca.pem",
                "producer.sasl.login.class=com.example.Login",
                "KAFKA_SSL_KEY_PASSWORD=s3cret"
            })
    void a_security_setting_that_cannot_be_applied_is_refused_by_its_name(String line) {
        InvalidConfigException invalid =
                catchThrowableOfType(InvalidConfigException.class, () -> load(CONFLUENT + line, "own"));

        assertThat(invalid.errors())
                .singleElement()
                .asString()
                .contains(":11:1: ", line.substring(0, line.indexOf('=')) + ": ")
                .doesNotContain(SECRET);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kafka.security.protocol=SSL",
                "spring.kafka.streams.security.protocol=SSL",
                "Security.Protocol=SSL",
                "spring.kafka.jaas.enabled=true"
            })
    void a_file_that_asks_for_security_under_another_name_never_connects_without(String line) {
        assertThatThrownBy(() -> load("bootstrap.servers=b:9093\n" + line, "own"))
                .hasMessageContaining(line.substring(0, line.indexOf('=')));
    }

    @ParameterizedTest
    @ValueSource(strings = {"command.config", "client.credentials.file"})
    void the_yaml_of_an_application_is_refused_instead_of_connecting_without_its_tls(String setting) throws Exception {
        Path file = Files.writeString(directory.resolve("application.properties"), """
            spring:
              kafka:
                properties:
                  bootstrap.servers: b:9093
                security:
                  protocol: SSL
            """);
        String yaml = "clusters: [{bootstrap.servers: 'b:9093', upstream: {%s: '%s'}}]".formatted(setting, file);

        InvalidConfigException invalid = catchThrowableOfType(
                InvalidConfigException.class, () -> new ConfigLoader(directory, Map.of()).fromText("test", yaml));

        assertThat(invalid.errors()).singleElement().asString().contains(setting, "is YAML", "security.protocol=SSL");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.kafka.streams.bootstrap-servers",
                "spring.kafka.streams.bootstrap-servers[0]",
                "spring.kafka.streams.properties[bootstrap.servers]",
                "spring.cloud.stream.kafka.streams.binder.brokers",
                "SPRING_KAFKA_STREAMS_BOOTSTRAPSERVERS"
            })
    void a_file_of_spring_whose_streams_use_other_brokers_is_refused_until_the_user_chooses(String key)
            throws Exception {
        String file = "spring.kafka.bootstrap-servers=a:9092\n" + key + "=b:9092\n";

        assertThatThrownBy(() -> load(file, "own")).hasMessageContainingAll(key, ":1:1", "--bootstrap-servers");
        assertThat(cluster(file + "bootstrap.servers=b:9092", "own").access().bootstrapServers())
                .isEqualTo("b:9092");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kafka.bootstrap.servers",
                "%prod.kafka.bootstrap.servers",
                "quarkus.kafka-streams.bootstrap-servers",
                "mp.messaging.incoming.orders.bootstrap.servers",
                "spring.kafka.consumer.bootstrap-servers",
                "spring.cloud.stream.kafka.binder.brokers",
                "producer.bootstrap.servers",
                "metadata.broker.list",
                "KAFKA_BOOTSTRAP_SERVERS"
            })
    void brokers_under_a_name_that_is_not_read_are_named_unless_they_are_the_same(String key) throws Exception {
        assertThat(load(CONFLUENT + key + "=other:9092", "own").warnings())
                .singleElement()
                .asString()
                .contains(":11:1: ", key + ": ", ":1:1");
        for (String same : List.of(
                "b:1, SASL_SSL://PKC-1.example.com:9092",
                "pkc-1.example.com",
                "${bootstrap.servers}",
                "\"${bootstrap.servers}\"")) {
            assertThat(load(CONFLUENT + key + "=" + same, "own").warnings()).isEmpty();
        }
        assertThatThrownBy(() -> load(key + "=other:9092", "own")).hasMessageContaining(key + ": is not read");
    }

    @Test
    void a_file_that_is_given_as_the_configuration_is_refused_with_the_right_option() {
        assertThatThrownBy(() -> new ConfigLoader(directory, Map.of()).fromText("test", CONFLUENT.replace("#", "")))
                .hasMessageContaining("--command-config")
                .hasMessageNotContaining(SECRET);
    }

    @Test
    void the_brokers_of_a_file_are_named_if_an_option_replaces_them_with_others() throws Exception {
        Path file = Files.writeString(directory.resolve("replaced.properties"), CONFLUENT);

        ProxyConfig config = new ConfigLoader(directory, Map.of())
                .fromOptions(Map.of(
                        CommandLineSetting.COMMAND_CONFIG,
                        file.toString(),
                        CommandLineSetting.BOOTSTRAP_SERVERS,
                        "other:9092"));

        assertThat(config.clusters().get(0).access().bootstrapServers()).isEqualTo("other:9092");
        assertThat(config.warnings()).singleElement().asString().contains(":1:1: ", "--bootstrap-servers");
    }

    @Test
    void profiles_of_spring_are_refused_if_they_differ_in_how_to_connect() throws Exception {
        String file = CONFLUENT + "#---\nspring.config.activate.on-profile=dev\n";

        assertThat(load(file + "acks=1", "own").warnings()).isEmpty();
        assertThatThrownBy(() -> load(file + "bootstrap.servers=dev:9092", "own"))
                .hasMessageContainingAll("bootstrap.servers", "profile");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "quarkus.kafka-streams.tls-configuration-name",
                "spring.kafka.jaas.options.password",
                "spring.cloud.stream.kafka.binder.jaas.login-module",
                "kafka.sasl.password",
                "kafka.ssl.enabled",
                "enable.ssl.certificate.verification",
                "java.security.auth.login.config"
            })
    void a_setting_for_security_that_kafka_does_not_have_is_named(String key) throws Exception {
        assertThat(load(CONFLUENT + key + "=" + SECRET, "own").warnings())
                .singleElement()
                .asString()
                .contains(key + ": is not read")
                .doesNotContain(SECRET);
    }

    @Test
    void a_login_class_is_refused_beside_a_user_name_that_would_not_use_it() {
        String file = CONFLUENT.replace("sasl.jaas", "#") + "sasl.username=me\nsasl.password=s3cret\n";

        assertThatThrownBy(() -> load(file + "sasl.client.callback.handler.class=com.example.Handler", "own"))
                .hasMessageContaining("sasl.client.callback.handler.class");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.keymanager.algorithm=SunX509",
                "ssl.trustmanager.algorithm=PKIX",
                "ssl.provider=",
                "security.providers=",
                "ssl.engine.factory.class=org.apache.kafka.common.security.ssl.DefaultSslEngineFactory",
                "ssl.endpoint.identification.algorithm=HTTPS",
                "ssl.protocol=TLSv1.3",
                "producer.security.protocol=SASL_SSL",
                "spring.kafka.jaas.enabled=false",
                "spring.kafka.properties.schema.registry.ssl.truststore.location=registry.jks",
                "server.ssl.key-store-password=of-the-web-server"
            })
    void the_defaults_of_kafka_and_the_settings_of_other_services_change_nothing(String line) throws Exception {
        ProxyConfig expected = load(CONFLUENT, "shared");

        assertThat(load(CONFLUENT + line, "shared")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.kafka.security.protocol=PLAINTEXT", "consumer.security.protocol=PLAINTEXT"})
    void the_name_that_the_tools_of_kafka_read_takes_precedence_with_a_warning(String line) throws Exception {
        ProxyConfig config = load(CONFLUENT + line, "own");

        assertThat(config.clusters()).isEqualTo(load(CONFLUENT, "own").clusters());
        assertThat(config.warnings()).singleElement().asString().contains("security.protocol");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.kafka.properties[$1]=", "spring.kafka.properties.[$1]="})
    void settings_in_the_brackets_of_spring_have_the_same_meaning(String form) throws Exception {
        for (String file : List.of(CONFLUENT, AIVEN)) {
            String ofSpring = file.replaceAll("(?m)^((?:ssl|sasl|security)[\\w.]+)=", form);

            assertThat(load(ofSpring, "shared").clusters())
                    .isEqualTo(load(file, "shared").clusters());
        }
    }

    @Test
    void the_ssl_settings_of_spring_have_the_same_meaning() throws Exception {
        ClusterConfig ofSpring = cluster("""
            spring.kafka.bootstrapServers=kafka.example.com:12345
            spring.kafka.security.protocol=SSL
            spring.kafka.ssl.key-store-type=PKCS12
            spring.kafka.ssl.key-store-location=file:client.p12
            spring.kafka.ssl.keyStorePassword=keystore-secret
            spring.kafka.ssl.key-password=keystore-secret
            spring.kafka.ssl.trust-store-location=file:client-trust.p12
            spring.kafka.ssl.truststore-password=keystore-secret
            """, "shared");

        assertThat(ofSpring).isEqualTo(cluster(AIVEN, "shared"));
    }

    @Test
    void ssl_protocol_turns_the_newer_version_off_also_after_the_file_is_read_again() throws Exception {
        for (String file : List.of(CONFLUENT, AIVEN.replace("ssl.protocol=TLS\n", ""))) {
            ClusterConfig cluster = cluster(file + "ssl.protocol=TLSv1.2", "shared");

            for (var tls : List.of(
                    cluster.upstream().tls().orElseThrow(),
                    cluster.access().tls().orElseThrow())) {
                assertThat(tls.tls().protocols()).containsExactly("TLSv1.2");
                assertThat(tls.source().read().tls().protocols()).containsExactly("TLSv1.2");
            }
        }
    }

    @Test
    void a_file_with_no_other_ssl_setting_than_the_version_keeps_the_truststore_of_another() throws Exception {
        Path own = Files.writeString(directory.resolve("own.properties"), AIVEN);
        Path ofClients = Files.writeString(directory.resolve("clients.properties"), CONFLUENT + "ssl.protocol=TLSv1.2");

        var tls = new ConfigLoader(directory, Map.of())
                .fromText(
                        "test",
                        "clusters: [{upstream: {command.config: '%s', client.credentials.file: '%s'}}]"
                                .formatted(own, ofClients))
                .clusters()
                .get(0)
                .upstream()
                .tls()
                .orElseThrow()
                .source()
                .read()
                .tls();

        assertThat(tls.protocols()).containsExactly("TLSv1.2");
        assertThat(tls.trust()).isPresent();
        assertThat(tls.keys()).isEmpty();
    }

    @Test
    void a_file_can_be_read_again_if_the_section_replaces_its_unread_settings() throws Exception {
        Path file = Files.writeString(
                directory.resolve("quarkus.properties"),
                CONFLUENT.replace("security.protocol", "kafka.security.protocol") + "kafka.ssl.protocol=TLSv1.2");
        String upstream =
                "command.config: '%s', client.properties: {security.protocol: SASL_SSL, ssl.protocol: TLSv1.2}"
                        .formatted(file);

        KafkaAccess access = new ConfigLoader(directory, Map.of(), true)
                .fromText("test", "clusters: [{upstream: {" + upstream + "}}]")
                .clusters()
                .get(0)
                .access();

        assertThat(access.tls().orElseThrow().source().read().tls().protocols()).containsExactly("TLSv1.2");
        assertThat(access.login().orElseThrow().settings().reread().mechanism()).isEqualTo("PLAIN");
    }

    @Test
    void a_password_in_utf_8_causes_a_warning_unless_the_file_declares_its_encoding() throws Exception {
        String file = CONFLUENT.replace(SECRET, SECRET + "\u00e4");

        assertThat(load(file, "own").warnings())
                .singleElement()
                .asString()
                .contains("sasl.jaas.config", "UTF-8")
                .doesNotContain(SECRET);
        assertThat(load("\uFEFF" + file, "own").warnings()).isEmpty();
        assertThat(load(CONFLUENT.replace(SECRET, "\\u00e4"), "own").warnings()).isEmpty();
    }

    @Test
    void an_empty_password_opens_a_truststore_as_in_kafka() throws Exception {
        KeyStore store = KeyStore.getInstance(key.truststore().toFile(), SelfSigned.PASSWORD.toCharArray());
        try (OutputStream out = Files.newOutputStream(directory.resolve("open.p12"))) {
            store.store(out, new char[0]);
        }

        ClusterConfig cluster =
                cluster(CONFLUENT + "ssl.truststore.location=open.p12\nssl.truststore.password=", "own");

        assertThat(cluster.upstream()
                        .tls()
                        .orElseThrow()
                        .tls()
                        .trust()
                        .orElseThrow()
                        .load())
                .hasSize(1);
    }

    @Test
    void clients_get_a_client_certificate_only_on_request() throws Exception {
        assertThat(cluster(AIVEN, "own").access().hasCredentials()).isTrue();
        assertThat(cluster(AIVEN, "own").upstream().tls().orElseThrow().tls().keys())
                .isEmpty();
        assertThat(load(AIVEN, "own").warnings()).singleElement().asString().contains("--client-login to shared");
        assertThat(cluster(AIVEN, "shared").upstream().tls().orElseThrow().tls().keys())
                .hasSize(1);
    }

    @Test
    void a_file_from_windows_and_settings_in_yaml_have_the_same_meaning() throws Exception {
        ProxyConfig expected = load(CONFLUENT, "own");
        String windows = CONFLUENT.replace("\n", "\r\n");

        assertThat(load("\uFEFF" + windows, "own")).isEqualTo(expected);
        assertThat(load(CONFLUENT.replace("=SASL_SSL", "=\"SASL_SSL\""), "own")).isEqualTo(expected);
        assertThat(load(windows.getBytes(UTF_16), "own")).isEqualTo(expected);
        ProxyConfig inYaml = new ConfigLoader(Path.of("elsewhere"), Map.of()).fromText("test", """
            clusters:
              - bootstrap.servers: pkc-1.example.com:9092
                upstream:
                  security.protocol: SASL_SSL
                  sasl.mechanism: PLAIN
                  sasl.jaas.config: %s required username='KEY' password='s3cret';
            """.formatted(PLAIN));
        ClusterConfig fromFile = expected.clusters().get(0);
        ClusterConfig fromYaml = inYaml.clusters().get(0);
        // Only the file can change without a reload.
        assertThat(fromYaml.upstream())
                .usingRecursiveComparison()
                .ignoringFields("tls.value.origin")
                .isEqualTo(fromFile.upstream());
        assertThat(fromYaml.access().tls()).isEqualTo(fromYaml.upstream().tls());
        assertThat(fromYaml.access().login().orElseThrow().atStart())
                .isEqualTo(fromFile.access().login().orElseThrow().atStart());
    }

    @ParameterizedTest
    @CsvSource({"SASL_PLAINTEXT, SASL_SSL, security.protocol", "pkc-1.example.com, pkc-2.example.com, bootstrap.servers"
    })
    void a_password_for_other_brokers_or_for_tls_is_not_sent_as_before(String before, String after, String changed)
            throws Exception {
        String file = CONFLUENT.replace("SASL_SSL", "SASL_PLAINTEXT");
        LoginSettings login = cluster(file, "shared").upstream().login().orElseThrow();

        load(file.replace(before, after).replace(SECRET, "rotated"), "own");
        assertThatThrownBy(login::reread).hasMessageContaining(changed).hasMessageContaining("restart");

        load(file.replace(":9092", ":9092,added.example.com:9092").replace(SECRET, "rotated"), "own");
        assertThat(SaslSettings.of(login.reread()).toString()).contains("rotated");
    }

    @Test
    void a_shared_login_follows_its_file_unless_that_has_become_invalid() throws Exception {
        LoginSettings login = cluster(CONFLUENT, "shared").upstream().login().orElseThrow();

        load(CONFLUENT.replace("s3cret", "rotated"), "own");
        assertThat(SaslSettings.of(login.reread()).toString()).contains("rotated");

        assertThatThrownBy(() -> load(CONFLUENT.replace("s3cret';", "s3cret"), "own"))
                .isInstanceOf(InvalidConfigException.class);
        assertThatThrownBy(login::reread)
                .hasMessageContaining("sasl.jaas.config")
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        security.protocol | #security.protocol | security.protocol: is missing
        sasl.mechanism | #sasl.mechanism | sasl.mechanism: is missing
        =PLAIN | =SCRAM-SHA-256 | :3:1: clusters[0].upstream.sasl.jaas.config: uses
        password='s3cret'; | password s3cret; | is not a valid login entry
        'KEY' | \u2018KEY\u2019 x | a curly quote
        'KEY' | \u00a0'KEY' x | a no-break space
        'KEY' | 'K\u00e0\u00eb\u00c8' x | is not a valid login entry
            =pkc | =SSL://pkc | differs from SSL:// in bootstrap.servers
        =pkc | =kafka://me:s3cret@pkc | contains '@' or '='
        acks=all | sasl.login.callback.handler.class=com.example.Missing | put its jar into plugins.directory
        acks=all | sasl.password=s3cret | cannot be combined with
        """)
    void an_ambiguous_file_gets_one_message_with_the_cause_and_no_secret(String right, String wrong, String expected) {
        InvalidConfigException invalid =
                catchThrowableOfType(InvalidConfigException.class, () -> load(CONFLUENT.replace(right, wrong), "own"));

        assertThat(invalid.errors())
                .singleElement()
                .asString()
                .contains(expected)
                .doesNotContain(SECRET);
    }

    @Test
    void topoxys_own_clients_log_in_with_a_class_from_the_directory_of_plugins(@TempDir Path home) throws Exception {
        String handler = "com.example.TokenLogin";
        PluginJar.in(home)
                .with(handler, """
                    package com.example;
                    import org.apache.kafka.common.security.oauthbearer.internals.unsecured.*;
                    public class TokenLogin extends OAuthBearerUnsecuredLoginCallbackHandler {}
                    """)
                .writeTo(Files.createDirectory(home.resolve("plugins")).resolve("login.jar"));
        KafkaAccess access = new ConfigLoader(home, Map.of())
                .fromText("test", """
                    clusters:
                      - bootstrap.servers: SASL_SSL://127.0.0.1:%d
                        upstream:
                          sasl.mechanism: OAUTHBEARER
                          sasl.jaas.config: org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="me";
                          sasl.login.callback.handler.class: %s
                    """.formatted(FreePorts.consecutive(1), handler))
                .clusters()
                .get(0)
                .access();

        // Creating a client fetches the first token.
        assertThatCode(() -> access.admin(Map.of()).close(Duration.ZERO)).doesNotThrowAnyException();
    }

    private static ProxyConfig withSaslSection(String... lines) throws InvalidConfigException {
        return new ConfigLoader(directory, Map.of())
                .fromText(
                        "test",
                        "clusters:\n  - bootstrap.servers: b:9092\n    upstream:\n      tls: {}\n      sasl:\n"
                                + String.join("\n", lines).indent(8));
    }

    @Test
    void the_section_sasl_takes_a_password_from_a_jaas_entry() throws Exception {
        String entry = "sasl.jaas.config: " + PLAIN + " required username=\"KEY\" password=\"s3cret\";";

        assertThat(relayed(withSaslSection("sasl.mechanism: PLAIN", entry)))
                .isEqualTo(relayed(
                        withSaslSection("sasl.mechanism: PLAIN", "sasl.username: KEY", "sasl.password: s3cret")));
        assertThatThrownBy(() -> withSaslSection("sasl.mechanism: SCRAM-SHA-512", entry))
                .hasMessageContaining("upstream.sasl.sasl.jaas.config: uses " + PLAIN)
                .hasMessageNotContaining(SECRET);
        assertThatThrownBy(() -> withSaslSection("sasl.mechanism: PLAIN", entry, "sasl.password: other"))
                .hasMessageContaining("cannot be combined");
    }

    @Test
    void the_section_sasl_takes_client_credentials_from_a_jaas_entry() throws Exception {
        ProxyConfig config = withSaslSection(
                "sasl.mechanism: OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url: https://issuer.example.com/token",
                "sasl.jaas.config: org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
                        + " clientId='me' clientSecret='s3cret';");

        assertThat(relayed(config))
                .containsEntry("sasl.login.callback.handler.class", OAuthBearerLoginCallbackHandler.class)
                .extractingByKey("sasl.jaas.config")
                .asString()
                .contains("clientId='me'");
    }

    @Test
    void a_grant_type_causes_a_warning_whose_fix_gets_a_token_for_an_assertion() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String claims = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString("{\"sub\":\"me\",\"exp\":4000000000}".getBytes(UTF_8));
        String jwt = "e30." + claims + ".c2ln";
        issuer.createContext("/token", exchange -> {
            try (exchange) {
                requests.add(
                        URLDecoder.decode(new String(exchange.getRequestBody().readAllBytes(), UTF_8), UTF_8));
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(("{\"access_token\":\"" + jwt + "\"}").getBytes(UTF_8));
            }
        });
        issuer.start();
        try {
            String file = """
                bootstrap.servers=SASL_SSL://127.0.0.1:%d
                sasl.mechanism=OAUTHBEARER
                sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:%d/token
                sasl.oauthbearer.grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer
                sasl.oauthbearer.assertion.file=%s
                """.formatted(
                            FreePorts.one(),
                            issuer.getAddress().getPort(),
                            Files.writeString(directory.resolve("assertion"), jwt));
            String retriever = JwtBearerJwtRetriever.class.getName();
            assertThat(load(file, "own").warnings())
                    .singleElement()
                    .asString()
                    .contains("grant.type: is ignored")
                    .endsWith(retriever);

            ProxyConfig fixed = load(file + "sasl.oauthbearer.jwt.retriever.class=" + retriever, "own");
            fixed.clusters().get(0).access().admin(Map.of()).close(Duration.ZERO);

            assertThat(fixed.warnings()).isEmpty();
            assertThat(requests).first().asString().contains("grant-type:jwt-bearer", "assertion=" + jwt);
        } finally {
            issuer.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"${KAFKA_SECRET}", "${env:KAFKA_SECRET}", "${kafka.secret:s3cret}", "a-${file:/a/b:key}"})
    void a_placeholder_that_nothing_replaces_is_refused(String placeholder) {
        String withoutLogin = CONFLUENT.replace("sasl.jaas", "#");
        Map<String, String> files = Map.of(
                "sasl.jaas.config", CONFLUENT.replace(SECRET, placeholder),
                "sasl.password", withoutLogin + "sasl.username=KEY\nsasl.password=" + placeholder,
                "ssl.key.password", CONFLUENT + "spring.kafka.ssl.key-password=" + placeholder);

        files.forEach((key, file) -> assertThatThrownBy(() -> load(file, "own"))
                .hasMessageContainingAll("client.properties:", key + ": has a placeholder", "config.providers")
                .hasMessageNotContaining(placeholder));
        assertThatThrownBy(() -> load("bootstrap.servers=" + placeholder + ":9092", "own"))
                .hasMessageContaining("bootstrap.servers: has a placeholder");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "security.protocol=PLAINTEXT\nssl.truststore.password=${TRUST}",
                "security.protocol=SSL\nsasl.jaas.config=${LOGIN}",
                "sasl.oauthbearer.client.credentials.client.secret=${SECRET}",
                "sasl.oauthbearer.token.endpoint.url=http://idp.invalid/token"
            })
    void a_setting_that_the_protocol_or_mechanism_ignores_is_not_refused(String lines) {
        assertThatCode(() -> load(CONFLUENT + lines, "own")).doesNotThrowAnyException();
    }

    @Test
    void a_provider_must_know_its_variable_and_may_return_any_password() throws Exception {
        Path secrets = Files.writeString(directory.resolve("secrets.properties"), "known=${s3cret}");
        String file = CONFLUENT.replace("sasl.jaas", "#") + """
            config.providers=file
            config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
            sasl.username=KEY
            """ + "sasl.password=${file:" + secrets;

        assertThat(jaasEntry(cluster(file + ":known}", "shared"))).contains("\"${s3cret}\"");
        assertThatThrownBy(() -> load(file + ":unknown}", "own")).hasMessageContaining("has a placeholder");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pa${ssword", "$s3cret{}", "${#!}x", "${}"})
    void a_password_may_contain_the_characters_of_a_placeholder(String password) throws Exception {
        assertThat(jaasEntry(cluster(CONFLUENT.replace(SECRET, password), "shared")))
                .contains(password);
    }

    @Test
    void a_placeholder_is_accepted_in_a_setting_that_is_not_used() throws Exception {
        Path properties = Files.writeString(directory.resolve("spring.properties"), """
            spring.kafka.bootstrap-servers=${SERVERS}
            spring.datasource.password=${DATABASE_SECRET}
            security.protocol=SASL_SSL
            sasl.mechanism=PLAIN
            sasl.username=KEY
            sasl.password=${KAFKA_SECRET}
            """);
        Path yaml = Files.writeString(directory.resolve("spring.yaml"), """
            clusters:
              - bootstrap.servers: b:9093
                upstream: {command.config: '%s', client.login: shared, sasl.password: '${KAFKA_SECRET}'}
            """.formatted(properties));

        ProxyConfig config = new ConfigLoader(directory, Map.of("KAFKA_SECRET", "${s3cret}")).fromFile(yaml);

        assertThat(jaasEntry(config.clusters().get(0))).contains("\"${s3cret}\"");
    }

    private static String jaasEntry(ClusterConfig cluster) throws Exception {
        Object entry = SaslSettings.of(cluster.upstream().login().orElseThrow().reread())
                .get("sasl.jaas.config");
        return entry instanceof Password password ? password.value() : String.valueOf(entry);
    }

    @Test
    void a_client_secret_only_goes_to_another_machine_in_clear_if_an_option_allows_it() throws Exception {
        String file = """
            bootstrap.servers=b:9093
            security.protocol=SASL_SSL
            sasl.mechanism=OAUTHBEARER
            sasl.oauthbearer.token.endpoint.url=http://203.0.113.7/token
            sasl.oauthbearer.client.credentials.client.id=topoxy
            sasl.oauthbearer.client.credentials.client.secret=s3cret
            """;
        assertThatThrownBy(() -> load(file, "own")).hasMessageContainingAll("token.endpoint.url", "allow.plaintext");

        var allowing = Map.of(
                CommandLineSetting.COMMAND_CONFIG,
                directory.resolve("client.properties").toString(),
                CommandLineSetting.ALLOW_PLAINTEXT,
                "true");
        assertThatCode(() -> {
                    new ConfigLoader(directory, Map.of(), true).fromOptions(allowing);
                    load(file.replace("http:", "https:"), "own");
                })
                .doesNotThrowAnyException();

        var login = cluster(file.replace("http:", "https:"), "shared")
                .upstream()
                .login()
                .orElseThrow();
        Files.writeString(directory.resolve("client.properties"), file);
        assertThatThrownBy(login::reread).hasMessageContainingAll("token.endpoint.url", "https");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "upstream: {sasl: {sasl.mechanism: OAUTHBEARER, %s, sasl.oauthbearer.client.credentials.client.id: a,"
                        + " sasl.oauthbearer.client.credentials.client.secret: s3cret}}",
                "topology.description: {group.streams.topology.description.class: kafka,"
                        + " plugin.config: {client.%s}}"
            })
    void the_same_holds_for_the_other_token_endpoints(String settings) throws Exception {
        String yaml = "clusters:\n  - bootstrap.servers: 127.0.0.1:9093\n    "
                + settings.formatted("sasl.oauthbearer.token.endpoint.url: 'http://203.0.113.7'");
        Path file = Files.writeString(directory.resolve("oauth.yaml"), yaml);
        var loader = new ConfigLoader(directory, Map.of());
        assertThatThrownBy(() -> loader.fromFile(file))
                .hasMessageContainingAll("token.endpoint.url", "allow.plaintext");

        Files.writeString(file, yaml + "\n    allow.plaintext: true");
        assertThat(loader.fromFile(file).clusters()).hasSize(1);
    }

    @Test
    void a_mechanism_without_credentials_causes_a_warning() throws Exception {
        assertThat(load(CONFLUENT.replace("sasl.jaas", "#"), "own").warnings())
                .singleElement()
                .asString()
                .endsWith("add sasl.jaas.config");
    }

    @Test
    void a_reload_without_the_credentials_counts_as_a_removal() throws Exception {
        ProxyConfig running = load(CONFLUENT, "own");

        assertThat(RemovedSettings.between(
                        running, load(CONFLUENT.substring(0, CONFLUENT.indexOf("sasl.jaas")), "own")))
                .containsExactly("Topoxy's own credentials of cluster 'main'");
        assertThat(RemovedSettings.between(running, load(CONFLUENT.replace(SECRET, "new"), "own")))
                .isEmpty();
    }

    @Test
    void random_text_is_read_as_java_reads_it() throws Exception {
        Random random = new Random(1);
        List<String> parts = List.of("a", "b", "=", ":", " ", "\n", "\r\n", "x\\\n", "\\\\", "#", "!");
        for (int i = 0; i < 2_000; i++) {
            String text = random.ints(20, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
            Properties expected = new Properties();
            expected.load(new StringReader(text));
            expected.replaceAll((name, value) -> value.toString().strip());
            Map<Object, Object> read = new HashMap<>();
            PropertiesFile.parse("test", text)
                    .forEach(entry -> read.put(entry.getKey(), entry.getValue().text()));
            assertThat(read).as(text).isEqualTo(expected);
        }
    }

    @Test
    void a_custom_login_handler_gets_the_settings_that_kafka_does_not_define() throws Exception {
        var cluster = load("""
            bootstrap.servers=127.0.0.1:9093
            security.protocol=SASL_SSL
            sasl.mechanism=OAUTHBEARER
            sasl.login.callback.handler.class=%s
            my.tenant-id=shop
            acks=0
            """.formatted(OAuthBearerUnsecuredLoginCallbackHandler.class.getName()), "shared")
                .clusters()
                .get(0);

        Map<String, Object> ofRelay = SaslSettings.of(cluster.upstream().login().orElseThrow());
        Map<String, Object> ofOwnClients = cluster.access().create(Map.of(), all -> all);

        assertThat(ofRelay).containsEntry("my.tenant-id", "shop").doesNotContainKey("acks");
        assertThat(ofOwnClients).containsAllEntriesOf(ofRelay);
    }
}
