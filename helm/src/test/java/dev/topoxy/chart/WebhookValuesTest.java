package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class WebhookValuesTest {

    private static final String WEBHOOK = """
        bootstrapServers: kafka:9092
        admin: {url: "https://topoxy.example.com"}
        webhook: {existingSecret: hooks, routes: [{applications: [orders-*], key: orders}]}
        """;

    @TempDir
    Path directory;

    @Test
    void a_single_gateway_gets_its_urls_from_the_secret() {
        Manifests manifests = Chart.render(WEBHOOK + "replicas: 1");

        assertThat(keysOfHooks(manifests.only("Deployment"))).containsExactly("url", "orders");
        JsonNode config = Manifests.yaml(manifests.configurations().get(0));
        assertThat(config.path("webhook"))
                .isEqualTo(Manifests.yaml("routes: [{applications: [orders-*], url: '${WEBHOOK_ROUTE_0}'}]"));
        assertThat(config.at("/admin/url").asText()).isEqualTo("https://topoxy.example.com");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode: gateway", "mode: sidecar"})
    void only_the_viewer_sends_messages(String mode) throws IOException {
        Manifests manifests = Including.ifSidecar(directory, WEBHOOK + "viewer: {enabled: true}\n" + mode);

        assertThat(manifests.ofComponent("viewer", "Deployment").map(WebhookValuesTest::keysOfHooks))
                .containsExactly(List.of("url", "orders"));
        assertThat(Stream.of("Deployment", "Pod").flatMap(manifests::ofKind))
                .filteredOn(object -> !keysOfHooks(object).isEmpty())
                .hasSize(1);
        assertThat(manifests.configurations().stream().map(Manifests::yaml))
                .hasSizeGreaterThan(1)
                .allMatch(config ->
                        config.has("webhook") == config.path("mode").asText().equals("viewer"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicas: 2", "replicas: 1\nautoscaling: {enabled: true}", "mode: sidecar"})
    void several_proxies_need_a_viewer(String values) {
        assertThatThrownBy(() -> Chart.render(WEBHOOK + values)).hasMessageContaining("set viewer.enabled");
    }

    private static List<String> keysOfHooks(JsonNode object) {
        return object.findValues("secretKeyRef").stream()
                .filter(reference -> reference.path("name").asText().equals("hooks"))
                .map(reference -> reference.path("key").asText())
                .toList();
    }
}
