package dev.topoxy.it.kubernetes;

import static dev.topoxy.it.kubernetes.NodePods.deployment;
import static dev.topoxy.it.kubernetes.NodePods.readBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.process.Buildah;
import dev.topoxy.testkit.process.Maven;
import dev.topoxy.testkit.process.Shell;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One installation on the node, built with the commands and files of the guides. Each of two teams has a namespace, a
 * Deployment, a group and a topic with its name. The guides show the team {@code orders}.
 */
final class GuidedInstallation {

    private static final String SIDECARS = "docs/sidecars.md";
    private static final String TEAMS = "docs/teams.md";
    private static final String PLUGINS = "docs/plugins.md";
    private static final String UPGRADING = "docs/upgrading.md";

    private static final List<String> ALL_TEAMS = List.of("orders", "payments");
    private static final String PLUGIN_IMAGE = "registry.example.com/topoxy-plugin";
    private static final String ASK_VIEWER =
            "kubectl --namespace topoxy exec deployment/topoxy-viewer -- java @topoxy ";

    private final Shell shell;
    private final NodePods pods;

    /** For each team, the name of a processor that only its running version has. */
    private final Map<String, String> versions = new HashMap<>();

    GuidedInstallation(Shell shell) {
        this.shell = shell;
        this.pods = new NodePods(shell);
    }

    /** Follows the steps 1, 2 and 4 of the guide for sidecars. */
    void installTheChart() throws IOException {
        shell.run("kubectl create namespace orders");
        use("orders");
        assertThat(shell.run(commands(SIDECARS, "bin/topoxy acls", "sh acls.sh")))
                .doesNotContain("Skipped");
        passDoctor(commands(SIDECARS, "bin/topoxy doctor"));
        shell.run(commands(SIDECARS, "kubectl create secret"));
        // A reader with teams installs the chart in this way instead.
        assertThat(shell.run(commands(TEAMS, "helm install") + " --dry-run=server"))
                .contains("TOPOXY_NAMESPACE", "topoxy-viewer-kafka")
                .doesNotContain("WARNING");
        // On a busy machine, a new JVM can miss the store's default timeouts of a few seconds, and would log a warning.
        shell.write("patient.yaml", """
                store:
                  config: {client.request.timeout.ms: 20000, producer.max.block.ms: 20000}
                clusterSettings:
                  topology.description: {plugin.timeout.ms: 25000}
                """);
        assertThat(shell.run(commands(SIDECARS, "helm install") + " -f patient.yaml"))
                .contains("topoxy-kafka")
                .doesNotContain("WARNING");
        pods.awaitInjection("true");
    }

    void addSidecars() throws IOException {
        assertThat(commands(SIDECARS, "group.protocol")).isEqualTo("group.protocol=streams\n");
        shell.run("kubectl create namespace payments");
        // The guide forbids this copy. The guide for teams shows how to get away from it.
        follow("payments", SIDECARS, "kubectl create secret");
        for (String team : ALL_TEAMS) {
            deploy(team, "first-of-" + team);
            follow(team, SIDECARS, "kubectl patch", "kubectl rollout status");
        }
    }

    void assertNoWarning() {
        use("orders");
        assertThat(shell.run("kubectl logs -c topoxy deployment/orders"))
                .contains("Ready.")
                .doesNotContain("WARN", "ERROR");
    }

    /** Calls the admin port of a sidecar from outside its pod. */
    void assertOnlyTheGeneratedTokenOpensTheAdminPort() {
        use("orders");
        String pod = pods.await("orders", 1).get(0);
        String field = "$(kubectl get " + pod + " -o jsonpath={%s})";
        String groups =
                "bin/topoxy groups --allow-plaintext --admin http://" + field.formatted(".status.podIP") + ":9190";
        String token = shell.run("kubectl exec " + pod + " -c topoxy -- java @topoxy token")
                .strip();

        assertThat(shell.run("TOPOXY_ADMIN_TOKEN=" + token + " " + groups))
                .contains("orders")
                .doesNotContain("payments");
        assertThat(shell.run("! TOPOXY_ADMIN_TOKEN=" + field.formatted(".metadata.uid") + " " + groups))
                .contains("rejected the token");
        assertThat(shell.run("kubectl get -o yaml %1$s; kubectl logs -c topoxy %1$s".formatted(pod)))
                .doesNotContain(token);
    }

    void addTeams() throws IOException {
        for (String user : List.of("orders", "payments", "viewer")) {
            shell.write(user + "/client.properties", NodeBroker.login("topoxy-" + user));
            shell.run("cp broker-trust.p12 " + user);
        }
        // The build turns the admin port off for all tests, but the configuration of a viewer needs one.
        String withAdminPort = "unset TOPOXY_ADMIN_LISTEN; ";
        shell.run(withAdminPort + commands(TEAMS, "--mode viewer"));
        passDoctor(withAdminPort + commands(TEAMS, "doctor --mode viewer"));
        shell.run(commands(TEAMS, "create namespace", "topoxy-viewer-kafka"));
        for (String team : ALL_TEAMS) {
            follow(team, TEAMS, "--prefix");
            passDoctor(commands(TEAMS, "doctor --mode sidecar").replace("orders", team));
            // Only a reader who starts with teams creates this Secret.
            shell.run(commands(TEAMS, "secret generic topoxy-kafka").replace("orders", team) + " --dry-run=client");
            follow(team, TEAMS, "move-groups");
        }
        upgradeChart(commands(TEAMS, "helm upgrade"), "TOPOXY_NAMESPACE");
        // The cluster has no scheduler.
        shell.run("""
                kubectl --namespace topoxy patch deployment topoxy-viewer -p '{"spec": {"template": {"spec": {"nodeName": "node"}}}}'
                """);
        ALL_TEAMS.forEach(team -> follow(team, TEAMS, "kubectl replace", "rollout restart", "rollout status"));
        awaitCurrentSidecars();
        ALL_TEAMS.forEach(team -> follow(team, TEAMS, "--to orders --delete"));
        shell.expect(commands(TEAMS, "@topoxy groups"), "(?s)orders +stored.*payments +stored");
        shell.run(commands(TEAMS, "kafka-configs.sh").replace("broker1:9093", NodeBroker.ADDRESS));

        assertThat(shell.run("! " + NodePods.java(VisibleResources.class) + " login/client.properties"))
                .contains("SaslAuthenticationException");
        String move =
                "! bin/topoxy move-groups --command-config orders/client.properties --topology-plugin kafka --groups '*' ";
        assertThat(shell.run(move + "--from payments --to orders")).contains("team.payments cannot be read");
        assertThat(shell.run(move + "--from orders --to payments")).contains("team.payments is not accessible");
    }

    /** Buildah and an import into the node stand in for Docker and the registry. */
    void addPlugin(Buildah buildah) throws IOException {
        NodePostgres.start(shell);
        shell.run("cp -R \"$DISTRIBUTION\"/{examples,maven} .");
        String project = "examples/postgres-plugin";
        Maven.runWithoutTopoxy(
                shell.home().resolve("repository"), shell.home().resolve(project), "package", "-Dmaven.test.skip");
        pods.importImage(buildah.derive(shell.home().resolve(project), PLUGIN_IMAGE + ":1.0"));
        // Writing the file replaces the name of the database's host.
        shell.write(project + "/values.yaml", shell.run("cat " + project + "/values.yaml"));
        for (String team : ALL_TEAMS) {
            shell.write(team + ".password", "of-" + team + "\n");
            follow(team, PLUGINS, "team.sql", "topoxy-postgres");
        }
        upgradeChart(commands(PLUGINS, "helm upgrade"), "PostgresPlugin");
        ALL_TEAMS.forEach(team -> follow(team, PLUGINS, "rollout restart", "rollout status"));
        awaitCurrentSidecars();
        for (String team : ALL_TEAMS) {
            shell.expect(commands(PLUGINS, "has started'").replace("orders", team), "PostgresPlugin has started");
        }
    }

    /** The new release is the same program under another tag. EarlierReleaseIT runs two different ones. */
    void upgrade() {
        shell.run("ctr -n k8s.io images tag %1$s:1.0 %1$s:1.1".formatted(PLUGIN_IMAGE));
        upgradeChart(commands(UPGRADING, "helm upgrade") + " --set-string image.tag=1.1", PLUGIN_IMAGE + ":1.1");
        ALL_TEAMS.forEach(team -> follow(team, UPGRADING, "rollout restart", "rollout status"));
        awaitCurrentSidecars();
    }

    /** Deploys a new version of {@code orders} after its Secret has got another CA, and waits until that has failed. */
    void deployWithWrongCa() throws IOException {
        SelfSigned.make(shell.home(), "stranger", "CN=stranger", "ip:10.88.0.1");
        shell.run("cp stranger-trust.p12 orders/broker-trust.p12");
        follow("orders", TEAMS, "kubectl replace");
        String old = pods.await("orders", 1).get(0);

        deploy("orders", "second-of-orders");

        shell.expect("kubectl describe pods -l app=orders", "(?s)Message:.*certificate");
        assertThat(shell.run("! kubectl rollout status deployment/orders --timeout 1s"))
                .contains("Waiting");
        awaitRecordThroughSidecar(old);
    }

    void correctTheCa() {
        shell.run("cp broker-trust.p12 orders");
        follow("orders", TEAMS, "kubectl replace", "rollout status");
    }

    void assertEachReplicaAnswersKafkasTool() {
        use("orders");
        shell.run("kubectl scale deployment/orders --replicas 2");
        for (String pod : pods.await("orders", 2)) {
            shell.expect(readBack(pod, "orders"), "Processor: " + versions.get("orders"));
        }
    }

    /** A frozen broker accepts connections and never answers, so the sidecar waits for as long as it ever does. */
    void assertPodStartsWhileBrokerIsDown() {
        shell.run("kill -STOP $(cat broker.pid)");
        try {
            shell.run("""
                    kubectl run alone --image localhost/pause:1 --labels topoxy.dev/inject=true --overrides '{"spec": {"nodeName": "node"}}'
                    kubectl wait --timeout 120s --for condition=Ready pod/alone
                    """);
            assertThat(shell.run("kubectl get pod alone")).containsPattern("2/2 +Running +0 ");
            shell.expect("kubectl exec alone -c topoxy -- java @topoxy health || true", "not ready");
        } finally {
            shell.run("kill -CONT $(cat broker.pid)");
        }
    }

    void assertRecordsFlowAndDescriptionsAreRight() {
        for (String team : ALL_TEAMS) {
            use(team);
            awaitRecordThroughSidecar(pods.await(team, 1).get(0));
            shell.expect(
                    commands(SIDECARS, "@topoxy describe").replace("orders", team), "Processor: " + versions.get(team));
        }
    }

    void assertOnlyTheViewerSeesBothTeams() {
        String visible = shell.run(NodePods.java(VisibleResources.class) + " {orders,payments}/client.properties");
        shell.run("kubectl --namespace topoxy rollout status deployment/topoxy-viewer");
        for (String team : ALL_TEAMS) {
            assertThat(visible.lines().filter(line -> line.startsWith(team)))
                    .singleElement()
                    .asString()
                    .contains("__topoxy_topologies.team." + team, "groups [" + team + "]")
                    .doesNotContain(other(team))
                    .doesNotContainPattern("__topoxy_\\w+[],]");
            use(team);
            assertThat(shell.run("! kubectl exec deployment/%s -c topoxy -- java @topoxy describe %s"
                            .formatted(team, other(team))))
                    .contains("No topology")
                    .doesNotContain("Processor:");
            shell.expect(ASK_VIEWER + "describe " + team, "Processor: " + versions.get(team));
        }
    }

    void assertEachTeamReachesOnlyItsRows() {
        for (String team : ALL_TEAMS) {
            String psql =
                    "PGPASSWORD=of-%1$s psql -h postgres.example.com -U topoxy_%1$s -d topoxy -At -c ".formatted(team);
            shell.expect(
                    psql + "'SELECT * FROM topology_descriptions'",
                    "\\A" + team + ".*" + versions.get(team) + ".*\n\\z");
            for (String statement : List.of("SELECT *", "DELETE")) {
                assertThat(shell.run("! " + psql
                                + "'%s FROM topoxy_%s.topology_descriptions'".formatted(statement, other(team))))
                        .contains("permission denied");
            }
        }
    }

    /** Retries, because on a busy machine, the first TLS handshake can take longer than the doctor waits. */
    private void passDoctor(String command) {
        shell.expect(command, "yes +kafka store");
    }

    private static String other(String team) {
        return ALL_TEAMS.get(1 - ALL_TEAMS.indexOf(team));
    }

    private void deploy(String team, String version) throws IOException {
        use(team);
        pods.create(deployment(team, 1, pods.pod("app: " + team, "ticking, " + team + ", " + version)));
        versions.put(team, version);
    }

    /** Waits until the application has written a new record through its sidecar, and has read it from there. */
    private void awaitRecordThroughSidecar(String pod) {
        long now = Instant.now().getEpochSecond();
        Pattern tick = Pattern.compile("Processed (\\d+) from 127.0.0.1:19092");
        await().pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .untilAsserted(() -> assertThat(tick.matcher(shell.run("kubectl logs -c orders --tail 5 " + pod))
                                .results()
                                .map(each -> Long.parseLong(each.group(1))))
                        .anyMatch(written -> written > now));
    }

    /** Upgrades the release, and waits until new pods get a sidecar whose manifest has this text. */
    private void upgradeChart(String command, String ofNewSidecars) {
        assertThat(shell.run(command)).contains("STATUS: deployed").doesNotContain("WARNING");
        shell.expect(
                "kubectl run probe --image orders --dry-run=server -o yaml --labels topoxy.dev/inject=true",
                ofNewSidecars);
    }

    private void awaitCurrentSidecars() {
        shell.expect(commands(SIDECARS, "topoxy.dev/sidecar"), "No resources found");
    }

    private void use(String namespace) {
        shell.run("kubectl config set-context --current --namespace " + namespace);
    }

    /** Runs commands of a guide for a team, in its namespace. */
    private void follow(String team, String guide, String... fragments) {
        use(team);
        Stream.of(fragments)
                .forEach(fragment -> shell.run(commands(guide, fragment).replace("orders", team)));
    }

    /** Returns the commands of a guide that contain these fragments. */
    private static String commands(String guide, String... fragments) {
        return Stream.of(fragments)
                .map(fragment -> Example.find(guide, fragment))
                .collect(Collectors.joining("\n"));
    }
}
