package dev.topoxy.filters;

/** When the proxy requests a stored or rejected description again. */
public enum RefreshMode {
    /** When the first member joins an empty group, because the application may have changed in the meantime. */
    ON_RESTART,
    /** Never, as long as the broker keeps the group's topology. */
    NEVER
}
