package dev.topoxy.core.session;

import dev.topoxy.core.broker.UpstreamException;
import dev.topoxy.core.event.CloseReason;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Re-authenticates the proxy on a connection before the broker closes it (KIP-368). The client's requests wait during
 * the login, but the client notices nothing else. Runs on the connection's event loop.
 */
final class ProxyReauthentication {

    private static final Logger log = LoggerFactory.getLogger(ProxyReauthentication.class);

    /** Like Kafka's clients, the proxy logs in late in the lifetime, and at a random time to spread the logins. */
    private static final double EARLIEST = 0.85;

    private static final double LATEST = 0.95;

    private final Relay relay;
    private @Nullable Future<?> timer;

    ProxyReauthentication(Relay relay) {
        this.relay = relay;
    }

    /** Schedules the next login before the current one expires. Does nothing if the current one has no time limit. */
    void schedule() {
        Optional<Duration> lifetime = relay.broker.loginLifetime();
        if (lifetime.isPresent() && !relay.session.isClosed()) {
            double share = ThreadLocalRandom.current().nextDouble(EARLIEST, LATEST);
            long delay = (long) (lifetime.get().toMillis() * share);
            timer = relay.session.eventLoop().schedule(this::logIn, delay, TimeUnit.MILLISECONDS);
        }
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void logIn() {
        relay.holdRequests();
        var unused = relay.settings.connector().logInAgain(relay.broker).whenComplete((done, failure) -> {
            if (failure == null) {
                log.debug("Connection {}: logged in to the broker again", relay.session.id());
                schedule();
                relay.resumeRequests();
            } else {
                relay.session.close(
                        new CloseReason(CloseReason.Kind.BROKER_LOGIN_FAILED, UpstreamException.reasonOf(failure)));
            }
        });
    }
}
