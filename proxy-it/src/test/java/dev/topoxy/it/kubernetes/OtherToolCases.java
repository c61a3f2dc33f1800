package dev.topoxy.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.testkit.process.Shell;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the examples for other tools to the API server of {@link KubernetesIT}. {@link PodCases} runs those that need a node. */
abstract class OtherToolCases {

    static final String PAGE = "docs/kubernetes-tools.md";

    private static final String ACCEPT = "kubectl create --dry-run=server --validate=strict -f ";
    private static final String RENDER_SIDECARS = "helm template tools topoxy -f topoxy/examples/sidecar-kip-1331.yaml"
            + " --set injection.apiVersion=admissionregistration.k8s.io/v1beta1";

    private final Shell shell;

    OtherToolCases(Shell shell) {
        this.shell = shell;
    }

    @Test
    void the_autoscaler_measures_only_the_container_of_the_application() throws IOException {
        shell.write("autoscaler.yaml", Example.find(PAGE, "ContainerResource") + """
                  maxReplicas: 4
                  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: orders}
                apiVersion: autoscaling/v2
                kind: HorizontalPodAutoscaler
                metadata: {name: orders}
                """);

        assertThat(shell.run(ACCEPT + "autoscaler.yaml -o jsonpath={..containerResource.container}"))
                .isEqualTo("orders");
    }

    @Test
    void the_annotations_are_valid_and_istio_leaves_the_admin_port_alone() throws IOException {
        String port = shell.run("sed -n '/^admin:/,/^$/s/^  port: //p' topoxy/values.yaml")
                .strip();

        assertThat(annotationsOfPod("istio.io")).endsWith("excludeInboundPorts\":\"" + port + "\"}");
        assertThat(annotationsOfPod("agent-init-first")).endsWith("agent-init-first\":\"true\"}");
    }

    private String annotationsOfPod(String fragment) throws IOException {
        shell.write("annotated.yaml", Example.find(PAGE, fragment) + """
                  name: annotated
                apiVersion: v1
                kind: Pod
                spec: {containers: [{name: orders, image: orders}]}
                """);
        return shell.run(ACCEPT + "annotated.yaml -o jsonpath={.metadata.annotations}");
    }

    @Test
    void with_vault_a_sidecar_reads_the_file_of_the_agent_and_needs_no_secret() throws IOException {
        shell.write("vault.yaml", Example.find(PAGE, "Vault's files"));

        assertThat(shell.run(RENDER_SIDECARS + " -f vault.yaml --set patch.name=orders -s templates/patch.yaml"))
                .contains("command.config: /vault/secrets/client.properties")
                .doesNotContain("secretName");
    }

    @Test
    void gateways_and_the_viewer_have_the_token_that_the_annotation_for_vault_names() throws IOException {
        shell.write("token.yaml", Example.find(PAGE, "Vault's token"));
        String render =
                "helm template tools topoxy -f token.yaml --set bootstrapServers=kafka:9092,allowHiddenAddresses=true";

        for (String pods : List.of(
                " -s templates/deployment.yaml",
                " -s templates/viewer.yaml --set mode=sidecar,viewer.enabled=true,viewer.admin.existingSecret=token")) {
            assertThat(shell.run(render + pods + " | " + ACCEPT
                            + "- -o jsonpath='{..template.metadata.annotations}{..volumes[?(@.projected)]}'"))
                    .contains(
                            "volume-name\":\"topoxy-vault-token\"",
                            "\"name\":\"topoxy-vault-token\"",
                            "serviceAccountToken");
        }
    }

    /** The cluster does not know these kinds, so the examples are only parsed. */
    @ParameterizedTest
    @ValueSource(strings = {"Argo CD", "Flux"})
    void the_rules_for_gitops_name_the_replicas_of_deployments(String tool) throws IOException {
        shell.write(
                "gitops.yaml",
                Example.find(PAGE, tool) + "apiVersion: example.com/v1\nkind: Release\nmetadata: {name: topoxy}\n");

        assertThat(shell.run("kubectl label --local -f gitops.yaml parsed=true -o jsonpath={.spec}"))
                .contains("[\"/spec/replicas\"]", "\"kind\":\"Deployment\"");
    }

    @Test
    void the_binding_finds_its_policy_after_a_rename_by_the_chart_but_not_by_kustomize() throws IOException {
        String render = RENDER_SIDECARS + " -s templates/mutatingadmissionpolicy.yaml";
        String names = " | kubectl create --dry-run=client -f - -o jsonpath='{.metadata.name} {.spec.policyName} '";
        shell.write("prefixed/kustomization.yaml", "namePrefix: shop-\nresources: [chart.yaml]\n");

        assertThat(shell.run(render + " --set fullnameOverride=shop" + names).split(" +"))
                .hasSize(3)
                .allMatch(name -> name.matches("shop\\.\\w+\\.topoxy\\.dev"));
        assertThat(shell.run(render + " > prefixed/chart.yaml; kubectl kustomize prefixed" + names))
                .matches("shop-(\\S+) +shop-\\1 \\1 ");
    }
}
