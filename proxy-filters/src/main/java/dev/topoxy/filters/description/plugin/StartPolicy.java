package dev.topoxy.filters.description.plugin;

/** What happens if a plugin cannot start for any reason, or if the brokers refuse the {@code kafka} store. */
public enum StartPolicy {
    /** The start fails. This suits gateways, whose previous replicas keep running. */
    FAIL_FAST,
    /** Descriptions are unavailable until a retry succeeds. This suits sidecars, whose applications wait for them. */
    RETRY
}
