package dev.topoxy.core.testkit;

import dev.topoxy.core.address.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A port at which connects neither succeed nor fail, because nothing accepts connections and the backlog is full. */
public final class FullBacklog implements AutoCloseable {

    private static final int MAX_CONNECTIONS = 8;

    private final ServerSocket server;
    private final List<Socket> waiting = new ArrayList<>();

    private FullBacklog() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    public static FullBacklog open() throws IOException {
        FullBacklog backlog = new FullBacklog();
        while (backlog.tryConnect()) {
            if (backlog.waiting.size() > MAX_CONNECTIONS) {
                backlog.close();
                throw new IOException("A backlog of 1 accepts more than " + MAX_CONNECTIONS + " connections");
            }
        }
        return backlog;
    }

    private boolean tryConnect() throws IOException {
        Socket socket = new Socket();
        waiting.add(socket);
        try {
            socket.connect(new InetSocketAddress(server.getInetAddress(), server.getLocalPort()), 300);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", server.getLocalPort());
    }

    /**
     * Returns the number of sockets on this machine that are connecting to the port. Always 0 on systems other than
     * Linux.
     */
    public long connecting() throws IOException {
        Path sockets = Path.of("/proc/net/tcp");
        if (!Files.exists(sockets)) {
            return 0;
        }
        String synSentToPort = String.format(":%04X 02", server.getLocalPort());
        return Files.readAllLines(sockets).stream()
                .filter(line -> line.contains(synSentToPort))
                .count();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : waiting) {
            socket.close();
        }
        server.close();
    }
}
