package dev.topoxy.testkit.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs Maven with the settings of the build that runs the tests.
 *
 * <p>System properties: {@code maven.home} is the Maven to run (default: {@code mvn} from the PATH).
 * {@code testkit.maven.offline} ({@code offline:true}), {@code testkit.maven.settings} and
 * {@code testkit.maven.repository} (each {@code file:path}) are passed on to Maven.
 */
public final class Maven {

    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private Maven() {}

    /** Runs goals that must succeed. Maven 3.8 does not lock its repository, so only one JVM may do this at a time. */
    public static void run(Path pom, String... arguments) throws IOException {
        runWith(file("testkit.maven.repository"), pom, arguments);
    }

    /**
     * Runs goals with a local repository that has nothing of Topoxy, so that no earlier build can stand in for what is
     * tested. To save downloads, it links to all other groups in the usual repository.
     *
     * @param repository a directory that does not exist yet
     */
    public static void runWithoutTopoxy(Path repository, Path pom, String... arguments) throws IOException {
        Path usual =
                file("testkit.maven.repository").orElse(Path.of(System.getProperty("user.home"), ".m2/repository"));
        Files.createDirectory(repository);
        try (Stream<Path> groups = Files.list(usual.toAbsolutePath())) {
            for (Path group : groups.filter(each -> !each.endsWith("dev")).toList()) {
                Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
            }
        }
        runWith(Optional.of(repository), pom, arguments);
    }

    private static synchronized void runWith(Optional<Path> repository, Path pom, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(program(), "-q", "-B"));
        if (property("testkit.maven.offline").equals("offline:true")) {
            command.addAll(List.of("-o", "-Daether.offline.protocols=file"));
        }
        file("testkit.maven.settings").ifPresent(path -> command.addAll(List.of("-s", path.toString())));
        repository.ifPresent(path -> command.add("-Dmaven.repo.local=" + path));
        command.addAll(List.of("-f", pom.toString()));
        command.addAll(List.of(arguments));
        Path log = Workspace.cache().resolve("maven.log");
        try (FileChannel lockFile = FileChannel.open(log.resolveSibling("maven.lock"), CREATE, WRITE);
                FileLock lock = lockFile.lock()) {
            Files.deleteIfExists(log);
            ChildJvm maven = ChildJvm.startScript(String.join(" ", command), command, Map.of(), log);
            if (maven.exitCode(TIMEOUT.toSeconds()) != 0) {
                throw new IllegalStateException("Maven has failed\n" + maven.logTail());
            }
        }
    }

    private static String program() {
        return Optional.of(property("maven.home"))
                .filter(home -> !home.isEmpty())
                .map(home -> Path.of(home, "bin", "mvn"))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .orElse("mvn");
    }

    private static Optional<Path> file(String property) {
        return Optional.of(property(property))
                .filter(value -> value.startsWith("file:"))
                .map(value -> Path.of(value.substring("file:".length())))
                .filter(Files::exists);
    }

    private static String property(String name) {
        return Objects.requireNonNullElse(System.getProperty(name), "");
    }
}
