package dev.topoxy.relay;

import dev.topoxy.testkit.OpenSockets;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Continuously records the remote ports of this JVM's sockets, as reported by the kernel. */
final class ClientSockets implements AutoCloseable {

    private static final int PERIOD_MS = 20;

    private final Set<Integer> remotePorts = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();

    private ClientSockets() {}

    static ClientSockets watch() {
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
            OpenSockets.tcpInThisJvm().forEach(socket -> remotePorts.add(socket.remotePort()));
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
