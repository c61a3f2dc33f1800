package dev.topoxy.filters.description.store;

/** What the brokers say about a group whose heartbeats this proxy does not relay. */
public enum GroupPresence {
    /** The group has members, so its descriptions must not expire. */
    RUNNING,
    /** The brokers were asked, and have not said whether the group has members. */
    UNKNOWN,
    /** Nothing speaks for members, so the group's lease decides. That includes a proxy that does not ask the brokers. */
    NOT_SEEN
}
