package dev.topoxy.app.cli;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.broker.CheckResult.Failed;
import dev.topoxy.core.broker.CheckResult.Responded;
import dev.topoxy.core.broker.ControllerPort;
import dev.topoxy.core.server.BrokerCheck;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.TlsFileException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * What {@code topoxy doctor} makes of the {@link BrokerCheck} of one broker.
 *
 * @param versions the broker's response, if there is one
 * @param isController whether a KRaft controller has responded instead
 */
record ConnectionCheck(DoctorFinding finding, Optional<ApiVersionsResponseData> versions, boolean isController) {

    /** Covers the lookup, the handshakes and the response together. The relay waits this long for each by default. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    static final String SUBJECT = "connection";

    /** The first version whose response lists the broker's features. */
    private static final short API_VERSIONS_VERSION = 3;

    /** Checks all brokers at the same time. */
    static List<ConnectionCheck> of(List<HostPort> brokers, Optional<BrokerTlsSettings> tls) {
        var request = new ApiVersionsRequestData()
                .setClientSoftwareName("topoxy-doctor")
                .setClientSoftwareVersion("1");
        try {
            return check(tls).each(brokers, request, API_VERSIONS_VERSION).stream()
                    .map(result -> of(result, tls.isPresent()))
                    .toList();
        } catch (TlsFileException e) {
            return brokers.stream()
                    .map(broker -> no(String.valueOf(e.getMessage()), "correct the TLS files or their settings"))
                    .toList();
        }
    }

    /** Returns the SASL mechanisms of a broker. The list is empty if the broker needs no login, or does not answer. */
    static List<String> mechanisms(HostPort broker, Optional<BrokerTlsSettings> tls) {
        return check(tls).saslMechanisms(broker).orElse(List.of());
    }

    private static BrokerCheck check(Optional<BrokerTlsSettings> tls) {
        return new BrokerCheck("doctor", tls, TIMEOUT);
    }

    private static ConnectionCheck of(CheckResult result, boolean usesTls) {
        if (!(result instanceof Responded responded)) {
            return explain(result.failure().orElseThrow(), usesTls);
        }
        var versions = (ApiVersionsResponseData) responded.response();
        if (versions.errorCode() != Errors.NONE.code()) {
            return no(
                    result.broker() + " responds to ApiVersions with " + Errors.forCode(versions.errorCode()),
                    "check the address, and the version of the broker");
        }
        return new ConnectionCheck(
                DoctorFinding.yes(SUBJECT, result.broker() + " responds " + (usesTls ? "with" : "without") + " TLS"),
                Optional.of(versions),
                false);
    }

    private static ConnectionCheck explain(Failed failure, boolean usesTls) {
        HostPort broker = failure.broker();
        String reason = " (" + failure.reason() + ")";
        return switch (failure.cause()) {
            case UNKNOWN_HOST ->
                no("the host of " + broker + " is unknown", "correct the address, or this machine's DNS");
            case UNREACHABLE, SILENT ->
                no(
                        broker + " does not respond" + reason,
                        "check the address and the port, and that firewalls let this machine in");
            case CLOSED ->
                no(
                        broker + " closed the connection without a response",
                        "check that a broker runs behind this port; "
                                + (usesTls
                                        ? "if it requires a client certificate, set ssl.keystore.location"
                                        : "if it uses TLS, set security.protocol to SSL or SASL_SSL"));
            case NOT_KAFKA ->
                no(
                        broker + " does not respond like a broker" + reason,
                        "correct the port, or check that a broker runs behind it");
            case PORT_HAS_TLS ->
                no(broker + " uses TLS", "set security.protocol to SSL or SASL_SSL, or correct the port");
            case PORT_HAS_NO_TLS ->
                no(
                        broker + " does not use TLS",
                        "set security.protocol to PLAINTEXT or SASL_PLAINTEXT, or correct the port");
            case REJECTED_BY_PEER ->
                no(
                        broker + " ended the TLS connection" + reason,
                        "set ssl.keystore.location to a client certificate that it trusts, or correct"
                                + " ssl.enabled.protocols and ssl.cipher.suites");
            case INVALID_CERTIFICATE ->
                no(
                        "the certificate of " + broker + " is not accepted" + reason,
                        "use a host name that it contains, and check its dates and ssl.truststore.location");
            case UNTRUSTED_CERTIFICATE ->
                no(
                        "the certificate of " + broker + " is not from a trusted CA",
                        "set ssl.truststore.location to the CA certificate of the cluster");
            case PORT_OF_CONTROLLER ->
                new ConnectionCheck(
                        DoctorFinding.no(SUBJECT, broker + " is the port of a KRaft controller", ControllerPort.FIX),
                        Optional.empty(),
                        true);
        };
    }

    private static ConnectionCheck no(String text, String fix) {
        return new ConnectionCheck(DoctorFinding.no(SUBJECT, text, fix), Optional.empty(), false);
    }
}
