package dev.topoxy.core.address;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Defines how clients reach individual brokers through the proxy. */
public sealed interface BrokerAddressing {

    /**
     * Each broker has a separate port.
     *
     * @param nodePorts the ports by node id
     * @param host the host name or address that clients use to reach the proxy
     * @param offset difference between the port that clients use and the port that the proxy binds
     */
    record AtPorts(NodePorts nodePorts, String host, int offset) implements BrokerAddressing {
        /** Rejects advertised ports that are out of range. */
        public AtPorts {
            host = new HostPort(host, 0).host();
            for (int port : nodePorts.ports()) {
                long advertised = (long) port + offset;
                if (advertised < 1 || advertised > 65535) {
                    throw new IllegalArgumentException(
                            "port " + port + " would be advertised as " + advertised + ", which is not within 1-65535");
                }
            }
        }

        @Override
        public List<Integer> ports() {
            return nodePorts.ports();
        }

        @Override
        public Optional<HostPort> clientAddress(int nodeId) {
            OptionalInt port = nodePorts.portOf(nodeId);
            return port.isPresent() ? Optional.of(new HostPort(host, port.getAsInt() + offset)) : Optional.empty();
        }

        @Override
        public boolean isOfNode(HostPort address) {
            return address.sameAs(new HostPort(host, address.port())) && ports().contains(address.port() - offset);
        }

        @Override
        public HostPort bootstrapAddress(int port) {
            return new HostPort(host, port + offset);
        }
    }

    /**
     * All brokers share the bootstrap port, and each has a separate host name. Clients send the name in the TLS
     * handshake (SNI).
     *
     * @param names the host names by node id
     * @param bootstrap the address that clients use to connect to the bootstrap listener
     */
    record ByName(NodeNames names, HostPort bootstrap) implements BrokerAddressing {
        @Override
        public List<Integer> ports() {
            return List.of();
        }

        @Override
        public Optional<HostPort> clientAddress(int nodeId) {
            return Optional.of(new HostPort(names.hostOf(nodeId), bootstrap.port()));
        }

        @Override
        public boolean isOfNode(HostPort address) {
            return address.port() == bootstrap.port()
                    && names.nodeOf(address.host()).isPresent();
        }

        @Override
        public HostPort bootstrapAddress(int port) {
            return bootstrap;
        }
    }

    /** Returns the ports to bind in addition to the bootstrap port. */
    List<Integer> ports();

    /** Returns the address that clients use to reach a node. Empty if the node has no port. */
    Optional<HostPort> clientAddress(int nodeId);

    /** Returns whether the given address is the {@link #clientAddress} of any node. */
    boolean isOfNode(HostPort address);

    /** Returns the address that clients use to reach the bootstrap listener, given the port that the listener binds. */
    HostPort bootstrapAddress(int port);
}
