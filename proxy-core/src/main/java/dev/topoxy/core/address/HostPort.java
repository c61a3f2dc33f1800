package dev.topoxy.core.address;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * An unresolved network address.
 *
 * @param host a host name or an IP address; IPv6 addresses without brackets
 * @param port a port from 0 to 65535
 */
public record HostPort(String host, int port) {

    private static final Pattern PORT = Pattern.compile("[0-9]{1,6}");

    public HostPort {
        if (host.isBlank()) {
            throw new IllegalArgumentException("empty host name");
        }
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("port " + port + " is not within 0-65535");
        }
    }

    static boolean isValid(String host, int port) {
        return !host.isBlank() && port >= 0 && port <= 65535;
    }

    /** Parses {@code host:port} or {@code [ipv6]:port}. Ignores surrounding whitespace. */
    public static HostPort parse(String text) {
        String trimmed = text.strip();
        int colon = trimmed.lastIndexOf(':');
        if (colon <= 0 || colon == trimmed.length() - 1) {
            throw new IllegalArgumentException("'" + trimmed + "' is not host:port");
        }
        String host = trimmed.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException(
                    "'" + trimmed + "' is ambiguous: put an IPv6 address in brackets, like [::1]:9092");
        }
        String port = trimmed.substring(colon + 1);
        if (!PORT.matcher(port).matches()) {
            throw new IllegalArgumentException("'" + trimmed + "': the port is not a number from 0 to 65535");
        }
        return new HostPort(host, Integer.parseInt(port));
    }

    /** Returns whether both addresses are equal. Ignores the case of the host name and a trailing dot. */
    public boolean sameAs(HostPort other) {
        return port == other.port && canonical(host).equals(canonical(other.host));
    }

    private static String canonical(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
