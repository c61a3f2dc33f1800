package dev.topoxy.core.session;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.ControllerPort;
import dev.topoxy.core.broker.UnreachableException.Attempt;
import dev.topoxy.core.filter.ConnectionFailure;
import dev.topoxy.core.filter.Milestone;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.sasl.SaslMechanisms;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Words the reasons why a client has not got its first useful response. Each text says what the proxy has seen. Advice
 * that the proxy cannot be sure of names its condition.
 */
final class FailureReasons {

    static final ConnectionFailure UNEXPECTED_TLS = new ConnectionFailure(
            Optional.empty(),
            Milestone.CLIENT_ACCEPTED,
            "A client has tried TLS, which Topoxy does not expect on this port. Set the application's"
                    + " `security.protocol` to `SASL_PLAINTEXT`, or to `PLAINTEXT` if it has no login.");

    /** A cluster can have hundreds of brokers, which usually fail in the same way. */
    private static final int MAX_NAMED_BROKERS = 3;

    private static final String ASK_DOCTOR = " Check the brokers with `topoxy doctor`.";

    private static final String CHECK_CREDENTIALS = " Check Topoxy's credentials with `topoxy doctor`.";

    private FailureReasons() {}

    static ConnectionFailure unusable(Broker broker, Milestone missed, Collection<Attempt> attempts) {
        String reasons = attempts.stream()
                .sorted(Comparator.comparing(attempt -> !attempt.isFailedLogin()))
                .limit(MAX_NAMED_BROKERS)
                .map(Attempt::failedAction)
                .collect(Collectors.joining("; nor "));
        return new ConnectionFailure(
                Optional.of(broker),
                missed,
                "A client has connected, but Topoxy could not " + reasons + "."
                        + (attempts.stream().anyMatch(Attempt::isFailedLogin) ? CHECK_CREDENTIALS : ASK_DOCTOR));
    }

    static ConnectionFailure notConnected(Broker broker, List<HostPort> candidates) {
        String addresses = candidates.stream()
                .distinct()
                .limit(MAX_NAMED_BROKERS)
                .map(HostPort::toString)
                .collect(Collectors.joining(" or "));
        return new ConnectionFailure(
                Optional.of(broker),
                Milestone.BROKER_RESPONDED,
                "A client has waited for seconds while Topoxy tried to connect to the broker at " + addresses + "."
                        + ASK_DOCTOR);
    }

    static ConnectionFailure unanswered(Broker broker, short apiKey) {
        return notAccepted(broker, "has left a new client's " + nameOf(apiKey) + " unanswered for seconds.");
    }

    static ConnectionFailure controller(Broker broker) {
        return new ConnectionFailure(
                Optional.of(broker),
                Milestone.CLIENT_ACCEPTED,
                broker.address() + " is the port of a KRaft controller, which serves no clients. In Topoxy's"
                        + " `bootstrap.servers`, " + ControllerPort.FIX + ".");
    }

    /** The client or the proxy has logged in or begun to, so nothing points to a cause. */
    static ConnectionFailure closed(Broker broker, short apiKey) {
        return notAccepted(broker, closedAt(apiKey) + " The broker's log may say why.");
    }

    /** @param client the protocol with which the client has connected to the proxy */
    static ConnectionFailure closedWithoutLogin(Broker broker, short apiKey, SecurityProtocol client) {
        return notAccepted(
                broker,
                closedAt(apiKey) + " The client had not logged in. If that port requires SASL, set the application's"
                        + " `security.protocol` to `" + (hasTls(client) ? "SASL_SSL" : "SASL_PLAINTEXT")
                        + "`, and give it a login in `sasl.mechanism` and `sasl.jaas.config`.");
    }

    private static String closedAt(short apiKey) {
        return "has closed the connection instead of answering a new client's " + nameOf(apiKey) + ".";
    }

    /**
     * @param mechanism the mechanism that the broker has agreed to on this connection, or empty
     * @param message the broker's explanation, or empty
     */
    static ConnectionFailure loginRejected(
            Broker broker, String mechanism, Errors error, String message, SecurityProtocol client) {
        String quoted = message.isEmpty() ? "" : ": " + LogText.quoted(message);
        String explanation = switch (error) {
            case ILLEGAL_SASL_STATE ->
                mechanism.isEmpty()
                        ? ", as a port without SASL does. Give Topoxy the brokers' SASL port, or set the application's"
                                + " `security.protocol` to `" + withoutSasl(client) + "`."
                        : ". The port uses SASL, but the broker did not expect the client's request at this point. The broker's log may say why.";
            case UNSUPPORTED_SASL_MECHANISM -> quoted + ". Set the application's `sasl.mechanism` to one of them.";
            default ->
                quoted + ". "
                        + (SaslMechanisms.isBoundToHost(mechanism)
                                ? boundToHost(mechanism)
                                : "Check the credentials in the application's `sasl.*` settings.");
        };
        return notAccepted(broker, "has rejected a client's login with " + error + explanation);
    }

    /** A client leaves like this if the KDC has no principal for the proxy's host name. No broker learns of that. */
    static ConnectionFailure leftWithoutToken(String mechanism) {
        return new ConnectionFailure(
                Optional.empty(),
                Milestone.CLIENT_ACCEPTED,
                "A client has started SASL, and has left without sending its credentials. " + boundToHost(mechanism));
    }

    private static String boundToHost(String mechanism) {
        return "With " + mechanism
                + ", a client authenticates for Topoxy's host name instead of the broker's. Unless the"
                + " brokers are set up for that name, " + SaslMechanisms.passThroughFix(mechanism) + ".";
    }

    static ConnectionFailure unexpectedLogin(SecurityProtocol client) {
        return ConnectionFailure.atProxy("it has tried a SASL login, but Topoxy logs in to the brokers itself. Set the"
                + " application's `security.protocol` to `" + withoutSasl(client)
                + "`. If it needs a login of its own, turn off Topoxy's in `upstream.sasl`,"
                + " `upstream.client.login` or `upstream.client.credentials.file`");
    }

    private static ConnectionFailure notAccepted(Broker broker, String predicate) {
        return new ConnectionFailure(
                Optional.of(broker), Milestone.CLIENT_ACCEPTED, "The broker at " + broker.address() + " " + predicate);
    }

    private static SecurityProtocol withoutSasl(SecurityProtocol client) {
        return hasTls(client) ? SecurityProtocol.SSL : SecurityProtocol.PLAINTEXT;
    }

    private static boolean hasTls(SecurityProtocol protocol) {
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    private static String nameOf(short apiKey) {
        return ApiKeys.hasId(apiKey) ? ApiKeys.forId(apiKey).name + " request" : "request with API key " + apiKey;
    }
}
