package dev.topoxy.filters.description;

/** When the proxy requests a stored or rejected description again. */
public enum RefreshMode {
    /** Like ON_RESTART if all proxies can then agree on the newest description. That depends on the kind of plugin. */
    AUTO,
    /** When an instance of the application starts, because it may be of another version. */
    ON_RESTART,
    /** Never, as long as the broker keeps the group's topology. */
    NEVER
}
