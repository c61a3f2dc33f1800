package dev.topoxy.core.address;

import java.util.OptionalInt;

/**
 * The place where a client connected to the proxy: a port and, with TLS, possibly the host name of a node. The endpoint
 * determines which broker the client is connected to.
 *
 * @param port the port that the proxy has bound
 * @param node the node that the client requested by host name; empty if only the port identifies the node
 */
public record ListenerEndpoint(int port, OptionalInt node) {

    public static ListenerEndpoint atPort(int port) {
        return new ListenerEndpoint(port, OptionalInt.empty());
    }

    public static ListenerEndpoint byName(int port, int nodeId) {
        return new ListenerEndpoint(port, OptionalInt.of(nodeId));
    }

    @Override
    public String toString() {
        return "port " + port + (node.isPresent() ? " (for node " + node.getAsInt() + ")" : "");
    }
}
