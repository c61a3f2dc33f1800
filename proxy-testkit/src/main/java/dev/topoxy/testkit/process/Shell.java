package dev.topoxy.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;

/** Runs commands with bash in a directory that is also the home directory. Closing it stops all commands. */
public final class Shell implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path directory;
    private final Duration timeout;
    private final List<String> launcher = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, String> placeholders = new LinkedHashMap<>();
    private final List<ChildJvm> started = new ArrayList<>();

    public Shell(Path directory) {
        this(directory, TIMEOUT);
    }

    public Shell(Path directory, Duration timeout) {
        this.directory = directory;
        this.timeout = timeout;
        String java = System.getProperty("java.home");
        environment.put("HOME", directory.toString());
        environment.put("JAVA_HOME", java);
        environment.put("PATH", directory + "/bin:" + java + "/bin:" + System.getenv("PATH"));
        environment.put("no_proxy", "*");
    }

    public void export(String variable, String value) {
        environment.put(variable, value);
    }

    /** Starts all later commands through a program that takes a command line, like {@code env}. */
    public void launchWith(Path program) {
        launcher.add(program.toString());
    }

    public Path home() {
        return directory;
    }

    /** Replaces a placeholder of the documentation in all later commands and files. */
    public void replace(String placeholder, String value) {
        placeholders.put(placeholder, value);
    }

    public String resolve(String text) {
        String resolved = text;
        for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
            resolved = resolved.replace(placeholder.getKey(), placeholder.getValue());
        }
        return resolved;
    }

    public void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolve("..").normalize());
        Files.writeString(file, resolve(text));
    }

    /** Skips the test if a program is missing. */
    public void assumeInstalled(String... programs) {
        for (String program : programs) {
            if (start("command -v " + program).exitCode(timeout.toSeconds()) != 0) {
                skip(program + " is not installed");
            }
        }
    }

    /** Skips the test and prints the reason, which Maven would only write to its reports. */
    public static void skip(String reason) {
        System.out.println("Skipped examples of the documentation: " + reason);
        abort(reason);
    }

    /** Runs a command that must succeed, and returns its output. */
    public String run(String command) {
        ChildJvm process = start(command);
        assertThat(process.exitCode(timeout.toSeconds())).as(process::logTail).isZero();
        return output(process);
    }

    /** Repeats a command until it succeeds and its output contains a pattern. */
    public void expect(String command, String pattern) {
        await().atMost(timeout)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .untilAsserted(() -> assertThat(run(command)).as(command).containsPattern(pattern));
    }

    /** Starts a command in the background, and waits until it has logged a message. */
    public ChildJvm startServer(String command, String message) {
        ChildJvm server = start("exec " + command);
        try {
            await().atMost(timeout)
                    .until(() -> !server.isAlive() || output(server).contains(message));
        } catch (ConditionTimeoutException e) {
            // A script passes SIGTERM on to its server, but not the SIGKILL of close().
            server.stop();
            throw new AssertionError("The server has not logged: " + message + "\n" + server.logTail(), e);
        }
        assertThat(output(server)).contains(message);
        return server;
    }

    private static String output(ChildJvm process) {
        return contentOf(process.log().toFile(), StandardCharsets.UTF_8);
    }

    private ChildJvm start(String command) {
        List<String> line = new ArrayList<>(launcher);
        line.addAll(List.of("bash", "-e", "-o", "pipefail", "-c", "cd; " + resolve(command)));
        ChildJvm process = ChildJvm.startScript(command, line, environment, directory.resolve(started.size() + ".log"));
        started.add(process);
        return process;
    }

    @Override
    public void close() {
        started.forEach(ChildJvm::kill9);
    }
}
