package dev.topoxy.filters.description.plugin;

/**
 * Collects metrics about the calls to a description store or plugin. The listener is called on event loops and plugin
 * threads, so it must not block or throw.
 */
@FunctionalInterface
public interface PluginListener {

    /** Ignores all events. */
    PluginListener NONE = (operation, nanos, failed) -> {};

    /**
     * Called when a call has completed or timed out.
     *
     * @param nanos the time from the call to its result in nanoseconds, including the wait for a thread
     * @param failed whether the call threw, failed, timed out or found the queue full. False if the plugin has
     *     rejected a description.
     */
    void called(PluginOperation operation, long nanos, boolean failed);
}
