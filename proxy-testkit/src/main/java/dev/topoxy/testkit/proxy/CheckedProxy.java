package dev.topoxy.testkit.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.OpenSockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A proxy process with strict leak detection. Closing it fails the test if it has logged an error or a leak. */
public final class CheckedProxy implements ProxyUnderTest {

    /** Adds the leak detector, and memory for its records, to the Java options that the build sets. */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "TOPOXY_JVM_OPTS",
            "-XX:+UseSerialGC -Xms16m -Xmx96m -XX:MaxDirectMemorySize=64m -Xshare:auto"
                    + " -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.acquireAndReleaseOnly=true");

    private final ProxyProcess process;
    private final Path log;

    private CheckedProxy(ProxyProcess process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Starts a proxy on free ports, with default settings and optional command line options. */
    public static CheckedProxy inFrontOf(String bootstrapServers, String name, String... options) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        List<String> args = new ArrayList<>(List.of("--bootstrap-servers", bootstrapServers, "--listen", listen));
        args.addAll(List.of(options));
        return start(args, listen, name);
    }

    /** Starts a proxy with a configuration file. {@code listen} is one of its listeners. */
    public static CheckedProxy withConfig(String yaml, String listen, String name) {
        try {
            Path file = Files.writeString(directory().resolve(name + ".yaml"), yaml);
            return start(List.of("--config", file.toString()), listen, name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CheckedProxy start(List<String> args, String listen, String name) {
        try {
            Path log = directory().resolve(name + ".log");
            Files.deleteIfExists(log);
            return new CheckedProxy(ProxyProcess.start(args, ENVIRONMENT, listen, log), log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the directory for logs, which are kept after the tests. */
    private static Path directory() throws IOException {
        return Files.createDirectories(Path.of("target", "it").toAbsolutePath());
    }

    @Override
    public String bootstrap() {
        return process.bootstrap();
    }

    public int bootstrapPort() {
        return Integer.parseInt(bootstrap().substring(bootstrap().lastIndexOf(':') + 1));
    }

    /** Returns the address of a node with automatic ports. */
    public String nodeAddress(int nodeId) {
        return "127.0.0.1:" + (bootstrapPort() + 1 + nodeId % (ProxyProcess.PORTS - 1));
    }

    public void kill9() {
        process.kill9();
    }

    /** Returns the number of open sockets in any state, including listeners. */
    public long sockets() throws IOException {
        return OpenSockets.count(process.jvm().pid());
    }

    /** Sends SIGTERM and returns at once. */
    public void terminate() {
        process.jvm().terminate();
    }

    /** Waits for the process to end and returns its exit code. */
    public int exitCode() {
        return process.jvm().exitCode(60);
    }

    public void restart() {
        process.restart();
    }

    public List<String> logLines() {
        try {
            return Files.readAllLines(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.close();
        assertThat(logLines()).noneMatch(line -> line.contains("LEAK") || line.contains(" ERROR "));
    }
}
