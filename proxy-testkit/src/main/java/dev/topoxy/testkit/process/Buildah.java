package dev.topoxy.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.app.testkit.Jdks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Builds and runs {@code docker/Dockerfile} without an engine or a registry. The base images are stand-ins, and the
 * container shares the network of this machine. All files but the saved image are kept in one directory.
 */
public final class Buildah {

    /** The build argument {@code DISTRIBUTION}. With {@code source}, the image compiles Topoxy itself. */
    private static final String DISTRIBUTION = System.getProperty("topoxy.image.distribution", "target");

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private final Path directory;

    public Buildah(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the image {@code localhost/topoxy:latest} as an archive of {@code docker save}. The first test that asks
     * builds it, and the others wait for it. Skips the calling test if this machine cannot build it.
     */
    public Path savedImage() throws IOException {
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
        Path image = Workspace.target("image").resolve(DISTRIBUTION + ".tar");
        // Buildah 1.28 skips the stage "bare" if only the default of an argument refers to it.
        System.out.println(run("build", """
                image='%s'
                exec 9> "$image.lock"
                flock 9
                if [ -f "$image" ] && [ -z "$(find docker proxy-app/target/topoxy-*.tar.gz -type f -newer "$image")" ]; then
                    exit
                fi
                docker/engine/base-images '%s' %s
                docker/build localhost/topoxy --pull-never --format docker \\
                    --build-arg DISTRIBUTION=%s --build-arg RUNTIME_BASE=bare
                buildah images localhost/topoxy
                buildah push -q localhost/topoxy "docker-archive:$TMPDIR/topoxy.tar:localhost/topoxy:latest"
                mv "$TMPDIR/topoxy.tar" "$image.new"
                mv "$image.new" "$image"
                """.formatted(
                        image, Jdks.assumeInstalled(25), DISTRIBUTION.equals("source") ? "maven" : "", DISTRIBUTION)));
        return image;
    }

    /** Builds a Dockerfile whose argument {@code TOPOXY_IMAGE} is its base. Returns the result like {@link #savedImage}. */
    public Path derive(Path context, String name) throws IOException {
        Path derived = Files.createTempDirectory(directory, "derived").resolve("image.tar");
        run("derive", """
                buildah pull -q 'docker-archive:%s'
                buildah build -q --pull-never --format docker --build-arg TOPOXY_IMAGE=localhost/topoxy -t derived '%s'
                buildah push -q derived 'docker-archive:%s:%s'
                """.formatted(savedImage(), context, derived, name));
        return derived;
    }

    /** Creates the container that {@link #command} runs. */
    public void createContainer() throws IOException {
        run("create", "buildah from -q --name topoxy 'docker-archive:%s'".formatted(savedImage()));
    }

    /** Returns a shell command that runs the image's entry point as the image's user, with these options of Buildah. */
    public String command(String options) throws IOException {
        String entryPoint = run(
                "entry-point", "buildah inspect --format '{{range .Docker.Config.Entrypoint}} {{.}}{{end}}' topoxy");
        return "buildah run " + options + " topoxy" + entryPoint.stripTrailing();
    }

    /** Returns the variables that {@link #command} needs. */
    public Map<String, String> environment() {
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
        List<String> line = List.of("env", "-C", Workspace.root().toString(), "sh", "-e", "-c", script);
        return ChildJvm.startScript(name, line, environment(), directory.resolve(name + ".log"));
    }
}
