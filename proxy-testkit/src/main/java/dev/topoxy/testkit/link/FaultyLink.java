package dev.topoxy.testkit.link;

import dev.topoxy.testkit.broker.KafkaBroker;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A {@link Forwarder} that simulates network failures. A failure affects all of its connections. */
public final class FaultyLink implements AutoCloseable {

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

    private final Forwarder forwarder;

    private final LongAdder forwarded = new LongAdder();
    private volatile Supplier<Consumer<ByteBuffer>> taps = () -> bytes -> {};
    private volatile Mode toServer = new Clear();
    private volatile Mode toClient = new Clear();

    private FaultyLink(InetSocketAddress address, int targetPort) throws IOException {
        forwarder = new Forwarder(address, targetPort, this::treat);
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
        return forwarder.address();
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
        List<ForwardedConnection> open = forwarder.connections();
        open.forEach(ForwardedConnection::close);
        return open.size();
    }

    /** Closes the direction from server to client. Bytes of the client are still forwarded. */
    public void halfCloseToClient() throws IOException {
        for (ForwardedConnection connection : forwarder.connections()) {
            connection.halfCloseToClient();
        }
    }

    /** Returns the number of connections that are open on both sides. */
    public int connections() {
        return forwarder.connections().size();
    }

    /** Returns the number of bytes that have passed in both directions. */
    public long bytes() {
        return forwarded.sum();
    }

    private Forwarder.Treatment treat(Socket client) throws IOException {
        Consumer<ByteBuffer> tap = taps.get();
        // Also if the server is down.
        client.setSoLinger(true, 0);
        return connection -> {
            connection.resetAtEnd();
            connection.forwardBytes(new Direction(() -> toServer, tap), new Direction(() -> toClient, bytes -> {}));
        };
    }

    private final class Direction implements ForwardedConnection.Bytes {

        private final Supplier<Mode> modes;
        private final Consumer<ByteBuffer> tap;
        private long passed;

        Direction(Supplier<Mode> modes, Consumer<ByteBuffer> tap) {
            this.modes = modes;
            this.tap = tap;
        }

        @Override
        public void pass(byte[] bytes, int count, OutputStream to) throws IOException {
            Mode mode = modes.get();
            if (mode instanceof CutAfter cut && passed + count > cut.bytes()) {
                to.write(bytes, 0, (int) Math.max(0, cut.bytes() - passed));
                throw new IOException("cut");
            }
            passed += count;
            forwarded.add(count);
            tap.accept(ByteBuffer.wrap(bytes, 0, count));
            write(mode, bytes, count, to);
        }

        @Override
        public void ended(Socket to) throws IOException {
            if (!(modes.get() instanceof Lost)) {
                to.shutdownOutput();
            }
        }
    }

    private static void write(Mode mode, byte[] bytes, int count, OutputStream out) throws IOException {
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

    @Override
    public void close() throws IOException {
        forwarder.close();
    }
}
