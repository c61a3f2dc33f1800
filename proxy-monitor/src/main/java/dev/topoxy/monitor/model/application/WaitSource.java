package dev.topoxy.monitor.model.application;

import dev.topoxy.monitor.model.restore.GroupReaders;
import dev.topoxy.monitor.observe.activity.GroupWaits;
import dev.topoxy.monitor.observe.broker.BrokerObstacles;
import java.util.List;

/**
 * Supplies what an application's threads wait for: responses, brokers that are down or slow, and restores. The data
 * combines the observations of all proxies. Thread-safe; does not block.
 */
public interface WaitSource {

    /** Returns how the connections of an application have spent the last few seconds. */
    GroupWaits waits(String groupId);

    BrokerObstacles obstacles(String groupId);

    GroupReaders readers(String groupId);

    /** Returns the groups whose instances have not finished loading a global table at this proxy. */
    List<String> loadingGroupIds();
}
