package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.ProcessStats;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;

/**
 * Another proxy, started by a shell command. The command must replace the shell by {@code exec}, so that the processor
 * time of the proxy can be read.
 */
final class CommandProxy implements BenchRoute {

    /** Number of ports that the proxy may use, starting with its bootstrap port. */
    static final int PORTS = ProxyProcess.PORTS;

    static final String BASELINE = "Topoxy baseline";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private final String name;
    private final String listen;
    private final ChildJvm process;

    private CommandProxy(String name, String listen, ChildJvm process) {
        this.name = name;
        this.listen = listen;
        this.process = process;
    }

    /**
     * Starts the proxy and waits until it accepts connections.
     *
     * @param broker address of a listener that advertises its own address
     * @param tcpBroker address of a listener that advertises {@code 127.0.0.1:port}
     */
    static CommandProxy start(String name, String command, int port, String broker, String tcpBroker, Path log) {
        String listen = "127.0.0.1:" + port;
        String filled = command.replace("{listen}", listen)
                .replace("{port}", Integer.toString(port))
                .replace("{broker}", broker)
                .replace("{tcp-broker}", tcpBroker);
        ChildJvm process = ChildJvm.startScript(name, List.of("/bin/sh", "-c", "exec " + filled), Map.of(), log);
        CommandProxy proxy = new CommandProxy(name, listen, process);
        try {
            Awaitility.await()
                    .atMost(START_TIMEOUT)
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> accepts(port, process));
            return proxy;
        } catch (RuntimeException e) {
            proxy.close();
            throw new IllegalStateException(name + " does not listen at " + listen + "\n" + process.logTail(), e);
        }
    }

    private static boolean accepts(int port, ChildJvm process) {
        if (!process.isAlive()) {
            throw new IllegalStateException("The proxy has ended");
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String bootstrap() {
        return listen;
    }

    @Override
    public Optional<ProcessStats> process() {
        return Optional.of(new ProcessStats(process.pid()));
    }

    @Override
    public void close() {
        process.close();
    }
}
