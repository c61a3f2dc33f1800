package dev.topoxy.filters.description.plugin;

/**
 * Whether a group should send ("push") its topology description. The description store or plugin gives this answer for
 * each heartbeat of a member.
 */
public enum PushNeed {
    /** The description store lacks the description, or the plugin asks for the description. */
    NEEDED,
    NOT_NEEDED,
    /**
     * The proxy must read the stored description to find out. For a plugin that decides about pushes itself, this value
     * means that the call to the plugin has failed or is late.
     */
    UNKNOWN
}
