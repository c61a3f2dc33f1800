package dev.topoxy.testkit.link;

import dev.topoxy.app.testkit.Acceptor;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;

/** Forwards the connections of one port to a loopback port. Its user says what happens to their bytes. */
public final class Forwarder implements Closeable {

    /** Starts to forward a connection that has reached the target. */
    @FunctionalInterface
    public interface Treatment {
        void start(ForwardedConnection connection) throws IOException;
    }

    /** Is asked for each new client, before the target is connected. An exception closes the client. */
    @FunctionalInterface
    public interface Treatments {
        Treatment of(Socket client) throws IOException;
    }

    private final Acceptor listener;
    private final Set<ForwardedConnection> connections = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    public Forwarder(InetSocketAddress address, int targetPort, Treatments treatments) throws IOException {
        listener = Acceptor.at(address, client -> {
            Thread thread = new Thread(() -> connect(client, targetPort, treatments), "forwarder");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Listens on loopback, on a free port if the port is 0. */
    public static Forwarder between(int port, int targetPort, Treatments treatments) throws IOException {
        return new Forwarder(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), targetPort, treatments);
    }

    private void connect(Socket client, int targetPort, Treatments treatments) {
        try {
            Treatment treatment = treatments.of(client);
            var connection = new ForwardedConnection(client, targetPort);
            connections.add(connection);
            connection.ended().thenRun(() -> connections.remove(connection));
            treatment.start(connection);
            if (closed) {
                connection.close();
            }
        } catch (IOException e) {
            Utils.closeQuietly(client, "client");
        }
    }

    /** Returns the address in the form {@code host:port}. */
    public String address() {
        return listener.address();
    }

    /** Returns the connections that are open on both sides. */
    public List<ForwardedConnection> connections() {
        return List.copyOf(connections);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        listener.close();
        connections.forEach(ForwardedConnection::close);
    }
}
