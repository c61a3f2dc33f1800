package dev.topoxy.core.address;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Maps the node id of each broker to the proxy's port for that broker. Used if clients reach the brokers by port rather
 * than by host name. Immutable. The mapping depends only on the settings, so it is the same after a restart and in
 * other proxies with the same settings. The constructors throw an {@link IllegalArgumentException} with a message for
 * the user if the settings are invalid.
 *
 * <p>Two node ids that differ by a multiple of 61 have the same default port, so {@code ping} and {@code doctor} fail.
 * With SASL, both commands need Topoxy's own credentials to see that.
 */
public sealed interface NodePorts {

    /** Returns all ports. They are bound when the proxy starts. */
    List<Integer> ports();

    /** Returns the port of a node. Empty if the node has none. */
    OptionalInt portOf(int nodeId);

    /**
     * Returns whether the proxy may start if some ports cannot be bound. True if there are usually more ports than
     * brokers.
     */
    boolean allowsUnboundPorts();

    /**
     * Returns a message that explains why {@code brokers.ports} gives a node no port of its own, and how to fix the
     * setting.
     */
    String missingPortHint(int nodeId);

    /**
     * Spreads all node ids over the ports after the bootstrap port. This works for any cluster, but two node ids get
     * the same port if they differ by a multiple of 61.
     *
     * @param bootstrapPort the port of the bootstrap listener; not 0, because a port chosen by the system is known too
     *     late
     */
    record Automatic(int bootstrapPort) implements NodePorts {

        /**
         * Number of ports. The number is prime, so that node ids with regular gaps, such as 10, 20, 30, get different
         * ports.
         */
        public static final int COUNT = 61;

        public Automatic {
            checkPort(bootstrapPort);
            if (bootstrapPort + COUNT > 65535) {
                throw new IllegalArgumentException("brokers.ports: the " + COUNT + " ports after bootstrap port "
                        + bootstrapPort + " would exceed 65535: choose a bootstrap port up to " + (65535 - COUNT)
                        + ", or set brokers.ports to a range");
            }
        }

        @Override
        public List<Integer> ports() {
            return IntStream.rangeClosed(bootstrapPort + 1, bootstrapPort + COUNT)
                    .boxed()
                    .toList();
        }

        @Override
        public OptionalInt portOf(int nodeId) {
            return nodeId < 0 ? OptionalInt.empty() : OptionalInt.of(bootstrapPort + 1 + nodeId % COUNT);
        }

        @Override
        public boolean allowsUnboundPorts() {
            return true;
        }

        @Override
        public String missingPortHint(int nodeId) {
            return "brokers.ports: " + this + " has no separate port for node id " + nodeId
                    + ": set brokers.ports to a port for each node id";
        }

        @Override
        public String toString() {
            return (bootstrapPort + 1) + "-" + (bootstrapPort + COUNT) + " (automatic)";
        }
    }

    /**
     * Maps consecutive node ids to consecutive ports.
     *
     * @param firstPort the port of {@code firstNodeId}
     * @param lastPort the last port, inclusive
     */
    record Range(int firstPort, int lastPort, int firstNodeId) implements NodePorts {

        public Range {
            checkPort(firstPort);
            checkPort(lastPort);
            if (lastPort < firstPort) {
                throw new IllegalArgumentException("brokers.ports: " + firstPort + "-" + lastPort
                        + " is invalid: the last port is below the first");
            }
            if (firstNodeId < 0) {
                throw new IllegalArgumentException("brokers.ports: the first node id " + firstNodeId + " is negative");
            }
        }

        @Override
        public List<Integer> ports() {
            return IntStream.rangeClosed(firstPort, lastPort).boxed().toList();
        }

        @Override
        public OptionalInt portOf(int nodeId) {
            long port = (long) firstPort + nodeId - firstNodeId;
            return nodeId >= firstNodeId && port <= lastPort ? OptionalInt.of((int) port) : OptionalInt.empty();
        }

        @Override
        public boolean allowsUnboundPorts() {
            return false;
        }

        @Override
        public String missingPortHint(int nodeId) {
            int count = lastPort - firstPort + 1;
            String remedy =
                    nodeId < firstNodeId ? "lower the first node id, which is " + firstNodeId : "widen the range";
            return "brokers.ports: " + this + " covers " + count + (count == 1 ? " broker" : " brokers")
                    + ", but node id " + nodeId + " exists: " + remedy;
        }

        @Override
        public String toString() {
            return firstPort + "-" + lastPort;
        }
    }

    /** Maps each listed node id to its port. */
    record Explicit(SortedMap<Integer, Integer> portByNodeId) implements NodePorts {

        public Explicit {
            portByNodeId = Collections.unmodifiableSortedMap(new TreeMap<>(portByNodeId));
            if (portByNodeId.isEmpty()) {
                throw new IllegalArgumentException("brokers.ports: lists no node id");
            }
            Set<Integer> taken = new HashSet<>();
            portByNodeId.forEach((nodeId, port) -> {
                checkPort(port);
                if (nodeId < 0) {
                    throw new IllegalArgumentException("brokers.ports: node id " + nodeId + " is negative");
                }
                if (!taken.add(port)) {
                    throw new IllegalArgumentException("brokers.ports: port " + port + " is listed for two node ids");
                }
            });
        }

        @Override
        public List<Integer> ports() {
            return List.copyOf(portByNodeId.values());
        }

        @Override
        public OptionalInt portOf(int nodeId) {
            Integer port = portByNodeId.get(nodeId);
            return port == null ? OptionalInt.empty() : OptionalInt.of(port);
        }

        @Override
        public boolean allowsUnboundPorts() {
            return false;
        }

        @Override
        public String missingPortHint(int nodeId) {
            return "brokers.ports: " + this + " lists no port for node id " + nodeId + ", which exists: add one";
        }

        @Override
        public String toString() {
            return portByNodeId.toString();
        }
    }

    /** Throws an exception if a port in {@code brokers.ports} is out of range. */
    private static void checkPort(int port) {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("brokers.ports: port " + port + " is not within 1-65535");
        }
    }
}
