package dev.topoxy.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the API server of {@link KubernetesIT} makes of a pod with the label. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AdmissionCases {

    private static final String APPLICATION = "containers: [{name: orders, image: orders}]";
    private static final String RESOURCES = "'{range .spec.initContainers[0].resources}"
            + "{.requests.cpu} {.requests.memory} {.limits.cpu} {.limits.memory} {end}{.status.qosClass}'";

    private final Shell shell;
    private int namespaces;

    AdmissionCases(Shell shell) {
        this.shell = shell;
    }

    /** The name of the release is a boolean in YAML. */
    @BeforeAll
    void installTheChart() throws IOException {
        shell.run("""
                helm install off topoxy --set mode=sidecar,bootstrapServers=kafka:9092,injection.labelValue=admit \\
                    --set 'image.pullSecrets={shared,topoxy},injection.redirect.frameworks={spring}' \\
                    --set injection.redirect.securityProtocol=SASL_PLAINTEXT
                """);
        shell.expect(
                admit("default", "topoxy.dev/cpu-limit: much", APPLICATION, "{.spec.initContainers[0].name}"),
                "(?s)Warning.*topoxy\\z");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | '' | 100m 128Mi  512Mi Burstable",
                "'' | requests: {cpu: 1}, limits: {cpu: 2} | 100m 128Mi 500m 512Mi Burstable",
                "'' | limits: {cpu: 1, memory: 1Gi} | 500m 512Mi 500m 512Mi Guaranteed",
                "topoxy.dev/cpu-request: 200m, topoxy.dev/memory-limit: 300Mi | limits: {cpu: 1, memory: 1Gi}"
                        + " | 200m 300Mi 200m 300Mi Guaranteed",
                "topoxy.dev/cpu-limit: 50m, topoxy.dev/memory-request: 1Gi | '' | 50m 1Gi 50m 1Gi Burstable"
            })
    void the_sidecar_follows_the_annotations_and_resources_of_its_pod(
            String annotations, String resources, String expected) throws IOException {
        String spec = "containers: [{name: orders, image: orders, resources: {%s}}]".formatted(resources);

        assertThat(shell.run(admit("default", annotations, spec, RESOURCES))).isEqualTo(expected);
    }

    @Test
    void the_resources_of_a_pod_grow_by_those_of_its_sidecar() throws IOException {
        String spec = "resources: {limits: {cpu: 1, memory: 1Gi}},"
                + " containers: [{name: orders, image: orders, resources: {limits: {cpu: 1, memory: 1Gi}}}]";

        assertThat(shell.run(admit("default", "", spec, "{.spec.resources.requests},{.status.qosClass}")))
                .isEqualTo("{\"cpu\":\"1500m\",\"memory\":\"1536Mi\"},Guaranteed");
    }

    @Test
    void a_quota_on_limits_admits_the_pod() throws IOException {
        shell.run(
                "kubectl create namespace quota; kubectl -n quota create quota all --hard limits.cpu=2,limits.memory=2Gi");
        shell.expect("kubectl -n quota get quota all -o jsonpath={.status.used}", "limits.cpu");
        String spec = "containers: [{name: orders, image: orders, resources: {requests: {cpu: 100m},"
                + " limits: {cpu: 1, memory: 1Gi}}}]";

        assertThat(shell.run(admit("quota", "", spec, RESOURCES))).isEqualTo("100m 128Mi 500m 512Mi Burstable");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max: {cpu: 50m, memory: 400M} | 50m 400M 50m 400M Guaranteed",
                "min: {cpu: 200m, memory: 1Gi} | 200m 1Gi  1Gi Burstable",
                "maxLimitRequestRatio: {cpu: 3, memory: 2}, default: {cpu: 2, memory: 1Gi}, defaultRequest: {cpu: 1}"
                        + " | 167m 256Mi 500m 512Mi Burstable"
            })
    void the_sidecar_fits_into_a_limit_range(String range, String expected) throws IOException {
        shell.expect(admit(namespaceWith(range), "", APPLICATION, RESOURCES), "^" + expected + "$");
    }

    @Test
    void a_limit_range_without_room_for_a_sidecar_refuses_the_pod() throws IOException {
        shell.expect(
                "! " + admit(namespaceWith("max: {memory: 100Mi}"), "", APPLICATION, RESOURCES),
                "is 100Mi, but limit is 256Mi");
    }

    private String namespaceWith(String range) throws IOException {
        String namespace = "range-" + ++namespaces;
        shell.write("range.yaml", """
                apiVersion: v1
                kind: LimitRange
                metadata: {name: range}
                spec: {limits: [{type: Container, %s}]}
                """.formatted(range));
        shell.run("kubectl create namespace %1$s; kubectl -n %1$s create -f range.yaml".formatted(namespace));
        return namespace;
    }

    @Test
    void the_pod_gets_the_pull_secrets_that_it_lacks() throws IOException {
        String names = "'{.spec.imagePullSecrets[*].name}'";

        assertThat(shell.run(admit("default", "", APPLICATION, names))).isEqualTo("shared topoxy");
        assertThat(shell.run(
                        admit("default", "", "imagePullSecrets: [{name: own}, {name: shared}], " + APPLICATION, names)))
                .isEqualTo("own shared topoxy");
    }

    @Test
    void spring_cloud_stream_gets_the_address_and_the_protocol_of_the_sidecar() throws IOException {
        assertThat(shell.run(admit(
                        "default", "", APPLICATION, "'{range .spec.containers[0].env[*]}{.name}={.value} {end}'")))
                .contains(
                        "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_BROKERS=127.0.0.1:19092",
                        "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_CONFIGURATION_SECURITY_PROTOCOL=SASL_PLAINTEXT")
                .doesNotContain("CONFIGURATION_BOOTSTRAP_SERVERS");
    }

    @Test
    void only_a_pod_that_names_a_secret_lets_its_sidecar_authenticate_for_it() throws IOException {
        assertThat(shell.run(admit("default", "topoxy.dev/client-credentials: orders-kafka", APPLICATION, "{.spec}")))
                .contains("\"secretName\":\"orders-kafka\"", "client.credentials.file", "\"PLAINTEXT\"")
                .doesNotContain("SASL_PLAINTEXT", "krb5");
        assertThat(shell.run(admit("default", "", APPLICATION, "{.spec}"))).doesNotContain("credentials");
    }

    @Test
    void a_startup_probe_that_a_mesh_has_pointed_at_its_proxy_becomes_a_command() throws IOException {
        String probe = "{.spec.containers[-1:].name},{.spec.initContainers[0].startupProbe}";
        assertThat(shell.run(admit("default", "", APPLICATION, probe))).contains("/startupz");
        shell.export(
                "MESH",
                Workspace.module().resolve("src/test/kubernetes/mesh.py").toString());
        shell.export("MESH_PORT", Integer.toString(FreePorts.one()));
        shell.write("mesh.yaml", """
                apiVersion: admissionregistration.k8s.io/v1
                kind: MutatingWebhookConfiguration
                metadata: {name: mesh}
                webhooks:
                  - name: mesh.example.com
                    admissionReviewVersions: [v1]
                    sideEffects: None
                    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: mesh}}
                    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
                    clientConfig: {url: "https://127.0.0.1:MESH_PORT", caBundle: CERTIFICATE}
                """);
        shell.run("""
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mesh -addext subjectAltName=IP:127.0.0.1 \\
                    -keyout mesh.key -out mesh.crt
                kubectl create namespace mesh
                sed "s/MESH_PORT/$MESH_PORT/; s|CERTIFICATE|$(base64 -w 0 mesh.crt)|" mesh.yaml | kubectl create -f -
                """);

        shell.startServer("/usr/bin/python3 \"$MESH\" $MESH_PORT mesh.crt mesh.key", "listening");

        shell.expect(admit("mesh", "", APPLICATION, probe), "^istio-proxy,\\{\"exec\":.*\"startup\"");
    }

    @Test
    void annotations_without_an_effect_are_warned_about_where_they_are_written() throws IOException {
        String annotations = "topoxy.dev/container: order, topoxy.dev/memory-limit: 1GB";
        String template = "template: {metadata: {labels: {topoxy.dev/inject: admit}, annotations: {%s}}, spec: {%s}}";
        shell.write("workloads.yaml", """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: misspelled}
                spec: {selector: {matchLabels: {topoxy.dev/inject: admit}}, %s}
                """.formatted(template.formatted(annotations, APPLICATION)));
        shell.write(
                "cron.yaml", """
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: misspelled}
                spec: {schedule: '@daily', jobTemplate: {spec: {%s}}}
                """.formatted(template.formatted(annotations, "restartPolicy: Never, " + APPLICATION)));

        assertThat(List.of(
                        admit("default", annotations, APPLICATION, "{.kind}"),
                        "kubectl create --dry-run=server -f workloads.yaml",
                        "kubectl create --dry-run=server -f cron.yaml"))
                .allSatisfy(command -> assertThat(shell.run(command))
                        .contains("no container 'order'", "topoxy.dev/memory-limit is ignored"));
        assertThat(shell.run(admit("default", "topoxy.dev/container: ''", APPLICATION, "{.kind}")))
                .isEqualTo("Pod");
    }

    @Test
    void a_second_apply_changes_no_policy() {
        shell.run("""
                helm template twice topoxy --set mode=sidecar,bootstrapServers=kafka:9092,injection.labelValue=twice \\
                    --set injection.apiVersion=admissionregistration.k8s.io/v1beta1 > twice.yaml
                kubectl apply -f twice.yaml
                """);
        try {
            assertThat(shell.run("kubectl apply -f twice.yaml").lines())
                    .filteredOn(line -> !line.startsWith("Warning"))
                    .hasSize(8)
                    .allMatch(line -> line.endsWith(" unchanged"));
        } finally {
            shell.run("kubectl delete -f twice.yaml");
        }
    }

    /** Argo CD reports each default that the API server adds to a policy as a difference. */
    @ParameterizedTest
    @ValueSource(strings = {"", ",injection.namespaceLabels.team=orders"})
    void the_api_server_stores_the_policies_as_they_were_rendered(String values) {
        shell.run("helm template stored topoxy --set mode=sidecar,bootstrapServers=kafka:9092" + values
                + " --set injection.apiVersion=admissionregistration.k8s.io/v1beta1 > stored.yaml");
        String specs = " -f stored.yaml -o jsonpath='{.spec}{\"\\n\"}'";

        assertThat(shell.run("kubectl create --dry-run=server" + specs).lines())
                .hasSize(8)
                .containsExactlyElementsOf(shell.run("kubectl create --dry-run=client" + specs)
                        .lines()
                        .toList());
    }

    @Test
    void volumes_with_maps_and_reserved_words_reach_the_pod() throws IOException {
        shell.write("volumes.yaml", """
                mode: sidecar
                bootstrapServers: kafka:9092
                injection: {labelValue: volumes}
                extraVolumes:
                  - name: certificate
                    csi:
                      driver: csi.cert-manager.io
                      readOnly: true
                      volumeAttributes: {csi.cert-manager.io/issuer-name: 'a "quoted" (name)', in: '1'}
                  - name: scratch
                    ephemeral:
                      volumeClaimTemplate:
                        metadata: {labels: {app.kubernetes.io/name: scratch}}
                        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2000000000}}}
                  - {name: empty, emptyDir: {}, secret: null}
                """);
        shell.run("helm install volumes topoxy -f volumes.yaml");
        try {
            String volumes = "kubectl run probe --image orders --labels topoxy.dev/inject=volumes --dry-run=server"
                    + " -o jsonpath={.spec.volumes}";
            shell.expect(volumes, "certificate");
            assertThat(shell.run(volumes))
                    .contains(
                            "{\"csi.cert-manager.io/issuer-name\":\"a \\\"quoted\\\" (name)\",\"in\":\"1\"}",
                            "{\"app.kubernetes.io/name\":\"scratch\"}",
                            "{\"storage\":\"2G\"}",
                            "\"emptyDir\":{}");
        } finally {
            shell.run("helm uninstall volumes");
        }
    }

    @Test
    void a_cluster_without_policies_is_told_the_feature_gate_and_the_way_without_them() {
        assertThat(shell.run("! helm template topoxy --set mode=sidecar,bootstrapServers=kafka:9092"
                        + " --api-versions admissionregistration.k8s.io/v1/MutatingWebhookConfiguration"))
                .contains("Sidecar with a patch", "MutatingAdmissionPolicy=true", "injection.enabled: false");
    }

    /** Writes a pod with the label. Returns a command that prints its warnings, and these fields after its admission. */
    private String admit(String namespace, String annotations, String spec, String jsonPath) throws IOException {
        shell.write("admitted.yaml", """
                apiVersion: v1
                kind: Pod
                metadata: {name: admitted, labels: {topoxy.dev/inject: admit}, annotations: {%s}}
                spec: {%s}
                """.formatted(annotations, spec));
        return "kubectl -n " + namespace + " create --dry-run=server -f admitted.yaml -o jsonpath=" + jsonPath;
    }
}
