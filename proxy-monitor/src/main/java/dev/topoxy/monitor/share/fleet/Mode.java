package dev.topoxy.monitor.share.fleet;

/** The part that a process plays in a fleet. */
public enum Mode {
    /** Relays the clients of any application, and reads all summaries. */
    GATEWAY,
    /** Relays all connections of its clients. Reads the summaries of their groups, and others only on demand. */
    SIDECAR,
    /** Has no clients, and reads all summaries. */
    VIEWER
}
