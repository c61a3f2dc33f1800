package dev.topoxy.filters.support;

import dev.topoxy.core.broker.LoginSettings;
import dev.topoxy.core.broker.SaslSettings;
import dev.topoxy.core.tls.Secret;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The SASL login of Topoxy's own Kafka clients. */
public sealed interface ClientLogin {

    String mechanism();

    /**
     * Returns Kafka's {@code sasl.*} settings, including secrets. Reads any password files that the login refers to.
     */
    Map<String, Object> settings() throws IOException;

    /** Kafka's {@code sasl.*} settings as the user wrote them, for any mechanism. */
    record Written(String mechanism, Map<String, Secret> written) implements ClientLogin {

        public Written {
            written = Map.copyOf(written);
        }

        @Override
        public Map<String, Object> settings() throws IOException {
            return SaslSettings.of(mechanism, written);
        }
    }

    /**
     * A login from a file that may change, such as a mounted Kubernetes Secret.
     *
     * @param atStart the login that the file had when the configuration was loaded
     * @param file reads the file again, and returns empty if the file currently has no valid login
     */
    record Renewable(ClientLogin atStart, Supplier<Optional<ClientLogin>> file) implements ClientLogin {
        @Override
        public String mechanism() {
            return atStart.mechanism();
        }

        @Override
        public Map<String, Object> settings() throws IOException {
            return file.get().orElse(atStart).settings();
        }
    }

    /** The same login that the proxy uses when it connects to brokers on behalf of its clients. */
    record OfRelay(LoginSettings login) implements ClientLogin {

        @Override
        public String mechanism() {
            return login.mechanism();
        }

        @Override
        public Map<String, Object> settings() throws IOException {
            return SaslSettings.of(login);
        }
    }
}
