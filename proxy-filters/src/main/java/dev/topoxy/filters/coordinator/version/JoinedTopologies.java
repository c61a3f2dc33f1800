package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.coordinator.version.SeenTopology.Topics;
import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.group.StreamsGroups;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells which topologies the groups run, for a proxy whose monitoring of applications is turned off. The only source is
 * the heartbeats with which members have joined streams groups through this proxy. This implementation of
 * {@link RunningTopologies} therefore knows nothing about classic groups or other proxies.
 */
public record JoinedTopologies(StreamsGroups groups, InstantSource clock) implements RunningTopologies {

    @Override
    public Set<String> groupIds() {
        return groups.view().map(StreamsGroupView::groupId).collect(Collectors.toSet());
    }

    @Override
    public Optional<StreamsGroupView> streamsGroup(String groupId) {
        return groups.view(groupId);
    }

    @Override
    public Optional<SeenTopology> find(String groupId) {
        return groups.view(groupId)
                .filter(group -> group.partialTopology().isPresent())
                .map(group -> new SeenTopology(
                        group.partialTopology(), clock.instant().minus(group.lastSeen()), "", List.of(), Topics.NONE));
    }

    @Override
    public Optional<Topics> topics(String groupId) {
        return Optional.empty();
    }

    @Override
    public TopologyFromMetrics topologyFromMetrics(String groupId, Set<String> members) {
        return TopologyFromMetrics.NONE;
    }

    @Override
    public Set<String> members(String groupId) {
        return Set.of();
    }

    @Override
    public Optional<String> rejectionElsewhere(String groupId, Instant after) {
        return Optional.empty();
    }

    @Override
    public int countMembersHere(String groupId) {
        return groups.view(groupId).map(StreamsGroupView::members).orElse(0);
    }

    @Override
    public boolean noticesDeployments() {
        return false;
    }

    /**
     * Returns false, so this proxy never writes observed versions to the description store. To tell whether a new
     * version has replaced the old one, a proxy must know the group's members at all proxies.
     */
    @Override
    public boolean isWriter(String groupId) {
        return false;
    }
}
