package dev.topoxy.filters.description;

/**
 * The values of the setting {@code refresh}, which says when the proxy asks a group for its topology description again
 * although one was already stored or rejected.
 */
public enum RefreshMode {
    /** Like ON_RESTART if all proxies can then agree on the newest description. That depends on the kind of plugin. */
    AUTO,
    /** When an instance of the application starts, because it may be of another version. */
    ON_RESTART,
    /** Never, as long as the broker keeps the group's topology. */
    NEVER
}
