package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.topology.TopologyVersion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that query the API against a real admin server. */
class ApiCommandsTest extends AbstractApiTest {

    @TempDir
    Path directory;

    private String run(String command, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--admin", "http://" + listen));
        return Command.named(command).orElseThrow().run(arguments, Map.of());
    }

    @Test
    void the_command_line_prints_what_the_api_returns() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        push("g", new Uuid(1, 2), Described.small("in", "p", "renamed", "out"));
        push("\u001b[31mred", new Uuid(1, 3), Described.small("in", "\u001b[31m", "kept", "out"));
        assertThat(run("groups")).containsPattern("(?m)^g +stored$").doesNotContain("\u001b");
        assertThat(run("describe", "--group", "g"))
                .isEqualTo(get(groupPath("g") + "/topology.txt").body());
        assertThat(run("describe", "--group", "\u001b[31mred")).doesNotContain("\u001b");
        assertThat(run("describe", "--group", "g", "--format", "mermaid")).startsWith("flowchart TB");
        assertThat(run("diff", "--group", "g")).contains("LOSS: ");
        assertThat(run("describe", "--group", "g", "--format", "svg", "--version", "1"))
                .isEqualTo(get(groupPath("g") + "/topology.svg?version=1").body())
                .startsWith("<svg");
        assertThat(run("diff", "--group", "g", "--format", "svg"))
                .isEqualTo(get(groupPath("g") + "/diff.svg").body())
                .startsWith("<svg");
        assertThatThrownBy(() -> run("describe", "--group", "unknown"))
                .hasMessageStartingWith("No topology of this group is known.");
    }

    @Test
    void describe_warns_if_a_later_description_was_rejected() throws Exception {
        StringWriter err = new StringWriter();
        Command describe = Command.named("describe").orElseThrow().withProgressTo(new PrintWriter(err));
        List<String> arguments = List.of("orders", "--admin", "http://" + listen);
        pushOrders();
        streams.learn(new TopologyVersion("orders", 0, new Uuid(1, 1)));
        String stored = describe.run(arguments, Map.of());
        assertThat(err.toString()).isEmpty();

        streams.pushed("orders", Optional.of("It is too large."));

        assertThat(describe.run(arguments, Map.of())).isEqualTo(stored);
        assertThat(err.toString()).contains("It is too large.");
    }

    @Test
    void a_new_topology_is_checked_against_the_running_one() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        Path file = directory.resolve("topology.txt");
        String running = get(groupPath("g") + "/topology.txt").body();
        Files.writeString(file, running);
        assertThat(run("check-topology", "--group", "g", "--topology", file.toString()))
                .startsWith("The descriptions do not differ.");
        Files.writeString(file, running.replace("kept", "renamed"));
        assertThatThrownBy(() -> run("check-topology", "--group", "g", "--topology", file.toString()))
                .isInstanceOfSatisfying(CommandException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(4);
                    assertThat(e.output()).contains("LOSS: renamed will start empty");
                });
        assertThatThrownBy(() ->
                        run("check-topology", "--cluster", "unknown", "--group", "g", "--topology", file.toString()))
                .hasMessageContaining("--cluster unknown is not a cluster of this proxy");
    }

    @Test
    void the_topology_of_an_unknown_group_only_passes_the_check_if_new_applications_are_allowed() throws Exception {
        Path file = Files.writeString(
                directory.resolve("topology.txt"), Described.text(Described.small("in", "p", "kept", "out")));
        assertThatThrownBy(() -> run("check-topology", "--group", "unknown", "--topology", file.toString()))
                .isInstanceOfSatisfying(CommandException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(1);
                    assertThat(e).hasMessageStartingWith("the proxy does not know group 'unknown': check --group");
                });
        assertThat(run("check-topology", "--group", "unknown", "--allow-new", "--topology", file.toString()))
                .isEqualTo("Passed: the proxy does not know group 'unknown', and --allow-new is set.\n");
    }
}
