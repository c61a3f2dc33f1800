package dev.topoxy.app.testkit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free loopback ports below the system's range for outgoing connections. A server that restarts can therefore
 * bind its port again.
 */
public final class FreePorts {

    private static final int LOWEST = 20_000;
    private static final int RANGES = 5;
    private static final int RANGE = 2_500;

    /** Keeps other JVMs out of this one's range, because ports are bound some time after the check. */
    private static final Optional<DatagramSocket> CLAIM = claimRange();

    private static final int FIRST = CLAIM.map(DatagramSocket::getLocalPort).orElse(LOWEST);
    private static final int LAST = FIRST + RANGE;

    private static int next = ThreadLocalRandom.current().nextInt(FIRST, LAST);

    private FreePorts() {}

    /** Binds the first UDP port of a range until the JVM exits. If all ranges are claimed, JVMs have to share one. */
    private static Optional<DatagramSocket> claimRange() {
        for (int range = 0; range < RANGES; range++) {
            try {
                return Optional.of(new DatagramSocket(LOWEST + range * RANGE, InetAddress.getLoopbackAddress()));
            } catch (SocketException e) {
                // Another JVM has this range.
            }
        }
        return Optional.empty();
    }

    public static int one() {
        return consecutive(1);
    }

    /** Returns the first of {@code count} consecutive free ports. The same port is not returned again for a while. */
    public static synchronized int consecutive(int count) {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            if (next + count > LAST) {
                next = FIRST;
            }
            int first = next;
            next += count;
            if (allFree(first, count)) {
                return first;
            }
        }
        throw new IllegalStateException("no " + count + " free ports in a row within " + FIRST + "-" + LAST);
    }

    /** Returns the given port if it and those after it are free, and otherwise the first of other ports that are. */
    public static int preferred(int first, int count) {
        return allFree(first, count) ? first : consecutive(count);
    }

    private static boolean allFree(int first, int count) {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int port = first; port < first + count; port++) {
                held.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
            }
            return true;
        } catch (IOException e) {
            return false;
        } finally {
            held.forEach(FreePorts::close);
        }
    }

    private static void close(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new IllegalStateException("could not close port " + socket.getLocalPort(), e);
        }
    }
}
