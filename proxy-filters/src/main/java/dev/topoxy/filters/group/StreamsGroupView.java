package dev.topoxy.filters.group;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;

/**
 * A snapshot of one group with the streams protocol, for display: its topology, its members at this proxy, and whether
 * they have pushed a topology description (KIP-1331). Ids and reasons may contain text from clients.
 *
 * @param topology the group's topology, if it is known
 * @param firstSeen the time since this proxy first saw the group
 * @param lastSeen the time since this proxy last saw the group
 * @param members the number of members that recently sent heartbeats through this proxy
 * @param canPush whether a member supports the API version in which it can be asked to push
 * @param sinceRequest the time since a member was last asked to push, if no push has been accepted or rejected since then
 * @param rejection the reason why the last push was rejected, or empty if it was accepted
 * @param sincePush the time since the last push, or else since this proxy first saw the group
 * @param storedByBroker whether a broker with a plugin of its own has accepted the last push
 * @param pluginFails whether the plugin has failed to decide about a push at the last heartbeat
 * @param partialTopology the partial topology from the join of a client that cannot push
 */
public record StreamsGroupView(
        String groupId,
        Optional<TopologyVersion> topology,
        Duration firstSeen,
        Duration lastSeen,
        int members,
        boolean canPush,
        Optional<Duration> sinceRequest,
        Optional<String> rejection,
        Duration sincePush,
        boolean storedByBroker,
        boolean pluginFails,
        Optional<PartialTopology> partialTopology) {}
