package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.Nullable;

/**
 * Reports a plugin call that returned no future, or a future that did not complete in time. The message may be returned
 * to clients.
 */
final class PluginCallException extends RuntimeException {

    enum Reason {
        /** The plugin's method threw an exception, which is the cause. */
        THREW,
        RETURNED_NULL,
        TIMED_OUT,
        /** The queue for plugin threads is full. */
        REFUSED,
        CLOSED
    }

    private final Reason reason;

    PluginCallException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
        this.reason = reason;
    }

    Reason reason() {
        return reason;
    }
}
