package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Checks the messages for invalid configurations. Each message has the position, the key, the value and a suggested
 * fix, and all errors are reported together.
 */
@SuppressWarnings("StringConcatToTextBlock")
class ConfigErrorsTest {
    private static final String SERVERS = "    bootstrap.servers: b:9092\n";

    @TempDir
    Path directory;

    @TestFactory
    List<DynamicTest> errors_contain_position_setting_value_and_solution() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        for (String subject : List.of("admin", "clusters", "descriptions", "limits", "security", "syntax")) {
            try (InputStream in = ConfigErrorsTest.class.getResourceAsStream("errors/" + subject + ".yaml")) {
                Load yaml = new Load(LoadSettings.builder().build());
                for (Object example : (List<?>) yaml.loadFromInputStream(in)) {
                    tests.add(testOf((Map<?, ?>) example));
                }
            }
        }
        return tests;
    }

    private DynamicTest testOf(Map<?, ?> example) {
        return DynamicTest.dynamicTest(
                String.valueOf(example.get("name")),
                () -> assertThat(errors(String.valueOf(example.get("config")))).isEqualTo(example.get("errors")));
    }

    @Test
    void a_path_must_start_in_its_section_and_cannot_repeat_a_nested_setting() throws IOException {
        assertThat(errors("admin: {listen: none}\nadmin.listen: none\ntelemetry.enabled: false\nclusters:\n  -\n"
                        + SERVERS))
                .containsExactly(
                        "2:1: admin.listen: is already set at FILE:1:9: remove one",
                        "3:1: telemetry.enabled: is in the wrong section: move it to clusters[]");
    }

    @Test
    void a_misplaced_setting_is_reported_with_the_nearest_sections_that_accept_it() throws IOException {
        assertThat(errors("clusters:\n  - ssl.truststore.location: ca.pem\n" + SERVERS))
                .containsExactly(
                        "2:5: clusters[0].ssl.truststore.location: is in the wrong section: move it to clusters[].tls"
                                + " or clusters[].upstream.tls or clusters[].topology.description.openlineage.tls or"
                                + " clusters[].telemetry.otlp.tls");
    }

    @Test
    void a_default_cannot_contain_another_variable() throws IOException {
        assertThat(errors("admin:\n  token: ${TOKEN:-${ANOTHER_ADMIN_TOKEN}}\nclusters:\n  -\n" + SERVERS))
                .containsExactly("2:10: admin.token: the default of TOKEN contains a variable: use a fixed value");
    }

    @Test
    void an_empty_user_name_and_unused_login_options_are_errors() throws IOException {
        assertThat(errors("""
            clusters:
              - bootstrap.servers: b:9092
                upstream:
                  sasl:
                    sasl.mechanism: PLAIN
                    sasl.username: ${KAFKA_USER:-}
                    sasl.password: secret
                    sasl.client.callback.handler.class: Handler
            """))
                .containsExactly(
                        "6:24: clusters[0].upstream.sasl.sasl.username: is empty: specify a value",
                        "8:45: clusters[0].upstream.sasl.sasl.client.callback.handler.class: requires"
                                + " sasl.login.callback.handler.class: set that, or remove this setting");
    }

    @Test
    void addresses_that_other_programs_accept_are_rejected_with_the_reason() throws IOException {
        assertThat(errors("clusters:\n  - bootstrap.servers: INTERNAL://b:9092\n"
                        + "    telemetry: {otlp: {url: 'http://otel_collector:4318'}}\n"))
                .containsExactly(
                        "2:24: clusters[0].bootstrap.servers: has a scheme that does not tell whether the brokers use"
                                + " TLS: use one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL, or only host:port",
                        "3:29: clusters[0].telemetry.otlp.url: has '_' in its host name, which Java does not allow: use"
                                + " another name");
    }

    @Test
    void a_missing_plugins_directory_is_an_error_only_if_it_was_configured() throws IOException {
        assertThat(errors("clusters:\n  - topology.description: {plugins.directory: nowhere}\n" + SERVERS))
                .containsExactly("2:47: clusters[0].topology.description.plugins.directory: '"
                        + directory.resolve("nowhere")
                        + "' is not a directory: create it, or set the directory that contains the plugins");
    }

    private List<String> errors(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("topoxy.yaml"), yaml);
        ConfigLoader loader = new ConfigLoader(directory, Map.of());
        InvalidConfigException invalid =
                catchThrowableOfType(InvalidConfigException.class, () -> loader.fromFile(file));
        assertThat(invalid).as("accepted:\n%s", yaml).isNotNull();
        return invalid.errors().stream()
                .map(error -> error.substring(file.toString().length() + 1).replace(file.toString(), "FILE"))
                .toList();
    }
}
