package dev.topoxy.filters.description.plugin;

/** What a store or plugin says about a group's description at a heartbeat. */
public enum PushNeed {
    /** The store lacks the description, or the plugin asks for it. */
    NEEDED,
    NOT_NEEDED,
    /** Only a read can tell. For a plugin that decides about pushes, this means that it has failed. */
    UNKNOWN
}
