package dev.topoxy.app.docs;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Assigns each example to the test that runs it. The first kind that matches applies. Tests run all examples of a kind,
 * so most new examples need no new code.
 */
public enum ExampleKind {
    /** Not run, because they need a registry, a Kubernetes node, another machine, or root access. */
    MANUAL(
            "sh",
            "docker buildx build .* --push \\.",
            "image=.*Chart.yaml\\)",
            ".* && docker push \\S+",
            "gh (release download|attestation verify) .*",
            "helm test topoxy --namespace topoxy",
            "ssh -L \\S+ HOST",
            "useradd --system topoxy",
            "systemctl enable --now topoxy"),
    /** Part of {@code .ci/run} or {@code docker/check}. */
    BUILD("sh", "\\./demo", "mvn verify", "mvn (-q -B )?-DskipTests package( && docker/build \\S+)?"),
    /** Run by {@code docker/check-docs}. */
    DOCKER("sh", "docker[ /].*"),
    /** Parsed by OptionsTest. A run needs an idle machine. */
    BENCHMARK("sh", "scripts/run bench .*"),

    /** Run by ExamplePluginIT. */
    PLUGIN("sh", ".* examples/plugin.*"),
    /** Run by PostgresPluginIT. */
    POSTGRES_PLUGIN("sh", "(mvn|mkdir|psql) .*examples/postgres-plugin(?!/team.sql).*"),

    /** The parts of the example's class. PostgresPluginIT builds the plugin from them. */
    PLUGIN_LISTING("java", ".*(topology_descriptions|DriverManager).*"),
    /** Compiled by PostgresPluginIT. */
    PLUGIN_IMPORTS("java", "import dev.topoxy.plugin.*"),

    /** All examples of docs/move.md, and no others. MoveGuideIT follows them. */
    MOVE_GUIDE("sh|java|properties|text", ".*"),

    /** Run by ManagedClusterIT. */
    MANAGED_CLUSTER("sh", "bin/topoxy (doctor )?--command-config .*"),

    /** Steps with placeholders. PastedCommandsIT follows them. */
    PROCEDURE("sh", "kafka-\\S+ .* (INPUTS|FILE) .*--dry-run", "kafka-\\S+ --delete-offsets .* TOPIC"),
    /** Needs a stopped application. FollowedAdviceIT saves its offsets in this way. */
    SAVING_OFFSETS("sh", "kafka-(consumer|streams)-groups.sh --reset-offsets --to-current .*"),
    /** Run by GrownInputIT. */
    GROWN_INPUT("sh", "topoxy topic INPUT --partitions COUNT"),
    /** Run by SingleSignOnIT. */
    SINGLE_SIGN_ON("sh", "oauth2-proxy .*"),

    /** The steps of the guides for sidecars, teams, plugins, Kerberos and upgrades. KubernetesIT follows them with pods. */
    SIDECAR_GUIDE(
            "sh|properties",
            "group.protocol=streams\n",
            "# orders/client.properties.*",
            "bin/topoxy acls .* > acls.sh.*",
            "bin/topoxy move-groups --command-config admin.properties .*",
            "kafka-configs.sh .* --entity-name topoxy .*",
            "psql .*/team.sql",
            "sh acls.sh .*",
            "bin/topoxy doctor --mode (sidecar|viewer) .*",
            "kubectl create namespace topoxy .*",
            "kubectl .*create secret generic (topoxy-(kafka|viewer-kafka|postgres)|orders-kafka) .*",
            "helm install .*sidecar-kip-1331.yaml.*",
            "helm upgrade .* --(reset-then-)?reuse-values.*",
            "kubectl .*deployment/(orders|topoxy-viewer).*",
            "kubectl get pods .*topoxy.dev/sidecar.*"),
    /** The steps of the chart's README that need a node. KubernetesIT follows them too. */
    CHART_ON_NODE("sh|yaml", "architecture=.*", ".*topoxy-patch.yaml.*"),

    /** The examples of the page about other tools in Kubernetes. KubernetesIT uses them in OtherToolCases and PodCases. */
    OTHER_TOOLS(
            "sh|yaml|dockerfile",
            "# in the (HorizontalPodAutoscaler|pod template)\n.*",
            "# in (Argo CD's Application|Flux's HelmRelease)\n.*",
            "# values for (Vault's files|Vault's token|Amazon MSK)\n.*",
            "(mvn dependency:copy|ARG TOPOXY_IMAGE).*aws-msk-iam-auth.*"),

    // FrameworksIT
    PUBLISHING("sh", "topoxy publish-topology .*"),
    SPRING_BOOT("properties|java", "spring\\.kafka\\..*", ".*@SpringBootTest.*"),
    QUARKUS("properties|java", "%prod\\.kafka\\..*", ".*new OrdersTopology.*"),

    // CommandsIT
    FIRST_DESCRIPTION("sh", ".*\\$KAFKA_HOME.*"),
    INSTALLATION("sh", "(tar|cd|mkdir|openssl|source) .*"),
    CONFIGURATION_CHECK("sh", "bin/topoxy (check .*|.* --check)"),
    TOPIC_CHANGE("sh", "topoxy topic .* --partitions .*"),
    AUDIT("sh", "bin/topoxy audit .*"),
    VIEWER("sh", "bin/topoxy --mode viewer .*"),
    START("sh", "bin/topoxy --.*"),
    SNI_QUERY("sh", "bin/topoxy .* broker-1\\.kafka\\.example\\.com:9093"),
    TLS_QUERY("sh", "(bin/topoxy|curl|kafka-\\S+) .*(example\\.com|client\\.properties).*"),
    QUERY("sh", "((bin/)?topoxy|curl|kafka-\\S+|\\(echo) .*"),
    SYSTEMD_UNIT("ini", "\\[Unit].*"),
    WORKFLOW("yaml", "name: .*\njobs:.*"),
    PROMETHEUS("yaml", "scrape_configs:.*"),

    /** Its address and its value are requested by LagIT. */
    SCALER("yaml", "triggers:.*"),
    /** Used by AlertsIT. */
    ALERTMANAGER("yaml", "route:.*"),

    // KubernetesIT
    POD_ACCESS("sh", "kubectl .*(port-forward|exec) .*"),
    HELM_INSTALL("sh", "helm install .*"),
    KUBERNETES_QUERY("sh", "kubectl .*get .*", "helm template .*"),
    MANIFEST("yaml", "apiVersion:.*"),
    KUBERNETES_STEP(
            "sh|yaml",
            "kubectl create configmap topoxy .*",
            "helm uninstall topoxy .*",
            "metadata:.*topoxy.dev/inject.*",
            "dependencies:.*name: topoxy.*",
            " +spec:.*topoxy.sidecar.container.*"),

    /** All or part of Topoxy's configuration file. Loaded by DocumentsTest. */
    CONFIGURATION("yaml", ".*"),
    /** Used by the clients in CommandsIT and SignedUrlLoginIT. */
    CLIENT_SETTINGS("properties", "bootstrap.servers=.*", "# client.properties.*", ".*IAMOAuthBearer.*"),
    /** Compiled and run by CheckTopologyDocumentTest. */
    JAVA("java", ".*class TopologyTest .*"),
    /** Outputs and diagrams. */
    ILLUSTRATION("text|json|mermaid", ".*");

    private final String languages;
    private final Pattern text;

    ExampleKind(String languages, String... texts) {
        this.languages = languages;
        this.text = Pattern.compile(String.join("|", texts), Pattern.DOTALL);
    }

    static Optional<ExampleKind> of(Example example) {
        return Stream.of(values())
                .filter(kind -> (kind == MOVE_GUIDE) == example.document().equals("docs/move.md"))
                .filter(kind -> example.language().matches(kind.languages))
                .filter(kind -> kind.text.matcher(example.text()).matches())
                .findFirst();
    }

    public List<Example> examples() {
        return Example.all()
                .filter(example -> of(example).equals(Optional.of(this)))
                .toList();
    }

    /** Returns the texts of the examples, without duplicates. */
    public List<String> texts() {
        return examples().stream().map(Example::text).distinct().toList();
    }
}
