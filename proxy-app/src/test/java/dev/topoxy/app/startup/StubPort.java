package dev.topoxy.app.startup;

import dev.topoxy.app.testkit.Acceptor;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiKeys;

/** A port on loopback that replies at most once on each connection, and then waits for the client to close it. */
final class StubPort implements Closeable {

    private interface Reply {
        byte[] to(DataInputStream in) throws IOException;
    }

    private final AtomicInteger replies = new AtomicInteger();
    private final Acceptor acceptor;

    private StubPort(Reply reply) throws IOException {
        acceptor = Acceptor.onLoopback(0, socket -> {
            Thread thread = new Thread(() -> serve(socket, reply));
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Returns a broker that passes the proxy's check, and never responds to Kafka's clients. */
    static StubPort broker() throws IOException {
        return new StubPort(in -> {
            in.readInt();
            boolean isCheck = in.readShort() == ApiKeys.API_VERSIONS.id && in.readShort() == 0;
            return isCheck
                    ? ByteBuffer.allocate(14).putInt(10).putInt(in.readInt()).array()
                    : new byte[0];
        });
    }

    /** Returns a port that has the same reply to any input. */
    static StubPort replying(byte[] reply) throws IOException {
        return new StubPort(in -> {
            in.readByte();
            return reply;
        });
    }

    private void serve(Socket socket, Reply reply) {
        try (socket) {
            var in = new DataInputStream(socket.getInputStream());
            byte[] bytes = reply.to(in);
            replies.incrementAndGet();
            socket.getOutputStream().write(bytes);
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // The client has closed the connection.
        }
    }

    String address() {
        return acceptor.address();
    }

    int replies() {
        return replies.get();
    }

    @Override
    public void close() throws IOException {
        acceptor.close();
    }
}
