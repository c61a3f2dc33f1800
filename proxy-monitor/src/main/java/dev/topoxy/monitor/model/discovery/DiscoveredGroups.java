package dev.topoxy.monitor.model.discovery;

import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import java.util.List;
import java.util.Optional;

/** The Streams applications that are only known from the brokers. Thread-safe; no method blocks. */
public interface DiscoveredGroups {

    /** Stands in while discovery is off. */
    DiscoveredGroups NONE = new DiscoveredGroups() {};

    /** Returns the groups that {@link #find} finds, in no particular order. */
    default List<String> ids() {
        return List.of();
    }

    /** Returns an application, unless proxies know it better. */
    default Optional<DiscoveredGroup> find(String groupId) {
        return Optional.empty();
    }

    default ObservedOffsets offsets(String groupId) {
        return ObservedOffsets.NONE;
    }

    /** Returns why applications may be missing, each with its fix. Names no group. */
    default List<String> gaps() {
        return List.of();
    }
}
