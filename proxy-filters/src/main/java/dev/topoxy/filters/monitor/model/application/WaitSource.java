package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.model.restore.GroupReaders;
import dev.topoxy.filters.monitor.observe.activity.GroupWaits;
import dev.topoxy.filters.monitor.observe.broker.Obstacles;
import java.util.List;

/** What holds up the threads of applications, as all proxies have seen it. Thread-safe; does not block. */
public interface WaitSource {
    /** Has seen nothing. */
    WaitSource NONE = new WaitSource() {};

    /** Returns what the connections of an application have spent the last seconds on. */
    default GroupWaits waits(String groupId) {
        return GroupWaits.merge(List.of());
    }

    default Obstacles obstacles(String groupId) {
        return Obstacles.NONE;
    }

    default GroupReaders readers(String groupId) {
        return GroupReaders.NONE;
    }

    /** Returns the groups whose instances have not finished loading a global table at this proxy. */
    default List<String> loadingGroupIds() {
        return List.of();
    }
}
