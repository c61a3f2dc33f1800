package dev.topoxy.filters.description;

/**
 * The values of the setting {@code refresh}. The setting says when the proxy asks a group for its topology description
 * again, after a description has already been stored or rejected.
 */
public enum RefreshMode {
    /**
     * Like ON_RESTART for the built-in description stores and for plugins that extend {@code TopologyDescriptionStore},
     * because all proxies then agree on the newest description. Other plugins keep the first description of a topology.
     */
    AUTO,
    /** Ask each application instance that starts, because the instance may run a new version of the application. */
    ON_RESTART,
    /** Do not ask again, as long as the broker keeps the group's topology. */
    NEVER
}
