package dev.topoxy.core.testkit;

import dev.topoxy.core.address.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A broker on a real socket that runs a script for each connection, each in a separate thread. */
public final class ScriptedBroker implements AutoCloseable {

    /** Handles one connection, which is closed when the script returns. */
    @FunctionalInterface
    public interface Script {
        void serve(Wire connection) throws Exception;
    }

    private final ServerSocket server;
    private final Script script;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger accepted = new AtomicInteger();
    private final List<Wire> connections = new CopyOnWriteArrayList<>();
    private final BlockingQueue<byte[]> received;
    private final Thread acceptor;

    private ScriptedBroker(Script script, int receiveBuffer, BlockingQueue<byte[]> received) throws IOException {
        this.script = script;
        this.received = received;
        server = new ServerSocket();
        if (receiveBuffer > 0) {
            server.setReceiveBufferSize(receiveBuffer);
        }
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        acceptor = start("scripted-broker", this::accept);
    }

    public static ScriptedBroker withScript(Script script) throws IOException {
        return new ScriptedBroker(script, 0, new LinkedBlockingQueue<>());
    }

    /** Starts a broker whose socket buffers at most {@code receiveBuffer} unread bytes. */
    public static ScriptedBroker withReceiveBuffer(int receiveBuffer, Script script) throws IOException {
        return new ScriptedBroker(script, receiveBuffer, new LinkedBlockingQueue<>());
    }

    /** Starts a broker that responds to each request with the result of {@link Responder}. */
    public static ScriptedBroker responding(Responder responses) throws IOException {
        BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        return new ScriptedBroker(
                connection -> {
                    for (Optional<byte[]> next = connection.next(); next.isPresent(); next = connection.next()) {
                        received.add(next.get());
                        byte[] response = responses.to(new Request(next.get()));
                        if (response != null) {
                            connection.send(response);
                        }
                    }
                },
                0,
                received);
    }

    /** Returns the response to a request, or null to send none. */
    @FunctionalInterface
    public interface Responder {
        byte @Nullable [] to(Request request);
    }

    private interface Task {
        void run() throws Exception;
    }

    private static Thread start(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (Exception e) {
                        // The assertions of the test detect the failure.
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void accept() throws IOException {
        while (true) {
            Socket socket = server.accept();
            open.incrementAndGet();
            accepted.incrementAndGet();
            Wire connection = new Wire(socket);
            connections.add(connection);
            start("scripted-broker-connection", () -> {
                try (connection) {
                    script.serve(connection);
                } finally {
                    open.decrementAndGet();
                }
            });
        }
    }

    /** Returns the next request that an {@link #responding} broker has received on any connection. */
    public Request received() throws InterruptedException {
        byte[] frame = received.poll(20, TimeUnit.SECONDS);
        if (frame == null) {
            throw new AssertionError("The broker has not received a request");
        }
        return new Request(frame);
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", port());
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Returns the number of connections whose scripts are still running. */
    public int open() {
        return open.get();
    }

    public int accepted() {
        return accepted.get();
    }

    /** Returns when the port refuses connections and all accepted ones are closed. */
    @Override
    public void close() throws IOException {
        server.close();
        try {
            // A closed server socket can still accept a connection until its thread has noticed.
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Wire connection : connections) {
            connection.close();
        }
    }
}
