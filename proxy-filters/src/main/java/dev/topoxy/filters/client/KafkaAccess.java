package dev.topoxy.filters.client;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.sasl.ClientPlugins;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.JaasLogin;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.BrokerTlsSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The addresses, TLS settings and login with which Topoxy's own Kafka clients connect to a cluster. Equal instances
 * connect in the same way, and {@link #toString} reveals no secrets.
 *
 * <p>Get a client from {@link #create}, and report its failures to the {@link #recovery}.
 *
 * @param bootstrapServers the addresses, separated by commas
 * @param plugins finds the classes that are named in client settings, such as callback handlers
 * @param inUse leads the clients to the cluster of the applications; empty outside of a running proxy
 */
public record KafkaAccess(
        String bootstrapServers,
        Optional<BrokerTlsSettings> tls,
        Optional<Credentials.Key> login,
        ClientPlugins plugins,
        Optional<ClusterInUse> inUse) {

    public KafkaAccess(
            String bootstrapServers,
            Optional<BrokerTlsSettings> tls,
            Optional<LoginSettings> login,
            ClientPlugins plugins) {
        this(
                bootstrapServers,
                tls,
                login.map(settings -> new Credentials.Key(settings, bootstrapServers, tls.isPresent())),
                plugins,
                Optional.empty());
    }

    /** Returns the access to brokers that require neither TLS nor a login. */
    public static KafkaAccess plain(String bootstrapServers) {
        return new KafkaAccess(bootstrapServers, Optional.empty(), Optional.empty(), ClientPlugins.NONE);
    }

    /**
     * Returns the access with the TLS settings and the login that the proxy uses to connect to brokers on behalf of its
     * clients.
     */
    public static KafkaAccess of(UpstreamSettings upstream, ClientPlugins plugins) {
        return new KafkaAccess(upstream.joinedServers(), upstream.tls(), upstream.login(), plugins);
    }

    /**
     * Returns this access without TLS and login, for clients that have their own security settings. These clients can
     * still load classes from the plugins.
     */
    public KafkaAccess withoutSecurity() {
        return new KafkaAccess(bootstrapServers, Optional.empty(), Optional.empty(), plugins, inUse);
    }

    public KafkaAccess withLogin(LoginSettings other) {
        return withLogin(new Credentials.Key(other, bootstrapServers, tls.isPresent()));
    }

    public KafkaAccess withLogin(Credentials.Key other) {
        return new KafkaAccess(bootstrapServers, tls, Optional.of(other), plugins, inUse);
    }

    /** Returns this access for clients that must use the same cluster as the applications. */
    public KafkaAccess following(ClusterInUse cluster) {
        return new KafkaAccess(bootstrapServers, tls, login, plugins, Optional.of(cluster));
    }

    public ClientRecovery recovery() {
        return new ClientRecovery(this);
    }

    /** Returns the owner of the cluster's id. Outside of a running proxy, each call returns a new one. */
    public ProxiedClusterId clusterId() {
        return inUse.map(ClusterInUse::id).orElseGet(ProxiedClusterId::new);
    }

    /**
     * Returns whether the brokers require SASL although this access has no login. Empty if that is unknown, as it is
     * outside of a running proxy. May block to ask the brokers.
     */
    public Optional<Boolean> lacksLogin() {
        return login.isPresent()
                ? Optional.of(false)
                : inUse.flatMap(cluster -> cluster.sasl().find(tls));
    }

    /** Returns the cluster that a client must follow. Empty if its settings name other bootstrap servers. */
    Optional<ClusterInUse> clusterOf(Map<String, ?> settings) {
        Object named = settings.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        return named == null || bootstrapServers.equals(named) ? inUse : Optional.empty();
    }

    /**
     * Returns whether Topoxy has a login or a client certificate. With neither, Topoxy's own clients can only use a
     * cluster that requires no authentication.
     */
    public boolean hasCredentials() {
        return login.isPresent()
                || tls.filter(settings -> !settings.tls().keys().isEmpty()).isPresent();
    }

    public SecurityProtocol protocol() {
        return protocol(tls.isPresent(), login.isPresent());
    }

    /** Returns the {@code security.protocol} for connections with or without TLS and SASL. */
    public static SecurityProtocol protocol(boolean hasTls, boolean hasSasl) {
        if (hasSasl) {
            return hasTls ? SecurityProtocol.SASL_SSL : SecurityProtocol.SASL_PLAINTEXT;
        }
        return hasTls ? SecurityProtocol.SSL : SecurityProtocol.PLAINTEXT;
    }

    /** Creates an admin client like {@link #create}. */
    public Admin admin(Map<String, ?> settings) {
        return create(settings, Admin::create);
    }

    /**
     * Creates a client, as in {@code create(settings, KafkaConsumer::new)}. This method blocks: it reads files,
     * resolves names and may fetch a token.
     *
     * @param settings further settings of the client, which take precedence
     * @throws KafkaException if the client cannot be created
     */
    public <T> T create(Map<String, ?> settings, Function<Map<String, Object>, T> constructor) {
        return new ClientFactory(this).create(settings, constructor);
    }

    /** Runs the login module as a client would, for a check that exchanges the SASL tokens itself. Blocks. */
    public JaasLogin openLogin() throws IOException {
        return JaasLogin.open(new ClientFactory(this).properties(Map.of()), plugins);
    }

    /**
     * Returns what identifies the TLS files of a client among those of a running proxy. Empty if the client does not use
     * TLS, or if Kafka's client loads its files itself.
     *
     * @param settings as for {@link #create}
     */
    public Optional<BrokerTlsOwners.Key> tlsKey(Map<String, ?> settings) {
        Object named = settings.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        return tlsSource(settings)
                .flatMap(source -> addressesIn(named == null ? bootstrapServers : named.toString())
                        .map(servers -> new BrokerTlsOwners.Key(source, servers)));
    }

    Optional<BrokerTlsSource> tlsSource(Map<String, ?> settings) {
        return tls.map(BrokerTlsSettings::source).or(() -> KafkaSslSettings.sourceOf(settings, plugins));
    }

    /** Returns empty if only Kafka's client can read the list, as when it contains a variable. */
    private static Optional<List<HostPort>> addressesIn(String bootstrapServers) {
        try {
            return Optional.of(Stream.of(bootstrapServers.strip().split("[,\\s]+"))
                    .map(server -> HostPort.parse(server.replaceFirst("^\\w+://", "")))
                    .toList());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return bootstrapServers + " (" + protocol()
                + login.map(each -> ", " + each.mechanism()).orElse("") + ")";
    }
}
