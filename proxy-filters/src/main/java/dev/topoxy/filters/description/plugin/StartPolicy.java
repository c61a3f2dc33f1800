package dev.topoxy.filters.description.plugin;

/**
 * What the proxy does if a topology description plugin cannot start, or if the brokers refuse the login or the topic of
 * the {@code kafka} description store.
 */
public enum StartPolicy {
    /**
     * The proxy fails to start. This suits a proxy that many applications share, because its previous replicas keep
     * running.
     */
    FAIL_FAST,
    /**
     * The proxy starts, and descriptions are unavailable until a retry succeeds. This suits a sidecar proxy, because
     * the application cannot start without its sidecar. Since the {@code kafka} description store cannot fail the start, the
     * proxy does not wait for it.
     */
    RETRY
}
