package dev.topoxy.filters.description.plugin;

/**
 * Reports that the configured plugin cannot be used. The message names the plugin and the setting, and says how to fix
 * the problem. The message belongs only in the log, because it may quote an error of the plugin that contains a secret.
 */
public final class PluginLoadException extends Exception {

    /** The step that failed. The text of a reason contains no secrets, so health checks may show it. */
    enum Reason {
        NOT_FOUND("its class cannot be found"),
        NOT_LINKED("its class cannot be linked"),
        INVALID_SETTINGS("it rejects plugin.config"),
        THREW("it threw an exception"),
        TIMED_OUT("it took too long");

        final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final Reason reason;

    PluginLoadException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    PluginLoadException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    Reason reason() {
        return reason;
    }
}
