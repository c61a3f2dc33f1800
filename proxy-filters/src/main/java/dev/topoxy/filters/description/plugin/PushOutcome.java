package dev.topoxy.filters.description.plugin;

import org.apache.kafka.common.requests.ApiError;

/** The result of passing a pushed topology description to the description store or plugin. */
public sealed interface PushOutcome {

    PushOutcome STORED = new Stored();

    /** The description store or plugin has the description. */
    record Stored() implements PushOutcome {}

    /** The description was not stored. */
    sealed interface NotStored extends PushOutcome {

        Reason reason();

        /** Returns the error for the client. */
        ApiError error();

        /** Returns the message of the error. */
        default String message() {
            return error().messageWithFallback();
        }
    }

    /** Another push of the same description would fail too. */
    record Rejected(Reason reason, ApiError error) implements NotStored {}

    /** Another push may succeed. */
    record Failed(Reason reason, ApiError error) implements NotStored {}

    /** Why a description was not stored. The names of the constants are used in metrics. */
    enum Reason {
        TOO_LARGE,
        /** The content is invalid, or the plugin has failed permanently. */
        INVALID,
        /** The call has timed out, or too many calls were waiting. */
        TOO_SLOW,
        BROKEN
    }
}
