package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.startup.ProcessSignals.Request;
import dev.topoxy.app.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code admin.generated.token.file} with a running proxy and the commands that call it. */
class GeneratedTokenTest {

    private static final String NO_GROUPS = "No ";

    @TempDir
    Path home;

    private final StubPort broker = StubPort.broker();
    private final String admin = "127.0.0.1:" + FreePorts.one();

    GeneratedTokenTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        broker.close();
    }

    @Test
    void only_those_who_can_read_the_file_get_in_and_each_start_has_a_new_token() throws Exception {
        Files.writeString(home.resolve("token"), "chosen-by-someone-else");
        String first;
        try (RunningProxy unused = start("token")) {
            first = run("token", withFile("token")).strip();

            assertThat(first).matches("[0-9a-f]{64}");
            assertThat(run("groups", withFile("token"))).startsWith(NO_GROUPS);
            assertThat(run("groups", with(first))).startsWith(NO_GROUPS);
            assertThatThrownBy(() -> run("groups", with(""))).hasMessageContaining("requires a token");
            assertRejected("chosen-by-someone-else");

            assertThatThrownBy(() -> start("token")).hasMessageContaining("cannot listen");
            assertThat(home.resolve("token")).hasContent(first);
        }
        try (RunningProxy unused = start("token")) {
            assertRejected(first);
            assertThat(run("groups", withFile("token"))).startsWith(NO_GROUPS);
        }
        assumeTrue(home.getFileSystem().supportedFileAttributeViews().contains("posix"), "needs POSIX permissions");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("token"))))
                .isEqualTo("rw-------");
    }

    @Test
    void the_token_survives_a_reload_unless_that_removes_the_setting() throws Exception {
        try (RunningProxy proxy = start("token")) {
            String token = run("token", withFile("token")).strip();
            Path config = home.resolve("topoxy.yaml");
            var file = Optional.of(new ConfigFile(config, new ConfigLoader(home, Map.of())));

            Files.writeString(home.resolve("token"), "chosen-by-someone-else");
            Files.writeString(config, Files.readString(config) + "shutdown.deadline.ms: 1000\n");
            proxy.update(file, Request.RELOAD);

            assertThat(run("groups", with(token))).startsWith(NO_GROUPS);
            assertRejected("chosen-by-someone-else");

            Files.writeString(config, Files.readString(config).replace(", generated.token.file: token", ""));
            proxy.update(file, Request.RELOAD);

            assertRejected(token);
        }
    }

    @Test
    void a_proxy_that_cannot_write_the_file_runs_and_stays_locked() throws Exception {
        try (RunningProxy unused = start("missing/token")) {
            Map<String, String> environment = withFile("missing/token");

            assertThat(run("health", environment, "--probe", "live")).contains("live");
            assertThatThrownBy(() -> run("groups", environment)).hasMessageContainingAll("requires a token", "missing");
            assertThatThrownBy(() -> run("token", environment)).hasMessageContainingAll("cannot read", "missing");
        }
    }

    @Test
    void the_command_does_not_print_a_configured_token() {
        assertThatThrownBy(() -> run("token", with("from-a-secret-of-the-user")))
                .hasMessageContaining("admin.existingSecret")
                .hasMessageNotContaining("from-a-secret");
    }

    private RunningProxy start(String tokenFile) throws Exception {
        Path config = Files.writeString(home.resolve("topoxy.yaml"), """
                admin: {listen: "%s", generated.token.file: %s}
                clusters:
                  - bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    topology.description: {group.streams.topology.description.class: memory}
                """.formatted(
                        admin, tokenFile, broker.address(), FreePorts.consecutive(62)));
        return RunningProxy.start(new ConfigLoader(home, Map.of()).fromFile(config));
    }

    private void assertRejected(String token) {
        assertThatThrownBy(() -> run("groups", with(token))).hasMessageContaining("rejected the token");
    }

    private Map<String, String> with(String token) {
        return Map.of("TOPOXY_ADMIN_LISTEN", admin, "TOPOXY_ADMIN_TOKEN", token);
    }

    private Map<String, String> withFile(String file) {
        return Map.of(
                "TOPOXY_ADMIN_LISTEN",
                admin,
                "TOPOXY_ADMIN_TOKEN_FILE",
                home.resolve(file).toString());
    }

    private static String run(String command, Map<String, String> environment, String... arguments)
            throws CommandException {
        return Command.named(command).orElseThrow().run(List.of(arguments), environment);
    }
}
