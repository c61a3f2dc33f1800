package dev.topoxy.it.relay.parity;

import dev.topoxy.app.testkit.Acceptor;
import dev.topoxy.testkit.link.ForwardedConnection;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** What a client meets at an address: a load balancer, an ingress, or something broken. */
final class Front implements AutoCloseable {

    /** Serves a connection, which is closed afterwards. */
    @FunctionalInterface
    interface Behavior {
        void serve(Socket client) throws IOException;
    }

    static final Behavior CLOSES = client -> {};
    static final Behavior NEVER_RESPONDS =
            client -> client.getInputStream().transferTo(OutputStream.nullOutputStream());

    private static final int MAX_BACKLOG = 8;

    /** The TCP payload of a packet with an MTU of 1500. */
    private static final int PACKET_BYTES = 1448;

    private static final int TLS_HEADER_BYTES = 5;

    /** The connections of all fronts whose bytes are discarded. */
    private static final Set<Socket> frozen = ConcurrentHashMap.newKeySet();

    /** When the bytes of a paused connection flow again, by {@link System#nanoTime}. */
    private static final Map<Socket, Long> pausedUntil = new ConcurrentHashMap<>();

    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Socket> firstClient = new CompletableFuture<>();
    private final Closeable listener;
    private volatile Behavior behavior = CLOSES;

    private Front(ServerSocket bound, Behavior behavior) {
        this.behavior = behavior;
        listener = new Acceptor(bound, this::serve);
    }

    /** Creates a front that accepts no connections. */
    private Front(ServerSocket bound) {
        listener = bound;
    }

    static Front open(ServerSocket unbound, InetSocketAddress address, Behavior behavior) throws IOException {
        unbound.bind(address);
        return new Front(unbound, behavior);
    }

    /** Opens a port that answers no SYN, because its backlog is full. */
    static Front withoutSynAck(InetSocketAddress address) throws IOException {
        Front front = new Front(new ServerSocket(address.getPort(), 1, address.getAddress()));
        try {
            while (front.connections.size() < MAX_BACKLOG) {
                Socket waiting = new Socket();
                front.connections.add(waiting);
                waiting.connect(address, 1_000);
            }
        } catch (SocketTimeoutException e) {
            return front;
        }
        front.close();
        throw new IOException("A backlog of 1 accepts " + MAX_BACKLOG + " connections");
    }

    /** Forwards to a port on the loopback address. */
    static Behavior forwardsTo(int port) {
        return client -> {
            ForwardedConnection.Bytes unlessFrozen = (bytes, count, to) -> {
                sleepUntil(pausedUntil.getOrDefault(client, System.nanoTime()));
                if (!frozen.contains(client)) {
                    to.write(bytes, 0, count);
                }
            };
            try (var connection = new ForwardedConnection(client, port)) {
                connection.forwardBytes(unlessFrozen, unlessFrozen);
                connection.ended().join();
            }
        };
    }

    private static void sleepUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }

    /** Serves the connections in turn, as a load balancer does. */
    static Behavior roundRobin(List<Behavior> targets) {
        AtomicInteger next = new AtomicInteger();
        return client -> targets.get(next.getAndIncrement() % targets.size()).serve(client);
    }

    /** Serves each connection after a delay. */
    static Behavior after(Duration delay, Behavior next) {
        return client -> {
            LockSupport.parkNanos(delay.toNanos());
            next.serve(client);
        };
    }

    /**
     * Ends TLS like a router that looks for the server name in its first read only. It shows its default certificate if
     * the ClientHello needs more than the one packet that has arrived by then.
     */
    static Behavior readingOnce(SSLContext named, SSLContext byDefault, Behavior next) {
        return client -> {
            byte[] packet = new byte[PACKET_BYTES];
            int count = client.getInputStream().read(packet);
            if (count < TLS_HEADER_BYTES) {
                return;
            }
            boolean isComplete =
                    count >= TLS_HEADER_BYTES + ByteBuffer.wrap(packet).getShort(3);
            SSLContext context = isComplete ? named : byDefault;
            try (Socket secured =
                    context.getSocketFactory().createSocket(client, new ByteArrayInputStream(packet, 0, count), true)) {
                next.serve(secured);
            }
        };
    }

    /** Returns as soon as a client has connected. */
    void awaitFirstClient() {
        firstClient.orTimeout(FaultStage.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Gives up the port, and discards the bytes of the open connections from now on. */
    void freeze() throws IOException {
        listener.close();
        frozen.addAll(connections);
    }

    /** Holds back all bytes for a while, like a broker whose process is stopped and then continued. */
    void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Behavior usual = behavior;
        behavior = client -> {
            sleepUntil(end);
            usual.serve(client);
        };
        connections.forEach(connection -> pausedUntil.put(connection, end));
    }

    /** Changes what new connections meet, as a change of DNS does. */
    void switchTo(Behavior next) {
        behavior = next;
    }

    void cutConnections() throws IOException {
        for (Socket connection : connections) {
            connection.close();
        }
    }

    private void serve(Socket client) {
        connections.add(client);
        firstClient.complete(client);
        inBackground(() -> {
            try (client) {
                behavior.serve(client);
            } finally {
                connections.remove(client);
            }
        });
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // A socket was closed.
                    }
                },
                "front");
        thread.setDaemon(true);
        thread.start();
    }

    /** Refuses new connections, and cuts the open ones. */
    void stop() throws IOException {
        listener.close();
        cutConnections();
    }

    @Override
    public void close() throws IOException {
        stop();
    }
}
