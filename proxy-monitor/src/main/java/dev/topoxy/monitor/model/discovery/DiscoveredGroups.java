package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.description.store.GroupPresence;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import java.util.List;
import java.util.Optional;

/**
 * The Streams applications that use no proxy, and that Topoxy has found by querying the brokers. Thread-safe; no method
 * blocks.
 */
public interface DiscoveredGroups {

    /** The empty implementation, which is used while the discovery of applications is off. */
    DiscoveredGroups NONE = new DiscoveredGroups() {};

    /** Returns the groups that {@link #find} finds, in no particular order. */
    default List<String> ids() {
        return List.of();
    }

    /** Returns a discovered application. Returns empty if the proxies have better data about the group. */
    default Optional<DiscoveredGroup> find(String groupId) {
        return Optional.empty();
    }

    /** Returns whether the brokers list members of a group, whether or not they use a proxy. */
    default GroupPresence presence(String groupId) {
        return GroupPresence.NOT_SEEN;
    }

    default ObservedOffsets offsets(String groupId) {
        return ObservedOffsets.NONE;
    }

    /** Returns why applications may be missing, each reason with its fix. The texts name no group. */
    default List<String> gaps() {
        return List.of();
    }
}
