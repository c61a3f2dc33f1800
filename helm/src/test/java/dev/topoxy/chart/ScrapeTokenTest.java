package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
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

/** Checks that Prometheus sends its token only over TLS, unless a value allows plain HTTP. */
@Tag("long")
class ScrapeTokenTest {
    private static final String OPT_OUT = "admin.tls.allowPlaintext";
    private static final String TOKEN = """
            bootstrapServers: kafka:9092
            admin: {tokensSecret: tokens, tokens: [{name: p, role: view}]}
            """;
    private static final String SCRAPE = TOKEN + "monitoring: {applications: true, token: p, ";
    private static final String SIDECARS = SCRAPE + "podMonitor: {enabled: true, namespaces: [a]}}\nmode: sidecar\n";
    private static final String VIEWER =
            "viewer: {enabled: true, admin: {tokensSecret: own, tokens: [{name: p, role: view}]}}\n";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                SCRAPE + "podMonitor: {enabled: true}}",
                SCRAPE + "serviceMonitor: {enabled: true}}",
                SCRAPE + "serviceMonitor: {enabled: true}}\n" + VIEWER,
                SIDECARS
            })
    void a_token_needs_tls_or_the_value_that_the_error_names(String values) throws IOException {
        assertThatThrownBy(() -> Chart.render(values))
                .hasMessageContainingAll("unencrypted", "admin.tls.existingSecret", "--set " + OPT_OUT + "=true");
        assertThat(schemesWithToken(render(values, Map.of("admin.tls.existingSecret", "t"))))
                .containsOnly("https");
        assertThat(schemesWithToken(render(values, Map.of(OPT_OUT, "true")))).containsOnly("http");
    }

    @Test
    void sidecars_and_their_viewer_each_need_a_certificate() throws IOException {
        String values = SIDECARS + VIEWER;

        assertThatThrownBy(() -> render(values, Map.of("viewer.admin.tls.existingSecret", "v")))
                .hasMessageContaining("set admin.tls.existingSecret");
        assertThatThrownBy(() -> render(values, Map.of(OPT_OUT, "true", "viewer." + OPT_OUT, "false")))
                .hasMessageContaining("set viewer.admin.tls.existingSecret");
        assertThat(schemesWithToken(render(values, Map.of(OPT_OUT, "true")))).containsExactly("http", "http");
    }

    @Test
    void a_proxy_does_not_warn_of_the_plain_http_that_the_value_allows() throws IOException {
        String configuration =
                render(TOKEN, Map.of(OPT_OUT, "true")).configurations().get(0);

        assertThat(Configuration.load(directory, configuration).warnings()).isEmpty();
    }

    @Test
    void the_example_for_teams_verifies_the_certificates() {
        Manifests manifests = Chart.render(Chart.EXAMPLES.resolve("sidecar-teams.yaml"));

        assertThat(endpointsWithToken(manifests)).hasSize(3).allSatisfy(endpoint -> {
            assertThat(endpoint.path("scheme").asText()).isEqualTo("https");
            assertThat(endpoint.path("tlsConfig").fieldNames()).toIterable().containsOnly("ca", "serverName");
        });
    }

    private Manifests render(String values, Map<String, String> set) throws IOException {
        return Chart.render(
                Optional.of(Files.writeString(
                        directory.resolve("values.yaml"), Chart.HIDDEN_ADDRESSES + ": true\n" + values)),
                set);
    }

    private static List<String> schemesWithToken(Manifests manifests) {
        return endpointsWithToken(manifests).stream()
                .map(endpoint -> endpoint.path("scheme").asText("http"))
                .toList();
    }

    private static List<JsonNode> endpointsWithToken(Manifests manifests) {
        return manifests.all().stream()
                .flatMap(object -> object.findParents("authorization").stream())
                .toList();
    }
}
