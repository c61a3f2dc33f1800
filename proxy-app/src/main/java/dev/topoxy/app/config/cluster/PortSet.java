package dev.topoxy.app.config.cluster;

import dev.topoxy.core.address.HostPort;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A set of ports on one host, to detect listeners in the configuration that would bind the same address. */
public record PortSet(String host, BitSet ports) {
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0", "*");
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "::1");

    static final PortSet NONE = new PortSet("", new BitSet());

    /** Returns a set with the port of an address and further ports on the same host. */
    static PortSet of(HostPort address, List<Integer> more) {
        BitSet ports = new BitSet();
        ports.set(address.port());
        more.forEach(ports::set);
        return new PortSet(address.host(), ports);
    }

    public static PortSet of(HostPort address) {
        return of(address, List.of());
    }

    public static boolean isWildcard(String host) {
        return WILDCARDS.contains(host);
    }

    static boolean isLoopback(String host) {
        return LOOPBACK.contains(host.toLowerCase(Locale.ROOT));
    }

    public boolean overlaps(PortSet other) {
        return ports.intersects(other.ports)
                && (isWildcard(host)
                        || isWildcard(other.host)
                        || canonical(host).equals(canonical(other.host)));
    }

    private static String canonical(String host) {
        return isLoopback(host) ? "localhost" : host.toLowerCase(Locale.ROOT);
    }

    /** Returns a string such as {@code 127.0.0.1 ports 19092-19153}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(host).append(" ports ");
        String separator = "";
        for (int first = ports.nextSetBit(0); first >= 0; ) {
            int end = ports.nextClearBit(first);
            text.append(separator).append(first);
            if (end - first > 1) {
                text.append('-').append(end - 1);
            }
            separator = ", ";
            first = ports.nextSetBit(end);
        }
        return text.toString();
    }
}
