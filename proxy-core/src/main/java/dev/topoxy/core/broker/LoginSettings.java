package dev.topoxy.core.broker;

import dev.topoxy.core.tls.Secret;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Settings for the proxy's login to the brokers. */
public sealed interface LoginSettings {

    /**
     * A user name and a password.
     *
     * @param mechanism SASL mechanism: {@code PLAIN}, {@code SCRAM-SHA-256} or {@code SCRAM-SHA-512}
     */
    record Password(String mechanism, String user, Secret password) implements LoginSettings {}

    /** OAuth client credentials, which the proxy exchanges for a token at a token endpoint ({@code OAUTHBEARER}). */
    record ClientCredentials(URI tokenEndpoint, String clientId, Secret clientSecret, Optional<String> scope)
            implements LoginSettings {
        @Override
        public String mechanism() {
            return "OAUTHBEARER";
        }
    }

    /**
     * A login with tokens from a configured class ({@code OAUTHBEARER}). That class implements Kafka's
     * {@code AuthenticateCallbackHandler}.
     *
     * @param settings Kafka's {@code sasl.*} settings for the class, such as {@code sasl.jaas.config}
     */
    record CallbackHandler(HandlerClass handler, Map<String, Secret> settings) implements LoginSettings {
        @Override
        public String mechanism() {
            return "OAUTHBEARER";
        }
    }

    /**
     * A reference to the class that provides the tokens. The class is loaded before the login. Two references are equal
     * if they load the same class.
     */
    interface HandlerClass {

        String name();

        /**
         * Loads the class.
         *
         * @throws IOException if the class cannot be loaded, with a message for the user
         */
        Class<?> load() throws IOException;
    }

    String mechanism();
}
