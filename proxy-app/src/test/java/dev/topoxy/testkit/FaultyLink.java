package dev.topoxy.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A TCP forwarder that simulates network failures. A failure affects all of its connections. */
public final class FaultyLink implements AutoCloseable {

    private static final int CONNECT_TIMEOUT_MS = 5_000;

    /** Treatment of the bytes that pass through the link. */
    public sealed interface Mode {}

    /** Forwards bytes unchanged. */
    public record Clear() implements Mode {}

    /** Forwards bytes after a delay. */
    public record Delayed(Duration by) implements Mode {}

    /** Forwards single bytes, each in a TCP segment, with a pause after each. */
    public record Trickling(Duration pause) implements Mode {}

    /** Reads bytes and discards them. The end of a connection is not forwarded either. */
    public record Lost() implements Mode {}

    /** Forwards this many bytes of each connection, then resets both sides. */
    public record CutAfter(long bytes) implements Mode {}

    private record Pair(Socket client, Socket server) {}

    private final int targetPort;
    private final Acceptor listener;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "faulty-link");
        thread.setDaemon(true);
        return thread;
    });
    private final Set<Pair> pairs = ConcurrentHashMap.newKeySet();
    private final LongAdder forwarded = new LongAdder();
    private volatile Supplier<Consumer<ByteBuffer>> taps = () -> bytes -> {};
    private volatile Mode toServer = new Clear();
    private volatile Mode toClient = new Clear();

    private FaultyLink(InetSocketAddress address, int targetPort) throws IOException {
        this.targetPort = targetPort;
        listener = Acceptor.at(address, client -> threads.execute(() -> connect(client)));
    }

    /** Forwards from one loopback port to another. */
    public static FaultyLink between(int port, int targetPort) throws IOException {
        return at(InetAddress.getLoopbackAddress().getHostAddress(), port, targetPort);
    }

    /** Forwards from an address of this machine to a loopback port, like a port mapping. */
    public static FaultyLink at(String host, int port, int targetPort) throws IOException {
        return new FaultyLink(new InetSocketAddress(host, port), targetPort);
    }

    /** Forwards to the {@link KafkaBroker#LINKED} listener of a broker. */
    public static FaultyLink before(KafkaBroker broker) throws IOException {
        return between(broker.linkPort(), broker.port(KafkaBroker.LINKED));
    }

    public String address() {
        return listener.address();
    }

    /** Sets the treatment of bytes in both directions from now on. */
    public void set(Mode mode) {
        toServer = mode;
        toClient = mode;
    }

    /** Sets the treatment of bytes to the server from now on. */
    public void setToServer(Mode mode) {
        toServer = mode;
    }

    /** Sets the treatment of bytes to the client from now on. */
    public void setToClient(Mode mode) {
        toClient = mode;
    }

    /** Gets a tap for each new connection, even if the server is down, and shows it the bytes of the client. */
    public void tap(Supplier<Consumer<ByteBuffer>> newTaps) {
        taps = newTaps;
    }

    /** Resets both sides of all connections and returns the number of connections. */
    public int reset() {
        int count = 0;
        for (Pair pair : List.copyOf(pairs)) {
            if (pairs.remove(pair)) {
                abort(pair);
                count++;
            }
        }
        return count;
    }

    /** Closes the direction from server to client. Bytes of the client are still forwarded. */
    public void halfCloseToClient() throws IOException {
        for (Pair pair : pairs) {
            pair.client.shutdownOutput();
        }
    }

    /** Returns the number of connections that are open on both sides. */
    public int connections() {
        return pairs.size();
    }

    /** Returns the number of bytes that have passed in both directions. */
    public long bytes() {
        return forwarded.sum();
    }

    private void connect(Socket client) {
        Consumer<ByteBuffer> tap = taps.get();
        Socket server = new Socket();
        Pair pair = new Pair(client, server);
        try {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort), CONNECT_TIMEOUT_MS);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        } catch (IOException e) {
            abort(pair);
            return;
        }
        pairs.add(pair);
        threads.execute(() -> copy(pair, client, server, true, tap));
        threads.execute(() -> copy(pair, server, client, false, bytes -> {}));
    }

    private void copy(Pair pair, Socket from, Socket to, boolean fromClient, Consumer<ByteBuffer> tap) {
        byte[] bytes = new byte[64 * 1024];
        long passed = 0;
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                Mode mode = fromClient ? toServer : toClient;
                if (mode instanceof CutAfter cut && passed + count > cut.bytes()) {
                    out.write(bytes, 0, (int) Math.max(0, cut.bytes() - passed));
                    end(pair);
                    return;
                }
                passed += count;
                forwarded.add(count);
                tap.accept(ByteBuffer.wrap(bytes, 0, count));
                pass(mode, bytes, count, out);
            }
            if (!((fromClient ? toServer : toClient) instanceof Lost)) {
                to.shutdownOutput();
                endIfBothEnded(pair);
            }
        } catch (IOException e) {
            end(pair);
        }
    }

    private static void pass(Mode mode, byte[] bytes, int count, OutputStream out) throws IOException {
        if (mode instanceof Lost) {
            return;
        }
        if (mode instanceof Trickling trickling) {
            for (int i = 0; i < count; i++) {
                out.write(bytes, i, 1);
                LockSupport.parkNanos(trickling.pause().toNanos());
            }
            return;
        }
        if (mode instanceof Delayed delayed) {
            LockSupport.parkNanos(delayed.by().toNanos());
        }
        out.write(bytes, 0, count);
    }

    private void endIfBothEnded(Pair pair) {
        if (pair.client.isOutputShutdown() && pair.server.isOutputShutdown()) {
            end(pair);
        }
    }

    private void end(Pair pair) {
        if (pairs.remove(pair)) {
            abort(pair);
        }
    }

    private static void abort(Pair pair) {
        for (Socket socket : new Socket[] {pair.client, pair.server}) {
            try {
                socket.setSoLinger(true, 0);
                socket.close();
            } catch (IOException e) {
                // The socket is closed in any case.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        reset();
        threads.shutdownNow();
    }
}
