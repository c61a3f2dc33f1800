package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AclsCommandTest {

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
    void a_principal_needs_its_type() {
        assertThatThrownBy(() -> script("name: a", "--principal", "topoxy")).hasMessageContaining("User:topoxy");
    }
}
