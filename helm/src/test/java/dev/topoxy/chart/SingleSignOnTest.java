package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how the chart puts oauth2-proxy in front of the admin port. */
@Tag("long")
class SingleSignOnTest {
    static final String OAUTH2_PROXY = """
            oauth2Proxy:
              enabled: true
              url: https://topoxy.example.com:8443/
              issuerUrl: https://login.example.com
              existingSecret: sso
            """;

    private static final String GATEWAY =
            "bootstrapServers: kafka:9092\nadmin: {sso: {roles: [{groups: ops, role: view}]}}\n" + OAUTH2_PROXY;

    @Test
    void topoxy_trusts_only_the_container_that_knows_the_password() {
        Manifests manifests = Chart.render(GATEWAY);
        JsonNode containers = manifests.only("Deployment").at("/spec/template/spec/containers");
        JsonNode admin = Manifests.yaml(manifests.configurations().get(0)).path("admin");

        assertThat(admin.at("/sso/trusted").asText()).isEqualTo("127.0.0.1");
        assertThat(admin.at("/sso/password").asText()).isEqualTo("${TOPOXY_SSO_PASSWORD}");
        assertThat(admin.path("allowed.hosts")).extracting(JsonNode::asText).containsExactly("topoxy.example.com");
        assertThat(Manifests.variable(containers.get(0), "TOPOXY_SSO_PASSWORD").path("valueFrom"))
                .isEqualTo(Manifests.yaml("secretKeyRef: {name: sso, key: password}"))
                .isEqualTo(Manifests.variable(containers.get(1), "OAUTH2_PROXY_BASIC_AUTH_PASSWORD")
                        .path("valueFrom"));
        assertThat(containers.get(1).path("args"))
                .extracting(JsonNode::asText)
                .contains(
                        "--upstream=http://127.0.0.1:9190",
                        "--redirect-url=https://topoxy.example.com:8443/oauth2/callback");
        assertThat(manifests.ofKind("Service"))
                .filteredOn(service -> service.findValuesAsText("targetPort").contains("sso"))
                .extracting(service -> service.at("/metadata/name").asText())
                .containsExactly("topoxy-admin");
    }

    @Test
    void with_a_viewer_the_gateways_do_not_depend_on_the_provider() {
        Manifests manifests = Chart.render(Chart.EXAMPLES.resolve("gateway-sso.yaml"));

        assertThat(manifests.ofComponent("gateway", "Deployment"))
                .singleElement()
                .asString()
                .doesNotContain("oauth2-proxy", "TOPOXY_SSO_PASSWORD");
        assertThat(manifests.ofComponent("viewer", "Deployment"))
                .singleElement()
                .asString()
                .contains("oauth2-proxy", "TOPOXY_SSO_PASSWORD");
    }

    @Test
    void the_network_policy_of_the_viewer_admits_users_only_to_oauth2_proxy() {
        Manifests manifests = Chart.render(Chart.EXAMPLES.resolve("sidecar-teams.yaml"));
        JsonNode policy = manifests.only("NetworkPolicy").path("spec");

        assertThat(policy.at("/podSelector/matchLabels"))
                .isEqualTo(manifests.only("Deployment").at("/spec/selector/matchLabels"));
        assertThat(policy.path("ingress"))
                .extracting(rule ->
                        rule.findValuesAsText("port") + " from " + rule.findValuesAsText("kubernetes.io/metadata.name"))
                .containsExactly("[4180] from [ingress]", "[9190] from [monitoring, builds]");
    }

    @Test
    void the_network_policy_of_gateways_does_not_close_the_viewer() {
        Manifests manifests =
                Chart.render("bootstrapServers: kafka:9092\nviewer: {enabled: true}\nnetworkPolicy: {enabled: true}");

        assertThat(manifests.ofComponent("gateway", "NetworkPolicy")).hasSize(1);
        assertThat(manifests.ofComponent("viewer", "NetworkPolicy")).isEmpty();
    }
}
