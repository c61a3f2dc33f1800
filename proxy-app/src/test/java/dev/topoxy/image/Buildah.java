package dev.topoxy.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.testkit.ChildJvm;
import dev.topoxy.testkit.Jdks;
import dev.topoxy.testkit.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Builds and runs {@code docker/Dockerfile} without an engine or a registry. The base images are stand-ins, and the
 * container shares the network of this machine. All files are kept in one directory.
 */
final class Buildah {

    /** The build argument {@code DISTRIBUTION}. With {@code source}, the image compiles Topoxy itself. */
    private static final String DISTRIBUTION = System.getProperty("topoxy.image.distribution", "target");

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private final Path directory;

    Buildah(Path directory) {
        this.directory = directory;
    }

    /** Builds the image and returns the output of the build. Skips the calling test if this machine cannot. */
    String build() throws IOException {
        assumeTrue(
                start("tools", "[ $(id -u) = 0 ]; command -v buildah; command -v mmdebstrap")
                                .exitCode(TIMEOUT.toSeconds())
                        == 0,
                "Building the image requires root, buildah and mmdebstrap");
        Files.writeString(directory.resolve("storage.conf"), """
                [storage]
                driver = "vfs"
                graphroot = "%1$s/images"
                runroot = "%1$s/state"
                """.formatted(directory));
        // Buildah 1.28 skips the stage "bare" if only the default of an argument refers to it.
        return run("build", """
                docker/engine/base-images '%s' %s
                docker/build localhost/topoxy --pull-never --format docker \\
                    --build-arg DISTRIBUTION=%s --build-arg RUNTIME_BASE=bare
                buildah images localhost/topoxy
                buildah from --pull-never --name topoxy localhost/topoxy
                """.formatted(
                        Jdks.assumeInstalled(25), DISTRIBUTION.equals("source") ? "maven" : "", DISTRIBUTION));
    }

    /** Returns a shell command that runs the image's entry point as the image's user, with these options of Buildah. */
    String command(String options) throws IOException {
        String entryPoint = run(
                "entry-point", "buildah inspect --format '{{range .Docker.Config.Entrypoint}} {{.}}{{end}}' topoxy");
        return "buildah run " + options + " topoxy" + entryPoint.stripTrailing();
    }

    /** Returns the variables that {@link #command} needs. */
    Map<String, String> environment() {
        return Map.of(
                "BUILDER",
                "buildah",
                "BUILDAH_ISOLATION",
                "chroot",
                "CONTAINERS_STORAGE_CONF",
                directory + "/storage.conf",
                "TMPDIR",
                directory.toString());
    }

    private String run(String name, String script) throws IOException {
        ChildJvm process = start(name, script);
        assertThat(process.exitCode(TIMEOUT.toSeconds())).as(process::logTail).isZero();
        return Files.readString(process.log());
    }

    private ChildJvm start(String name, String script) {
        List<String> line =
                List.of("env", "-C", Workspace.module().resolve("..").toString(), "sh", "-e", "-c", script);
        return ChildJvm.startScript(name, line, environment(), directory.resolve(name + ".log"));
    }
}
