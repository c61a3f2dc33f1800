package dev.topoxy.core.session;

import dev.topoxy.core.broker.BrokerConnection;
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
 * Renews the proxy's own SASL login on a broker connection before the login expires, so that the broker does not close
 * the connection (KIP-368). The client's requests wait during the login, but the client notices nothing else. Runs on
 * the connection's event loop.
 */
final class ProxyReauthentication {

    private static final Logger log = LoggerFactory.getLogger(ProxyReauthentication.class);

    /**
     * The earliest time for a new login, as a fraction of the current login's lifetime. Like Kafka's clients, the proxy
     * chooses a random time late in the lifetime, so that its connections do not all log in at once.
     */
    private static final double EARLIEST = 0.85;

    private static final double LATEST = 0.95;

    private final Session session;
    private final Relay relay;
    private final BrokerConnection broker;
    private @Nullable Future<?> timer;

    ProxyReauthentication(Session session, Relay relay, BrokerConnection broker) {
        this.session = session;
        this.relay = relay;
        this.broker = broker;
    }

    /** Schedules the next login before the current one expires. Does nothing if the current one has no time limit. */
    void schedule() {
        Optional<Duration> lifetime = broker.loginLifetime();
        if (lifetime.isPresent() && !session.isClosed()) {
            double share = ThreadLocalRandom.current().nextDouble(EARLIEST, LATEST);
            long delay = (long) (lifetime.get().toMillis() * share);
            timer = session.eventLoop().schedule(this::logIn, delay, TimeUnit.MILLISECONDS);
        }
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void logIn() {
        relay.holdRequests();
        var unused = session.settings().connector().logInAgain(broker).whenComplete((done, failure) -> {
            if (failure == null) {
                log.debug("Connection {}: logged in to the broker again", session.id());
                schedule();
                relay.resumeRequests();
            } else {
                session.close(
                        new CloseReason(CloseReason.Kind.BROKER_LOGIN_FAILED, UpstreamException.reasonOf(failure)));
            }
        });
    }
}
