package dev.topoxy.testkit.proxy;

import dev.topoxy.app.testkit.Jdks;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.opentest4j.TestAbortedException;

/**
 * Runs the proxy as the container image does, but without a container: on a Java 25 that is linked from the modules
 * and options in {@code docker/options}, and with shared classes. The first test of a build creates that in
 * {@code target/image-runtime}.
 *
 * <p>Without a JDK 25, the proxy runs on the Java of the tests. {@code .ci/run} does not start without one.
 */
public final class ImageRuntime {

    private static final int JAVA = 25;

    /** Links Java as docker/Dockerfile does, and copies the program, so that its shared classes are for that Java. */
    private static final String BUILD = """
            cd "$DIRECTORY"
            rm -rf java topoxy
            "$JDK/bin/jlink" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --output java --no-header-files --no-man-pages \\
                --ignore-modified-runtime --add-modules "$(cat "$PROGRAM/docker/options/modules")" \\
                --add-options "$(grep -h '^-' "$PROGRAM/lib/options/default" "$PROGRAM/docker/options/jvm" | paste -sd' ' -)"
            mkdir topoxy
            cp -R "$PROGRAM/bin" "$PROGRAM/lib" topoxy
            rm -rf topoxy/lib/shared
            [ "$SKIP_SHARING" = true ] || JAVA_HOME=$PWD/java topoxy/bin/share-classes
            """;

    private ImageRuntime() {}

    /** Like {@link ProxyProcess#start(List, Map, String, Path)}. */
    public static ProxyProcess start(List<String> args, Map<String, String> environment, String listen, Path log) {
        return start(Workspace.distribution(), args, environment, listen, log);
    }

    /** Starts the given distribution, which may be that of another build. */
    public static ProxyProcess start(
            Path program, List<String> args, Map<String, String> environment, String listen, Path log) {
        Path home = built(program).map(directory -> directory.resolve("topoxy")).orElse(program);
        return ProxyProcess.start(Optional.of(home), args, environment(program, environment), listen, log);
    }

    /** Runs a command such as {@code doctor}, and returns all its output, followed by "exit" and its exit code. */
    public static String run(String command, List<String> args, Map<String, String> environment) throws IOException {
        Path program = Workspace.distribution();
        Path home = built(program).map(directory -> directory.resolve("topoxy")).orElse(program);
        List<String> line = new ArrayList<>(List.of(home.resolve("bin/topoxy").toString(), command));
        line.addAll(args);
        Path output = Files.createTempFile(Workspace.target("logs"), command, ".log");
        try (ChildJvm process = ChildJvm.startScript(command, line, environment(environment), output)) {
            int exitCode = process.exitCode(120);
            return Files.readString(output) + "exit " + exitCode;
        }
    }

    /** Returns the Java that the proxies run on, for a report. */
    public static String description() {
        return built(Workspace.distribution()).isPresent()
                ? "Java " + JAVA + " with the modules, options and shared classes of the image"
                : "not the Java of the image, because JDK " + JAVA + " is not installed";
    }

    /** Like {@link ProxyProcess#withConfig}. */
    public static ProxyProcess withConfig(Path file, String listen, Path log) {
        return start(List.of("--config", file.toString()), Map.of(), listen, log);
    }

    /** Returns these variables, and the one with which any {@code bin/topoxy} uses the Java of the image. */
    public static Map<String, String> environment(Map<String, String> others) {
        return environment(Workspace.distribution(), others);
    }

    private static Map<String, String> environment(Path program, Map<String, String> others) {
        Map<String, String> variables = new HashMap<>(others);
        built(program)
                .ifPresent(directory ->
                        variables.put("JAVA_HOME", directory.resolve("java").toString()));
        return variables;
    }

    private static synchronized Optional<Path> built(Path program) {
        boolean isOwn = program.equals(Workspace.distribution());
        Path directory = Workspace.target(isOwn ? "image-runtime" : "image-runtime-of-other-build");
        // Tests in other JVMs need it at the same time.
        try (FileChannel file = FileChannel.open(
                        directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = file.lock()) {
            buildIfOutdated(directory, program, Jdks.assumeInstalled(JAVA));
            return Optional.of(directory);
        } catch (TestAbortedException noJdk) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void buildIfOutdated(Path directory, Path program, Path jdk) throws IOException {
        String skipSharing = System.getProperty("test.cds.skip", "false");
        String inputs = jdk + " " + skipSharing + " " + checksum(program);
        Path builtFrom = directory.resolve("built-from");
        if (Files.exists(builtFrom) && Files.readString(builtFrom).equals(inputs)) {
            return;
        }
        Files.deleteIfExists(builtFrom);
        Map<String, String> variables = Map.of(
                "DIRECTORY", directory.toString(),
                "JDK", jdk.toString(),
                "PROGRAM", program.toString(),
                "SKIP_SHARING", skipSharing);
        ChildJvm shell =
                ChildJvm.startScript("jlink", List.of("sh", "-ec", BUILD), variables, directory.resolve("build.log"));
        if (shell.exitCode(600) != 0) {
            throw new IllegalStateException("Cannot create the Java of the image\n" + shell.logTail());
        }
        Files.writeString(builtFrom, inputs);
    }

    /** Returns a checksum of the files that {@link #BUILD} reads. Their dates do not change in a reproducible build. */
    private static long checksum(Path program) throws IOException {
        var checksum = new CRC32();
        for (String folder : List.of("bin", "lib", "lib/options", "docker/options")) {
            try (Stream<Path> files = Files.list(program.resolve(folder))) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    checksum.update(Files.readAllBytes(file));
                }
            }
        }
        return checksum.getValue();
    }
}
