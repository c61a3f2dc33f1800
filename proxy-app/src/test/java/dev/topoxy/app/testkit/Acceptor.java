package dev.topoxy.app.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Consumer;

/** Accepts the connections of a port in a thread of its own. After {@link #close}, the port can be bound again. */
public final class Acceptor implements Closeable {

    private final ServerSocket socket;
    private final Thread thread;

    /**
     * Starts to accept connections.
     *
     * @param socket a bound socket
     * @param connections receives each connection, and must not block
     */
    public Acceptor(ServerSocket socket, Consumer<Socket> connections) {
        this.socket = socket;
        thread = new Thread(() -> accept(connections), "acceptor-" + socket.getLocalPort());
        thread.setDaemon(true);
        thread.start();
    }

    public static Acceptor onLoopback(int port, Consumer<Socket> connections) throws IOException {
        return at(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), connections);
    }

    public static Acceptor at(InetSocketAddress address, Consumer<Socket> connections) throws IOException {
        return new Acceptor(new ServerSocket(address.getPort(), 0, address.getAddress()), connections);
    }

    /** Returns the address in the form {@code host:port}. */
    public String address() {
        return socket.getInetAddress().getHostAddress() + ":" + socket.getLocalPort();
    }

    private void accept(Consumer<Socket> connections) {
        while (!socket.isClosed()) {
            try {
                connections.accept(socket.accept());
            } catch (IOException e) {
                // The socket was closed.
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
        try {
            // The kernel keeps the port open until the thread has returned from accept().
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while closing " + address());
        }
    }
}
