package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.Nullable;

/**
 * Reports that a call to a topology description plugin produced no result. Either the plugin threw an exception,
 * returned null or timed out, or the proxy refused the call because the queue was full or the plugin was closing. The
 * message is safe to return to clients.
 */
final class PluginCallException extends RuntimeException {

    enum Reason {
        /** The plugin's method threw an exception. {@code getCause} returns that exception. */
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

    /** Returns whether the plugin's method threw an exception, other than an {@link Error}, or returned null. */
    boolean returnedNoFuture() {
        return reason == Reason.RETURNED_NULL || (reason == Reason.THREW && getCause() instanceof Exception);
    }

    /** Returns false if the proxy has refused or aborted the call, which says nothing about the plugin. */
    boolean hasReachedPlugin() {
        return reason != Reason.REFUSED && reason != Reason.CLOSED;
    }

    /**
     * Returns whether the plugin has not finished this call in time, or so many earlier ones that the queue is full.
     */
    boolean isTooSlow() {
        return reason == Reason.TIMED_OUT || reason == Reason.REFUSED;
    }
}
