package dev.topoxy.monitor;

import dev.topoxy.core.filter.Feature;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.model.application.WaitSource;
import dev.topoxy.monitor.model.restore.ChangelogReaders;
import dev.topoxy.monitor.model.restore.GroupReaders;
import dev.topoxy.monitor.observe.activity.ActivityTracker;
import dev.topoxy.monitor.observe.activity.GroupWaits;
import dev.topoxy.monitor.observe.broker.BrokerObstacles;
import dev.topoxy.monitor.observe.broker.BrokerTracker;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.util.List;
import java.util.Set;

/**
 * Finds out what an application's threads wait for: responses to their requests, brokers that are down or slow, or the
 * restore of state. This class creates the observers that measure the waits in the traffic, and merges their
 * measurements with those of other proxies. Thread-safe.
 */
final class WaitObservers implements WaitSource {

    private final ActivityTracker activity;
    private final BrokerTracker brokers;
    private final ChangelogReaders readers;
    private final SharedSection<GroupWaits> waitsElsewhere;
    private final SharedSection<BrokerObstacles> obstaclesElsewhere;

    WaitObservers(MonitorSetup setup, TrafficTracker traffic, Fleet fleet, Checkpoints checkpoints, ModelClock clock) {
        brokers = new BrokerTracker(
                traffic, fleet.groups().pauses()::lateness, setup.groupsShare().part(MonitorHeapParts.TRAFFIC), clock);
        activity = new ActivityTracker(traffic.attribution(), brokers, setup.telemetryShare(), clock::nanoTime);
        readers = new ChangelogReaders(traffic, fleet, checkpoints, setup.groupsShare(), clock);
        // These measurements cause no message to other proxies. They are only added to the messages that the traffic of
        // a group causes anyway.
        waitsElsewhere = fleet.share("waits", GroupWaits.class, new SharedSection.Source<>(activity::waits));
        obstaclesElsewhere =
                fleet.share("obstacles", BrokerObstacles.class, new SharedSection.Source<>(brokers::obstacles));
    }

    Feature observers() {
        return Feature.inOrder(List.of(activity, brokers, readers));
    }

    /** Takes the measurements for the next diagnosis. */
    void sample() {
        activity.sample();
    }

    /** Asks whether brokers that were down are back. May block. */
    void lookForReturn(BrokerQueries queries) {
        if (brokers.hasDown()) {
            brokers.listed(queries.runningBrokers(), Set.of());
        }
    }

    @Override
    public GroupWaits waits(String groupId) {
        return GroupWaits.merge(SharedSection.both(activity.waits(groupId), waitsElsewhere.current(groupId)));
    }

    @Override
    public BrokerObstacles obstacles(String groupId) {
        return BrokerObstacles.of(SharedSection.both(brokers.obstacles(groupId), obstaclesElsewhere.current(groupId)));
    }

    @Override
    public GroupReaders readers(String groupId) {
        return readers.of(groupId);
    }

    @Override
    public List<String> loadingGroupIds() {
        return readers.groupIds();
    }
}
