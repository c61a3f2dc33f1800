package dev.topoxy.filters.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.Digest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The current topologies of the groups in one cluster whose members send heartbeats through this proxy. A group expires
 * after an hour without heartbeats. When memory is low, the least recently seen groups are evicted earlier. An evicted
 * group only costs another request to the broker.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class GroupRegistry {

    /** The delay before the broker is asked again, after it did not describe a group's topology. */
    public static final Duration DESCRIBE_RETRY = Duration.ofSeconds(30);

    /** Much longer than any member's session timeout. */
    private static final Duration EXPIRY = Duration.ofHours(1);

    /** If a member joins again after this time, its instance is taken for a new one. */
    private static final Duration INSTANCE_EXPIRY = Duration.ofDays(7);

    /**
     * A partial topology may use at most the heap share divided by this number. A larger one would evict too many
     * groups.
     */
    private static final int PARTIAL_TOPOLOGY_SHARE_DIVISOR = 32;

    private final BoundedMap<String, TrackedGroup> groups;
    private final BoundedMap<AcceptedMembers.Key, AcceptedMembers.MemberState> members;
    private final BoundedMap<Uuid, Instance> instances;
    private final long maxPartialTopologyBytes;
    private final LongSupplier nanoTime;
    private final InstantSource clock;

    /** Creates an empty registry that uses the system's time for members and rebalances. */
    public GroupRegistry(HeapShare share, LongSupplier nanoTime) {
        this(share, nanoTime, InstantSource.system());
    }

    /**
     * Creates an empty registry.
     *
     * @param share the heap share that is charged for the groups
     * @param nanoTime a clock like {@link System#nanoTime}
     * @param clock the clock for members and rebalances
     */
    public GroupRegistry(HeapShare share, LongSupplier nanoTime, InstantSource clock) {
        this.groups = new BoundedMap<>(share, (groupId, group) -> group.bytes(groupId), EXPIRY, nanoTime);
        this.members = AcceptedMembers.ofCluster(share, nanoTime);
        this.instances = new BoundedMap<>(share, (key, instance) -> instance.bytes(), INSTANCE_EXPIRY, nanoTime);
        this.maxPartialTopologyBytes = share.capacity() / PARTIAL_TOPOLOGY_SHARE_DIVISOR;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    /** Returns an empty set of accepted members for a new connection. */
    public AcceptedMembers newConnection() {
        return new AcceptedMembers(members);
    }

    /** Returns the instance that a joining member belongs to, if another join has made it known. */
    public Optional<Instance> knownInstance(StreamsGroupHeartbeatRequestData join, String clientId) {
        return Optional.ofNullable(instances.get(instanceKey(join)))
                .filter(known -> known.includes(join.memberId(), clientId, nanoTime.getAsLong()));
    }

    /** Returns the instance that a joining member belongs to. The client must have READ on the group. */
    public Instance instance(StreamsGroupHeartbeatRequestData join, String clientId) {
        long now = nanoTime.getAsLong();
        return Objects.requireNonNull(instances.compute(instanceKey(join), known -> {
            Instance instance =
                    known != null && known.includes(join.memberId(), clientId, now) ? known : new Instance(now);
            instance.add(join.memberId(), clientId);
            return instance;
        }));
    }

    private static Uuid instanceKey(StreamsGroupHeartbeatRequestData join) {
        return new Digest()
                .add(join.groupId())
                .add(Objects.requireNonNullElse(join.processId(), join.memberId()))
                .finishAsUuid();
    }

    /** Returns the group's topology if it is known, and marks the group as seen. */
    public Optional<TopologyVersion> current(String groupId) {
        TrackedGroup group = groups.use(groupId);
        if (group == null) {
            return Optional.empty();
        }
        group.seen(nanoTime.getAsLong());
        return group.topology();
    }

    /** Records the topology with which the broker accepted a member, or which it described for an active group. */
    public void learn(TopologyVersion topology) {
        change(topology.groupId(), group -> group.learn(topology));
    }

    /** Records a topology that the broker described to a client. Ignored if no member of the group uses this proxy. */
    public void learnIfKnown(TopologyVersion topology) {
        TrackedGroup group = groups.use(topology.groupId());
        if (group != null) {
            group.learn(topology);
        }
    }

    /**
     * Returns whether the caller must ask the broker for the topology of an active group. Returns true to one caller at
     * a time, which must then call {@link #learn} or {@link #describeFailed}.
     */
    public boolean startDescribing(String groupId) {
        return change(groupId, group -> {}).startDescribing(nanoTime.getAsLong());
    }

    /** Records that the broker did not describe the topology. It is not asked again for {@link #DESCRIBE_RETRY}. */
    public void describeFailed(String groupId) {
        find(groupId).ifPresent(group -> group.describeFailed(nanoTime.getAsLong() + DESCRIBE_RETRY.toNanos()));
    }

    /**
     * Returns whether the caller must ask its member to push the description of this topology.
     *
     * @param pluginRequiresPush returns whether the plugin requires a push; not called if the description is too large
     */
    public boolean requestPush(TopologyVersion topology, BooleanSupplier pluginRequiresPush) {
        TrackedGroup group = groups.get(topology.groupId());
        if (group == null) {
            return pluginRequiresPush.getAsBoolean();
        }
        return !group.pushes().isTooLarge(topology.id())
                && group.pushes().request(pluginRequiresPush.getAsBoolean(), nanoTime.getAsLong());
    }

    /** Returns whether a requested push of the group's description is missing or was rejected. */
    public boolean isPushOutstanding(String groupId) {
        return find(groupId).filter(group -> group.pushes().isOutstanding()).isPresent();
    }

    /** Records that the description of this topology is too large. It is not requested again. */
    public void markTooLarge(TopologyVersion topology) {
        change(topology.groupId(), group -> group.pushes().tooLarge(topology.id()));
    }

    /**
     * Records the result of a push.
     *
     * @param rejection the reason why it was rejected, or empty if it was accepted
     */
    public void pushed(String groupId, Optional<String> rejection) {
        changeIfKnown(groupId, group -> group.pushes().pushed(rejection));
    }

    /** Records the size of a group's stored description. */
    public void setDescriptionBytes(String groupId, int bytes) {
        find(groupId).ifPresent(group -> group.setDescriptionBytes(bytes));
    }

    /** Returns the size of the group's description when it was last pushed or loaded, or 0 if it is not known. */
    public int descriptionBytes(String groupId) {
        return find(groupId).map(TrackedGroup::descriptionBytes).orElse(0);
    }

    /**
     * Requests another push after a restart of the application, because the topology may have changed. Applies even if
     * the last push was rejected.
     *
     * @param since the time of the restart, on this registry's clock; a request after that time is sufficient
     */
    public void repeatPush(String groupId, long since) {
        change(groupId, group -> group.pushes().repeat(since));
    }

    /** Returns whether a push is due that may replace a stored description. */
    public boolean isRepetitionDue(String groupId) {
        return find(groupId).filter(group -> group.pushes().isRepetitionDue()).isPresent();
    }

    /** Records that the push that was due has succeeded, or that repeating it cannot help. */
    public void repeated(String groupId) {
        find(groupId).ifPresent(group -> group.pushes().repeated(nanoTime.getAsLong()));
    }

    /**
     * Records a heartbeat that the broker accepted, unless the member leaves with it.
     *
     * @param canPush whether the member supports the API version in which it can be asked to push
     */
    public void heartbeat(
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response,
            AuthorizableRequestContext client,
            boolean canPush) {
        change(request.groupId(), group -> {
            group.members().heartbeat(request, response, client, now());
            if (canPush) {
                group.markCanPush();
            }
        });
    }

    /**
     * Returns whether the caller must ask the broker to describe the group, because its members have changed. Returns
     * true to one caller at a time.
     */
    public boolean startCounting(String groupId) {
        return find(groupId).map(group -> group.members().startCounting(now())).orElse(false);
    }

    /** Records how the broker describes a group, to count members that use other proxies. */
    public void described(DescribedGroup described) {
        if (described.errorCode() == Errors.NONE.code()) {
            changeIfKnown(described.groupId(), group -> group.members().described(described));
        }
    }

    /** Records that a member has left its group. */
    public void left(String groupId, String memberId) {
        changeIfKnown(groupId, group -> group.members().left(memberId, now()));
    }

    /** Records that the broker has removed a member from its group. */
    public void removed(String groupId, String memberId) {
        changeIfKnown(groupId, group -> group.members().removed(memberId, now()));
    }

    /**
     * Returns whether a member can be part of a group, as far as accepted heartbeats show. Returns true if this proxy
     * has seen no heartbeats of the group recently, for example because its members use the classic protocol.
     */
    public boolean mayHaveMember(String groupId, String memberId) {
        return find(groupId)
                .map(group -> group.members().mayContain(memberId, now()))
                .orElse(true);
    }

    /** Returns whether members of the group have sent heartbeats through this proxy recently. */
    public boolean hasMembers(String groupId) {
        return find(groupId).filter(group -> group.members().count(now()) > 0).isPresent();
    }

    /** Returns the members and rebalances of a group, if the group is known. */
    public Optional<Membership> membership(String groupId) {
        return find(groupId).map(group -> group.members().view(now()));
    }

    /** Records that the broker has removed a member of another proxy, and that the remaining ones have its tasks. */
    public void removedElsewhere(String groupId, Member member, List<Member> remaining) {
        changeIfKnown(groupId, group -> group.members().removedElsewhere(member, remaining, now()));
    }

    /** Records members of a group that now send their heartbeats through other proxies. */
    public void seenElsewhere(String groupId, List<Member> members) {
        find(groupId).ifPresent(group -> group.members().seenElsewhere(members));
    }

    /**
     * Records the tasks of a group that are being restored, as reported by clients.
     *
     * @param tasks tasks with the reason {@code RESTORING} or {@code STUCK}
     */
    public void restoring(String groupId, Map<String, Rebalance.Reason> tasks) {
        find(groupId).ifPresent(group -> group.members().restoring(tasks, now()));
    }

    /** Stores the partial topology from the accepted join of a member that cannot push, unless it is too large. */
    public void learnPartialTopology(String groupId, StreamsGroupHeartbeatRequestData.Topology joined) {
        PartialTopology topology = PartialTopology.of(joined);
        if (topology.bytes() <= maxPartialTopologyBytes) {
            changeIfKnown(groupId, group -> group.learn(topology));
        }
    }

    /**
     * Returns views of all groups, in no particular order. The stream creates them one by one, because there may be
     * many groups.
     */
    public Stream<GroupView> view() {
        long now = nanoTime.getAsLong();
        Instant time = now();
        return groups.entries().stream().map(entry -> entry.getValue().view(entry.getKey(), now, time));
    }

    /** Returns a view of one group, if it is known. */
    public Optional<GroupView> view(String groupId) {
        return find(groupId).map(group -> group.view(groupId, nanoTime.getAsLong(), now()));
    }

    /** Removes a group that was deleted. */
    public void forget(String groupId) {
        groups.remove(groupId);
    }

    /** Returns whether the group is known. */
    public boolean knows(String groupId) {
        return find(groupId).isPresent();
    }

    /** Returns whether this proxy first saw the group at or after the given time, on this registry's clock. */
    public boolean isNewSince(String groupId, long time) {
        return find(groupId).filter(group -> group.isNewSince(time)).isPresent();
    }

    /** Returns the number of known groups. */
    public int size() {
        return groups.size();
    }

    /** Returns a group without marking it as used. If the caller changes its size, the next heartbeat updates that. */
    private Optional<TrackedGroup> find(String groupId) {
        return Optional.ofNullable(groups.get(groupId));
    }

    /** Changes a group, and updates its size. */
    private void changeIfKnown(String groupId, Consumer<TrackedGroup> change) {
        groups.compute(groupId, group -> {
            if (group != null) {
                change.accept(group);
            }
            return group;
        });
    }

    /** Changes a group, which is added first if it is not known, and updates its size. */
    private TrackedGroup change(String groupId, Consumer<TrackedGroup> change) {
        long now = nanoTime.getAsLong();
        return Objects.requireNonNull(groups.compute(groupId, known -> {
            TrackedGroup group = known == null ? new TrackedGroup(now) : known;
            group.seen(now);
            change.accept(group);
            return group;
        }));
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
