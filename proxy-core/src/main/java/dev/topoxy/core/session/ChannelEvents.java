package dev.topoxy.core.session;

import dev.topoxy.core.address.OtherClusterException;
import dev.topoxy.core.broker.TlsFailure;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.Errors;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Translates Netty's events and exceptions for a session: recognizes the end of a peer's input, and turns an exception
 * into a {@link CloseReason}.
 */
final class ChannelEvents {

    /** The Linux error numbers ETIMEDOUT, EHOSTUNREACH and ENETUNREACH, negative as in Netty. */
    private static final Set<Integer> GONE = Set.of(-110, -113, -101);

    private ChannelEvents() {}

    /** Returns whether the peer has sent its last byte. The peer may still be reading. */
    static boolean isEndOfInput(Object event) {
        return event == ChannelInputShutdownEvent.INSTANCE || event == SslCloseCompletionEvent.SUCCESS;
    }

    /** Returns whether the TLS handler has failed to read, for a reason that does not point to the settings. */
    static boolean isTlsEndWithoutRejection(Throwable thrown) {
        return thrown.getCause() instanceof SSLException && TlsFailure.of(thrown) == TlsFailure.CLOSED;
    }

    /**
     * Returns the reason for closing the connection after an exception.
     *
     * @param side the side whose channel failed
     */
    static CloseReason closeReason(Throwable thrown, Side side) {
        // Netty wraps the exceptions of decoders, such as the TLS handler, in a DecoderException.
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        boolean causedByClient = side == Side.CLIENT;
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof MalformedFrameException) {
            return new CloseReason(
                    causedByClient ? CloseReason.Kind.MALFORMED_REQUEST : CloseReason.Kind.MALFORMED_RESPONSE, message);
        }
        if (cause instanceof OtherClusterException) {
            return new CloseReason(CloseReason.Kind.OTHER_CLUSTER, message);
        }
        if (cause instanceof UnsupportedVersionException) {
            return new CloseReason(CloseReason.Kind.UNSUPPORTED_REQUEST, message);
        }
        if (cause instanceof Errors.NativeIoException io && GONE.contains(io.expectedErr())) {
            return causedByClient
                    ? new CloseReason(CloseReason.Kind.CLIENT_VANISHED, "the client no longer responds: " + message)
                    : new CloseReason(
                            CloseReason.Kind.BROKER_VANISHED,
                            "the broker no longer responds to TCP packets (tcp.keepalive.*,"
                                    + " tcp.broker.user.timeout.ms): " + message);
        }
        if (cause instanceof SSLException && !causedByClient) {
            // With TLS 1.3, the proxy completes the handshake before the broker has verified the proxy's certificate. A
            // rejected certificate therefore shows up here, after the handshake.
            return new CloseReason(
                    CloseReason.Kind.BROKER_LOGIN_FAILED,
                    "the broker ended the TLS session: " + message
                            + TlsFailure.of(cause).advice());
        }
        if (cause instanceof IOException) {
            return new CloseReason(
                    causedByClient ? CloseReason.Kind.CLIENT_IO_ERROR : CloseReason.Kind.BROKER_IO_ERROR, message);
        }
        if (cause instanceof OutOfMemoryError) {
            return new CloseReason(CloseReason.Kind.OUT_OF_MEMORY, message + ": raise -XX:MaxDirectMemorySize");
        }
        return new CloseReason(CloseReason.Kind.INTERNAL_ERROR, cause.toString());
    }
}
