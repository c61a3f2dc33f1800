package dev.topoxy.filters.description.plugin;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.StreamsTopologyDescriptionUpdateFailedException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED error for a topology description that a client has sent ("pushed") but
 * that was not stored. Kafka has one error code for all causes. This exception adds the reason, and says whether a
 * retry would fail too.
 */
public final class PushFailedException extends StreamsTopologyDescriptionUpdateFailedException {

    /** Why a description was not stored. The names of the constants are used in metrics. */
    public enum Reason {
        TOO_LARGE,
        /** The plugin has found the content invalid, or has failed permanently. */
        INVALID,
        /** The call has timed out, or too many calls were waiting. */
        TOO_SLOW,
        BROKEN;

        /** Classifies any failure that occurs after the proxy has checked that the sender may push the description. */
        public static Reason of(Throwable failure) {
            Throwable cause = Errors.maybeUnwrapException(failure);
            if (cause instanceof PushFailedException failed) {
                return failed.reason;
            }
            return cause instanceof InvalidRequestException ? INVALID : BROKEN;
        }
    }

    private final Reason reason;
    private final boolean permanent;

    /** Creates an exception. The message is returned to the client. */
    public PushFailedException(Reason reason, @Nullable String message) {
        this(reason, message, reason == Reason.TOO_LARGE || reason == Reason.INVALID);
    }

    PushFailedException(Reason reason, @Nullable String message, boolean permanent) {
        super(message);
        this.reason = reason;
        this.permanent = permanent;
    }

    /** Returns whether another push of the same description would fail too. */
    public static boolean isPermanent(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        return cause instanceof PushFailedException failed
                ? failed.permanent
                : cause instanceof InvalidRequestException;
    }
}
