package dev.topoxy.core.limit;

/**
 * The owners of heap shares. Together, the shares leave room for the program, which needs up to 12 MiB with all
 * features in use.
 */
public enum HeapOwner {
    /** Client connections with their broker connections, filters and pending requests. */
    CONNECTIONS("connections", 20, "New connections are closed, or replace those of clients that have not logged in"),

    /** Decoded requests to which a filter has not yet responded. The layout of a drawing borrows from it. */
    REQUESTS("requests", 16, "Requests wait for free memory"),

    /** State of groups and their members: IDs, topology summaries and push states. */
    GROUPS("groups", 8, "The least recently used groups are removed, and looked up again when they return"),

    /** Descriptions that are stored in memory, and the index of those that are stored on disk or in a topic. */
    STORE("store", 12, "Descriptions of new groups are rejected"),

    /** Descriptions that are decompressed for a response to a client. */
    RESPONSES("responses", 8, "Clients get a retriable error"),

    /** Metrics that clients reported, and their recent history. */
    TELEMETRY("telemetry", 4, "Metrics from additional clients are ignored"),

    /** Data that the admin port reads, compares, draws or caches. */
    ADMIN("admin", 8, "Requests to the admin port get status 503");

    private final String label;
    private final int percent;
    private final String effect;

    HeapOwner(String label, int percent, String effect) {
        this.label = label;
        this.percent = percent;
        this.effect = effect;
    }

    /** Returns the owner's name in metrics and logs. */
    public String label() {
        return label;
    }

    /** Returns the owner's share of the heap in percent. */
    int percent() {
        return percent;
    }

    /** Returns what happens when the share is full, as a clause for logs. */
    String effect() {
        return effect;
    }
}
