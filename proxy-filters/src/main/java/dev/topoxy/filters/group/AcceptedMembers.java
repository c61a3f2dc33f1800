package dev.topoxy.filters.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.Digest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.jspecify.annotations.Nullable;

/**
 * The members whose last heartbeat on this connection was accepted by the broker. An accepted heartbeat proves
 * membership and READ on the group. This is the only proof if the broker does not let the client describe the group.
 * All connections of a cluster share one map, which evicts the least recently used members. Ids are stored as digests,
 * so long ids need no more memory than short ones.
 */
public final class AcceptedMembers {

    /** Longer than a member's session timeout. */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    private static final int BYTES_PER_MEMBER = 144 + Instance.BYTES;

    private final BoundedMap<Key, MemberState> members;

    /** Returns the map for all connections of a cluster. */
    static BoundedMap<Key, MemberState> ofCluster(HeapShare share, LongSupplier nanoTime) {
        return new BoundedMap<>(share, (key, member) -> BYTES_PER_MEMBER, EXPIRY, nanoTime);
    }

    AcceptedMembers(BoundedMap<Key, MemberState> members) {
        this.members = members;
    }

    /**
     * Records that the broker accepted a heartbeat and returned this status. A null status means unchanged since the
     * last heartbeat.
     */
    public MemberState accepted(
            String groupId, String memberId, @Nullable List<StreamsGroupHeartbeatResponseData.Status> status) {
        MemberState member = Objects.requireNonNull(
                members.compute(key(groupId, memberId), known -> known == null ? new MemberState() : known));
        if (status != null) {
            member.stale = isStale(status);
        }
        return member;
    }

    /** Removes a member that left, or whose heartbeat the broker rejected. */
    public void dropped(String groupId, String memberId) {
        members.remove(key(groupId, memberId));
    }

    /** Returns the member if the broker accepted its last heartbeat on this connection. */
    public Optional<MemberState> find(String groupId, String memberId) {
        return Optional.ofNullable(members.get(key(groupId, memberId)));
    }

    private Key key(String groupId, String memberId) {
        return new Key(this, new Digest().add(groupId).add(memberId).finishAsUuid());
    }

    private static boolean isStale(List<StreamsGroupHeartbeatResponseData.Status> status) {
        byte stale = StreamsGroupHeartbeatResponse.Status.STALE_TOPOLOGY.code();
        for (StreamsGroupHeartbeatResponseData.Status each : status) {
            if (each.statusCode() == stale) {
                return true;
            }
        }
        return false;
    }

    /** The state of one member, according to the broker. */
    public static final class MemberState {

        private boolean stale;
        private int epoch;
        private @Nullable Uuid topologyId;
        private @Nullable Instance instance;

        private MemberState() {}

        /** Returns whether the member's topology is older than the group's. */
        public boolean isStale() {
            return stale;
        }

        /** Returns whether the member joined on this connection with the group's topology. */
        public boolean hasJoined() {
            return !stale && topologyId != null;
        }

        /** Returns the group's topology if the member joined with it on this connection. */
        public Optional<TopologyVersion> joinedWith(String groupId) {
            return stale || topologyId == null
                    ? Optional.empty()
                    : Optional.of(new TopologyVersion(groupId, epoch, topologyId));
        }

        /** Returns the member's instance if the member joined on this connection. */
        public Optional<Instance> instance() {
            return Optional.ofNullable(instance);
        }

        public void joined(TopologyVersion topology, Instance joining) {
            instance = joining;
            epoch = topology.epoch();
            topologyId = topology.id();
        }
    }

    /** One member on one connection. */
    record Key(AcceptedMembers connection, Uuid member) {}
}
