package dev.topoxy.core.filter;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Is notified when a broker rejects a client's SASL login. An implementation never sees the client's secrets. */
@FunctionalInterface
public non-sealed interface LoginObserver extends Observer {
    @Override
    default ApiKeys apiKey() {
        return ApiKeys.SASL_AUTHENTICATE;
    }

    /**
     * Called when the broker has rejected a login, before the client receives the broker's response.
     *
     * @param claimedUser the user name that the client has sent; it is not verified
     * @param message the broker's explanation, or empty
     */
    void loginFailed(Optional<String> claimedUser, Errors error, String message);
}
