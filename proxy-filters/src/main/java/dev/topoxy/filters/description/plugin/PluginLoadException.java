package dev.topoxy.filters.description.plugin;

/**
 * Reports that the configured plugin cannot be used. The message contains the plugin, the setting and how to fix the
 * problem.
 */
public sealed class PluginLoadException extends Exception {

    public PluginLoadException(String message) {
        super(message);
    }

    public PluginLoadException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Reports that the plugin's own code has failed. Its backend may be down, so another attempt may succeed. */
    static final class Retriable extends PluginLoadException {
        Retriable(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
