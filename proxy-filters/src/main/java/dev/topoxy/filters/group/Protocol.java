package dev.topoxy.filters.group;

/** A group protocol, as named by the client setting {@code group.protocol}. */
public enum Protocol {
    STREAMS,
    CLASSIC,
    CONSUMER,
    /** Several members of a share group may read the same partition. They acknowledge records instead of committing. */
    SHARE
}
