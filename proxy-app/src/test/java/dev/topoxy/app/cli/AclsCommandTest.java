package dev.topoxy.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class AclsCommandTest {

    private static final String STORE = "topology.description: {group.streams.topology.description.class: kafka%s}";
    private static final String LOGIN =
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"secret\";";

    @TempDir
    Path directory;

    private static String script(String cluster, String... options) throws CommandException {
        return new AclsCommand()
                .run(
                        List.of(options),
                        Map.of("TOPOXY_CONFIG", "clusters: [{bootstrap.servers: 'b:9092', " + cluster + "}]"));
    }

    @Test
    void only_the_user_of_the_store_may_read_records_and_only_in_its_topics() throws Exception {
        String script = script(
                "topology.description: {group.streams.topology.description.class: kafka,"
                        + " plugin.config: {bootstrap.servers: 'other:9092', topic: t, fleet.topic: f}}",
                "--store-principal",
                "User:CN=it's me");

        assertThat(script.lines())
                .filteredOn(line -> !line.startsWith("#") && line.contains("Read"))
                .allMatch(line -> line.contains("--bootstrap-server other:9092"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("'User:CN=it'\\''s me' --topic t --operation"),
                        second -> assertThat(second).contains("'User:CN=it'\\''s me' --topic f --operation"));
    }

    @Test
    void a_proxy_without_own_clients_needs_nothing() throws Exception {
        assertThat(script("broker.queries: false")).contains("needs no ACLs").doesNotContain("--add");
    }

    @Test
    void a_plugin_gets_the_rights_to_find_out_which_groups_have_expired() throws Exception {
        assertThat(script(
                        "broker.queries: false, topology.description: {group.streams.topology.description.class: a.B}"))
                .contains("--group '*' --operation Describe", "--topic '*' --operation Describe")
                .doesNotContain("needs no ACLs", "Read");
    }

    @Test
    void a_team_gets_only_its_own_topics_and_their_viewer_those_of_all() throws Exception {
        assertThat(script(STORE.formatted(""), "--team", "orders").lines())
                .filteredOn(line -> line.contains("Read"))
                .hasSize(2)
                .allMatch(line -> line.contains(".team.orders --operation"));
        assertThat(script(STORE.formatted(""), "--team", "*"))
                .contains("--topic __topoxy_topologies.team. --resource-pattern-type prefixed");
        assertThat(script(STORE.formatted(""), "--team", "*", "--strimzi", "kafka"))
                .contains("name: \"__topoxy_fleet.team.\", patternType: prefix");
        assertThatThrownBy(() -> script(STORE.formatted(""), "--team", "a.b")).hasMessageContaining("--team");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka", "a.B, kafka.copy: {}"})
    void without_wildcards_a_team_gets_nothing_but_the_topics_of_its_store(String plugin) throws Exception {
        String cluster = "topology.description: {group.streams.topology.description.class: " + plugin + "}";

        assertThat(grants(script(cluster, "--team=orders", "--no-wildcards")))
                .hasSize(2)
                .allMatch(grant -> grant.contains(".team.orders "));
    }

    @Test
    void a_team_without_a_prefix_gets_no_wildcards_whether_the_option_or_the_store_names_it() throws Exception {
        for (String script : List.of(
                script(STORE.formatted(""), "--team=orders"),
                script(STORE.formatted(", plugin.config: {team: orders}")))) {
            assertThat(grants(script)).hasSize(2).allMatch(grant -> grant.contains(".team.orders "));
            assertThat(script).contains("--prefix");
        }
        assertThat(script(STORE.formatted(""), "--team=orders", "--strimzi=main"))
                .doesNotContain("*", "type: cluster");
        assertThat(grants(script(STORE.formatted(""), "--team=*"))).contains("--group '*' Describe");
    }

    @Test
    void prefixes_replace_the_wildcards_and_the_rights_on_the_cluster() throws Exception {
        assertThat(grants(script("name: a", "--prefix=orders-,shop.")))
                .containsExactly(
                        "--group orders- prefixed Describe",
                        "--group shop. prefixed Describe",
                        "--topic orders- prefixed Describe",
                        "--topic shop. prefixed Describe",
                        "--topic orders- prefixed DescribeConfigs",
                        "--topic shop. prefixed DescribeConfigs");
        assertThat(grants(script("broker.queries: false", "--prefix=orders", "--no-wildcards")))
                .containsExactly("--group orders prefixed Describe", "--topic orders prefixed Describe");
        assertThat(script(STORE.formatted(""), "--team=orders", "--prefix=orders", "--strimzi=main"))
                .contains("{type: group, name: \"orders\", patternType: prefix}")
                .doesNotContain("*", "type: cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*", "orders-*", "orders,", "a b", "a\"b", "a,--cluster"})
    void a_prefix_must_be_the_start_of_a_name(String prefix) {
        assertThatThrownBy(() -> script("name: a", "--prefix=" + prefix)).hasMessageContaining("--prefix");
    }

    /** Returns the resource and the operations of each ACL that a script adds or suggests. */
    private static List<String> grants(String script) {
        return script.lines()
                .filter(line -> line.contains("--add"))
                .map(line -> line.replaceAll(".*--allow-principal \\S+ |--operation |--resource-pattern-type ", ""))
                .toList();
    }

    @Test
    void the_script_warns_about_an_api_key_of_confluent_cloud_unless_the_principal_is_given() throws Exception {
        installTools(".sh", "authorizer.class.name=x");
        String login = "upstream: {sasl: {sasl.mechanism: PLAIN, sasl.username: ABCDEFGH23456789, sasl.password: p}}";

        assertThat(run(script(login)))
                .contains("User:ABCDEFGH23456789", "service account", "--principal")
                .endsWith("exit code 0");
        assertThat(script(login, "--principal=User:sa-1")).doesNotContain("service account", "ABCDEFGH");
    }

    @Test
    void the_rights_go_to_the_user_of_the_login() throws Exception {
        Path login =
                Files.writeString(directory.resolve("client.properties"), """
                bootstrap.servers=b:9092
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=%s
                """.formatted(LOGIN.formatted("svc-proxy")));
        List<String> options = List.of("--command-config", login.toString(), "--topology-plugin", "kafka");

        assertThat(new AclsCommand().run(options, Map.of()))
                .contains("--allow-principal User:svc-proxy ")
                .doesNotContain("User:topoxy", "secret");
    }

    @Test
    void a_store_with_its_own_login_gets_its_own_rights() throws Exception {
        String store = STORE.formatted(", plugin.config: {client.security.protocol: SASL_PLAINTEXT,"
                + " client.sasl.mechanism: SCRAM-SHA-512, client.sasl.jaas.config: '" + LOGIN.formatted("store")
                + "'}");

        assertThat(script(store, "--principal", "User:proxy").lines().filter(line -> line.contains("--add")))
                .isNotEmpty()
                .allMatch(line -> line.contains(line.contains("__topoxy") ? "User:store " : "User:proxy "));
    }

    @ParameterizedTest
    @ValueSource(strings = {".sh", ""})
    void the_script_finds_the_tools_under_both_names_and_warns_about_an_assumed_user(String suffix) throws Exception {
        installTools(suffix, "authorizer.class.name=x");

        assertThat(run(script("name: a")))
                .contains("--add --allow-principal User:topoxy --group *", "assumes User:topoxy")
                .endsWith("exit code 0");
    }

    @Test
    void the_script_names_a_missing_tool() throws Exception {
        assertThat(run(script("name: a"))).contains("kafka-acls", "PATH").endsWith("exit code 1");
    }

    @Test
    void the_script_fails_if_the_brokers_hide_whether_they_allow_everyone() throws Exception {
        installTools(".sh", "allow.everyone.if.no.acl.found=null");

        assertThat(run(script("name: a")))
                .contains("ALLOW_EVERYONE=false")
                .doesNotContain("--add")
                .endsWith("exit code 3");
    }

    private void installTools(String suffix, String brokerSettings) throws IOException {
        Map<String, String> outputs = Map.of("kafka-acls", "\"$@\"", "kafka-configs", brokerSettings);
        for (Map.Entry<String, String> tool : outputs.entrySet()) {
            Path file =
                    Files.writeString(directory.resolve(tool.getKey() + suffix), "#!/bin/sh\necho " + tool.getValue());
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
    }

    /** Returns the output and the exit code of a script that only finds the tools of {@link #installTools}. */
    private String run(String script) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script).redirectErrorStream(true);
        builder.environment().put("PATH", directory.toString());
        Process shell = builder.start();
        return new String(shell.getInputStream().readAllBytes(), UTF_8) + "exit code " + shell.waitFor();
    }

    /** The fields and values are those of the schema {@code v1} in Strimzi's {@code 044-Crd-kafkauser.yaml}. */
    @Test
    void strimzi_gets_a_kafka_user_for_each_principal() throws Exception {
        String users = script(
                STORE.formatted(""), "--strimzi=main", "--principal=User:CN=proxy", "--store-principal=User:store");

        assertThat(documents(users)).isEqualTo(documents("""
                apiVersion: kafka.strimzi.io/v1
                kind: KafkaUser
                metadata: {name: store, labels: {strimzi.io/cluster: main}}
                spec:
                  authentication: {type: scram-sha-512}
                  authorization:
                    type: simple
                    acls:
                      - resource: {type: topic, name: __topoxy_topologies}
                        operations: [Create, Describe, DescribeConfigs, Read, Write]
                      - resource: {type: topic, name: __topoxy_fleet}
                        operations: [Create, Describe, DescribeConfigs, Read, Write]
                ---
                apiVersion: kafka.strimzi.io/v1
                kind: KafkaUser
                metadata: {name: proxy, labels: {strimzi.io/cluster: main}}
                spec:
                  authentication: {type: tls}
                  authorization:
                    type: simple
                    acls:
                      - {resource: {type: group, name: '*'}, operations: [Describe]}
                      - {resource: {type: topic, name: '*'}, operations: [Describe]}
                      - {resource: {type: cluster}, operations: [DescribeConfigs]}
                      - {resource: {type: topic, name: '*'}, operations: [DescribeConfigs]}
                      - {resource: {type: cluster}, operations: [Describe]}
                """));
    }

    private static List<Object> documents(String yaml) {
        List<Object> documents = new ArrayList<>();
        new Load(LoadSettings.builder().build()).loadAllFromString(yaml).forEach(documents::add);
        return documents;
    }

    @Test
    void what_a_kafka_user_cannot_express_is_rejected() {
        assertThatThrownBy(() -> script("name: a", "--strimzi=a\"b")).hasMessageContaining("--strimzi is invalid");
        assertThatThrownBy(() -> script("name: a", "--strimzi=main", "--principal=User:CN=a,O=b"))
                .hasMessageContaining("User:CN=a,O=b");
        assertThatThrownBy(() ->
                        script(STORE.formatted(", plugin.config: {bootstrap.servers: 'other:9092'}"), "--strimzi=main"))
                .hasMessageContaining("other:9092 and b:9092");
    }

    @Test
    void a_principal_needs_its_type() {
        assertThatThrownBy(() -> script("name: a", "--principal", "topoxy")).hasMessageContaining("User:topoxy");
    }
}
