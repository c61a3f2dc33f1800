package dev.topoxy.app.startup;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ServedApplications;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.filters.application.ClusterOffsets;
import dev.topoxy.filters.application.TrafficSource;
import dev.topoxy.filters.cluster.Applications;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.fleet.Mode;
import dev.topoxy.filters.group.ConsumerGroups;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.group.classic.ClassicGroups;
import dev.topoxy.filters.offset.OffsetFeature;
import dev.topoxy.filters.telemetry.LiveMetrics;
import dev.topoxy.filters.traffic.TopicUse;
import dev.topoxy.filters.traffic.Traffic;
import dev.topoxy.filters.version.GroupCatalog;
import dev.topoxy.filters.version.TopologyWatcher;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * What the proxy learns about a cluster from the traffic: groups, topologies, offsets and applications. It outlasts all
 * changes of the settings. One thread configures and closes it.
 */
final class ClusterModel implements AutoCloseable {

    private final Mode mode;
    private final ServedApplications served;
    private final Heap heap;
    private final GroupRegistry groups;
    private final Traffic traffic;
    private final OffsetFeature offsets;
    private final Fleet fleet;
    private final TopologyWatcher topologies;
    private final Feature observers;

    /** Outlasts a time without any feature, because the first one has subscribed to the groups for good. */
    private Optional<Applications> applications = Optional.empty();

    ClusterModel(String name, Mode mode, ServedApplications served, Heap heap, Duration fleetInterval) {
        this.mode = mode;
        this.served = served;
        this.heap = heap;
        groups = new GroupRegistry(heap.groups(), System::nanoTime);
        traffic = new Traffic(heap.groups(), System::nanoTime, InstantSource.system());
        groups.subscribe(traffic::record);
        offsets = new OffsetFeature(name, groups, traffic, heap.groups(), System::nanoTime, InstantSource.system());
        fleet = new Fleet(groups, fleetInterval, heap.groups(), System::nanoTime);
        if (served == ServedApplications.OWN) {
            fleet.showOwnGroupsOnly();
        }
        topologies = new TopologyWatcher(
                fleet, group -> traffic.topicUse(group).orElse(TopicUse.NONE), heap.groups(), InstantSource.system());
        groups.subscribe(topologies::record);
        observers = Feature.inOrder(List.of(
                groups,
                new ClassicGroups(groups, heap.groups()),
                new ConsumerGroups(groups, traffic.names()::nameOf),
                traffic,
                offsets));
    }

    /** Returns the features from which this model learns. */
    Feature observers() {
        return observers;
    }

    GroupRegistry groups() {
        return groups;
    }

    OffsetFeature offsets() {
        return offsets;
    }

    Fleet fleet() {
        return fleet;
    }

    TopologyWatcher topologies() {
        return topologies;
    }

    /** Returns the applications with other sources. They keep their problems and timelines. */
    Applications applicationsWith(GroupCatalog catalog, LiveMetrics live) {
        Applications next = applications
                .map(previous -> previous.with(catalog, fleet, live))
                .orElseGet(() -> newApplications(catalog, live));
        applications = Optional.of(next);
        return next;
    }

    private Applications newApplications(GroupCatalog catalog, LiveMetrics live) {
        return new Applications(
                        catalog,
                        fleet,
                        live,
                        new ClusterOffsets(
                                offsets.tracker(),
                                offsets::tick,
                                fleet,
                                mode,
                                heap.groups().part(6),
                                System::nanoTime,
                                InstantSource.system()),
                        heap.groups(),
                        heap.telemetry(),
                        InstantSource.system())
                .with(TrafficSource.sharing(traffic, fleet));
    }

    /** Returns the view of the applications from which the admin port takes all of its data. */
    Applications served(Applications all) {
        return served == ServedApplications.OWN ? all.restrictedTo(this::isOwn) : all;
    }

    /** Any client can name a group, but the brokers only accept a member or a commit from one that may read it. */
    private boolean isOwn(String groupId) {
        return groups.hasAcceptedMembers(groupId) || offsets.tracker().hasCommittedHere(groupId);
    }

    /** Sets where the timelines of the applications are stored, if anywhere. */
    void storeTimelinesIn(Optional<TopologyHistory> history) {
        applications.ifPresent(each -> each.storeTimelinesIn(history.flatMap(TopologyHistory::timelines)));
    }

    @Override
    public void close() {
        offsets.close();
    }
}
