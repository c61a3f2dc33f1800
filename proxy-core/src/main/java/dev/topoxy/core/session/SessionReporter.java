package dev.topoxy.core.session;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.BrokerProblem;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.BrokerConnector;
import dev.topoxy.core.broker.UnreachableException.Attempt;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.filter.ConnectionFailure;
import dev.topoxy.core.filter.Milestone;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.sasl.SaslMechanisms;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports the failures and the end of one {@link Session} to the log, the metrics and the features. Also records which
 * broker addresses have failed. Whatever keeps a client from its first useful response reaches both the log and the
 * features, unless the client leaves of its own accord. Runs on the session's event loop.
 */
final class SessionReporter {

    private static final Logger log = LoggerFactory.getLogger(Session.class);
    private static final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofSeconds(10));

    /** Log for errors caused by clients. Its separate rate limit keeps clients from suppressing other warnings. */
    private static final RateLimitedLog clientErrors = new RateLimitedLog(log, Duration.ofSeconds(10));

    /** The requests with which clients start. A broker never holds them back, as it does with Fetch or JoinGroup. */
    private static final Set<Short> ANSWERED_AT_ONCE = Set.of(
            ApiKeys.API_VERSIONS.id, ApiKeys.SASL_HANDSHAKE.id, ApiKeys.SASL_AUTHENTICATE.id, ApiKeys.METADATA.id);

    private final ConnectionId id;
    private final long openedNanos = System.nanoTime();
    private final ClientInfo clientInfo;
    private final SessionSettings settings;

    /** Whether the session ends because of a broker problem, and that problem has already been logged. */
    private boolean knownProblem;

    /** The last failure that the features have been told about, unless this session has overcome it. */
    private @Nullable ConnectionFailure failure;

    /** Whether the client has got a useful response. The header of a malformed response does not count. */
    private boolean gotThrough;

    private boolean hasEnded;

    SessionReporter(ConnectionId id, ClientInfo clientInfo, SessionSettings settings) {
        this.id = id;
        this.clientInfo = clientInfo;
        this.settings = settings;
    }

    static boolean isAnsweredAtOnce(short apiKey) {
        return ANSWERED_AT_ONCE.contains(apiKey);
    }

    void reached(ConnectionDiagnostics connection, Milestone milestone) {
        if (hasEnded && failure != null) {
            // This very response has ended the session, for example because it came from another cluster.
            return;
        }
        if (connection.isPing() && milestone == Milestone.CLIENT_ACCEPTED) {
            // A ping does not show that an application gets through.
            return;
        }
        gotThrough = milestone == Milestone.CLIENT_ACCEPTED;
        Broker broker = brokerAt(connection.brokerAddress());
        if (failure != null && failure.isEndedBy(broker, milestone)) {
            failure = null;
        }
        settings.features().connectionReached(broker, milestone);
        if (hasEnded && gotThrough) {
            settings.features().acceptedConnectionEnded();
        }
    }

    /** Reports that a client has waited for seconds. This is only logged if the client gives up. */
    void stillConnecting(List<HostPort> candidates) {
        tell(FailureReasons.notConnected(brokerAt(candidates.get(0)), candidates));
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
        Broker broker = brokerAt(attempts.get(0).broker());
        // If one address rejects Topoxy and another is down, the rejection is what keeps the client out.
        connectFailed(
                broker,
                attempts.stream().filter(Attempt::isFailedLogin).findFirst().orElse(attempts.get(attempts.size() - 1)));
        tell(FailureReasons.unusable(broker, Milestone.BROKER_RESPONDED, byBroker.values()));
    }

    private void connectFailed(Broker broker, Attempt attempt) {
        if (attempt.isFailedLogin()) {
            settings.features().proxyLoginFailed(broker, attempt.reason());
        } else {
            settings.features().connectFailed(broker, attempt.reason());
        }
    }

    /** Reports a broker that has accepted the connection, but has not responded to ApiVersions. */
    void noResponse(ConnectionDiagnostics connection, String reason) {
        Attempt attempt = new Attempt(
                connection.brokerAddress(),
                BrokerProblem.Kind.UNREACHABLE,
                reason,
                "check that a broker runs behind this address, and "
                        + (connection.brokerUsesTls()
                                ? "whether it requires a client certificate"
                                : "whether its port requires TLS, which Topoxy's security.protocol does not include"));
        connection.avoidBrokerAddress();
        if (settings.addresses().failures().report(attempt.broker(), attempt.problem())) {
            warnUnusable(attempt);
        }
        unusable(connection, attempt);
    }

    void unanswered(ConnectionDiagnostics connection, short apiKey) {
        tellAndWarn(FailureReasons.unanswered(brokerAt(connection.brokerAddress()), apiKey), warnings);
    }

    void foundController(ConnectionDiagnostics connection) {
        tellAndWarn(FailureReasons.controller(brokerAt(connection.brokerAddress())), warnings);
    }

    void loginRejected(ConnectionDiagnostics connection, String mechanism, Errors error, String message) {
        tellAndWarn(
                FailureReasons.loginRejected(
                        brokerAt(connection.brokerAddress()), mechanism, error, message, clientInfo.protocol()),
                clientErrors);
    }

    /** Reports a client that has tried to log in, although the proxy logs in for it. */
    void unexpectedLogin() {
        tellAndWarn(FailureReasons.unexpectedLogin(clientInfo.protocol()), clientErrors);
    }

    private void unusable(ConnectionDiagnostics connection, Attempt attempt) {
        Broker broker = brokerAt(attempt.broker());
        if (connection.nextMilestone() == Milestone.BROKER_RESPONDED) {
            connectFailed(broker, attempt);
        }
        tell(FailureReasons.unusable(broker, connection.nextMilestone(), List.of(attempt)));
    }

    private void warnUnusable(Attempt attempt) {
        warnings.warn(
                settings.clusterName() + attempt,
                "Cluster {}: cannot {}",
                settings.clusterName(),
                attempt.failedAction());
    }

    private static Attempt attemptOf(ConnectionDiagnostics connection, CloseReason reason) {
        // The error of a parser does not say what was being read. Other protocols have their own texts.
        boolean isFromParser = reason.kind() == CloseReason.Kind.MALFORMED_RESPONSE
                && connection.nextMilestone() == Milestone.CLIENT_ACCEPTED;
        String detail = (isFromParser ? "its response is malformed: " : "") + reason.detail();
        BrokerProblem.Kind kind = reason.kind() == CloseReason.Kind.BROKER_LOGIN_FAILED
                ? BrokerProblem.Kind.LOGIN_FAILED
                : BrokerProblem.Kind.UNREACHABLE;
        return new Attempt(connection.brokerAddress(), kind, detail, "");
    }

    private void tell(ConnectionFailure next) {
        failure = next;
        settings.features().connectionFailed(next);
    }

    private void tellAndWarn(ConnectionFailure next, RateLimitedLog target) {
        tell(next);
        warn(next, target);
    }

    private void warn(ConnectionFailure next, RateLimitedLog target) {
        target.warn(
                settings.clusterName() + next.message(),
                "Connection {} from {} to cluster {}: {}",
                id,
                clientInfo.address(),
                settings.clusterName(),
                next.message());
    }

    private Broker brokerAt(HostPort address) {
        return settings.addresses()
                .brokerAt(clientInfo.endpoint())
                .filter(known -> known.address().sameAs(address))
                .orElseGet(() -> new Broker(Broker.BOOTSTRAP, address));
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
        hasEnded = true;
        if (gotThrough) {
            settings.features().acceptedConnectionEnded();
        }
        if (relay != null) {
            reportBrokerFault(relay.diagnostics(), reason);
            reportEarlyEnd(relay.diagnostics(), relay.hasReadRequest(), reason);
        } else if (failure != null && reason.kind() == CloseReason.Kind.CLIENT_CLOSED) {
            warn(failure, warnings);
        }
        if (reason.kind().isUnexpected() && !knownProblem) {
            summary.warn(reason.kind().causedByClient() ? clientErrors : warnings);
        }
        summary.log(log);
        settings.listener().connectionClosed(reason.kind());
    }

    /** Tells the features why a session has ended before its client has got a useful response. */
    private void reportEarlyEnd(ConnectionDiagnostics connection, boolean hasReadRequest, CloseReason reason) {
        boolean isEarly = switch (reason.kind()) {
            case OTHER_CLUSTER -> true;
            case MALFORMED_RESPONSE -> !gotThrough;
            default -> !connection.hasAcceptedClient();
        };
        if (!isEarly) {
            return;
        }
        switch (reason.kind()) {
            case BROKER_CLOSED, BROKER_IO_ERROR -> {
                // A broker also closes the connection after it has rejected a login, which is the better reason.
                // A ping asks for metadata without a login, and expects that the broker may refuse.
                if (failure == null
                        && !(connection.isPing() && connection.nextMilestone() == Milestone.CLIENT_ACCEPTED)) {
                    connection.unansweredBeforeAcceptance().ifPresent(apiKey -> closedByBroker(connection, apiKey));
                }
            }
            case CLIENT_CLOSED, CLIENT_IO_ERROR ->
                connection
                        .mechanismWithoutToken()
                        .filter(SaslMechanisms::isBoundToHost)
                        .ifPresent(mechanism -> tellAndWarn(FailureReasons.leftWithoutToken(mechanism), clientErrors));
            case BROKER_LOGIN_FAILED, BROKER_VANISHED, MALFORMED_RESPONSE, OTHER_CLUSTER -> {
                Attempt attempt = attemptOf(connection, reason);
                unusable(connection, attempt);
                if (reason.kind().isUnexpected() && !knownProblem) {
                    // Unlike the summary of the connection, this names the broker.
                    warnUnusable(attempt);
                    knownProblem = true;
                }
            }
            default -> {
                // A peer that has sent no Kafka request is a port check or a stray, such as a scraper of metrics.
                if (hasReadRequest && (reason.kind().isUnexpected() || reason.kind() == CloseReason.Kind.SHED)) {
                    tell(ConnectionFailure.atProxy(reason.detail()));
                }
            }
        }
    }

    private void closedByBroker(ConnectionDiagnostics connection, short apiKey) {
        Broker broker = brokerAt(connection.brokerAddress());
        // Any restart of a broker cuts some requests that it has held back, such as Fetch. A client that sends one to a
        // specific broker has got metadata before, so it lacks no login.
        boolean looksLikeRestart = !isAnsweredAtOnce(apiKey) && broker.id() != Broker.BOOTSTRAP;
        ConnectionFailure closed = looksLikeRestart || connection.usesSasl()
                ? FailureReasons.closed(broker, apiKey)
                : FailureReasons.closedWithoutLogin(broker, apiKey, clientInfo.protocol());
        tell(closed);
        if (isAnsweredAtOnce(apiKey)) {
            warn(closed, clientErrors);
        }
    }

    /**
     * Records a failure of the broker's address if the broker may have caused the end of the session. The client's
     * retry then goes to another address first.
     */
    private void reportBrokerFault(ConnectionDiagnostics connection, CloseReason reason) {
        switch (reason.kind()) {
            case BROKER_CLOSED, BROKER_IO_ERROR -> {
                // A load balancer or a port mapping accepts connections even if there is no broker behind it.
                if (connection.awaitsApiVersions()) {
                    noResponse(connection, "the connection was closed without a response");
                } else if (connection.awaitsBroker()) {
                    connection.avoidBrokerAddress();
                }
            }
            case CLIENT_CLOSED, CLIENT_IO_ERROR -> {
                if (connection.awaitsApiVersions()
                        && System.nanoTime() - openedNanos >= BrokerConnector.TOO_SLOW.toNanos()) {
                    connection.avoidBrokerAddress();
                }
            }
            case BROKER_LOGIN_FAILED, MALFORMED_RESPONSE -> {
                if (connection.hasAcceptedClient() && reason.kind() == CloseReason.Kind.MALFORMED_RESPONSE) {
                    // The address works, because the broker has accepted the client. A client's request can cause a
                    // response that the proxy rejects.
                    return;
                }
                Attempt attempt = attemptOf(connection, reason);
                connection.avoidBrokerAddress();
                knownProblem = !settings.addresses().failures().report(attempt.broker(), attempt.problem());
            }
            case BROKER_VANISHED, OTHER_CLUSTER -> connection.avoidBrokerAddress();
            default -> {}
        }
    }
}
