package dev.topoxy.testkit.client;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Connections that send one request and are idle afterwards. */
public final class IdleConnections implements AutoCloseable {

    private static final int API_VERSIONS = 3;

    private final List<RawClient> clients = new ArrayList<>();

    private IdleConnections() {}

    /**
     * Opens the connections one after the other.
     *
     * @param tls TLS context, if the connections use TLS
     */
    public static IdleConnections open(String bootstrap, int count, Optional<SSLContext> tls) throws IOException {
        IdleConnections connections = new IdleConnections();
        try {
            for (int i = 0; i < count; i++) {
                RawClient client = tls.isPresent()
                        ? RawClient.over(secured(bootstrap, tls.get()), "idle")
                        : RawClient.connect(bootstrap);
                connections.clients.add(client);
                client.apiVersions(API_VERSIONS);
            }
            return connections;
        } catch (IOException | RuntimeException e) {
            connections.close();
            throw e;
        }
    }

    private static Socket secured(String address, SSLContext tls) throws IOException {
        int colon = address.lastIndexOf(':');
        return tls.getSocketFactory()
                .createSocket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Checks that the connections are still open. Otherwise, the measurement would be wrong. */
    public void checkAlive() throws IOException {
        for (RawClient client : clients) {
            client.apiVersions(API_VERSIONS);
        }
    }

    /** Waits until the proxy has closed each connection, and closes the sockets. */
    public void awaitEnd() throws IOException {
        for (RawClient client : clients) {
            if (!client.isClosedByPeer()) {
                throw new IllegalStateException("A connection is still open");
            }
            client.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
    }
}
