package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.Nullable;

/**
 * Reports that a call to a topology description plugin has no result: the plugin threw, returned null or timed out, or
 * the call was refused because its queue was full or the plugin was closing. The message may be returned to clients.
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
