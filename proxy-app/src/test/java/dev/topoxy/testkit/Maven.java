package dev.topoxy.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs Maven with the settings of the build that runs the tests.
 *
 * <p>System properties: {@code maven.home} is the Maven to run (default: {@code mvn} from the PATH).
 * {@code testkit.maven.offline} ({@code offline:true}), {@code testkit.maven.settings} and
 * {@code testkit.maven.repository} (each {@code file:path}) are passed on to Maven.
 */
public final class Maven {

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
        try (FileChannel lockFile = FileChannel.open(Workspace.target("kafka").resolve("maven.lock"), CREATE, WRITE);
                FileLock lock = lockFile.lock()) {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            Cleanup.track(process);
            process.getOutputStream().close();
            String log = new String(process.getInputStream().readAllBytes(), System.getProperty("file.encoding"));
            if (!exitsWithZero(process)) {
                throw new IllegalStateException(String.join(" ", command) + " failed:\n" + log);
            }
        }
    }

    private static boolean exitsWithZero(Process process) {
        try {
            return process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while Maven was running", e);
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
