package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JVM that a test starts. It ends with the JVM of the test. If its main class calls {@link ParentWatch}, it ends even
 * when the test's JVM is killed, because its standard input is closed then.
 */
public final class ChildJvm implements AutoCloseable {

    /**
     * A command line and the files for its output.
     *
     * @param name name for messages
     * @param out file for standard output; also for standard error if {@code err} is the same file
     */
    public record Command(
            String name,
            String classPath,
            List<String> jvmArgs,
            String mainClass,
            List<String> args,
            Path out,
            Path err,
            Map<String, String> environment) {

        public Command(
                String name, String classPath, List<String> jvmArgs, String mainClass, List<String> args, Path log) {
            this(name, classPath, jvmArgs, mainClass, args, log, log, Map.of());
        }

        private List<String> line() {
            List<String> line = new ArrayList<>();
            line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            line.addAll(jvmArgs);
            line.addAll(List.of("-cp", classPath, mainClass));
            line.addAll(args);
            return line;
        }
    }

    /**
     * The start of each command line, if the system supports it. A process inherits ignored signals, such as SIGHUP
     * under {@code nohup}, and a JVM cannot handle those.
     */
    private static final List<String> DEFAULT_SIGNALS = ifSupported("env", "--default-signal=HUP,INT,QUIT");

    private final String name;
    private final Process process;
    private final Path out;
    private final Path err;

    private ChildJvm(String name, Process process, Path out, Path err) {
        this.name = name;
        this.process = process;
        this.out = out;
        this.err = err;
    }

    private static List<String> ifSupported(String program, String option) {
        try {
            Process probe = new ProcessBuilder(program, option, "true").start();
            return probe.onExit().join().exitValue() == 0 ? List.of(program, option) : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the given JVM arguments, after those that save CPU time in a JVM that runs for a few minutes at most. */
    public static List<String> shortLived(String... jvmArgs) {
        return Stream.concat(
                        Stream.of(
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                // Otherwise, loading classes causes full collections.
                                "-XX:MetaspaceSize=128m",
                                // Page faults are slow in virtual machines. Only Linux has these pages.
                                "-XX:+IgnoreUnrecognizedVMOptions",
                                "-XX:+UseTransparentHugePages",
                                "-Xlog:pagesize=off",
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-BytecodeVerificationRemote",
                                // Kafka's broker does not start with the Turkish rules for upper and lower case.
                                "-Duser.language=en"),
                        Stream.of(jvmArgs))
                .toList();
    }

    /** Starts a JVM. Its output is appended to that of this run of the tests in the files. */
    public static ChildJvm start(Command command) {
        return start(command.name(), command.line(), command.environment(), command.out(), command.err());
    }

    /** Starts a script that replaces itself with a JVM by {@code exec}, like {@link #start(Command)}. */
    public static ChildJvm startScript(String name, List<String> line, Map<String, String> environment, Path log) {
        return start(name, line, environment, log, log);
    }

    private static ChildJvm start(String name, List<String> line, Map<String, String> environment, Path out, Path err) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(DEFAULT_SIGNALS.stream(), line.stream()).toList());
        builder.environment().putAll(environment);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(out.toFile()));
        if (err.equals(out)) {
            builder.redirectErrorStream(true);
        } else {
            builder.redirectError(ProcessBuilder.Redirect.appendTo(err.toFile()));
        }
        try {
            deleteIfFromEarlierRun(out);
            deleteIfFromEarlierRun(err);
            Process process = builder.start();
            Cleanup.track(process);
            return new ChildJvm(name, process, out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Logs stay in {@code target} for people to read. A test must not take their old lines for its own. */
    private static void deleteIfFromEarlierRun(Path output) throws IOException {
        long started = ManagementFactory.getRuntimeMXBean().getStartTime();
        if (Files.isRegularFile(output) && Files.getLastModifiedTime(output).toMillis() < started) {
            Files.deleteIfExists(output);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Waits for the process to end and returns its exit code. */
    public int exitCode(long timeoutSeconds) {
        if (!ended(timeoutSeconds)) {
            kill9();
            throw new IllegalStateException(name + " did not end within " + timeoutSeconds + " s\n" + logTail());
        }
        return process.exitValue();
    }

    /** Sends SIGTERM and waits for the process to end. Kills it after 30 s. */
    public void stop() {
        process.destroy();
        if (!ended(30)) {
            kill9();
        }
    }

    /** Sends SIGTERM and returns at once. */
    public void terminate() {
        process.destroy();
    }

    /** Sends SIGKILL and waits for the process to end. */
    public void kill9() {
        Cleanup.kill(process);
    }

    /** Suspends all threads of the process until {@link #resume}. */
    public void suspend() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    private void signal(String signal) {
        try {
            new ProcessBuilder("kill", "-" + signal, Long.toString(pid()))
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the resident memory in KiB. */
    public long rssKb() {
        return statusKb("VmRSS");
    }

    /** Returns the peak of the resident memory in KiB. */
    public long peakRssKb() {
        return statusKb("VmHWM");
    }

    private long statusKb(String field) {
        try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid()), "status"))) {
            return lines.filter(line -> line.startsWith(field + ":"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path log() {
        return out;
    }

    /** Returns the last 60 lines of the output. */
    public String logTail() {
        return Stream.of(out, err)
                .distinct()
                .map(ChildJvm::tail)
                .collect(Collectors.joining("\n", "--- " + name + ":\n", "\n---"));
    }

    /**
     * Returns the CPU time and the output of a JVM that is too slow, and makes it write its threads to the log. They show
     * whether it hangs or the machine is overloaded.
     */
    public String diagnose() {
        String state = "It has used %s of CPU time, and the load average is %.1f. See its threads in %s%n%s"
                .formatted(
                        process.info().totalCpuDuration().map(Object::toString).orElse("an unknown amount"),
                        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                        out,
                        logTail());
        signal("QUIT");
        // The JVM writes the threads in the background.
        ended(5);
        return state;
    }

    private static String tail(Path file) {
        try {
            List<String> lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e + ")";
        }
    }

    private boolean ended(long seconds) {
        try {
            return process.waitFor(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
