package dev.topoxy.filters.group;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;

/**
 * A snapshot of one group with the streams protocol, for display. It contains the group's topology, the number of
 * members at this proxy, and whether a member has sent (pushed) a topology description as defined by KIP-1331. Ids and
 * reasons may contain text from clients.
 *
 * @param topology the group's topology, if it is known
 * @param firstSeen the time since this proxy first saw the group
 * @param lastSeen the time since this proxy last saw the group
 * @param members the number of members that recently sent heartbeats through this proxy
 * @param canPush whether a member supports the API version in which it can be asked to push
 * @param sinceRequest the time since a member was last asked to push, if no push has been accepted or rejected since
 *     then
 * @param rejection the reason why the last push was rejected, or empty if it was accepted
 * @param sincePush the time since the last push, or else since this proxy first saw the group
 * @param storedByBroker whether a broker with a plugin of its own has accepted the last push
 * @param pluginFails whether, at the last heartbeat, the topology description plugin failed to say if a push is needed
 * @param partialTopology the subtopologies and topics from the join request of a client that cannot push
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
