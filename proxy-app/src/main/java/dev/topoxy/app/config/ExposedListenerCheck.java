package dev.topoxy.app.config;

import dev.topoxy.app.config.admin.AdminSection;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.config.cluster.ClusterSection;
import dev.topoxy.app.config.connection.TlsSection;
import dev.topoxy.app.config.connection.UpstreamSection;
import dev.topoxy.app.config.connection.UpstreamSection.Logins;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.core.handshake.ProxyProtocolPolicy;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.ClientAuthentication;

/**
 * Rejects a listener through which other machines would get more than the brokers give them, unless a setting asks for
 * that. Every such listener hides its clients' addresses from the brokers. It may also lend Topoxy's credentials, drop the
 * brokers' TLS, or let clients choose their own address.
 *
 * <p>The check reads only the configuration, so no change to the cluster can keep a proxy from starting. The chart
 * repeats it in {@code _exposure.tpl}, to stop an upgrade before a pod is replaced.
 */
public final class ExposedListenerCheck {

    private final SectionReader reader;
    private final ClusterConfig cluster;
    private final ListenSettings listen;

    private ExposedListenerCheck(SectionReader reader, ClusterConfig cluster) {
        this.reader = reader;
        this.cluster = cluster;
        listen = cluster.listen();
    }

    static void check(SectionReader reader, ClusterConfig cluster) {
        if (isExposed(cluster.listen())) {
            var check = new ExposedListenerCheck(reader, cluster);
            check.checkCredentials();
            check.checkEncryption();
            check.checkProxyProtocol();
            check.checkHiddenAddresses();
        }
    }

    /** Returns whether other machines connect without TLS, although the brokers use it. */
    public static boolean dropsTls(ClusterConfig cluster) {
        return cluster.upstream().tls().isPresent() && cluster.listen().tls().isEmpty() && isExposed(cluster.listen());
    }

    /**
     * Returns whether other machines can reach the listener: directly, or through a load balancer on this machine that
     * the settings declare. The brokers' ports are bound on the same host as the bootstrap port.
     */
    public static boolean isExposed(ListenSettings listen) {
        return !AdminSection.isLoopback(listen.address().host())
                || (listen.proxyHeaders().mode() != ProxyProtocolPolicy.Mode.OFF
                        && !AdminSection.isLoopback(listen.advertised().host()));
    }

    /**
     * A certificate is lent even if clients also use SASL, because the brokers may require both. Client certificates on the
     * listener only limit who borrows it: the brokers never see them.
     */
    private void checkCredentials() {
        Logins allowed = reader.section(UpstreamSection.SECTION).getOrDefault(UpstreamSection.CLIENT_LOGIN);
        if (cluster.upstream().login().isPresent()) {
            checkLending("SASL credentials", allowed == Logins.SHARED, "shared");
        } else if (cluster.upstream().tls().filter(BrokerTlsSettings::hasKeys).isPresent()) {
            checkLending("client certificate", allowed != Logins.OWN, "shared-certificate");
        }
    }

    private void checkLending(String credentials, boolean isAllowed, String allowingValue) {
        boolean requiresCertificates = listen.tls()
                .filter(tls -> tls.clientAuth() == ClientAuthentication.REQUIRED)
                .isPresent();
        if (!isAllowed) {
            reject((requiresCertificates ? "every client with a trusted certificate" : "every client")
                    + " would use the " + credentials + " in upstream, whatever the brokers allow the client itself:"
                    + " move Topoxy's credentials to upstream.command.config and let clients authenticate with SASL, or"
                    + " give each application a sidecar on 127.0.0.1. If all clients are meant to share the "
                    + credentials + ", set 'upstream.client.login: " + allowingValue + "' in this cluster");
        } else if (!requiresCertificates) {
            reader.warn(
                    ClusterSection.LISTEN,
                    "whoever reaches '" + listen.address() + "' can use the " + credentials
                            + " in upstream: admit only the clients that may act as this principal, with a firewall or"
                            + " tls.ssl.client.auth: required");
        }
    }

    private void checkEncryption() {
        // A section tls with errors leaves the listener without TLS, and has been reported.
        if (dropsTls(cluster)
                && reader.optionalSection(TlsSection.CLIENTS).isEmpty()
                && !reader.getOrDefault(ClusterSection.ALLOW_PLAINTEXT)) {
            reject(
                    "it has no TLS although the brokers do, so passwords and records would cross the network unencrypted:"
                            + " add the section tls, or listen on 127.0.0.1. If something else protects this traffic, such as a"
                            + " service mesh, set 'allow.plaintext: true' in this cluster, or without --config pass"
                            + " --allow-plaintext");
        }
    }

    private void checkProxyProtocol() {
        if (listen.proxyHeaders().mode() != ProxyProtocolPolicy.Mode.OFF
                && !reader.has(ClusterSection.PROXY_PROTOCOL_TRUSTED)
                && !AdminSection.isLoopback(listen.address().host())) {
            reject("any client could claim another address in a PROXY header, and so evade the limits for its"
                    + " own: list your load balancers in proxy.protocol.trusted. If only they can connect, set"
                    + " 'proxy.protocol.trusted: [0.0.0.0/0, \"::/0\"]' in this cluster");
        }
    }

    private void checkHiddenAddresses() {
        if (!reader.getOrDefault(ClusterSection.ALLOW_HIDDEN_ADDRESSES)) {
            reject("the brokers would see Topoxy's IP address instead of each client's. An ACL that names a host would"
                    + " then apply to all of these clients or to none: if you have no such ACL, set"
                    + " 'allow.hidden.addresses: true' in this cluster, or without --config pass"
                    + " --allow-hidden-addresses");
        }
    }

    private void reject(String dangerAndFix) {
        reader.error(
                ClusterSection.LISTEN,
                "'" + listen.address() + "' can be reached from other machines, and " + dangerAndFix);
    }
}
