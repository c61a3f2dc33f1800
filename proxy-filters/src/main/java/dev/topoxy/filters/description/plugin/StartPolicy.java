package dev.topoxy.filters.description.plugin;

/** What happens if a store or plugin with valid settings cannot start, for example because its backend refuses it. */
public enum StartPolicy {
    /** The start fails. This suits gateways, whose previous replicas keep running. */
    FAIL_FAST,
    /** Descriptions are unavailable until a retry succeeds. This suits sidecars, whose applications wait for them. */
    RETRY
}
