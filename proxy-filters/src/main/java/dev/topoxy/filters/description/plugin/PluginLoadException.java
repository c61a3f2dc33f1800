package dev.topoxy.filters.description.plugin;

/**
 * Reports that the configured plugin cannot be used. The message contains the plugin, the setting and how to fix the
 * problem. It may quote the plugin, and thereby a secret, so it belongs in the log only.
 */
public final class PluginLoadException extends Exception {

    /** The step that failed. Its text contains no secret, so health checks may show it. */
    enum Reason {
        NOT_FOUND("its class cannot be found"),
        NOT_LINKED("its class cannot be linked"),
        INVALID_SETTINGS("it rejects plugin.config"),
        THREW("it threw an exception");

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
