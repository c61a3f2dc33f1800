package dev.topoxy.core.handshake;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines which peers may or must start a connection with a PROXY protocol header, which contains the client's address.
 *
 * @param trusted subnets that may send a header; if the list is empty, any peer may
 */
public record ProxyProtocolPolicy(Mode mode, List<Subnet> trusted) {

    public static final ProxyProtocolPolicy OFF = new ProxyProtocolPolicy(Mode.OFF, List.of());

    /** Whether a header is allowed or required. */
    public enum Mode {
        OFF,
        ALLOWED,
        REQUIRED
    }

    /** A subnet in CIDR notation, like {@code 10.0.0.0/8}, or a single address. */
    public static final class Subnet {

        private final IpSubnetFilterRule rule;
        private final String text;

        private Subnet(IpSubnetFilterRule rule, String text) {
            this.rule = rule;
            this.text = text;
        }

        /**
         * Parses a subnet or an address.
         *
         * @throws IllegalArgumentException if the text is neither
         */
        public static Subnet parse(String text) {
            int slash = text.indexOf('/');
            String address = slash < 0 ? text : text.substring(0, slash);
            int bits = address.indexOf(':') < 0 ? 32 : 128;
            try {
                if (!NetUtil.isValidIpV4Address(address) && !NetUtil.isValidIpV6Address(address)) {
                    throw new IllegalArgumentException("not an address");
                }
                int prefix = slash < 0 ? bits : Integer.parseInt(text.substring(slash + 1));
                return new Subnet(new IpSubnetFilterRule(address, prefix, IpFilterRuleType.ACCEPT), text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not a subnet: use a value like 10.0.0.0/8 or an address like 10.1.2.3", e);
            }
        }

        public boolean contains(InetAddress address) {
            return rule.matches(new InetSocketAddress(address, 0));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Subnet subnet && text.equals(subnet.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }

        @Override
        public String toString() {
            return text;
        }
    }

    public ProxyProtocolPolicy {
        trusted = List.copyOf(trusted);
    }

    boolean expectedFrom(InetAddress source) {
        return mode != Mode.OFF && (trusted.isEmpty() || trusted.stream().anyMatch(subnet -> subnet.contains(source)));
    }
}
