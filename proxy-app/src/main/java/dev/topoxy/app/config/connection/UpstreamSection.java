package dev.topoxy.app.config.connection;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.ValueType.MapOf;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.sasl.ClientPlugins;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.PlainHttp;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.plugin.KafkaClientPlugins;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Defines and reads the section {@code upstream} of a cluster's configuration: how the proxy connects to the brokers.
 *
 * <p>There are two kinds of broker connections. The nested sections {@code tls} and {@code sasl} configure the
 * connections that are relayed for clients. {@link ClientProperties} configure Topoxy's own Kafka clients. If one kind
 * has no settings, it uses the settings of the other kind.
 *
 * <p>There is one exception: relayed connections only use the credentials of Topoxy's own clients if
 * {@code client.login} says so, because every client can then act as Topoxy's user.
 *
 * <p>The file {@code client.credentials.file} applies last, and only to relayed connections. So a sidecar can
 * authenticate as its application, while its store has another principal.
 */
public final class UpstreamSection {

    /**
     * Whose credentials the brokers see on a relayed connection: the client's own, or Topoxy's, which all clients
     * share.
     */
    public enum Logins {
        OWN,
        SHARED,
        /** Topoxy's client certificate, but the client's own SASL credentials if it has any. */
        SHARED_CERTIFICATE
    }

    public static final ConfigKey<Path> COMMAND_CONFIG = ConfigKey.optional(
            "command.config",
            ValueTypes.FILE,
            "none",
            "A `client.properties`. Its `bootstrap.servers`, `security.protocol`, `ssl.*` and `sasl.*` are used. Topoxy uses the credentials for the `kafka` store and its own queries. See"
                    + " [managed clusters](installing.md#managed-clusters).");
    static final ConfigKey<Map<String, String>> CLIENT_PROPERTIES = ConfigKey.optional(
            "client.properties",
            new MapOf<>("values", ValueTypes.TEXT),
            "empty",
            "Client settings in addition to `command.config`. `security.protocol`, `ssl.*` and `sasl.*` can also be"
                    + " written directly in `upstream`.");
    public static final ConfigKey<Logins> CLIENT_LOGIN = ConfigKey.of(
            "client.login",
            ValueTypes.oneOf(Logins.class),
            "own",
            "`own`: clients authenticate with their own credentials. `shared`: all clients use the credentials and"
                    + " certificate in `upstream`, so anyone who reaches the proxy acts as that principal."
                    + " `shared-certificate`: they use only the certificate. See"
                    + " [Shared credentials](security.md#shared-credentials).");
    public static final ConfigKey<Path> CLIENT_CREDENTIALS = ConfigKey.optional(
            "client.credentials.file",
            ValueTypes.FILE,
            "none",
            "A second `client.properties`, with which Topoxy authenticates on behalf of all clients, so anyone who"
                    + " reaches the proxy acts as its principal. It takes precedence over the other credentials. The"
                    + " store and Topoxy's own queries do not use it, and its `bootstrap.servers` is ignored.");
    private static final ConfigKey<Boolean> SEND_PROXY_PROTOCOL = ConfigKey.of(
            "proxy.protocol.send",
            ValueTypes.BOOLEAN,
            "false",
            "Whether to send a PROXY protocol header (version 2) with the client's address at the start of each "
                    + "broker connection. Kafka brokers do not support it, but a load balancer in front of them may.");

    public static final Section SECTION = new Section(
            "clusters[].upstream",
            "How the proxy connects to brokers.",
            List.of(COMMAND_CONFIG, CLIENT_PROPERTIES, CLIENT_LOGIN, CLIENT_CREDENTIALS, SEND_PROXY_PROTOCOL),
            List.of(TlsSection.BROKERS, UpstreamLoginSection.SECTION),
            Optional.of(new Section.InlineMap(CLIENT_PROPERTIES, ClientProperties::isSecuritySetting)));

    /** How relayed connections and Topoxy's own clients reach the brokers. */
    public record Upstream(UpstreamSettings relay, KafkaAccess access) {

        /** Returns whether these credentials, or those in the settings of a {@code kafka} store, go out over plain HTTP. */
        public boolean hasPlaintextTokenEndpoint(Map<String, String> store) {
            return Stream.of(relay.login(), access.login().map(Credentials.Key::settings))
                            .flatMap(Optional::stream)
                            .anyMatch(LoginSettings::hasPlaintextTokenEndpoint)
                    || store.keySet().stream()
                            .filter(key -> key.endsWith("sasl.oauthbearer.token.endpoint.url"))
                            .map(store::get)
                            .anyMatch(PlainHttp::leavesMachine);
        }
    }

    private final SectionReader upstream;
    private final ClientProperties properties;
    private final Optional<Path> pluginsDirectory;
    private final Logins logins;

    private UpstreamSection(SectionReader upstream, Optional<Path> pluginsDirectory) {
        this.upstream = upstream;
        this.pluginsDirectory = pluginsDirectory;
        properties = new ClientProperties(upstream, KafkaClientPlugins.of(pluginsDirectory), key -> true);
        logins = upstream.getOrDefault(CLIENT_LOGIN);
    }

    /**
     * Reads the settings, and the cluster's {@code bootstrap.servers}.
     *
     * @param pluginsDirectory the directory of plugins, if it exists
     */
    public static Upstream read(
            SectionReader cluster, ConfigKey<BootstrapServers> serversKey, Optional<Path> pluginsDirectory) {
        UpstreamSection section = new UpstreamSection(cluster.section(SECTION), pluginsDirectory);
        BootstrapServers servers = section.servers(cluster, serversKey);
        section.properties.checkUnreadServers(
                servers.addresses(),
                cluster.has(serversKey) ? Optional.of(cluster.origin(serversKey)) : Optional.empty());
        return section.read(servers.addresses(), !cluster.has(serversKey), section.protocol(servers));
    }

    private BootstrapServers servers(SectionReader cluster, ConfigKey<BootstrapServers> key) {
        if (cluster.has(key)) {
            return cluster.get(key).orElse(BootstrapServers.NONE);
        }
        if (!properties.hasServers() && !properties.isUnreadable() && cluster.isMap()) {
            cluster.error(key.name() + " is missing: specify " + key.type().description());
        }
        return properties.servers().orElse(BootstrapServers.NONE);
    }

    /** Returns the protocol of the brokers, if the user has stated it. */
    private Optional<SecurityProtocol> protocol(BootstrapServers servers) {
        Optional<SecurityProtocol> written = properties.protocol();
        Optional<SecurityProtocol> protocol = written.or(servers::protocol);
        if (servers.protocol().isPresent() && !protocol.equals(servers.protocol())) {
            properties.error(
                    ClientProperties.PROTOCOL,
                    "differs from " + servers.protocol().get() + ":// in bootstrap.servers: remove one of them");
        }
        boolean hasSasl = !properties.withPrefix("sasl.").isEmpty();
        boolean hasSsl = !properties.withPrefix("ssl.").isEmpty();
        if (protocol.isEmpty() && !properties.has(ClientProperties.PROTOCOL) && (hasSasl || hasSsl)) {
            properties.error(
                    ClientProperties.PROTOCOL,
                    "is missing, so the " + (hasSasl ? "sasl" : "ssl") + ".* settings would have no effect: specify "
                            + (hasSasl ? "SASL_SSL or SASL_PLAINTEXT" : "SSL or SASL_SSL"));
        }
        if (protocol.isPresent() && ((hasSasl && !usesSasl(protocol.get())) || (hasSsl && !usesTls(protocol.get())))) {
            properties.warn(
                    ClientProperties.PROTOCOL,
                    protocol.get() + " ignores the " + (hasSasl && !usesSasl(protocol.get()) ? "sasl" : "ssl")
                            + ".* settings: change it, or remove them");
        }
        return protocol;
    }

    private Upstream read(List<HostPort> servers, boolean areServersFromFile, Optional<SecurityProtocol> protocol) {
        Optional<BrokerTlsSettings> section =
                upstream.optionalSection(TlsSection.BROKERS).map(TlsSection::readBroker);
        boolean usesTls = protocol.map(UpstreamSection::usesTls).orElse(section.isPresent());
        if (section.isPresent() && !usesTls) {
            upstream.error("has the section tls, but the protocol of the brokers is " + protocol.orElseThrow()
                    + ": change the protocol, or remove the section");
        }
        ClientPlugins plugins = KafkaClientPlugins.of(pluginsDirectory);
        Optional<BrokerTlsSettings> ownTls = usesTls ? Optional.of(properties.tls(section, plugins)) : Optional.empty();
        Optional<SectionReader> loginSection = upstream.optionalSection(UpstreamLoginSection.SECTION);
        // Clients that have the credentials of the section sasl get none of Topoxy's own.
        Logins lent = loginSection.isPresent() ? Logins.OWN : logins;
        Optional<BrokerTlsSettings> relayTls =
                section.or(() -> ownTls.map(tls -> lent == Logins.OWN ? tls.withoutKeys() : tls));

        Optional<LoginSettings> ownLogin = protocol.filter(UpstreamSection::usesSasl)
                .flatMap(any -> readLogin(properties, areServersFromFile ? servers : List.of(), usesTls, plugins));
        Optional<LoginSettings> relayLogin = lent == Logins.SHARED
                ? ownLogin
                : loginSection.flatMap(login -> UpstreamLoginSection.read(login, pluginsDirectory));

        var relay = new UpstreamSettings(servers, relayTls, relayLogin, upstream.getOrDefault(SEND_PROXY_PROTOCOL));
        var access = new KafkaAccess(relay.joinedServers(), ownTls, ownLogin.or(() -> relayLogin), plugins);
        if (upstream.has(CLIENT_CREDENTIALS)) {
            return new Upstream(withClientCredentials(relay, plugins), access);
        }
        checkSharing(relay, access);
        return new Upstream(relay, access);
    }

    /** Gives relayed connections the credentials in {@code client.credentials.file}, and its TLS settings if it has any. */
    private UpstreamSettings withClientCredentials(UpstreamSettings relay, ClientPlugins plugins) {
        var file = new ClientProperties(upstream, CLIENT_CREDENTIALS, plugins);
        if (file.isUnreadable() || properties.isUnreadable()) {
            return relay;
        }
        SecurityProtocol protocol = file.protocol().orElse(SecurityProtocol.PLAINTEXT);
        if (usesTls(protocol) != relay.tls().isPresent()) {
            file.error(
                    ClientProperties.PROTOCOL,
                    "is " + protocol + ", but the other settings of upstream connect "
                            + (usesTls(protocol) ? "without" : "with")
                            + " TLS: configure both for the same listener of the brokers");
            return relay;
        }
        Optional<BrokerTlsSettings> tls =
                relay.tls().map(inherited -> file.tls(Optional.of(inherited.withoutKeys()), plugins));
        Optional<LoginSettings> login =
                usesSasl(protocol) ? readLogin(file, List.of(), usesTls(protocol), plugins) : Optional.empty();
        var result = new UpstreamSettings(relay.bootstrapServers(), tls, login, relay.sendsProxyHeader());
        if (!KafkaAccess.of(result, plugins).hasCredentials() && !upstream.hasErrors()) {
            upstream.error(
                    CLIENT_CREDENTIALS,
                    "has no credentials for " + protocol
                            + ": set security.protocol, and sasl.jaas.config or a keystore");
        }
        return result;
    }

    private static Optional<LoginSettings> readLogin(
            ClientProperties source, List<HostPort> servers, boolean hasTls, ClientPlugins plugins) {
        return new SaslProperties(source)
                .read(plugins)
                .map(login -> source.followingFile(login, servers, hasTls, plugins));
    }

    private void checkSharing(UpstreamSettings relay, KafkaAccess access) {
        if (upstream.hasErrors() || KafkaAccess.of(relay, access.plugins()).hasCredentials()) {
            return;
        }
        if (logins != Logins.OWN && (logins == Logins.SHARED_CERTIFICATE || !access.hasCredentials())) {
            upstream.error(CLIENT_LOGIN, "there are no credentials to share: add them to command.config, or use own");
        } else if (logins == Logins.OWN && access.protocol() == SecurityProtocol.SSL && access.hasCredentials()) {
            properties.warn(
                    ClientProperties.PROTOCOL,
                    "only Topoxy uses the client certificate, so brokers that require one reject all applications: to"
                            + " let everyone who reaches the proxy act as its principal, set upstream.client.login or"
                            + " --client-login to shared");
        }
    }

    static boolean usesTls(SecurityProtocol protocol) {
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    private static boolean usesSasl(SecurityProtocol protocol) {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
    }
}
