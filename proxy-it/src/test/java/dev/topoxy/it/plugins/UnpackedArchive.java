package dev.topoxy.it.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Maven;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Topoxy's archive in a directory outside the checkout, as the author of a plugin has it. */
record UnpackedArchive(Path home) {

    static UnpackedArchive in(Path directory) throws IOException {
        var archive = new UnpackedArchive(Files.createDirectory(directory.resolve("topoxy")));
        archive.run("tar -xzf '" + Workspace.archives() + "'/topoxy-*.tar.gz --strip-components=1", 0);
        return archive;
    }

    /** Builds a project of the archive with Maven, which knows nothing of Topoxy but what the archive has. */
    void build(String project, String... arguments) throws IOException {
        Maven.runWithoutTopoxy(
                home.resolveSibling("repository-" + UUID.randomUUID()), home.resolve(project), arguments);
    }

    /** Runs a command that must end with this exit code, and returns the end of its output. */
    String run(String command, int exitCode) {
        List<String> line = List.of("sh", "-e", "-c", "cd '" + home + "'; " + command);
        try (ChildJvm shell =
                ChildJvm.startScript(command, line, Map.of(), home.resolveSibling(UUID.randomUUID() + ".log"))) {
            assertThat(shell.exitCode(120)).as(shell::logTail).isEqualTo(exitCode);
            return shell.logTail();
        }
    }

    /** Starts the archive's proxy as a sidecar, on the Java of the image. The configuration must end with the entry of its only cluster. */
    ProxyProcess startSidecar(String name, String configuration, Map<String, String> environment) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path file = Files.writeString(
                home.resolveSibling(name + ".yaml"), configuration + "    listen: " + listen + "\nmode: sidecar\n");
        return ProxyProcess.start(
                Optional.of(home),
                List.of("--config", file.toString()),
                ImageRuntime.environment(environment),
                listen,
                Workspace.target("logs").resolve("plugin-" + name + ".log"));
    }
}
