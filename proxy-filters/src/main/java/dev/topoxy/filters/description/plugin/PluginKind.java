package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.RefreshMode;

/** The kinds of description stores and plugins, and the rules in which they differ. */
public enum PluginKind {
    /** The {@code memory}, {@code file} or {@code kafka} store. */
    BUILT_IN,
    /** A plugin that extends {@code TopologyDescriptionStore}. */
    BASE_CLASS,
    /** A plugin that only implements the interface of the draft of KIP-1331. */
    KIP_1331,
    /** A plugin that implements the interface of Kafka 4.4. */
    KAFKA_4_4,
    /** A plugin that has not started yet, so that its kind is unknown. */
    PENDING;

    /**
     * Returns whether the plugin has {@code requiresTopologyPush}. That method must be called for every heartbeat, and
     * each {@code true} requests one push. The plugin has its own backoff.
     */
    public boolean decidesPushes() {
        return this == BASE_CLASS || this == KIP_1331;
    }

    /**
     * Returns whether the stored description changes with a new version that keeps the topics. Otherwise the first
     * description of these topics is kept.
     */
    public boolean followsVersions(RefreshMode mode) {
        return switch (this) {
            case BUILT_IN, BASE_CLASS, PENDING -> mode != RefreshMode.NEVER;
            case KIP_1331 -> mode == RefreshMode.ON_RESTART;
            // The topology epoch stays the same, and the plugin may rely on one description for each epoch.
            case KAFKA_4_4 -> false;
        };
    }
}
