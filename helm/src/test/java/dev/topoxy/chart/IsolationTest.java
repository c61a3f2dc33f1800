package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.config.admin.ServedApplications;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a team gets from the examples. It can read every Secret that its pods use or receive. */
@Tag("long")
class IsolationTest {
    private static final String EXAMPLES = "dev.topoxy.chart.Chart#examples";
    private static final String SIDECAR = "mode: sidecar\nbootstrapServers: kafka:9092\n";

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource(EXAMPLES)
    void no_secret_of_the_viewer_reaches_a_sidecar_or_an_application(Path example) throws IOException {
        assertThat(leakedSecrets(Chart.read(example))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "upstream: {commandConfig: {existingSecret: leaked}}",
                "env: [{name: A, valueFrom: {secretKeyRef: {name: leaked, key: a}}}]"
            })
    void a_viewer_without_values_of_its_own_shares_the_secrets_of_sidecars(String values) throws IOException {
        assertThat(leakedSecrets(SIDECAR + "viewer: {enabled: true}\n" + values))
                .containsExactly("leaked");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{existingSecret: t}        | {}                  | viewer.admin.existingSecret",
                "{existingSecret: t}        | {existingSecret: t} | viewer.admin.existingSecret",
                "{tokensSecret: t}          | {}                  | viewer.admin.tokensSecret",
                "{tls: {existingSecret: t}} | {existingSecret: v} | viewer.admin.tls.existingSecret"
            })
    void sidecars_get_no_secret_that_opens_the_viewer(String ofSidecars, String ofViewer, String value) {
        String values = SIDECAR + "admin: %s\nviewer: {enabled: true, admin: %s}\n".formatted(ofSidecars, ofViewer);

        assertThatThrownBy(() -> Chart.render(values)).hasMessageContaining("set " + value + " to a new Secret");
        assertThatThrownBy(() -> Including.chart(directory, values + "injection: {enabled: false}"))
                .hasMessageContaining(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka", "com.example.Plugin"})
    void one_value_gives_each_namespace_its_own_topics_and_lets_the_viewer_read_all(String store) {
        String values = SIDECAR + "viewer: {enabled: true}\nstore: {type: " + store + ", topicsPerNamespace: %s}";

        Manifests manifests = Chart.render(values.formatted(true));

        assertThat(manifests.configurations())
                .map(configuration -> Manifests.yaml(configuration).findValuesAsText("team"))
                .containsExactlyInAnyOrder(List.of("${TOPOXY_NAMESPACE}"), List.of("*"));
        assertThat(manifests.injection().toString()).contains("metadata.namespace");
        assertThat(Chart.render(values.formatted(false)).configurations()).noneMatch(text -> text.contains("team:"));
    }

    /** Returns the Secrets of the viewer's pod that the pods of applications use, or that Prometheus sends to them. */
    private Set<String> leakedSecrets(String values) throws IOException {
        Manifests manifests = Including.ifSidecar(directory, values);
        Set<String> ofViewer = secrets(manifests.ofComponent("viewer", "Deployment"));
        ofViewer.retainAll(secrets(Stream.concat(
                manifests.ofKind("Pod").filter(pod -> pod.at("/spec").has("initContainers")),
                manifests.ofComponent("sidecar", "PodMonitor"))));
        return ofViewer;
    }

    private static Set<String> secrets(Stream<JsonNode> objects) {
        Set<String> names = new HashSet<>();
        objects.forEach(object -> {
            names.addAll(object.findValuesAsText("secretName"));
            Stream.of("secretKeyRef", "secretRef", "credentials")
                    .flatMap(reference -> object.findValues(reference).stream())
                    .forEach(reference -> names.add(reference.path("name").asText()));
        });
        return names;
    }

    @ParameterizedTest
    @MethodSource(EXAMPLES)
    void sidecars_serve_only_their_own_applications_and_know_no_other_team(Path example) throws IOException {
        for (JsonNode configuration : configurations(example)) {
            if (configuration.path("mode").asText().equals("sidecar")) {
                JsonNode admin = configuration.path("admin");
                assertThat(Configuration.load(directory, configuration.toString())
                                .served())
                        .isEqualTo(ServedApplications.OWN);
                assertThat(admin.has("sso")).isFalse();
                assertThat(admin.path("tokens").findValues("applications")).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @MethodSource(EXAMPLES)
    void applications_never_act_as_the_user_of_the_store(Path example) throws IOException {
        assertThat(configurations(example)).isNotEmpty().allSatisfy(configuration -> {
            JsonNode upstream = configuration.at("/clusters/0/upstream");
            assertThat(upstream.path("client.login").asText()).isNotEqualTo("shared");
            assertThat(upstream.path("tls").has("ssl.key.location")).isFalse();
            if (upstream.has("sasl")) {
                assertThat(configuration
                                .at("/clusters/0/topology.description/plugin.config/client.sasl.jaas.config")
                                .asText())
                        .contains("username=")
                        .doesNotContain("username=" + upstream.at("/sasl/sasl.username"));
            }
        });
    }

    private List<JsonNode> configurations(Path example) throws IOException {
        return Including.ifSidecar(directory, Chart.read(example)).configurations().stream()
                .map(Manifests::yaml)
                .toList();
    }

    @Test
    void a_load_balancer_keeps_the_addresses_of_clients() {
        assertThat(Chart.render("bootstrapServers: kafka:9092\nmode: gateway\nservice: {type: LoadBalancer}")
                        .ofKind("Service")
                        .filter(service -> service.at("/spec/type").asText().equals("LoadBalancer")))
                .isNotEmpty()
                .allSatisfy(service -> assertThat(
                                service.at("/spec/externalTrafficPolicy").asText())
                        .isEqualTo("Local"));
    }

    @Test
    void the_notes_do_not_advise_one_principal_for_several_namespaces() {
        String notes = Chart.notes("""
                mode: sidecar
                bootstrapServers: kafka:9092
                upstream: {commandConfig: {existingSecret: topoxy-kafka}}
                """);

        assertThat(notes).contains("topoxy-kafka", "docs/teams.md").doesNotContain("in each namespace");
    }

    @Test
    void no_token_comes_from_what_kubernetes_shows_about_a_pod() throws IOException {
        String withViewer = SIDECAR + "viewer: {enabled: true}\n";
        Stream<JsonNode> containers = Stream.of(
                        Chart.render("bootstrapServers: kafka:9092").proxies().stream(),
                        Including.chart(directory, withViewer).proxies().stream(),
                        Chart.render(SIDECAR + "patch: {name: orders}")
                                .only("Deployment")
                                .at("/spec/template/spec/initContainers")
                                .valueStream())
                .flatMap(each -> each);

        assertThat(containers).hasSize(5).allSatisfy(container -> {
            JsonNode admin = Manifests.yaml(Manifests.value(Manifests.variable(container, "TOPOXY_CONFIG")))
                    .path("admin");
            assertThat(container.findValues("fieldRef")).isEmpty();
            assertThat(admin.fieldNames()).toIterable().doesNotContain("token", "insecure");
            assertThat(admin.path("generated.token.file").asText())
                    .startsWith("/dev/shm/")
                    .isEqualTo(Manifests.value(Manifests.variable(container, "TOPOXY_ADMIN_TOKEN_FILE")));
        });
    }

    @Test
    void the_injection_gives_nothing_to_the_containers_of_the_application() {
        JsonNode policy =
                Chart.render(Chart.EXAMPLES.resolve("sidecar-teams.yaml")).injection();

        assertThat(policy.at("/spec/mutations").findValuesAsText("expression"))
                .isNotEmpty()
                .noneMatch(expression -> expression.contains("/spec/containers"));
    }

    @Test
    void the_credentials_of_an_application_reach_its_included_sidecar_and_not_the_viewer() throws IOException {
        Manifests manifests = Including.chart(directory, SIDECAR + """
                viewer: {enabled: true}
                upstream: {commandConfig: {existingSecret: store}, clientCredentialsSecret: orders, krb5Key: realm}
                """);

        assertThat(secrets(manifests.ofKind("Pod"))).containsOnly("store", "orders");
        assertThat(manifests.only("Pod").toString()).contains("krb5.conf=/etc/topoxy/client-credentials/realm");
        assertThat(secrets(manifests.ofKind("Deployment"))).containsOnly("store");
        assertThat(manifests.only("Deployment").toString()).contains("krb5.conf=/etc/topoxy/command-config/realm");
    }

    @Test
    void the_store_can_have_its_own_certificate() {
        Manifests manifests = Chart.render(SIDECAR
                + "upstream: {tls: {enabled: true, clientSecret: orders}}\nstore: {tls: {clientSecret: store}}");

        assertThat(manifests.configurations().get(0))
                .contains("client.ssl.keystore.key: $${mounted:/etc/topoxy/store-client:tls.key}");
        assertThat(manifests.injection().toString())
                .containsPattern("topoxy-store-client[^}]*secretName\\W+dyn\\W+store\\W");
    }

    @Test
    void prometheus_sends_each_namespace_only_its_own_token_for_viewing() {
        Manifests manifests = Chart.render(Chart.EXAMPLES.resolve("sidecar-teams.yaml"));

        assertThat(manifests.ofKind("PodMonitor").map(IsolationTest::scrapes))
                .containsExactlyInAnyOrder(
                        "any namespace: [/metrics] with []",
                        "orders: [/metrics/applications] with [topoxy-tokens/prometheus]",
                        "payments: [/metrics/applications] with [topoxy-tokens/prometheus]",
                        "streams: [/metrics, /metrics/applications] with [topoxy-viewer-tokens/prometheus]");
    }

    @Test
    void prometheus_never_sends_the_token_of_the_administrator() {
        assertThatThrownBy(() -> Chart.render(SIDECAR
                        + "admin: {existingSecret: t}\nmonitoring: {applications: true, podMonitor: {enabled: true}}"))
                .hasMessageContaining("set monitoring.token");
    }

    private static String scrapes(JsonNode monitor) {
        String namespace = monitor.at("/spec/namespaceSelector/any").asBoolean()
                ? "any namespace"
                : monitor.at("/metadata/namespace").asText();
        List<String> tokens = monitor.findValues("credentials").stream()
                .map(token ->
                        token.path("name").asText() + "/" + token.path("key").asText())
                .toList();
        return namespace + ": " + monitor.findValuesAsText("path") + " with " + tokens;
    }
}
