package dev.topoxy.monitor.share.fleet;

/**
 * The role of a Topoxy process among the proxies of a cluster. It decides for which groups the process reads the
 * summaries that the other proxies send.
 */
public enum Mode {
    /** Relays the clients of any application, and reads all summaries. */
    GATEWAY,
    /** Relays all connections of its clients. Reads the summaries of their groups, and others only on demand. */
    SIDECAR,
    /** Has no clients, and reads all summaries. */
    VIEWER
}
