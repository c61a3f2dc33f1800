package dev.topoxy.filters.description.plugin;

/**
 * The answer of a description store or plugin, at a member's heartbeat, to whether the group should push its topology
 * description.
 */
public enum PushNeed {
    /** The store lacks the description, or the plugin asks for it. */
    NEEDED,
    NOT_NEEDED,
    /** Only a read can tell. For a plugin that decides about pushes, this means that it has failed. */
    UNKNOWN
}
