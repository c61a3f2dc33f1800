package dev.topoxy.filters.description.plugin;

/**
 * Reports that the configured plugin cannot be used. The message contains the plugin, the setting and how to fix the
 * problem.
 */
public final class PluginLoadException extends Exception {

    public PluginLoadException(String message) {
        super(message);
    }

    public PluginLoadException(String message, Throwable cause) {
        super(message, cause);
    }
}
