package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.config.cluster.ClusterConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a gateway gives its clients no more than the brokers do, unless a value asks for that. */
@Tag("long")
class ExposureTest {
    private static final String PLAIN = "bootstrapServers: kafka:9092\n";
    private static final String TLS = PLAIN + "tls: {enabled: true, existingSecret: t}\n";
    private static final String MUTUAL =
            PLAIN + "tls: {enabled: true, existingSecret: t, clientAuth: required, clientCaSecret: ca}\n";
    private static final String CERTIFICATE = "tls: {enabled: true, clientSecret: c}";
    private static final String LOGIN = "upstream: {sasl: {mechanism: PLAIN, username: u, existingSecret: s}}\n";
    private static final String SHARED = "|upstream.sharedLogin";
    private static final String PLAINTEXT = "|tls.allowPlaintext";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                TLS + "upstream: {" + CERTIFICATE + "}" + SHARED,
                MUTUAL + "upstream: {" + CERTIFICATE + "}" + SHARED,
                TLS + "upstream: {commandConfig: {existingSecret: k}, " + CERTIFICATE + "}" + SHARED,
                PLAIN + LOGIN + SHARED,
                PLAIN + LOGIN + "networkPolicy: {enabled: true, clients: [{podSelector: {}}]}" + SHARED,
                TLS + "clusterSettings: {upstream: {tls: {ssl.keystore.location: /etc/topoxy/own/key.p12}}}" + SHARED,
                PLAIN + "clusterSettings: {upstream: {sasl: {sasl.mechanism: PLAIN, sasl.username: u, sasl.password:"
                        + " p}}}" + SHARED,
                PLAIN + "upstream: {tls: {enabled: true}}" + PLAINTEXT,
                "upstream: {commandConfig: {existingSecret: k}}" + PLAINTEXT,
                "bootstrapServers: SASL_SSL://kafka:9093" + PLAINTEXT,
                PLAIN + "clusterSettings: {upstream: {tls: {}}}" + PLAINTEXT,
                PLAIN + "clusterSettings: {upstream: {client.properties: {security.protocol: SSL}}}" + PLAINTEXT
            })
    void an_unsafe_gateway_needs_the_value_that_the_error_names(String valuesAndFix) throws IOException {
        String[] parts = valuesAndFix.split("\\|", 2);
        Optional<Path> values = Optional.of(
                Files.writeString(directory.resolve("values.yaml"), Chart.HIDDEN_ADDRESSES + ": true\n" + parts[0]));

        assertThatThrownBy(() -> Chart.render(values, Map.of())).hasMessageContaining("--set " + parts[1] + "=true");
        assertThat(Chart.render(values, Map.of("mode", "sidecar")).configurations())
                .singleElement()
                .asString()
                .contains("listen: 127.0.0.1");
        assertThat(cluster(Chart.render(values, Map.of(parts[1], "true")))
                        .listen()
                        .address()
                        .host())
                .isEqualTo("0.0.0.0");
    }

    @Test
    void only_a_gateway_needs_the_value_that_accepts_hidden_addresses() throws IOException {
        Optional<Path> values = Optional.of(Files.writeString(directory.resolve("values.yaml"), PLAIN));

        assertThatThrownBy(() -> Chart.render(values, Map.of()))
                .hasMessageContainingAll("ACL that names a host", "--set allowHiddenAddresses=true");
        assertThat(Chart.render(values, Map.of("mode", "sidecar", "viewer.enabled", "true"))
                        .configurations())
                .hasSize(2)
                .noneMatch(configuration -> configuration.contains("allow.hidden.addresses"));
        for (String value : List.of("allowHiddenAddresses", "clusterSettings.allow\\.hidden\\.addresses")) {
            assertThat(cluster(Chart.render(values, Map.of(value, "true")))
                            .listen()
                            .address()
                            .host())
                    .isEqualTo("0.0.0.0");
        }
    }

    /** In each case, URL stands for the endpoint, and ALLOW for the place of the setting that allows plain HTTP. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "settings: {webhook: {url: 'URL', token: t, ALLOW}}",
                "settings: {webhook: {routes: [{applications: [a], url: 'URL', username: u, password: p, ALLOW}]}}",
                "clusterSettings: {telemetry: {otlp: {url: 'URL', headers: {X-Scope-OrgID: a}, ALLOW}}}",
                "clusterSettings: {topology.description: {openlineage: {url: 'URL', token: t, ALLOW}}}",
                "upstream: {sasl: {mechanism: OAUTHBEARER, username: u, existingSecret: s, tokenEndpointUrl: 'URL'}}\n"
                        + "clusterSettings: {ALLOW}"
            })
    void the_chart_refuses_credentials_over_plain_http_before_the_new_pod_would(String template) throws IOException {
        String values = PLAIN + "mode: sidecar\n" + template;
        String strict = values.replace("ALLOW", "allow.plaintext: false");

        assertThatThrownBy(() -> Chart.render(strict.replace("URL", "http://other:8080/path")))
                .hasMessageContainingAll("unencrypted", "'allow.plaintext: true'");
        for (String accepted : List.of(
                values.replace("ALLOW", "allow.plaintext: true").replace("URL", "http://other:8080/path"),
                strict.replace("URL", "https://other/path"),
                strict.replace("URL", "http://localhost:8080/path"))) {
            assertThat(Chart.render(accepted).configurations()).hasSize(1);
        }
    }

    @Test
    void one_error_names_all_that_is_missing() {
        assertThatThrownBy(() -> Chart.render(PLAIN + "upstream: {tls: {enabled: true}, clientCredentialsSecret: c}\n"
                        + "clusterSettings: {proxy.protocol: required}"))
                .hasMessageContainingAll("upstream.sharedLogin", "tls.allowPlaintext", "proxy.protocol.trusted");
    }

    @Test
    void a_shared_certificate_does_not_share_topoxys_own_login() {
        String values = TLS + "upstream: {sharedLogin: true, commandConfig: {existingSecret: k}, " + CERTIFICATE + "}";

        assertThat(Chart.render(values).configurations().get(0)).contains("client.login: shared-certificate");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TLS + "upstream: {sharedLogin: true, commandConfig: {existingSecret: k}}",
                TLS + "upstream: {tls: {enabled: true}}\nstore: {tls: {clientSecret: s}}",
                PLAIN + "upstream: {tls: {enabled: true}}\nclusterSettings: {allow.plaintext: true}",
                "bootstrapServers: SASL_PLAINTEXT://kafka:9092"
            })
    void other_gateways_lend_nothing(String values) throws IOException {
        var relayed = cluster(Chart.render(values)).upstream();

        assertThat(relayed.login()).isEmpty();
        assertThat(relayed.tls()).matches(tls -> tls.isEmpty() || !tls.get().hasKeys());
    }

    private ClusterConfig cluster(Manifests manifests) throws IOException {
        return Configuration.load(directory, manifests.configurations().get(0))
                .clusters()
                .get(0);
    }
}
