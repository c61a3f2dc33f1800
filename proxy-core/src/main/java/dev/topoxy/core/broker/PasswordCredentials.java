package dev.topoxy.core.broker;

import java.io.IOException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramSaslClientProvider;

/**
 * The user name and password with which the proxy logs in to brokers (PLAIN or SCRAM). The password is read again for
 * each login.
 */
final class PasswordCredentials implements Credentials {

    private final LoginSettings.Password settings;

    PasswordCredentials(LoginSettings.Password settings) {
        this.settings = settings;
        ScramSaslClientProvider.initialize();
    }

    @Override
    public String mechanism() {
        return settings.mechanism();
    }

    @Override
    public SaslClient newClient(String host) throws IOException {
        char[] password = settings.password().reveal().toCharArray();
        return newClient(host, callbacks -> handle(callbacks, password));
    }

    private void handle(Callback[] callbacks, char[] password) throws UnsupportedCallbackException {
        for (Callback each : callbacks) {
            if (each instanceof NameCallback name) {
                name.setName(settings.user());
            } else if (each instanceof PasswordCallback secret) {
                secret.setPassword(password);
            } else if (!(each instanceof ScramExtensionsCallback)) {
                throw new UnsupportedCallbackException(each);
            }
        }
    }
}
