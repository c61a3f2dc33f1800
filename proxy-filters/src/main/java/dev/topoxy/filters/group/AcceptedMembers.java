package dev.topoxy.filters.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.topology.Digest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Remembers, for each connection, the group members whose last heartbeat on that connection was accepted by the broker.
 * An accepted heartbeat proves that the client really is that member and has READ on the group. The proxy has no other
 * proof if the client may not describe the group. Ids are kept as digests, so long ids need no more memory than short
 * ones. Thread-safe.
 */
public final class AcceptedMembers {
    /** Longer than a member's session timeout. */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /**
     * One member on one connection.
     *
     * @param outdated whether the member's topology is older than the group's
     * @param joined the topology with which the member has joined, if it joined on this connection
     */
    public record MemberOnConnection(boolean outdated, Optional<Joined> joined) {
        private static final MemberOnConnection NEW = new MemberOnConnection(false, Optional.empty());

        /** Returns the group's topology if the member joined with it on this connection. */
        public Optional<TopologyVersion> joinedWith(String groupId) {
            return joined.filter(join -> !outdated)
                    .map(join -> new TopologyVersion(groupId, join.epoch, join.topologyId));
        }
    }

    /** The topology of a join. */
    public record Joined(int epoch, Uuid topologyId) {}

    private record Key(ConnectionId connection, Uuid member) {
        static Key of(ConnectionId connection, String groupId, String memberId) {
            return new Key(connection, new Digest().add(groupId).add(memberId).finishAsUuid());
        }

        static Key of(Origin origin) {
            return of(origin.connection(), origin.groupId(), origin.memberId());
        }
    }

    private final BoundedMap<Key, MemberOnConnection> members;

    public AcceptedMembers(HeapShare share, LongSupplier nanoTime) {
        members = new BoundedMap<>(share, EXPIRY, nanoTime);
    }

    /**
     * Records an event, and returns whether the event can be trusted. Any client can cause errors in the name of
     * another member, so a rejection is only trusted on a connection on which the member was accepted.
     */
    public boolean record(MemberEvent event) {
        if (event instanceof MemberEvent.Accepted alive) {
            add(alive);
            return true;
        }
        return remove(event.origin()) || !(event instanceof MemberEvent.Rejected);
    }

    private void add(MemberEvent.Accepted event) {
        Key key = Key.of(event.origin());
        MemberOnConnection known = members.use(key);
        MemberOnConnection before = known == null ? MemberOnConnection.NEW : known;
        boolean outdated = event.outdated().orElse(before.outdated);
        if (known == null || outdated != known.outdated) {
            members.put(key, new MemberOnConnection(outdated, before.joined));
        }
    }

    /** Removes a member that has left or was rejected. Returns whether it was accepted on this connection before. */
    private boolean remove(Origin origin) {
        Key key = Key.of(origin);
        boolean known = members.get(key) != null;
        members.remove(key);
        return known;
    }

    /** Records that a member has joined with the group's topology, and returns its new state on this connection. */
    public MemberOnConnection joined(ConnectionId connection, String memberId, TopologyVersion topology) {
        MemberOnConnection onConnection =
                new MemberOnConnection(false, Optional.of(new Joined(topology.epoch(), topology.id())));
        members.put(Key.of(connection, topology.groupId(), memberId), onConnection);
        return onConnection;
    }

    /** Returns the member if the broker accepted its last heartbeat on this connection. */
    public Optional<MemberOnConnection> find(ConnectionId connection, String groupId, String memberId) {
        return Optional.ofNullable(members.get(Key.of(connection, groupId, memberId)));
    }
}
