package dev.topoxy.core.filter;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** An observer that is told when a broker rejects a client's SASL login. It never sees the client's secrets. */
@FunctionalInterface
public non-sealed interface LoginObserver extends Observer {
    @Override
    default ApiKeys apiKey() {
        return ApiKeys.SASL_AUTHENTICATE;
    }

    /**
     * Called before the client has the broker's response.
     *
     * @param claimedUser who the client has claimed to be, which nobody has verified
     * @param message the broker's explanation, or empty
     */
    void loginFailed(Optional<String> claimedUser, Errors error, String message);
}
