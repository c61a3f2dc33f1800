package dev.topoxy.testkit.proxy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** The proxy in a child JVM, started with the {@code bin/topoxy} of a distribution. */
public final class ProxyProcess implements ProxyUnderTest {

    /**
     * Number of ports that the proxy uses with default settings: the bootstrap port and the broker ports that follow
     * it.
     */
    public static final int PORTS = 62;

    private static final String JVM_OPTIONS = "TOPOXY_JVM_OPTS";

    /** The environment of a proxy with the smallest heap that Topoxy supports. Tests can fill its shares quickly. */
    public static final Map<String, String> SMALL_HEAP = Map.of(JVM_OPTIONS, "-Xmx64m -XX:MaxDirectMemorySize=256m");

    /** Only for a proxy that hangs. On a loaded machine, the two seconds of CPU time for a start can take a minute. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final Path distribution;
    private final List<String> args;

    private final Map<String, String> environment;
    private final String listen;
    private final Path log;
    private ChildJvm jvm;

    private ProxyProcess(
            Path distribution, List<String> args, Map<String, String> environment, String listen, Path log) {
        this.distribution = distribution;

        this.args = List.copyOf(args);
        this.environment = Map.copyOf(environment);
        this.listen = listen;
        this.log = log;
        this.jvm = launch();
    }

    /** Starts a proxy for a cluster on free ports, with default settings and optional command line options. */
    public static ProxyProcess inFrontOf(String bootstrapServers, Path log, String... options) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(PORTS);
        List<String> args = new ArrayList<>(List.of("--bootstrap-servers", bootstrapServers, "--listen", listen));
        args.addAll(List.of(options));
        return start(args, Map.of(), listen, log);
    }

    /** Starts a proxy with a configuration file. {@code listen} is the listener address in that file. */
    public static ProxyProcess withConfig(Path file, String listen, Path log) {
        return start(List.of("--config", file.toString()), Map.of(), listen, log);
    }

    /** Like {@link #withConfig}, but with {@link #SMALL_HEAP}. */
    public static ProxyProcess withSmallHeap(Path file, String listen, Path log) {
        return start(List.of("--config", file.toString()), SMALL_HEAP, listen, log);
    }

    /**
     * Starts a proxy with the given arguments and waits until it accepts connections.
     *
     * @param environment variables to add to those of this JVM; TOPOXY_JVM_OPTS adds JVM options
     */
    public static ProxyProcess start(List<String> args, Map<String, String> environment, String listen, Path log) {
        return start(Optional.empty(), args, environment, listen, log);
    }

    /** Like {@link #start(List, Map, String, Path)}, but starts another build if its unpacked distribution is given. */
    public static ProxyProcess start(
            Optional<Path> otherBuild, List<String> args, Map<String, String> environment, String listen, Path log) {
        Path distribution = otherBuild.orElseGet(Workspace::distribution);
        ProxyProcess proxy = new ProxyProcess(distribution, args, environment, listen, log);

        proxy.awaitAccepting();
        return proxy;
    }

    /** Installs a distribution in a directory of its own, or replaces the one there. Its {@code data} is kept. */
    public static void install(Path distribution, Path home) throws IOException {
        Path bin = Files.createDirectories(home.resolve("bin"));
        Files.copy(
                distribution.resolve("bin/topoxy"),
                bin.resolve("topoxy"),
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
        Files.deleteIfExists(home.resolve("lib"));
        Files.createSymbolicLink(home.resolve("lib"), distribution.resolve("lib"));
    }

    private ChildJvm launch() {
        // The options of a test add to those that the build sets for all proxies.
        String added = System.getenv().getOrDefault(JVM_OPTIONS, "") + " " + environment.getOrDefault(JVM_OPTIONS, "");
        List<String> line =
                new ArrayList<>(List.of(distribution.resolve("bin/topoxy").toString()));
        line.addAll(args);
        Map<String, String> variables = new LinkedHashMap<>(Map.of("JAVA_HOME", System.getProperty("java.home")));
        // Proxies that share a distribution would share the directory of its default store.
        variables.put("TOPOXY_TOPOLOGY_PLUGIN", "memory");
        variables.putAll(environment);
        variables.put(JVM_OPTIONS, added);
        return ChildJvm.startScript("proxy", line, variables, log);
    }

    private void awaitAccepting() {
        try {
            Awaitility.await()
                    .atMost(START_TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(50))
                    .until(this::acceptsOrThrow);
        } catch (ConditionTimeoutException e) {
            String state = jvm.diagnose();
            kill9();
            throw new IllegalStateException(
                    "The proxy does not listen at " + listen + " after " + START_TIMEOUT + ". " + state, e);
        }
    }

    private boolean acceptsOrThrow() {
        if (!jvm.isAlive()) {
            throw new IllegalStateException("The proxy has ended\n" + jvm.logTail());
        }
        int colon = listen.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            int port = Integer.parseInt(listen.substring(colon + 1));
            socket.connect(new InetSocketAddress(listen.substring(0, colon), port), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public String bootstrap() {
        return listen;
    }

    /** Starts the proxy again with the same arguments after {@link #stop} or {@link #kill9}. */
    public void restart() {
        if (jvm.isAlive()) {
            stop();
        }
        jvm = launch();
        awaitAccepting();
    }

    /** Sends SIGTERM and waits for the process to end. */
    public void stop() {
        jvm.stop();
    }

    public void kill9() {
        jvm.kill9();
    }

    /** Returns the process, for its memory, exit code and output. */
    public ChildJvm jvm() {
        return jvm;
    }

    @Override
    public void close() {
        stop();
    }
}
