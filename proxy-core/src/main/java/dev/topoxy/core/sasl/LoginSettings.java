package dev.topoxy.core.sasl;

import dev.topoxy.core.tls.PlainHttp;
import dev.topoxy.core.tls.Secret;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/** Settings for the proxy's login to the brokers. */
public sealed interface LoginSettings {

    /**
     * A user name and a password.
     *
     * @param mechanism SASL mechanism: {@code PLAIN}, {@code SCRAM-SHA-256} or {@code SCRAM-SHA-512}
     */
    record Password(String mechanism, String user, Secret password) implements LoginSettings {
        @Override
        public List<Path> files() {
            return password.file().stream().toList();
        }
    }

    /** OAuth client credentials, which the proxy exchanges for a token at a token endpoint ({@code OAUTHBEARER}). */
    record ClientCredentials(URI tokenEndpoint, String clientId, Secret clientSecret, Optional<String> scope)
            implements LoginSettings {
        @Override
        public String mechanism() {
            return "OAUTHBEARER";
        }

        @Override
        public List<Path> files() {
            return clientSecret.file().stream().toList();
        }
    }

    /** Kafka's {@code sasl.*} settings as the user wrote them, for any mechanism. */
    record Written(String mechanism, Map<String, Secret> settings, ClientPlugins plugins) implements LoginSettings {
        public Written {
            settings = Map.copyOf(settings);
        }

        @Override
        public List<Path> files() {
            return settings.containsKey(SaslConfigs.SASL_JAAS_CONFIG)
                    ? List.of()
                    : JaasFile.path().stream().toList();
        }
    }

    /** Settings that may change without a reload, such as those of a {@code client.properties} in a mounted Secret. */
    record Renewable(LoginSettings atStart, Source source) implements LoginSettings {

        /** Where the settings come from. Instances must be equal if they read the same. All methods may block. */
        public interface Source {

            /**
             * Reads the current settings.
             *
             * @throws IOException if there are no valid settings now, with a message that contains no secret
             */
            LoginSettings readLogin() throws IOException;

            List<Path> files();
        }

        @Override
        public String mechanism() {
            return atStart.mechanism();
        }

        @Override
        public ClientPlugins plugins() {
            return atStart.plugins();
        }

        @Override
        public LoginSettings reread() throws IOException {
            LoginSettings current = source.readLogin();
            if (current.hasPlaintextTokenEndpoint() && !atStart.hasPlaintextTokenEndpoint()) {
                throw new IOException("the new sasl.oauthbearer.token.endpoint.url has no TLS: use an https URL");
            }
            return current;
        }

        @Override
        public List<Path> files() {
            return Stream.concat(source.files().stream(), atStart.files().stream())
                    .toList();
        }
    }

    /**
     * Settings with variables of config providers, which the source replaces each time that they are read. Instances stay
     * equal when the values change.
     */
    record WithVariables(Written unresolved, Renewable.Source source) implements LoginSettings {

        @Override
        public String mechanism() {
            return unresolved.mechanism();
        }

        @Override
        public ClientPlugins plugins() {
            return unresolved.plugins();
        }

        @Override
        public List<Path> files() {
            return Stream.concat(source.files().stream(), unresolved.files().stream())
                    .toList();
        }
    }

    String mechanism();

    /** Returns the settings as they were when the configuration was loaded. */
    default LoginSettings atStart() {
        return this;
    }

    /** Returns whether OAuth credentials would go to a token endpoint on another machine without TLS. */
    default boolean hasPlaintextTokenEndpoint() {
        if (atStart() instanceof Written written) {
            Secret url = written.settings().get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL);
            return mechanism().equals(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM)
                    && url != null
                    && url.matches(PlainHttp::leavesMachine);
        }
        return atStart() instanceof ClientCredentials client
                && PlainHttp.leavesMachine(client.tokenEndpoint().toString());
    }

    /** Returns the settings as they are now. May block. */
    default LoginSettings reread() throws IOException {
        return this;
    }

    /** Returns the files with settings or secrets. Files that a login module reads, such as keytabs, are not included. */
    List<Path> files();

    /** Returns the jars with the classes that the settings name. */
    default ClientPlugins plugins() {
        return ClientPlugins.NONE;
    }
}
