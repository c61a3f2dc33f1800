package dev.topoxy.app.cli;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.message.ApiVersionsResponseData;

/**
 * The check of {@code topoxy doctor} that connects to one broker and sends ApiVersions, without a login. It uses a
 * socket directly, because Kafka's clients would retry until their timeout, and would not tell whether DNS, TCP or TLS
 * has failed.
 *
 * @param versions the broker's response, if there is one
 */
record ConnectionCheck(DoctorFinding finding, Optional<ApiVersionsResponseData> versions) {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    static final String SUBJECT = "connection";

    /** Checks all brokers at the same time. */
    static List<ConnectionCheck> of(List<HostPort> brokers, Optional<BrokerTlsSettings> tls) {
        List<CompletableFuture<ConnectionCheck>> checks = brokers.stream()
                .map(broker -> CompletableFuture.supplyAsync(() -> of(broker, tls), task -> new Thread(task).start()))
                .toList();
        return checks.stream().map(CompletableFuture::join).toList();
    }

    static ConnectionCheck of(HostPort broker, Optional<BrokerTlsSettings> tls) {
        try (Socket socket = connect(broker, tls)) {
            byte[] response = BrokerSockets.exchange(socket, BrokerSockets.apiVersionsRequest("topoxy-doctor"));
            return new ConnectionCheck(
                    DoctorFinding.yes(SUBJECT, broker + " responds " + (tls.isPresent() ? "with" : "without") + " TLS"),
                    Optional.of(BrokerSockets.apiVersions(response)));
        } catch (IOException | MalformedFrameException e) {
            return new ConnectionCheck(explain(broker, tls, e), Optional.empty());
        }
    }

    /** Returns the SASL mechanisms of a broker. The list is empty if the broker needs no login, or does not answer. */
    static List<String> mechanisms(HostPort broker, Optional<BrokerTlsSettings> tls) {
        try (Socket socket = connect(broker, tls)) {
            return BrokerSockets.askForMechanisms(socket, "topoxy-doctor");
        } catch (IOException | MalformedFrameException e) {
            return List.of();
        }
    }

    private static Socket connect(HostPort broker, Optional<BrokerTlsSettings> tls) throws IOException {
        Optional<SSLSocketFactory> sockets = Optional.empty();
        if (tls.isPresent()) {
            sockets = Optional.of(
                    ((JdkSslContext) BrokerTls.jdkContext(tls.get())).context().getSocketFactory());
        }
        return BrokerSockets.connect(
                broker, sockets, tls.map(BrokerTlsSettings::verifyHostname).orElse(true), TIMEOUT);
    }

    private static DoctorFinding explain(HostPort broker, Optional<BrokerTlsSettings> tls, Exception failure) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(10)
                .toList();
        String reason = String.valueOf(causes.get(causes.size() - 1).getMessage());
        if (failure instanceof UnknownHostException) {
            return DoctorFinding.no(
                    SUBJECT, "the host of " + broker + " is unknown", "correct the address, or this machine's DNS");
        }
        if (failure instanceof ConnectException
                || failure instanceof NoRouteToHostException
                || failure instanceof SocketTimeoutException) {
            return DoctorFinding.no(
                    SUBJECT,
                    broker + " does not respond (" + reason + ")",
                    "check the address and the port, and that firewalls let this machine in");
        }
        if (tls.isEmpty()) {
            return DoctorFinding.no(
                    SUBJECT,
                    broker + " does not respond like a broker without TLS",
                    "set security.protocol to SSL or SASL_SSL, or correct the port");
        }
        if (causes.stream().anyMatch(CertPathBuilderException.class::isInstance)) {
            return DoctorFinding.no(
                    SUBJECT,
                    "the certificate of " + broker + " is not from a trusted CA",
                    "set ssl.truststore.location to the CA certificate of the cluster");
        }
        if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return DoctorFinding.no(
                    SUBJECT,
                    "the certificate of " + broker + " is not accepted (" + reason + ")",
                    "use a host name that it contains, and check its dates and ssl.truststore.location");
        }
        return DoctorFinding.no(
                SUBJECT,
                broker + " ended the TLS connection (" + reason + ")",
                "if it has no TLS, set security.protocol to PLAINTEXT or SASL_PLAINTEXT; otherwise set"
                        + " ssl.keystore.location to a client certificate that it trusts");
    }
}
