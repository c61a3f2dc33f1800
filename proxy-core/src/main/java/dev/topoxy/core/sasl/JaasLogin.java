package dev.topoxy.core.sasl;

import static org.apache.kafka.common.config.SaslConfigs.GSSAPI_MECHANISM;
import static org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

import dev.topoxy.core.address.HostPort;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * Creates SASL tokens for any mechanism, with the classes that Kafka's Java client uses for the same settings.
 *
 * <p>Thread-safe. All methods may block, for example on a KDC. Their exceptions have a message for the user.
 *
 * <p>Kafka's login code does not renew tickets that last a minute or less, unless
 * {@code sasl.kerberos.min.time.before.relogin} is lower. The proxy then gets a new ticket only after an authentication
 * has failed.
 */
public final class JaasLogin implements AutoCloseable {

    private final ClassLoader loader;
    private final SaslFailures failures;
    private final AbstractConfig config;
    private final Map<String, Object> configs;
    private final String mechanism;
    private final AuthenticateCallbackHandler callbacks;
    private final JaasSubject subject;
    private final ScramClient.Cache scramCache = new ScramClient.Cache();

    /** Runs the login module of a Kafka client's settings. */
    public static JaasLogin open(Map<String, Object> settings, ClientPlugins plugins) throws IOException {
        ClassLoader loader = plugins.loaderFor(settings);
        SaslFailures failures = new SaslFailures(settings);
        return call(loader, failures, () -> new JaasLogin(settings, loader, failures));
    }

    private JaasLogin(Map<String, Object> settings, ClassLoader loader, SaslFailures failures) throws LoginException {
        this.loader = loader;
        this.failures = failures;
        config = new AbstractConfig(AdminClientConfig.configDef(), settings, false);
        // As in a Kafka client, handlers get known settings parsed, and all others as they were written.
        configs = new HashMap<>(settings);
        configs.putAll(config.values());
        mechanism = config.getString(SaslConfigs.SASL_MECHANISM);
        JaasContext context = SaslSettings.jaasContext(settings);
        callbacks = Objects.requireNonNullElse(
                config.getConfiguredInstance(
                        SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS, AuthenticateCallbackHandler.class),
                defaultCallbacks(mechanism));
        callbacks.configure(configs, mechanism, context.configurationEntries());
        try {
            subject = JaasSubject.open(context, mechanism, configs);
        } catch (LoginException | RuntimeException | LinkageError e) {
            callbacks.close();
            throw e;
        }
    }

    private static AuthenticateCallbackHandler defaultCallbacks(String mechanism) {
        return switch (mechanism) {
            case GSSAPI_MECHANISM -> new KerberosClientCallbackHandler();
            case OAUTHBEARER_MECHANISM -> new OAuthBearerSaslClientCallbackHandler();
            default -> new SaslClientCallbackHandler();
        };
    }

    /**
     * Returns the host name that Kafka's client would give the mechanism. It comes from reverse DNS if the broker is
     * only known by its IP address, or for a bootstrap server if {@code client.dns.lookup} says so.
     */
    public String hostName(HostPort broker, InetAddress ipAddress) {
        if (SaslMechanisms.ignoresHost(mechanism)) {
            return broker.host();
        }
        boolean isAlias = ClientDnsLookup.forConfig(config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG))
                        == ClientDnsLookup.RESOLVE_CANONICAL_BOOTSTRAP_SERVERS_ONLY
                && config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG).contains(broker.toString());
        boolean isLiteral = NetUtil.isValidIpV4Address(broker.host()) || NetUtil.isValidIpV6Address(broker.host());
        return isAlias || isLiteral ? ipAddress.getCanonicalHostName() : broker.host();
    }

    /** Starts to authenticate to the broker with this host name. */
    public Conversation start(String host) throws IOException {
        return new Conversation(asSubject(() -> {
            // Only GSSAPI sends an authorization id, which brokers compare with the principal of the ticket.
            String principal = mechanism.equals(GSSAPI_MECHANISM) ? kerberosPrincipal() : null;
            SaslClient client = Sasl.createSaslClient(
                    new String[] {mechanism}, principal, subject.serviceName(), host, configs, callbacks);
            if (client == null) {
                throw new SaslException("no class provides this mechanism: check sasl.mechanism, the login module in"
                        + " sasl.jaas.config, and sasl.client.callback.handler.class");
            }
            return client.getClass() == ScramSaslClient.class
                    ? new ScramClient(mechanism, callbacks, scramCache)
                    : client;
        }));
    }

    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // Waits for Kafka, which uses this lock.
    private String kerberosPrincipal() {
        try {
            return SaslClientAuthenticator.firstPrincipal(subject.get());
        } catch (KafkaException e) {
            // To renew a ticket, Kafka empties the subject and fills it again, and holds this lock meanwhile.
            synchronized (KerberosLogin.class) {
                return SaslClientAuthenticator.firstPrincipal(subject.get());
            }
        }
    }

    /** The client's side of one authentication. Only one thread may use it at a time. */
    public final class Conversation {

        private final SaslClient client;
        private boolean isComplete;

        private Conversation(SaslClient client) {
            this.client = client;
        }

        public byte[] firstToken() throws IOException {
            byte[] empty = new byte[0];
            return client.hasInitialResponse() ? respondTo(empty).orElse(empty) : empty;
        }

        /** Returns the next token, if there is one. A token of zero bytes must be sent too. */
        public Optional<byte[]> respondTo(byte[] challenge) throws IOException {
            return asSubject(() -> {
                byte[] token = client.evaluateChallenge(challenge);
                isComplete = client.isComplete();
                if (isComplete) {
                    client.dispose();
                }
                return Optional.ofNullable(token);
            });
        }

        /** Returns whether the mechanism expects no further challenge. Does not block. */
        public boolean isComplete() {
            return isComplete;
        }
    }

    /** Runs an action as the JAAS subject, in whose credentials a mechanism finds its password, token or ticket. */
    private <T> T asSubject(Callable<T> action) throws IOException {
        return call(loader, failures, () -> SecurityManagerCompatibility.get().callAs(subject.get(), action));
    }

    /** Runs an action with the loader that finds the user's classes by name. Threads that it starts inherit the loader. */
    private static <T> T call(ClassLoader loader, SaslFailures failures, Callable<T> action) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return action.call();
        } catch (Exception | LinkageError e) {
            throw new IOException(failures.explain(e), e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public void close() {
        subject.close();
        callbacks.close();
    }
}
