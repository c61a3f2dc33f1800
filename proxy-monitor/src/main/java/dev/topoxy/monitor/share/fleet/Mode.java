package dev.topoxy.monitor.share.fleet;

/**
 * The role of a Topoxy process among the proxies of a cluster. Proxies regularly send each other a summary of each
 * group that they relay. The role decides whether a process reads the summaries of all groups, or only of some.
 */
public enum Mode {
    /** Relays the clients of any application, and reads all summaries. */
    GATEWAY,
    /**
     * Runs next to its clients, and relays all their connections. Reads the summaries of their groups, and reads the
     * summaries of other groups only on demand.
     */
    SIDECAR,
    /** Has no clients, and only shows the applications that use other proxies. Reads all summaries. */
    VIEWER
}
