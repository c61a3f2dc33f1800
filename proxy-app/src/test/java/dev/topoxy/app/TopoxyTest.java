package dev.topoxy.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.filters.testkit.PluginJar;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopoxyTest {
    private static final String START_ORDER = "starts before the pod's other init containers";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final AtomicReference<ProxyConfig> started = new AtomicReference<>();

    private Map<String, String> environment = Map.of();

    @TempDir
    Path directory;

    @Test
    void a_viewer_has_no_listener_and_no_warnings_about_the_limits_for_clients() {
        assertThat(run("check", "--mode", "viewer", "--bootstrap-servers", "b:9092", "--max-bytes", "2000000000"))
                .isZero();
        assertThat(out.toString()).contains("without a listener").doesNotContain("warning");
    }

    @Test
    void help_begins_with_the_purpose_and_with_a_few_commands_that_exist() {
        run("--help");
        String introduction = out.toString().substring(0, out.toString().indexOf("Usage:"));
        assertThat(introduction).contains("KIP-1331", "bootstrap.servers");
        assertThat(introduction.lines().filter(line -> line.startsWith("  topoxy ")))
                .hasSizeBetween(3, 5)
                .allSatisfy(line -> {
                    String example = line.strip().split("  ", -1)[0];
                    String arguments = example.substring("topoxy ".length()) + " --help";
                    assertThat(run(arguments.split(" ", -1))).as(example).isZero();
                });
    }

    @Test
    void help_says_what_each_command_does_and_has_an_example() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString().lines())
                .anyMatch(line -> line.matches("  groups +List the Streams groups.*"))
                .anyMatch(line -> line.matches("  run +Run the proxy.*"))
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
        assertThat(out.toString())
                .contains("topoxy --bootstrap-servers broker1:9092 --discover")
                .contains("--config", "--check", "--advertised", "--broker-ports", "--topology-plugin", "--max-bytes");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void run_and_check_are_commands_too() {
        assertThat(run("check", "--bootstrap-servers", "b1:9092")).isZero();
        assertThat(out.toString()).contains("The configuration is valid.");
        assertThat(run("run", "--bootstrap-servers", "b1:9092", "--check")).isZero();
        assertThat(started.get()).isNull();
    }

    @Test
    @Tag("long")
    void check_finds_a_library_that_a_plugin_lacks() throws IOException {
        PluginJar.in(directory)
                .withStore("acme.Shelf", "Object json = new com.fasterxml.jackson.databind.ObjectMapper();")
                .writeTo(directory.resolve("plugins/shelf.jar"));

        assertThat(run("check", "--bootstrap-servers", "b1:9092", "--topology-plugin", "acme.Shelf"))
                .isEqualTo(2);
        assertThat(err.toString())
                .contains("cluster 'main'", "com/fasterxml/jackson/databind/ObjectMapper", "plugins.directory");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void a_default_store_that_cannot_be_written_fails_the_check_but_lets_doctor_examine_the_cluster()
            throws IOException {
        Path data = Files.createFile(directory.resolve("data"));
        String cluster = "bootstrap.servers: '127.0.0.1:%d', topology.description: {plugin.config: {directory: '%s'}}"
                .formatted(FreePorts.one(), data);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), "clusters: [{" + cluster + "}]");

        assertThat(run("check", "--config", config.toString())).isEqualTo(2);
        assertThat(err.toString()).contains(data.toString(), "--topology-plugin");

        assertThat(run("doctor", "--config", config.toString())).isEqualTo(1);
        assertThat(out.toString()).contains("warning: ", data.toString(), "does not respond");
    }

    @Test
    void an_unknown_command_is_a_usage_error() {
        assertThat(run("start")).isEqualTo(2);
        assertThat(err.toString()).contains("unknown command 'start'");
    }

    @ParameterizedTest
    @CsvSource({"grups, groups", "exlpain, explain", "chek, check", "checktopology, check-topology"})
    void a_misspelled_command_gets_a_suggestion(String typed, String meant) {
        assertThat(run(typed)).isEqualTo(2);
        assertThat(run("help", typed)).isEqualTo(2);
        assertThat(err.toString().lines()).hasSize(2).allMatch(line -> line.contains("did you mean " + meant + "?"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"run", "check", "groups", "describe", "diff", "check-topology", "health", "ping", "completion"})
    void every_command_has_a_help_text(String command) {
        assertThat(run(command, "--help")).isZero();
        String help = out.toString();
        assertThat(help.lines().findFirst().orElseThrow())
                .startsWith("Usage: topoxy ")
                .contains(command);
        assertThat(help).contains("Example:", "Exit codes:");

        assertThat(run("help", command)).isZero();
        assertThat(out.toString()).isEqualTo(help + help);
    }

    @Test
    void both_spellings_of_the_bootstrap_servers_work_everywhere() {
        assertThat(run("check", "--bootstrap-server", "b1:9092")).isZero();
        assertThat(run("acls", "--bootstrap-server=b2:9092")).isZero();
        assertThat(out.toString()).contains("in front of b1:9092", "--bootstrap-server b2:9092");
        assertThat(run("ping", "--bootstrap-servers", "127.0.0.1:1,127.0.0.1:2"))
                .isEqualTo(1);
        assertThat(run("audit", "orders", "--bootstrap-server", "b")).isEqualTo(2);
        assertThat(err.toString()).contains("no connection to 127.0.0.1:1", "'b' is not host:port");
    }

    @ParameterizedTest
    @ValueSource(strings = {"describe", "diff", "explain"})
    void a_group_is_an_argument_or_an_option(String command) {
        assertThat(run(command, "orders", "--admin", "http://127.0.0.1:1")).isEqualTo(1);
        assertThat(run(command, "--admin", "http://127.0.0.1:1", "--group", "orders"))
                .isEqualTo(1);
        assertThat(err.toString().lines()).hasSize(2).allMatch(line -> line.contains("no connection"));
    }

    @Test
    void completion_is_for_bash_unless_zsh_is_named() {
        assertThat(run("completion")).isZero();
        assertThat(out.toString()).contains("complete -F _topoxy topoxy");
        assertThat(run("completion", "zsh")).isZero();
        assertThat(out.toString()).contains("#compdef topoxy");
        assertThat(run("completion", "fish")).isEqualTo(2);
        assertThat(err.toString()).contains("'topoxy completion bash' or 'topoxy completion zsh'");
    }

    @Test
    void invalid_options_and_a_proxy_that_does_not_respond_have_different_exit_codes() {
        assertThat(run("describe")).isEqualTo(2);
        assertThat(err.toString()).contains("--group is missing");
        assertThat(run("describe", "--group", "g", "--format", "gif")).isEqualTo(2);
        assertThat(run("describe", "--group", "g", "--admin", "http://127.0.0.1:1"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("no connection to an admin server at http://127.0.0.1:1/");
    }

    @Test
    void version_is_one_line() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).startsWith("topoxy ").contains(" (commit ").hasLineCount(1);
    }

    @Test
    void options_go_through_the_schema() {
        assertThat(run("--bootstrap-servers", "b1:9092,b2:9092", "--listen", "127.0.0.1:19092", "--check"))
                .isZero();
        assertThat(out.toString())
                .contains(
                        "cluster 'main': listening on 127.0.0.1:19092 in front of b1:9092,b2:9092; brokers at ports"
                                + " 19093-19153 by node id modulo 61; topology descriptions: plugin file, at most 358400"
                                + " bytes, native auto",
                        "The configuration is valid.");
    }

    @Test
    void the_summary_names_required_client_certificates() throws IOException {
        SelfSigned key = SelfSigned.make(directory, "proxy", "CN=proxy", "ip:127.0.0.1");
        String tls = "{ssl.client.auth: required, ssl.keystore.location: " + key.keystore()
                + ", ssl.keystore.password: " + SelfSigned.PASSWORD + ", ssl.truststore.location: " + key.truststore()
                + ", ssl.truststore.password: " + SelfSigned.PASSWORD + "}";
        Path file = Files.writeString(
                directory.resolve("topoxy.yaml"),
                "admin: {tls: " + tls + "}\nclusters:\n  - bootstrap.servers: b:9092\n    tls: " + tls + "\n");

        assertThat(run("check", "--config", file.toString())).isZero();
        assertThat(out.toString())
                .contains("listening on 127.0.0.1:19092 with TLS, client certificates required in front of b:9092;")
                .contains("admin server: https://127.0.0.1:9190/, client certificates required");
    }

    @Test
    void all_options_are_understood() {
        assertThat(run(
                        "--bootstrap-servers=b:9092",
                        "--listen=0.0.0.0:19092",
                        "--advertised=proxy:29092",
                        "--allow-hidden-addresses",
                        "--broker-ports=19100-19110",
                        "--topology-plugin=none",
                        "--max-bytes=7",
                        "--check"))
                .isZero();
        assertThat(out.toString())
                .contains("listening on 0.0.0.0:19092, advertised as proxy:29092 in front of b:9092; brokers at"
                        + " ports 19100-19110, starting with node 0; topology descriptions: disabled");
    }

    @Test
    void all_errors_are_reported_with_their_options() {
        assertThat(run("--bootstrap-servers", "b", "--listen", "x", "--broker-ports", "abc", "--max-bytes", "1k"))
                .isEqualTo(2);
        assertThat(err.toString().lines())
                .containsExactly(
                        "--bootstrap-servers: 'b' is not host:port: specify host:port, like broker1:9092",
                        "--listen: 'x' is not host:port: specify host:port, like broker1:9092",
                        "--broker-ports: 'abc' is not a port range: specify first-last, like 19093-19153",
                        "--max-bytes: '1k' can mean a multiple of 1000 or of 1024: specify 1KiB, or a number of bytes",
                        "topoxy: the configuration has 4 errors");
        assertThat(out.toString()).isEmpty();
        assertThat(started.get()).isNull();
    }

    @Test
    void a_wildcard_listener_needs_to_be_advertised() {
        assertThat(run("--bootstrap-servers", "b:1", "--listen", "0.0.0.0:19092"))
                .isEqualTo(2);
        assertThat(err.toString())
                .startsWith("--listen: '0.0.0.0:19092' is a wildcard")
                .contains("set advertised");
    }

    @Test
    void a_file_cannot_be_combined_with_options() {
        assertThat(run("--config", "topoxy.yaml", "--bootstrap-servers", "b:1")).isEqualTo(2);
        assertThat(err.toString())
                .startsWith("topoxy: --config cannot be combined with --bootstrap-servers: move that setting to"
                        + " topoxy.yaml.");
    }

    @Test
    void without_options_the_required_ones_are_named() {
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString())
                .startsWith("topoxy: no cluster is configured: set --bootstrap-servers to a broker address,"
                        + " --command-config");
    }

    @Test
    void unknown_options_are_reported_without_a_stack_trace() {
        assertThat(run("--boostrap-servers=b:1")).isEqualTo(2);
        assertThat(run("groups", "--color")).isEqualTo(2);
        assertThat(err.toString().lines())
                .containsExactly(
                        "topoxy: unknown option --boostrap-servers=b:1 (did you mean --bootstrap-servers?). Try 'topoxy --help'.",
                        "topoxy: unknown option --color. Try 'topoxy groups --help'.");
    }

    @Test
    void a_missing_value_and_a_repeated_option_are_usage_errors() {
        assertThat(run("--bootstrap-servers")).isEqualTo(2);
        assertThat(run("--bootstrap-servers", "b:1", "--bootstrap-servers=c:1")).isEqualTo(2);
        assertThat(run("b:1")).isEqualTo(2);
        assertThat(err.toString().lines())
                .containsExactly(
                        "topoxy: --bootstrap-servers needs a value. Try 'topoxy --help'.",
                        "topoxy: --bootstrap-servers is given more than once. Try 'topoxy --help'.",
                        "topoxy: unknown command 'b:1'. Try 'topoxy --help'.");
    }

    @Test
    void an_invalid_file_is_reported_without_a_stack_trace() throws IOException {
        Path file = Files.writeString(directory.resolve("t.yaml"), "clusters: 1\n");
        assertThat(run("--config", file.toString())).isEqualTo(2);
        assertThat(err.toString())
                .startsWith(file + ":1:11: clusters: is not a list of clusters")
                .doesNotContain("\tat ");
    }

    @Test
    void the_shipped_example_is_valid() {
        Path example = Path.of("src", "main", "dist", "config", "topoxy.yaml");
        assertThat(run("--config", example.toString(), "--check"))
                .as(err.toString())
                .isZero();
    }

    @Test
    void a_failed_start_is_reported_in_one_line_with_exit_code_1() {
        Topoxy topoxy = topoxy(config -> {
            throw new IOException("cannot listen on 127.0.0.1:19092: in use");
        });
        assertThat(topoxy.run("--bootstrap-servers", "b:1")).isEqualTo(1);
        assertThat(err.toString().lines()).containsExactly("topoxy: cannot listen on 127.0.0.1:19092: in use");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "command.config: /vault/secrets/client.properties",
                "tls: {ssl.truststore.location: /vault/secrets/ca.crt}",
                "sasl: {sasl.mechanism: PLAIN, sasl.username: a, sasl.password.file: /vault/secrets/password}",
                "sasl: {sasl.mechanism: OAUTHBEARER, sasl.login.callback.handler.class: com.example.Handler}",
                "security.protocol: SASL_SSL, sasl.mechanism: CUSTOM, sasl.jaas.config: com.example.Module required;"
            })
    void a_sidecar_that_lacks_a_file_or_class_says_that_it_starts_before_other_init_containers(String upstream) {
        environment = inPod("sidecar", upstream);

        assertThat(topoxy(RunningProxy::start).run()).isNotZero();

        assertThat(err.toString()).contains(START_ORDER);
    }

    @Test
    void other_errors_and_other_proxies_do_not_blame_the_order_of_containers() {
        String missing = "command.config: /vault/secrets/client.properties";
        Map<String, String> outsideKubernetes =
                Map.of("TOPOXY_CONFIG", inPod("sidecar", missing).getOrDefault("TOPOXY_CONFIG", ""));

        for (var each : List.of(inPod("sidecar", "client.login: all"), inPod("gateway", missing), outsideKubernetes)) {
            environment = each;
            assertThat(run()).isEqualTo(2);
        }

        assertThat(err.toString()).doesNotContain(START_ORDER);
    }

    private static Map<String, String> inPod(String mode, String upstream) {
        String config = """
                mode: %s
                admin: {listen: none}
                clusters: [{bootstrap.servers: '127.0.0.1:1', listen: '127.0.0.1:%d', upstream: {%s}}]
                """.formatted(mode, FreePorts.one(), upstream);
        return Map.of("KUBERNETES_SERVICE_HOST", "10.96.0.1", "TOPOXY_CONFIG", config);
    }

    @Test
    void the_environment_can_contain_the_configuration() {
        environment = Map.of("TOPOXY_CONFIG", "clusters:\n  - bootstrap.servers: ${BROKER}:9092\n", "BROKER", "b7");
        assertThat(run("check")).isZero();
        assertThat(out.toString()).contains("in front of b7:9092");
        assertThat(run("--bootstrap-servers", "b8:9092", "--check")).isZero();
        assertThat(out.toString()).contains("in front of b8:9092");
    }

    @Test
    void a_configuration_in_the_environment_cannot_be_combined_with_options() {
        environment = Map.of("TOPOXY_CONFIG", "clusters:\n  - bootstrap.servers: b:1\n");
        assertThat(run("--admin-listen", "none")).isEqualTo(2);
        assertThat(err.toString()).startsWith("topoxy: TOPOXY_CONFIG cannot be combined with options");
    }

    @Test
    void errors_in_the_environment_are_reported_with_their_position() {
        environment = Map.of("TOPOXY_CONFIG", "clusters:\n  - bootstrap.server: b:1\n");
        assertThat(run("check")).isEqualTo(2);
        assertThat(err.toString()).startsWith("TOPOXY_CONFIG:2:");
    }

    private int run(String... args) {
        return topoxy(config -> {
                    started.set(config);
                    throw new IOException("The proxy must not be started");
                })
                .run(args);
    }

    private Topoxy topoxy(Topoxy.Starter starter) {
        return new Topoxy(new PrintWriter(out, true), new PrintWriter(err, true), environment, directory, starter);
    }
}
