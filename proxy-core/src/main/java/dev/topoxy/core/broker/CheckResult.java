package dev.topoxy.core.broker;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.TlsProvider;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** The result of checking whether a broker responds in Kafka's protocol. */
public sealed interface CheckResult {

    /**
     * A check that has got a response.
     *
     * @param provider the TLS to use with this broker; empty without TLS, or if the broker is too unsteady to tell
     */
    record Responded(HostPort broker, ApiMessage response, Optional<TlsProvider> provider) implements CheckResult {}

    /**
     * A check that has got no response from a broker.
     *
     * @param reason what has happened, as part of a sentence. It includes the fix, if one is known
     */
    record Failed(HostPort broker, Cause cause, String reason) implements CheckResult {}

    /** Why a broker has not responded. The later a cause is listed, the more it says about the setup. */
    enum Cause {
        UNKNOWN_HOST,
        /** The TCP connection has failed. */
        UNREACHABLE,
        /** The time was up, while connecting or afterwards. */
        SILENT,
        /** The peer has accepted the connection, and has ended it without a reason that points to the settings. */
        CLOSED,
        /** The peer speaks another protocol, as does an ingress without backends that responds in HTTP. */
        NOT_KAFKA,
        /** The check has connected without TLS, and has got a TLS alert. */
        PORT_HAS_TLS,
        /** TLS has failed, and a broker has responded at the same address without it. */
        PORT_HAS_NO_TLS,
        /** The peer has rejected the client certificate, or shares no protocol or cipher suite. */
        REJECTED_BY_PEER,
        /** The peer's certificate has expired, or is for another host. */
        INVALID_CERTIFICATE,
        UNTRUSTED_CERTIFICATE,
        /** The response is from a {@link ControllerPort}. */
        PORT_OF_CONTROLLER;

        /** Returns whether the settings do not fit the peer. False for anything that an outage can cause. */
        public boolean isDefinite() {
            return switch (this) {
                case UNKNOWN_HOST, UNREACHABLE, SILENT, CLOSED, NOT_KAFKA -> false;
                case PORT_HAS_TLS,
                        PORT_HAS_NO_TLS,
                        REJECTED_BY_PEER,
                        INVALID_CERTIFICATE,
                        UNTRUSTED_CERTIFICATE,
                        PORT_OF_CONTROLLER -> true;
            };
        }
    }

    HostPort broker();

    default Optional<Failed> failure() {
        return this instanceof Failed failed ? Optional.of(failed) : Optional.empty();
    }
}
