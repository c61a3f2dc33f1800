package dev.topoxy.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the documented commands and manifests in one Kubernetes cluster. Only the pods of {@link PodCases} name its node,
 * so the others never start. On a machine that cannot run a node, those cases are skipped.
 */
class KubernetesIT {

    private static final String CHART_README = "helm/topoxy/README.md";
    private static final String IN_CHART = "cd topoxy; ";
    private static final String UPGRADE_SCALED =
            "helm upgrade --install scaled topoxy --set bootstrapServers=kafka:9092,allowHiddenAddresses=true,";
    private static final String GET_SCALED =
            "kubectl get deployment scaled-topoxy -o jsonpath='{.spec.replicas} {..containers[0].image}'";

    private static Shell shell;
    private static ChildJvm cluster;

    /** Why there is no node, or empty if there is one. */
    private static String noNode = "";

    @BeforeAll
    static void startCluster(@TempDir Path home) {
        shell = new Shell(home, Duration.ofMinutes(5));
        shell.assumeInstalled("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", "openssl");
        shell.export(
                "CLUSTER",
                Workspace.module().resolve("src/test/kubernetes/cluster").toString());
        shell.export("KUBECONFIG", home.resolve("cluster/kubeconfig").toString());
        shell.export("CHART", Example.ROOT.resolve("helm/topoxy").toString());
        noNode = shell.run("\"$CLUSTER\" check || true").strip();
        String arguments = noNode.isEmpty()
                ? "node cluster"
                : "control-plane cluster %d %d %d".formatted(FreePorts.one(), FreePorts.one(), FreePorts.one());
        cluster = shell.startServer("\"$CLUSTER\" " + arguments, "Kubernetes is ready");
        if (noNode.isEmpty()) {
            shell.launchWith(home.resolve("cluster/enter"));
        }
        shell.run("cp -R \"$CHART\" topoxy; kubectl create namespace topoxy");
        shell.replace(" --wait", "");
        shell.replace("-f FILE", "-f examples/gateway.yaml");
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.stop();
        }
        shell.close();
    }

    @Nested
    class Admission extends AdmissionCases {
        Admission() {
            super(KubernetesIT.shell);
        }
    }

    @Nested
    class OtherTools extends OtherToolCases {
        OtherTools() {
            super(KubernetesIT.shell);
        }
    }

    @Nested
    class Pods extends PodCases {
        Pods() {
            super(KubernetesIT.shell, noNode);
        }
    }

    @Test
    void the_manifests_and_their_config_maps_are_accepted() throws IOException {
        for (Example manifest : ExampleKind.MANIFEST.examples()) {
            shell.write("topoxy.yaml", Example.find(manifest.document(), "clusters:"));
            shell.run(Example.find(manifest.document(), "kubectl create configmap"));
            shell.write("manifest.yaml", manifest.text());
            shell.run("kubectl create --validate=strict -f manifest.yaml; kubectl delete configmap topoxy");
        }
    }

    @Test
    void the_chart_can_be_installed_and_uninstalled() {
        for (String install : ExampleKind.HELM_INSTALL.texts()) {
            assertThat(shell.run(IN_CHART + install)).contains("STATUS: deployed");
            ExampleKind.KUBERNETES_QUERY.texts().forEach(query -> shell.run(IN_CHART + query));
            shell.run(Example.find(CHART_README, "helm uninstall"));
        }
    }

    /** The cluster has no Services, so AddressSettingsIT runs this command instead. */
    @Test
    void helm_test_checks_the_address_of_each_broker() {
        assertThat(shell.run(
                        "helm template tested topoxy -f topoxy/examples/gateway.yaml -s templates/tests/ping.yaml"))
                .containsPattern("- ping\\s+- --all-brokers\\s+- --bootstrap-server");
    }

    @Test
    void a_rollback_keeps_the_gateways_that_the_autoscaler_has_added() {
        try {
            shell.run(UPGRADE_SCALED + "image.tag=first,autoscaling.enabled=true");
            autoscaleTo(3);
            shell.run(UPGRADE_SCALED + "image.tag=good,autoscaling.enabled=true");
            autoscaleTo(4);
            shell.run(UPGRADE_SCALED + "image.tag=broken,autoscaling.enabled=true");

            shell.run("helm rollback scaled");

            assertThat(shell.run(GET_SCALED)).isEqualTo("4 localhost/topoxy:good");
        } finally {
            shell.run("helm uninstall scaled");
        }
    }

    /** Without server-side apply, Helm 4 updates objects as Helm 3 does. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void turning_the_autoscaler_on_keeps_the_gateways(boolean serverSide) {
        try {
            shell.run(UPGRADE_SCALED + "replicas=3 --server-side=" + serverSide);
            shell.run(UPGRADE_SCALED + "image.tag=second,autoscaling.enabled=true");
            shell.run(UPGRADE_SCALED + "image.tag=third,autoscaling.enabled=true");
            assertThat(shell.run(GET_SCALED)).isEqualTo("3 localhost/topoxy:third");

            autoscaleTo(4);
            shell.run(UPGRADE_SCALED + "image.tag=fourth,autoscaling.enabled=true");
            assertThat(shell.run(GET_SCALED)).isEqualTo("4 localhost/topoxy:fourth");
        } finally {
            shell.run("helm uninstall scaled");
        }
    }

    /** The cluster has no metrics, so the autoscaler only acts on a minimum that is raised for a moment. */
    private static void autoscaleTo(int replicas) {
        String setMinimum = "kubectl patch hpa scaled-topoxy -p '{\"spec\": {\"minReplicas\": %d}}'";
        shell.run(setMinimum.formatted(replicas));
        shell.expect(GET_SCALED, "^" + replicas + " ");
        shell.run(setMinimum.formatted(2));
    }

    @Test
    void a_pod_with_the_label_gets_the_sidecar() throws IOException {
        shell.write("labeled.yaml", Example.find(CHART_README, "topoxy.dev/inject") + """
                  name: labeled
                apiVersion: v1
                kind: Pod
                spec: {containers: [{name: orders, image: orders}]}
                """);
        shell.run(IN_CHART + Example.find(CHART_README, "sidecar-injected.yaml"));
        try {
            shell.expect("kubectl create --dry-run=server -f labeled.yaml -o yaml", "registry.example.com/topoxy:");
            assertThat(shell.run(
                            "kubectl create --dry-run=server -f labeled.yaml -o jsonpath={.spec.containers[0].env}"))
                    .contains("SPRING_KAFKA_BOOTSTRAP_SERVERS", "QUARKUS_KAFKA_STREAMS_SECURITY_PROTOCOL");
        } finally {
            shell.run(Example.find(CHART_README, "helm uninstall"));
        }
    }

    @Test
    void injection_changes_the_container_of_the_application_only_on_request() throws IOException {
        String install = "helm upgrade --install redirect topoxy --set mode=sidecar,bootstrapServers=kafka:9092"
                + " --set injection.labelValue=redirect,sidecar.name=";
        String unchanged = "orders: BROKERS=kafka URL=$(BROKERS) ;logs: ;";
        try {
            shell.run(install + "first");
            assertThat(environments("first", "")).isEqualTo(unchanged);

            shell.run(install + "second --set injection.redirect.securityProtocol=PLAINTEXT"
                    + " --set 'injection.redirect.bootstrapServersEnv={BROKERS}'"
                    + " --set 'injection.redirect.securityProtocolEnv={PROTOCOL}'");
            assertThat(environments("second", ""))
                    .isEqualTo("orders: BROKERS=127.0.0.1:19092 URL=$(BROKERS) PROTOCOL=PLAINTEXT ;logs: ;");
            for (String annotation : List.of("topoxy.dev/container", "kubectl.kubernetes.io/default-container")) {
                assertThat(environments("second", annotation + ": logs"))
                        .isEqualTo(
                                "orders: BROKERS=kafka URL=$(BROKERS) ;logs: BROKERS=127.0.0.1:19092 PROTOCOL=PLAINTEXT ;");
            }
            assertThat(environments("second", "topoxy.dev/container: ''")).isEqualTo(unchanged);
        } finally {
            shell.run("helm uninstall redirect");
        }
    }

    /** Waits until pods get the sidecar with this name. Returns the variables of a pod, with their values or ConfigMaps. */
    private static String environments(String sidecar, String annotation) throws IOException {
        shell.write("redirected.yaml", """
                apiVersion: v1
                kind: Pod
                metadata: {name: redirected, labels: {topoxy.dev/inject: redirect}, annotations: {%s}}
                spec:
                  containers:
                    - name: orders
                      image: orders
                      env:
                        - {name: BROKERS, valueFrom: {configMapKeyRef: {name: kafka, key: brokers}}}
                        - {name: URL, value: $(BROKERS)}
                    - {name: logs, image: logs}
                """.formatted(annotation));
        String create = "kubectl create --dry-run=server -f redirected.yaml -o jsonpath=";
        shell.expect(create + "'{.spec.initContainers[*].name}'", sidecar);
        return shell.run(create + "'{range .spec.containers[*]}{.name}: {range .env[*]}"
                + "{.name}={.value}{.valueFrom.configMapKeyRef.name} {end};{end}'");
    }

    @Test
    void another_chart_can_include_the_sidecar() throws IOException {
        shell.write(
                "orders/Chart.yaml",
                "apiVersion: v2\nname: orders\nversion: 1.0.0\n" + Example.find(CHART_README, "dependencies:"));
        shell.write(
                "orders/values.yaml",
                "topoxy:\n"
                        + shell.run("cat topoxy/examples/sidecar-included.yaml").indent(2));
        shell.write("orders/templates/deployment.yaml", """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: orders}
                spec:
                  selector: {matchLabels: {app: orders}}
                  template:
                    metadata: {labels: {app: orders}}
                %s
                      containers: [{name: orders, image: orders}]
                """.formatted(
                        Example.find(CHART_README, "topoxy.sidecar.container")));

        shell.run(
                "cd orders; helm dependency update; helm install orders . --set 'topoxy.image.pullSecrets={registry}'");

        assertThat(shell.run(
                        "kubectl get deployment orders -o jsonpath={..initContainers[0].image},{..imagePullSecrets}"))
                .contains("localhost/topoxy:", "registry");
        // The guide for teams has a directory of the same name.
        shell.run("rm -r orders");
    }

    @Test
    void commands_that_connect_to_a_pod_fail_only_because_it_has_no_node() {
        // The container gets the name of the pod.
        shell.run("kubectl --namespace topoxy run topoxy --image topoxy; kubectl run topoxy --image topoxy");

        for (String command : ExampleKind.POD_ACCESS.texts()) {
            assertThat(shell.run("! " + command.replace("NAME", "topoxy")))
                    .containsAnyOf("pod is not running", "does not have a host assigned");
        }
    }
}
