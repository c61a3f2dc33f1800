package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.coordinator.version.SeenTopology.Topics;
import dev.topoxy.filters.group.StreamsGroupView;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Tells which topologies the groups of a cluster run, according to their traffic and not to stored descriptions. If
 * Topoxy's monitoring of applications is turned off, {@link JoinedTopologies} implements this interface from streams
 * heartbeats alone. The implementation with monitoring also uses classic groups, other traffic and the reports of other
 * proxies. Thread-safe; no method blocks.
 */
public interface RunningTopologies {

    /** Returns the ids of all known groups, which may include plain consumers. */
    Set<String> groupIds();

    /**
     * Returns a group that uses the streams protocol. Empty if the group is known to have returned to the classic one.
     */
    Optional<StreamsGroupView> streamsGroup(String groupId);

    /** Returns the topology that the traffic shows for a group whose clients send no topology description. */
    Optional<SeenTopology> find(String groupId);

    /** Returns the reason if another proxy has rejected the group's description after the given time. */
    Optional<String> rejectionElsewhere(String groupId, Instant after);

    /** Returns the topics that a group is seen to use, if it reads any. */
    Optional<Topics> topics(String groupId);

    /** Returns the parts of the topology that appear in the client metrics of the given members of a group. */
    TopologyFromMetrics topologyFromMetrics(String groupId, Set<String> members);

    /** Returns the ids of a group's members at all proxies, or none if they are unknown. */
    Set<String> members(String groupId);

    /** Returns the number of a group's members at this proxy. */
    int countMembersHere(String groupId);

    /** Returns whether this proxy notices that an application has been restarted or deployed. */
    default boolean noticesDeployments() {
        return true;
    }

    /** Returns whether this proxy is responsible for writing the group's observed versions to the description store. */
    boolean isWriter(String groupId);

    /** Returns whether a group uses the streams protocol and runs the topology with this id. */
    default boolean runsTopology(String groupId, Uuid id) {
        return streamsGroup(groupId)
                .flatMap(StreamsGroupView::topology)
                .filter(topology -> topology.id().equals(id))
                .isPresent();
    }

    /**
     * Returns whether all of the group's clients that this proxy has seen can send a topology description (KIP-1331).
     */
    default boolean canPush(String groupId) {
        return streamsGroup(groupId)
                .filter(view -> view.canPush() && view.partialTopology().isEmpty())
                .isPresent();
    }
}
