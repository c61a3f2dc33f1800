package dev.topoxy.core.session;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.filter.Milestone;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a relayed connection has come on the way to its first useful response, and reports each
 * {@link Milestone}. If the connection fails, {@link SessionReporter} explains the failure from these facts. Runs on the
 * connection's event loop.
 */
final class ConnectionDiagnostics {

    private final Session session;
    private final BrokerConnection broker;

    /** Null until the client's first request arrives. */
    private @Nullable FilteredConnection client;

    private boolean askedForApiVersions;

    /** The last milestone that has been reported. */
    private @Nullable Milestone reached;

    ConnectionDiagnostics(Session session, BrokerConnection broker) {
        this.session = session;
        this.broker = broker;
    }

    void firstRequestArrived(FilteredConnection connection) {
        client = connection;
    }

    void askedForApiVersions() {
        askedForApiVersions = true;
    }

    /** Reports that the connection leads to a KRaft controller instead of a broker. */
    void foundController() {
        session.reporter().foundController(this);
    }

    /** Reports a milestone that the latest read from the broker has reached, also to the limits of memory. */
    void checkMilestone() {
        if (reached == Milestone.CLIENT_ACCEPTED || !broker.hasResponded()) {
            return;
        }
        Milestone now = broker.hasAcceptedClient() ? Milestone.CLIENT_ACCEPTED : Milestone.BROKER_RESPONDED;
        if (now == reached) {
            return;
        }
        reached = now;
        if (now == Milestone.CLIENT_ACCEPTED) {
            session.memory().clientAccepted();
        }
        session.reporter().reached(this, now);
    }

    /** Returns the milestone that the connection has to reach next, unless the broker has accepted the client. */
    Milestone nextMilestone() {
        return broker.hasResponded() ? Milestone.CLIENT_ACCEPTED : Milestone.BROKER_RESPONDED;
    }

    /** See {@link BrokerConnection#hasAcceptedClient}. */
    boolean hasAcceptedClient() {
        return broker.hasAcceptedClient();
    }

    /**
     * Returns whether the broker has not responded yet, although it was sent an ApiVersions request, which every broker
     * answers.
     */
    boolean awaitsApiVersions() {
        return !broker.hasResponded() && askedForApiVersions;
    }

    /** Returns the API key of the request that the broker has to answer next. Empty once it has accepted the client. */
    Optional<Short> unansweredBeforeAcceptance() {
        return broker.hasAcceptedClient() ? Optional.empty() : broker.oldestUnanswered();
    }

    /** Returns whether the client or the proxy is waiting for a response from the broker. */
    boolean awaitsBroker() {
        return !broker.isIdle();
    }

    /** Returns whether the proxy has logged in, or the client has begun to. */
    boolean usesSasl() {
        return session.settings().connector().logsIn() || (client != null && client.hasStartedSasl());
    }

    /** Returns the SASL mechanism that the client has chosen, if it has not sent a token for it. */
    Optional<String> mechanismWithoutToken() {
        return client == null ? Optional.empty() : client.mechanismWithoutToken();
    }

    boolean isPing() {
        return client != null && client.isPing();
    }

    HostPort brokerAddress() {
        return broker.address();
    }

    boolean brokerUsesTls() {
        return broker.usesTls();
    }

    /** Makes later connections try the other IP addresses of the broker's host name first. */
    void avoidBrokerAddress() {
        session.settings().connector().avoidAddressOf(broker);
    }
}
