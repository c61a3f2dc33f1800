package dev.topoxy.testkit.link;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.utils.Utils;

/** A client's TCP connection, and its continuation to a loopback port. Each direction has a thread of its own. */
public final class ForwardedConnection implements Closeable {

    private static final int CONNECT_TIMEOUT_MS = 5_000;

    /** Treats the bytes of one direction as they arrive. */
    @FunctionalInterface
    public interface Bytes {

        /** Writes any part of the bytes to the other side. An exception ends the connection. */
        void pass(byte[] bytes, int count, OutputStream to) throws IOException;

        /** Called when the sender has closed its side. By default, this ends the connection. */
        default void ended(Socket to) throws IOException {
            throw new EOFException();
        }
    }

    /** Treats the Kafka frames of one direction. */
    @FunctionalInterface
    public interface Frames {

        /** Returns what to forward in place of a frame. Both are without their size. */
        Optional<ByteBuffer> pass(ByteBuffer frame);
    }

    private interface Direction {
        void run() throws IOException;
    }

    private final Socket client;
    private final Socket server = new Socket();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Connects to the port. The caller must close the client if that fails. */
    public ForwardedConnection(Socket client, int targetPort) throws IOException {
        this.client = client;
        try {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort), CONNECT_TIMEOUT_MS);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    public int clientPort() {
        return client.getPort();
    }

    /** Completes before the sockets are closed, with whether the client's side has caused that. */
    public CompletableFuture<Boolean> ended() {
        return ended;
    }

    public void forwardBytes(Bytes toServer, Bytes toClient) {
        start(client, () -> copy(client, server, toServer));
        start(server, () -> copy(server, client, toClient));
    }

    public void forwardFrames(Frames requests, Frames responses) {
        start(client, () -> copyFrames(client, server, requests));
        start(server, () -> copyFrames(server, client, responses));
    }

    private void start(Socket from, Direction direction) {
        Thread thread = new Thread(
                () -> {
                    try {
                        direction.run();
                    } catch (IOException e) {
                        end(from.equals(client));
                    }
                },
                "forwarder");
        thread.setDaemon(true);
        thread.start();
    }

    private void copy(Socket from, Socket to, Bytes treatment) throws IOException {
        byte[] bytes = new byte[64 * 1024];
        InputStream in = from.getInputStream();
        for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
            treatment.pass(bytes, count, to.getOutputStream());
        }
        treatment.ended(to);
        if (client.isOutputShutdown() && server.isOutputShutdown()) {
            close();
        }
    }

    private void copyFrames(Socket from, Socket to, Frames treatment) throws IOException {
        var in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
        while (!from.isClosed()) {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            treatment.pass(ByteBuffer.wrap(frame)).ifPresent(next -> write(next, to));
        }
    }

    private void write(ByteBuffer frame, Socket to) {
        try {
            to.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                            .putInt(frame.remaining())
                            .put(frame)
                            .array());
        } catch (IOException e) {
            end(to.equals(client));
        }
    }

    /** Makes both sides get a reset when the connection ends. */
    public void resetAtEnd() throws IOException {
        client.setSoLinger(true, 0);
        server.setSoLinger(true, 0);
    }

    /** Closes the direction from server to client. */
    public void halfCloseToClient() throws IOException {
        client.shutdownOutput();
    }

    private void end(boolean byClient) {
        ended.complete(byClient);
        Utils.closeQuietly(client, "client");
        Utils.closeQuietly(server, "server");
    }

    /** Ends the connection as if the client had gone. */
    @Override
    public void close() {
        end(true);
    }
}
