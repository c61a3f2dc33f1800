package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.coordinator.version.SeenTopology.Topics;
import dev.topoxy.filters.group.StreamsGroupView;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Tells which topologies the groups of a cluster run, as seen in their traffic and not in stored descriptions. Without
 * a monitor, {@link JoinedTopologies} implements this from streams heartbeats alone. The monitor's implementation adds
 * classic groups, other traffic and the reports of other proxies. Thread-safe; no method blocks.
 */
public interface RunningTopologies {

    /** Returns the ids of all known groups, which may include plain consumers. */
    Set<String> groupIds();

    /** Returns a group with the streams protocol, unless it is known to have returned to the classic one. */
    Optional<StreamsGroupView> streamsGroup(String groupId);

    /** Returns what was seen of a group whose clients push no description. */
    Optional<SeenTopology> find(String groupId);

    /** Returns why another proxy has rejected the description of a group after the given time, if one has. */
    Optional<String> rejectionElsewhere(String groupId, Instant after);

    /** Returns the topics that a group is seen to use, if it reads any. */
    Optional<Topics> topics(String groupId);

    /** Returns what the given members of a group report about their topology. */
    TopologyFromMetrics topologyFromMetrics(String groupId, Set<String> members);

    /** Returns the ids of a group's members at all proxies, or none if they are unknown. */
    Set<String> members(String groupId);

    /** Returns the number of a group's members at this proxy. */
    int countMembersHere(String groupId);

    /** Returns whether clients of a group use or have used this proxy. */
    boolean isHere(String groupId);

    /** Returns whether this proxy is responsible for writing the group's observed versions to the description store. */
    boolean isWriter(String groupId);

    /** Returns whether a group has the streams protocol and the topology with this id. */
    default boolean runsTopology(String groupId, Uuid id) {
        return streamsGroup(groupId)
                .flatMap(StreamsGroupView::topology)
                .filter(topology -> topology.id().equals(id))
                .isPresent();
    }

    /** Returns whether all clients of a group that this proxy has seen can push their description. */
    default boolean canPush(String groupId) {
        return streamsGroup(groupId)
                .filter(view -> view.canPush() && view.partialTopology().isEmpty())
                .isPresent();
    }
}
