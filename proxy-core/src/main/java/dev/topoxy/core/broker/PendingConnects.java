package dev.topoxy.core.broker;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the number of pending connection attempts to the brokers of one cluster. Each attempt uses two file
 * descriptors, one for the client and one for the broker. Without a limit, an unresponsive broker could use up the
 * descriptors that other brokers and clusters need. Thread-safe.
 */
final class PendingConnects {

    /**
     * The process's file descriptors are divided by this number to get the limit for one broker. With two descriptors
     * per connection, one broker can use an eighth of the descriptors.
     */
    private static final int BROKER_SHARE = 16;

    /**
     * The process's file descriptors are divided by this number to get the limit for one cluster. All brokers of the
     * cluster together can use a quarter of the descriptors.
     */
    private static final int CLUSTER_SHARE = 8;

    private static final int DESCRIPTORS = maxDescriptors();

    private final int maxOfBroker;
    private final int maxOfCluster;
    private final Map<InetSocketAddress, Integer> byBroker = new HashMap<>();
    private int all;

    /** Creates limits for a process that may open the given number of files. */
    PendingConnects(int descriptors) {
        maxOfBroker = Math.max(1, descriptors / BROKER_SHARE);
        maxOfCluster = Math.max(1, descriptors / CLUSTER_SHARE);
    }

    static PendingConnects ofThisProcess() {
        return new PendingConnects(DESCRIPTORS);
    }

    /** Counts a new connection. Returns false if too many connections are already waiting. */
    synchronized boolean tryAdd(InetSocketAddress broker) {
        int ofBroker = byBroker.getOrDefault(broker, 0);
        if (ofBroker >= maxOfBroker || all >= maxOfCluster) {
            return false;
        }
        byBroker.put(broker, ofBroker + 1);
        all++;
        return true;
    }

    /** Removes a connection that the broker has accepted, or that has failed. */
    synchronized void remove(InetSocketAddress broker) {
        byBroker.computeIfPresent(broker, (address, count) -> count == 1 ? null : count - 1);
        all--;
    }

    /** Returns the limit set by {@code ulimit -n}, as Linux reports it. On other systems, there is no limit. */
    private static int maxDescriptors() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
                String[] columns = line.split(" {2,}", -1);
                if (columns[0].equals("Max open files")) {
                    return Integer.parseInt(columns[1]);
                }
            }
        } catch (IOException | NumberFormatException e) {
            // Not Linux, or unlimited.
        }
        return Integer.MAX_VALUE;
    }
}
