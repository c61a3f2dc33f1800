package dev.topoxy.app.config.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.sasl.SaslSettings;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.testkit.PluginJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads login handlers and config providers that need a library from the directory of plugins. */
@Tag("long")
class LoginPluginsTest {

    private static final String LOGIN = """
        bootstrap.servers=127.0.0.1:1
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=PLAIN
        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="me" password="${vault:key}";
        """;
    private static final String PROVIDER = "config.providers=vault\nconfig.providers.vault.class=acme.Provider";
    private static final String EAGER_HANDLER = "sasl.login.callback.handler.class=acme.EagerHandler";
    private static final String LAZY_HANDLER = "sasl.login.callback.handler.class=acme.LazyHandler";

    private static Path library;
    private static Path plugin;

    @TempDir
    private Path home;

    @BeforeAll
    static void build(@TempDir Path directory) throws IOException {
        library = PluginJar.in(directory).with("org.vault.Vault", """
                    package org.vault;
                    public class Vault { public static String read() { return "s3cret"; } }
                    """).writeTo(directory.resolve("library.jar"));
        plugin = PluginJar.in(directory)
                .withDependency(library)
                .with("acme.Provider", """
                    package acme;
                    import java.util.*;
                    import org.apache.kafka.common.config.ConfigData;
                    public class Provider implements org.apache.kafka.common.config.provider.ConfigProvider {
                        public void configure(Map<String, ?> configs) {}
                        public ConfigData get(String path) { return new ConfigData(Map.of("key", org.vault.Vault.read())); }
                        public ConfigData get(String path, Set<String> keys) { return get(path); }
                        public void close() {}
                    }
                    """)
                .with("acme.LazyHandler", """
                    package acme;
                    import java.util.*;
                    public class LazyHandler implements org.apache.kafka.common.security.auth.AuthenticateCallbackHandler {
                        public void configure(
                                Map<String, ?> configs, String mechanism, List<javax.security.auth.login.AppConfigurationEntry> jaas) {
                            org.vault.Vault.read();
                        }
                        public void handle(javax.security.auth.callback.Callback[] callbacks) {}
                        public void close() {}
                    }
                    """)
                .with("acme.EagerHandler", """
                    package acme;
                    public class EagerHandler extends LazyHandler { static { org.vault.Vault.read(); } }
                    """)
                .writeTo(directory.resolve("plugin.jar"));
    }

    private void install(String directory) throws IOException {
        Path target = Files.createDirectories(home.resolve(directory));
        Files.copy(library, target.resolve("library.jar"));
        Files.copy(plugin, target.resolve("plugin.jar"));
    }

    private ClusterConfig load(String settings) throws Exception {
        String login = settings.equals(PROVIDER) ? LOGIN : LOGIN.replace("${vault:key}", "mine");
        Path file = Files.writeString(home.resolve("client.properties"), login + settings);
        return new ConfigLoader(home, Map.of())
                .fromText("test", "clusters: [{upstream: {command.config: '" + file + "', client.login: shared}}]")
                .clusters()
                .get(0);
    }

    @Test
    void a_config_provider_gives_the_password_also_when_the_file_is_read_again() throws Exception {
        install("plugins/vault");
        LoginSettings login = load(PROVIDER).upstream().login().orElseThrow();
        assertThat(String.valueOf(SaslSettings.of(login).get("sasl.jaas.config")))
                .contains("\"me\"", "s3cret");

        Files.writeString(home.resolve("client.properties"), LOGIN.replace("\"me\"", "\"you\"") + PROVIDER);

        assertThat(String.valueOf(SaslSettings.of(login.reread()).get("sasl.jaas.config")))
                .contains("\"you\"", "s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {PROVIDER, EAGER_HANDLER})
    void jars_side_by_side_get_one_line_whose_fix_works(String settings) throws Exception {
        install("plugins");

        assertThat(catchThrowableOfType(InvalidConfigException.class, () -> load(settings))
                        .errors())
                .singleElement()
                .asString()
                .contains("org/vault/Vault", "one sub-directory of plugins.directory")
                .hasLineCount(1);

        Files.move(home.resolve("plugins"), home.resolve("vault"));
        Files.move(
                home.resolve("vault"),
                Files.createDirectory(home.resolve("plugins")).resolve("vault"));
        assertThatCode(() -> load(settings)).doesNotThrowAnyException();
    }

    @Test
    void a_config_provider_without_a_jar_gets_the_fix() {
        assertThatThrownBy(() -> load(PROVIDER)).hasMessageContainingAll("acme.Provider", "plugins.directory");
    }

    @Test
    void a_library_that_is_only_missed_at_the_login_gets_the_fix() throws Exception {
        install("plugins");
        KafkaAccess access = load(LAZY_HANDLER).access();

        assertThatThrownBy(() -> access.admin(Map.of()).close(Duration.ZERO))
                .hasMessageContainingAll("org/vault/Vault", "one sub-directory of plugins.directory");
    }
}
