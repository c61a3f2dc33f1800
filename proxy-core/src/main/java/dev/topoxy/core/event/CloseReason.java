package dev.topoxy.core.event;

/**
 * The reason why a connection ended.
 *
 * @param detail a description for the log; may contain text from a peer
 */
public record CloseReason(Kind kind, String detail) {

    /** The events that end a connection, and who caused them. */
    public enum Kind {
        CLIENT_CLOSED(Cause.NORMAL),
        BROKER_CLOSED(Cause.NORMAL),
        CLIENT_IO_ERROR(Cause.NORMAL),
        BROKER_IO_ERROR(Cause.NORMAL),
        CLIENT_VANISHED(Cause.NORMAL),
        BROKER_VANISHED(Cause.BROKER),
        BROKER_MOVED(Cause.NORMAL),
        /** The broker belongs to a different cluster. This kind needs no warning, because the address book logs one. */
        OTHER_CLUSTER(Cause.NORMAL),
        SHUTDOWN(Cause.NORMAL),
        IDLE(Cause.NORMAL),
        STALLED(Cause.CLIENT),
        TOO_MANY_CONNECTIONS(Cause.CLIENT),
        BAD_PROXY_HEADER(Cause.CLIENT),
        NOT_TLS(Cause.CLIENT),
        UNKNOWN_NAME(Cause.CLIENT),
        HANDSHAKE_FAILED(Cause.CLIENT),
        HANDSHAKE_TIMEOUT(Cause.CLIENT),
        NO_REQUEST(Cause.CLIENT),
        BROKER_UNREACHABLE(Cause.BROKER),
        BROKER_LOGIN_FAILED(Cause.BROKER),
        MALFORMED_REQUEST(Cause.CLIENT),
        MALFORMED_RESPONSE(Cause.BROKER),
        UNSUPPORTED_REQUEST(Cause.CLIENT),
        /**
         * Direct memory was low, and this connection was among those that used the most. This kind needs no warning,
         * because {@code LoadShedding} logs one.
         */
        SHED(Cause.NORMAL),
        OUT_OF_MEMORY(Cause.PROXY),
        INTERNAL_ERROR(Cause.PROXY);

        private enum Cause {
            NORMAL,
            CLIENT,
            BROKER,
            PROXY
        }

        private final Cause cause;

        Kind(Cause cause) {
            this.cause = cause;
        }

        /** Returns whether the event deserves a warning. All other events are part of normal operation. */
        public boolean isUnexpected() {
            return cause != Cause.NORMAL;
        }

        /** Returns whether a single client is the cause. Other events may affect all clients at once. */
        public boolean causedByClient() {
            return cause == Cause.CLIENT;
        }
    }
}
