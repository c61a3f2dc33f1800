package dev.topoxy.it.relay;

import dev.topoxy.testkit.process.OpenSockets;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Continuously records the remote ports of the sockets that this JVM opens from now on, as reported by the kernel. Older
 * sockets belong to other clients.
 */
final class ClientSockets implements AutoCloseable {

    private static final int PERIOD_MS = 20;

    private final Set<String> olderInodes;
    private final Set<Integer> remotePorts = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();

    private ClientSockets() throws IOException {
        olderInodes =
                OpenSockets.tcpInThisJvm().stream().map(OpenSockets.Tcp::inode).collect(Collectors.toSet());
    }

    static ClientSockets watch() throws IOException {
        ClientSockets sockets = new ClientSockets();
        sockets.observer.scheduleAtFixedRate(sockets::sample, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
        return sockets;
    }

    /** Returns all remote ports of connections so far. */
    Set<Integer> remotePorts() {
        return Set.copyOf(remotePorts);
    }

    private void sample() {
        try {
            OpenSockets.tcpInThisJvm().stream()
                    .filter(socket -> !olderInodes.contains(socket.inode()))
                    .forEach(socket -> remotePorts.add(socket.remotePort()));
        } catch (IOException e) {
            // An invalid port makes the assertions of the test fail.
            remotePorts.add(-1);
        }
    }

    @Override
    public void close() {
        observer.shutdownNow();
    }
}
