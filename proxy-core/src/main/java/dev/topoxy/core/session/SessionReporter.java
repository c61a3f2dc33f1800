package dev.topoxy.core.session;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.BrokerProblem;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.BrokerConnector;
import dev.topoxy.core.broker.UnreachableException.Attempt;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports the failures and the end of one {@link Session} to the log, the metrics and the features. Also records which
 * broker addresses have failed. Runs on the session's event loop.
 */
final class SessionReporter {

    private static final Logger log = LoggerFactory.getLogger(Session.class);
    private static final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofSeconds(10));

    /** Log for errors caused by clients. Its separate rate limit keeps clients from suppressing other warnings. */
    private static final RateLimitedLog clientErrors = new RateLimitedLog(log, Duration.ofSeconds(10));

    private final ConnectionId id;
    private final long openedNanos = System.nanoTime();
    private final ClientInfo clientInfo;
    private final SessionSettings settings;

    /** Whether the session ends because of a broker problem, and that problem has already been logged. */
    private boolean knownProblem;

    SessionReporter(ConnectionId id, ClientInfo clientInfo, SessionSettings settings) {
        this.id = id;
        this.clientInfo = clientInfo;
        this.settings = settings;
    }

    /** Reports that no broker has accepted a connection. */
    void allFailed(List<Attempt> attempts) {
        // Report one problem per host name. Sorting selects the same problem each time, whatever the order in which the
        // host's IP addresses were tried.
        Map<HostPort, Attempt> byBroker = new LinkedHashMap<>();
        attempts.stream()
                .sorted(Comparator.comparing(Attempt::kind).thenComparing(Attempt::reason))
                .forEach(attempt -> byBroker.put(attempt.broker(), attempt));
        knownProblem = true;
        for (Attempt attempt : byBroker.values()) {
            knownProblem &= !settings.addresses().failures().report(attempt.broker(), attempt.problem());
        }
        connectFailed(
                attempts.get(0).broker(), attempts.get(attempts.size() - 1).reason());
    }

    /** Reports a broker that has accepted the connection, but has not responded to ApiVersions. */
    void noResponse(Relay relay, String reason) {
        Attempt attempt = new Attempt(
                relay.brokerAddress(),
                BrokerProblem.Kind.UNREACHABLE,
                reason,
                "check that a broker runs behind this address, and that security.protocol fits its port");
        relay.avoidBrokerAddress();
        if (settings.addresses().failures().report(attempt.broker(), attempt.problem())) {
            warnings.warn(
                    settings.clusterName() + attempt,
                    "Cluster {}: cannot use the broker at {}",
                    settings.clusterName(),
                    attempt);
        }
        connectFailed(attempt.broker(), reason);
    }

    private void connectFailed(HostPort address, String reason) {
        Broker broker = settings.addresses()
                .brokerAt(clientInfo.endpoint())
                .filter(known -> known.address().sameAs(address))
                .orElseGet(() -> new Broker(Broker.BOOTSTRAP, address));
        settings.features().connectFailed(broker, reason);
    }

    void internalError(Throwable cause) {
        clientErrors.log(Level.ERROR, cause.toString(), "Connection {}: internal error", id, cause);
    }

    /** Reports the end of the session. The relay is null if no broker was connected. */
    void ended(@Nullable Relay relay, CloseReason reason) {
        ConnectionSummary summary = new ConnectionSummary(
                id,
                settings.clusterName(),
                clientInfo,
                System.nanoTime() - openedNanos,
                Optional.ofNullable(relay).map(Relay::summary),
                reason);
        if (relay != null) {
            reportBrokerFault(relay, reason);
        }
        if (reason.kind().isUnexpected() && !knownProblem) {
            summary.warn(reason.kind().causedByClient() ? clientErrors : warnings);
        }
        summary.log(log);
        settings.listener().connectionClosed(reason.kind());
    }

    /**
     * Records a failure of the broker's address if the broker may have caused the end of the session. The client's
     * retry then goes to another address first.
     */
    private void reportBrokerFault(Relay relay, CloseReason reason) {
        switch (reason.kind()) {
            case BROKER_CLOSED, BROKER_IO_ERROR -> {
                // A load balancer or a port mapping accepts connections even if there is no broker behind it.
                if (relay.awaitsApiVersions()) {
                    noResponse(relay, "the connection was closed without a response");
                } else if (relay.awaitsBroker()) {
                    relay.avoidBrokerAddress();
                }
            }
            case CLIENT_CLOSED, CLIENT_IO_ERROR -> {
                if (relay.awaitsApiVersions()
                        && System.nanoTime() - openedNanos >= BrokerConnector.TOO_SLOW.toNanos()) {
                    relay.avoidBrokerAddress();
                }
            }
            case BROKER_LOGIN_FAILED, MALFORMED_RESPONSE -> {
                if (relay.hasAcceptedClient() && reason.kind() == CloseReason.Kind.MALFORMED_RESPONSE) {
                    // The address works, because the broker has accepted the client. A client's request can cause a
                    // response that the proxy rejects.
                    return;
                }
                Attempt attempt =
                        new Attempt(relay.brokerAddress(), BrokerProblem.Kind.UNREACHABLE, reason.detail(), "");
                relay.avoidBrokerAddress();
                knownProblem = !settings.addresses().failures().report(attempt.broker(), attempt.problem());
            }
            case BROKER_VANISHED, OTHER_CLUSTER -> relay.avoidBrokerAddress();
            default -> {}
        }
    }
}
