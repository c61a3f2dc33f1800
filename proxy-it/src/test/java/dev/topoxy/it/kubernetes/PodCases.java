package dev.topoxy.it.kubernetes;

import static dev.topoxy.it.kubernetes.NodePods.deployment;
import static dev.topoxy.it.kubernetes.NodePods.readBack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.process.Buildah;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs pods on the node of {@link KubernetesIT}, with the real image and chart, and a broker with TLS and SCRAM. All cases
 * start from the steps 1, 2 and 4 of docs/sidecars.md. Each prints the events and logs of its pods when it ends.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class PodCases {

    private static final String CHART_README = "helm/topoxy/README.md";
    private static final String LABEL = "topoxy.dev/inject: ";
    private static final String ALL_COMMITTED = "committed: " + OrdersApplication.RECORDS;
    private static final String WAIT = "kubectl wait --timeout 280s ";

    private final Shell shell;
    private final String noNode;
    private final NodePods pods;
    private final GuidedInstallation installation;
    private Buildah buildah;

    PodCases(Shell shell, String noNode) {
        this.shell = shell;
        this.noNode = noNode;
        this.pods = new NodePods(shell);
        this.installation = new GuidedInstallation(shell);
    }

    /** Has its own timeout, because another test may be building the image. */
    @BeforeAll
    @Timeout(30 * 60)
    void installTheChart(@TempDir Path storage) throws IOException {
        if (!noNode.isEmpty()) {
            Shell.skip(noNode);
        }
        shell.export("DISTRIBUTION", Workspace.distribution().toString());
        buildah = new Buildah(storage);
        importImages();
        pods.copyApplication();
        NodeBroker.start(shell);
        shell.run("""
                ln -s "$DISTRIBUTION/bin/topoxy" bin/topoxy
                mkdir helm
                cp -R topoxy helm
                mkdir -m 777 descriptions
                """);
        installation.installTheChart();
    }

    private void importImages() throws IOException {
        shell.export("PLUGIN", Example.ROOT.resolve("examples/plugin").toString());
        shell.run("""
                mkdir -p plugin/target
                cp "$PLUGIN/Dockerfile" plugin
                javac -J-XX:TieredStopAtLevel=1 --release 17 -cp "$DISTRIBUTION/lib/*" -d plugin/classes \\
                    $(find "$PLUGIN/src/main/java" -name '*.java')
                jar cf plugin/target/directory-plugin.jar -C plugin/classes .
                """);
        pods.importImage(buildah.savedImage());
        pods.importImage(buildah.derive(shell.home().resolve("plugin"), "registry.example.com/with-plugin:1"));
        shell.run("""
                version=$(sed -n 's/^appVersion: //p' topoxy/Chart.yaml)
                ctr -n k8s.io images tag localhost/topoxy:latest "registry.example.com/topoxy:$version"
                """);
    }

    @AfterEach
    void printAndDeletePods() {
        System.out.println(shell.run("""
                kubectl get events,pods
                for pod in $(kubectl get pods -o name); do
                    kubectl logs --all-containers --prefix --ignore-errors --tail 40 "$pod" || true
                done
                tail -n 20 broker.log
                kubectl delete deployments,jobs,events --all --all-namespaces > /dev/null
                kubectl delete pods --all --all-namespaces --grace-period 1
                """));
    }

    /** Runs last, because it changes the release and revokes the login that the other cases use. */
    @Test
    @Order(Integer.MAX_VALUE)
    @Timeout(30 * 60)
    void the_guides_in_sequence_build_one_installation_on_which_mistakes_show() throws IOException {
        installation.addSidecars();
        installation.assertRecordsFlowAndDescriptionsAreRight();
        installation.assertNoWarning();
        installation.assertOnlyTheGeneratedTokenOpensTheAdminPort();

        installation.addTeams();
        installation.assertRecordsFlowAndDescriptionsAreRight();
        installation.assertOnlyTheViewerSeesBothTeams();

        installation.addPlugin(buildah);
        assertAllLayersWork();

        installation.upgrade();
        assertAllLayersWork();

        installation.deployWithWrongCa();
        installation.correctTheCa();
        assertAllLayersWork();
        installation.assertEachReplicaAnswersKafkasTool();

        installation.assertPodStartsWhileBrokerIsDown();
    }

    private void assertAllLayersWork() {
        installation.assertRecordsFlowAndDescriptionsAreRight();
        installation.assertOnlyTheViewerSeesBothTeams();
        installation.assertEachTeamReachesOnlyItsRows();
    }

    /** The pods have no node, because only their labels matter. */
    @Test
    void the_pods_with_an_outdated_sidecar_are_listed_after_an_upgrade() {
        String run = "kubectl run --image orders --labels topoxy.dev/inject=true ";
        String upgrade = Example.find("docs/upgrading.md", "helm upgrade") + " --set logLevel=";
        String outdated = Example.find("docs/sidecars.md", "topoxy.dev/sidecar");
        shell.run(run + "before");
        assertThat(shell.run(outdated)).contains("No resources found");

        String notes = shell.run(upgrade + "DEBUG");
        try {
            shell.expect(run + "probe --dry-run=server -o yaml", "value: DEBUG");
            shell.run(run + "after");

            String commandInNotes = notes.lines()
                    .filter(line -> line.contains("topoxy.dev/sidecar"))
                    .findFirst()
                    .orElseThrow();
            assertThat(List.of(shell.run(outdated), shell.run(commandInNotes)))
                    .allSatisfy(listed -> assertThat(listed).contains("before").doesNotContain("after"));
        } finally {
            shell.run(upgrade + "INFO");
            shell.expect(run + "probe --dry-run=server -o yaml", "value: INFO");
        }
    }

    @Test
    void a_patch_adds_the_sidecar_to_a_plain_manifest_and_in_kustomize() throws IOException {
        String pod = pods.pod("app: patched", "service, patched, without-injection")
                .replace("value: SASL_SSL", "valueFrom: {configMapKeyRef: {name: missing, key: protocol}}")
                .replace(
                        "containers: [",
                        "initContainers: [{name: own, image: 'localhost/pause:1', command: [sh, -c, exit]}], containers: [");
        shell.write(
                "patched/orders.yaml",
                "---\n"
                        + deployment("patched", 1, pod)
                                .replace("{name: patched}", "{name: patched, namespace: orders}"));
        shell.write(
                "patched/kustomization.yaml",
                "resources: [orders.yaml]\n"
                        + Example.find(OtherToolCases.PAGE, "patches:").replace("name: orders", "name: patched"));
        // No release injects into pods with this label.
        shell.run("cd topoxy; "
                + Example.find(CHART_README, "--show-only")
                        .replace(
                                "patch.name=orders",
                                "patch.name=patched,patch.container=orders,injection.labelValue=patched -f ../patient.yaml")
                + "; mv topoxy-patch.yaml ../patched");

        shell.run("cd patched; " + Example.find(CHART_README, "kubectl patch --local"));

        shell.expect(readBack(pods.await("patched", 1).get(0), "patched"), "Processor: without-injection");
        String sidecar = " -o jsonpath='{.spec.template.spec.initContainers[*].name} {..initContainers[0]}'";
        assertThat(shell.run("kubectl apply --dry-run=server -k patched" + sidecar))
                .startsWith("topoxy own ")
                .isEqualTo(shell.run("kubectl get deployment patched" + sidecar));
        assertThat(shell.run("kubectl apply --dry-run=server -f patched/orders.yaml -o jsonpath={.spec}"))
                .doesNotContain("TOPOXY_CONFIG", "127.0.0.1:19092");
    }

    /** Only the application's principal has ACLs for its topic and group, and only Topoxy's has them for the store. */
    @Test
    void with_kerberos_the_application_and_the_store_each_keep_their_principal_and_follow_a_new_ca()
            throws IOException {
        String name = KerberosGuide.APPLICATION;
        shell.run("kafka-acls.sh --bootstrap-server 127.0.0.1:9092 --add --operation All"
                + " --allow-principal User:%1$s --topic %1$s --group %1$s".formatted(name));
        KerberosGuide guide = new KerberosGuide(shell);
        guide.install();
        // No pod starts without a sidecar, because it would process the records with the password of another user.
        pods.create(deployment(name, 0, pods.pod("app: " + name, "service, " + name + ", with-keytab")));

        guide.addSidecar();
        shell.run("kubectl scale --replicas 1 deployment/" + name);

        String pod = pods.await(name, 1).get(0);
        shell.expect("kubectl logs -c orders " + pod, OrdersApplication.FINISHED);
        shell.expect(guide.command("@topoxy describe"), "Processor: with-keytab");
        shell.expect(readBack(pod, name).replace("SASL_PLAINTEXT", "PLAINTEXT"), "Processor: with-keytab");
        shell.expect("grep -a -o " + name + " kafka/__topoxy_topologies-*/*.log", name);

        assertSidecarFollowsNewCa(guide, pod);
    }

    private void assertSidecarFollowsNewCa(KerberosGuide guide, String pod) {
        String log = "kubectl logs -c topoxy " + pod;
        SelfSigned.make(shell.home(), "next", "CN=broker", "ip:10.88.0.1");
        guide.replaceTruststore("next-trust.p12");
        // After a change of the pod, the kubelet updates its volumes at once, instead of within a minute or two.
        shell.run("kubectl annotate " + pod + " changed=secrets");
        shell.expect(log, "the changed files cannot be used");
        try {
            NodeBroker.useKeystore(shell, "next.p12");

            shell.expect(log, "upstream.tls: reloaded .*client-credentials/next-trust.p12");
            shell.expect(log, "upstream: reloaded .*command-config/next-trust.p12");
            shell.expect(
                    readBack(pod, KerberosGuide.APPLICATION).replace("SASL_PLAINTEXT", "PLAINTEXT"),
                    "Processor: with-keytab");
            assertThat(shell.run("kubectl get " + pod)).containsPattern("2/2 +Running +0 ");
        } finally {
            NodeBroker.useKeystore(shell, "broker.p12");
        }
    }

    @Test
    void the_documented_build_finds_the_architecture_of_the_nodes() {
        assertThat(shell.run(Example.find(CHART_README, "architecture=") + "; echo $architecture"))
                .isEqualTo(shell.run("dpkg --print-architecture"));
    }

    /** The first version lacks a store of the canary, so it could not replace that. */
    @Test
    void the_old_version_scales_up_and_is_read_back_after_a_rollout_was_undone_halfway() throws IOException {
        installWithPlugin("reviewed", """
                image: {repository: registry.example.com/with-plugin, tag: '1'}
                clusterSettings: {topology.changes: allow-safe}""", "", "");
        String labels = "app: undone, " + LABEL + "reviewed";
        pods.create(deployment("undone", 1, pods.pod(labels, "service, undone, first-version")));
        pods.await("undone", 1);
        // The canary never counts as available, so the rollout stops with one pod of each version.
        pods.create(deployment("undone", 1, pods.pod(labels, "service, undone, " + OrdersApplication.CACHING))
                .replace("replicas:", "minReadySeconds: 500, replicas:"));
        pods.await("undone", 2);
        assertThat(pods.inspect("undone")).contains("members: 2");

        shell.run("""
                kubectl rollout undo deployment/undone
                kubectl patch deployment undone -p '{"spec": {"minReadySeconds": 0}}'
                """);
        String old = pods.await("undone", 1).get(0);
        shell.run("kubectl scale deployment/undone --replicas 2");

        List<String> added =
                pods.await("undone", 2).stream().filter(pod -> !pod.equals(old)).toList();
        assertThat(added).hasSize(1);
        shell.expect(readBack(added.get(0), "undone"), "Processor: first-version");
    }

    @Test
    void a_plugin_is_loaded_from_a_config_map() throws IOException {
        shell.run("kubectl create configmap plugin --from-file plugin/target/directory-plugin.jar");
        installWithPlugin(
                "mounted",
                "image: {repository: registry.example.com/topoxy}",
                "{name: plugin, configMap: {name: plugin}}",
                "{name: plugin, mountPath: /opt/topoxy/plugins}");

        pods.create(deployment(
                "mounted", 1, pods.pod("app: mounted, " + LABEL + "mounted", "service, mounted, from-a-jar")));

        shell.expect(readBack(pods.await("mounted", 1).get(0), "mounted"), "Processor: from-a-jar");
    }

    @Test
    void a_login_handler_works_in_the_image_and_a_sidecar_says_why_it_does_not_in_an_init_container()
            throws IOException {
        LoginHandlerGuide guide = new LoginHandlerGuide(shell);
        guide.buildImage(buildah);

        guide.startPod("in-the-image", "", "");
        guide.startPod(
                "copied",
                "image: {repository: registry.example.com/topoxy, tag: ''}",
                "initContainers: [{name: copy, image: 'localhost/pause:1', command: [sh, -c, exit]}],");

        shell.run(WAIT + "--for condition=Ready pod/in-the-image");
        // The broker is not MSK. A client names its mechanism only after the handler has signed a token.
        shell.expect("kubectl logs -c topoxy in-the-image", "OAUTHBEARER.* not enabled");
        shell.expect(
                "kubectl describe pod copied",
                "(?s)Message:.*IAMOAuthBearerLoginCallbackHandler.*starts before the pod's other init containers");
    }

    /** The pod also has what makes a start hardest: CPU limits, and a mesh proxy that starts after the sidecar. */
    @Test
    void a_deleted_pod_commits_and_leaves_its_group() throws IOException {
        pods.create("{apiVersion: v1, kind: Pod, %s}"
                .formatted(pods.pod(LABEL + "'true'", "service, deleted, counting")
                        .replace("metadata: {", "metadata: {name: deleted, annotations: {topoxy.dev/cpu-limit: 300m}, ")
                        .replace("resources: {}}", """
                                resources: {limits: {cpu: 1, memory: 512Mi}}},
                                {name: istio-proxy, image: 'localhost/pause:1', resources: {limits: {cpu: 100m, memory: 64Mi}},
                                 command: [sh, -c, 'trap exit TERM; sleep inf & wait']}""")));
        shell.run(WAIT + "--for condition=Ready pod/deleted");
        shell.expect("kubectl logs -c orders deleted", OrdersApplication.FINISHED);
        assertThat(shell.run("kubectl get pod deleted -o jsonpath={.status.qosClass},{..startupProbe.exec}"))
                .contains("Guaranteed", "health");
        assertThat(pods.inspect("deleted")).contains("members: 1").doesNotContain(ALL_COMMITTED);

        shell.run("kubectl delete pod deleted");

        assertThat(pods.inspect("deleted")).contains("members: 0", ALL_COMMITTED);
    }

    @Test
    void a_job_commits_and_completes() throws IOException {
        pods.create(
                "{apiVersion: batch/v1, kind: Job, metadata: {name: batch}, spec: {backoffLimit: 0, template: {%s}}}"
                        .formatted(pods.pod(LABEL + "'true'", "job, batch, counting")
                                .replace("spec: {", "spec: {restartPolicy: Never, ")));

        shell.run(WAIT + "--for condition=Complete job/batch");

        assertThat(pods.inspect("batch")).contains(ALL_COMMITTED);
        assertThat(shell.run("kubectl get pods -l job-name=batch -o jsonpath={..initContainerStatuses[0].state}"))
                .contains("\"exitCode\":0");
    }

    @Test
    void the_description_of_a_pod_names_a_missing_secret_and_a_wrong_setting() {
        String describe = "kubectl --namespace careless describe pod careless";
        shell.run("""
                kubectl create namespace careless
                kubectl --namespace careless run careless --image localhost/pause:1 --labels topoxy.dev/inject=true \\
                    --overrides '{"spec": {"nodeName": "node"}}'
                """);
        try {
            shell.expect(describe, "secret \"topoxy-kafka\" not found");

            shell.run("kubectl --namespace careless create secret generic topoxy-kafka"
                    + " --from-literal client.properties=security.protocol=CARELESS");

            shell.expect(describe, "(?s)Message:.*security.protocol");
        } finally {
            shell.run("kubectl --namespace careless delete pod careless --grace-period 1");
        }
    }

    /** Installs another release like that of the guide, with the example plugin and one more optional volume. */
    private void installWithPlugin(String release, String image, String volume, String mount) throws IOException {
        shell.write("plugin.yaml", """
                %s
                injection: {labelValue: %s}
                store: {type: com.example.DirectoryPlugin, config: {directory: /var/lib/descriptions}}
                extraVolumes: [{name: descriptions, hostPath: {path: '%s/descriptions'}}, %s]
                extraVolumeMounts: [{name: descriptions, mountPath: /var/lib/descriptions}, %s]
                """.formatted(image, release, shell.home(), volume, mount));
        shell.run("helm install " + release + " topoxy -f topoxy/examples/sidecar-kip-1331.yaml -f plugin.yaml");
        pods.awaitInjection(release);
    }
}
