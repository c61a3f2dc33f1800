package dev.topoxy.core.event;

/** Reasons for not reading from one side of a connection. Several can apply at the same time. */
public enum PauseReason {
    /** The other side reads more slowly than this side sends. */
    OTHER_SIDE_FULL,
    /** The client does not read its responses, so the proxy stops reading the client's requests. */
    OWN_SIDE_FULL,
    /** No requests are accepted, because a filter or a login must finish first, or the session is about to end. */
    REQUESTS_HELD,
    /** Too many responses are waiting for an earlier response. */
    RESPONSES_HELD,
    /** The maximum number of requests is in flight. */
    REQUESTS_IN_FLIGHT,
    /** The memory in which incomplete requests are collected for filters is exhausted. */
    AGGREGATION_FULL
}
