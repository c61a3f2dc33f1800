package dev.topoxy.filters.group;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * The model of one cluster's groups: their members, instances, rebalances and current topologies. It learns them from
 * {@link MemberEvent}s. When memory is low, the least recently seen groups are evicted, and learned again when they return.
 *
 * <p>Members are known for all protocols, and {@link Memberships} says for how long. Only groups with the streams protocol
 * have a {@link #view} and a topology. These expire after an hour without heartbeats.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class GroupRegistry implements Feature {

    /** The delay before the broker is asked again, after it did not describe a group's topology. */
    public static final Duration DESCRIBE_RETRY = Duration.ofSeconds(30);

    /** Much longer than any member's session timeout. */
    private static final Duration EXPIRY = Duration.ofHours(1);

    /**
     * A partial topology may use at most the heap share divided by this number. A larger one would evict too many
     * groups.
     */
    private static final int PARTIAL_TOPOLOGY_SHARE_DIVISOR = 32;

    private final BoundedMap<String, TrackedGroup> groups;
    private final AcceptedMembers accepted;
    private final Instances instances;
    private final long maxPartialTopologyBytes;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final List<Consumer<MemberEvent>> listeners = new CopyOnWriteArrayList<>();
    private final Memberships memberships;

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
        this.groups = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.memberships = new Memberships(share, nanoTime);
        this.accepted = new AcceptedMembers(share, nanoTime);
        this.instances = new Instances(share, nanoTime);
        this.maxPartialTopologyBytes = share.capacity() / PARTIAL_TOPOLOGY_SHARE_DIVISOR;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(new StreamsObserver(connection.id(), this::record), new DeletionObserver(memberships::remove));
    }

    /** Records what a coordinator has said about a member. */
    public void record(MemberEvent event) {
        boolean isProven = event.origin().protocol() != Protocol.STREAMS || recordInStreamsGroup(event);
        if (isProven || !(event instanceof MemberEvent.Rejected)) {
            memberships.record(event, now());
        }
        if (memberships.isFromConsumer(event)) {
            listeners.forEach(listener -> listener.accept(event));
        }
    }

    /** Returns whether the sender is or was accepted on its connection. Any client can cause errors for another member. */
    private boolean recordInStreamsGroup(MemberEvent event) {
        if (!(event instanceof MemberEvent.Accepted alive)) {
            return accepted.remove(event.origin());
        }
        accepted.add(alive);
        TrackedGroup group = groups.use(event.origin().groupId());
        if (group == null) {
            change(event.origin().groupId(), added -> {});
        } else {
            group.seen(nanoTime.getAsLong());
        }
        return true;
    }

    /** Adds a listener. It gets each event on an event loop, after this registry has recorded it, and must return at once. */
    public void subscribe(Consumer<MemberEvent> listener) {
        listeners.add(listener);
    }

    /** Returns what assignments show of the topology of a Streams application with the classic protocol. */
    public Optional<ClassicLayout> layout(String groupId) {
        return memberships.find(groupId).flatMap(Memberships.Entry::layout);
    }

    /** Changes the layout of a known group, unless the new one is too large. */
    public void updateLayout(String groupId, Function<Optional<ClassicLayout>, ClassicLayout> change) {
        memberships.changeLayout(groupId, change, maxPartialTopologyBytes);
    }

    /** Records that the members of a classic group are no consumers. They are not tracked. */
    public void ignore(String groupId) {
        memberships.markForeign(groupId);
    }

    /** Returns whether a tool or an interactive query has made up the id for one run. */
    public static boolean isSingleUse(String groupId) {
        return Memberships.SINGLE_USE.matcher(groupId).matches();
    }

    /** Returns what the members of a group are, if that is known. */
    public Optional<GroupKind> kind(String groupId) {
        return members(groupId).flatMap(GroupMembers::knownKind);
    }

    /** Returns the ids of all groups whose members are or were known, with any protocol. */
    public Set<String> groupIds() {
        return memberships.groupIds(now());
    }

    /** Returns the members that have proven their membership on a connection. */
    public AcceptedMembers accepted() {
        return accepted;
    }

    public Instances instances() {
        return instances;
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

    /** Records that a member of the group supports the API version in which it can be asked to push. */
    public void markCanPush(String groupId) {
        find(groupId).ifPresent(TrackedGroup::markCanPush);
    }

    /** Records that a member was asked for the group's description. */
    public void pushRequested(String groupId) {
        find(groupId).ifPresent(group -> group.pushRequested(nanoTime.getAsLong()));
    }

    /** Returns whether a requested push of the group's description is missing or was rejected. */
    public boolean isPushOutstanding(String groupId) {
        return find(groupId).filter(TrackedGroup::isPushOutstanding).isPresent();
    }

    /**
     * Records the result of a push.
     *
     * @param rejection the reason why it was rejected, or empty if it was accepted
     */
    public void pushed(String groupId, Optional<String> rejection) {
        changeIfKnown(groupId, group -> group.pushed(rejection));
    }

    /** Returns whether the broker should be asked for the members of a group. */
    boolean isDescriptionDue(String groupId) {
        return members(groupId)
                .filter(members -> members.isDescriptionDue(now()))
                .isPresent();
    }

    /** Returns the group's epoch if the caller must ask the broker for its members. Only one caller at a time gets it. */
    OptionalInt startCounting(String groupId) {
        return members(groupId).map(members -> members.startDescribing(now())).orElse(OptionalInt.empty());
    }

    /** Records the whole group, to count members that use other proxies and to complete those that use this one. */
    public void described(String groupId, Roster roster) {
        memberships.changeMembers(groupId, members -> members.described(roster, now()));
    }

    /**
     * Returns whether a member can be part of a group, as far as accepted heartbeats show. Returns true if this proxy
     * has seen no heartbeats of the streams protocol for the group recently.
     */
    public boolean mayHaveMember(String groupId, String memberId) {
        return streamsMembers(groupId)
                .map(members -> members.mayContain(memberId, now()))
                .orElse(true);
    }

    /** Returns whether members of the group have sent heartbeats of the streams protocol through this proxy recently. */
    public boolean hasMembers(String groupId) {
        return countStreamsMembers(groupId) > 0;
    }

    private int countStreamsMembers(String groupId) {
        return streamsMembers(groupId).map(members -> members.count(now())).orElse(0);
    }

    /** Returns the members and rebalances of a group with any protocol, if the group is known. */
    public Optional<Membership> membership(String groupId) {
        return memberships
                .find(groupId)
                .filter(Memberships.Entry::isListed)
                .map(group -> group.members().view(now()));
    }

    /** Records that the broker has removed a member of another proxy, and that the remaining ones have its tasks. */
    public void removedElsewhere(String groupId, Member member, List<Member> remaining) {
        memberships.changeMembers(groupId, members -> members.removedElsewhere(member, remaining, now()));
    }

    /** Records members of a group that now send their heartbeats through other proxies. */
    public void seenElsewhere(String groupId, List<Member> others) {
        members(groupId).ifPresent(members -> members.seenElsewhere(others));
    }

    /**
     * Records the tasks of a group that are being restored, as reported by clients.
     *
     * @param tasks tasks with the reason {@code RESTORING} or {@code STUCK}
     */
    public void restoring(String groupId, Map<String, Rebalance.Reason> tasks) {
        members(groupId).ifPresent(members -> members.restoring(tasks, now()));
    }

    /** Stores the partial topology from the accepted join of a member that cannot push, unless it is too large. */
    public void learnPartialTopology(String groupId, StreamsGroupHeartbeatRequestData.Topology joined) {
        PartialTopology topology = PartialTopology.of(joined);
        if (HeapSize.of(topology) <= maxPartialTopologyBytes) {
            changeIfKnown(groupId, group -> group.learn(topology));
        }
    }

    /**
     * Returns views of all streams groups, in no particular order. The stream creates them one by one, because there may be
     * many groups.
     */
    public Stream<GroupView> view() {
        long now = nanoTime.getAsLong();
        return groups.entries().stream()
                .map(entry -> entry.getValue().view(entry.getKey(), now, countStreamsMembers(entry.getKey())));
    }

    /** Returns a view of one group, if it is known. */
    public Optional<GroupView> view(String groupId) {
        return find(groupId).map(group -> group.view(groupId, nanoTime.getAsLong(), countStreamsMembers(groupId)));
    }

    /** Removes a streams group that was deleted. A classic group with its id stays. */
    public void forget(String groupId) {
        groups.remove(groupId);
        streamsMembers(groupId).ifPresent(any -> memberships.remove(groupId));
    }

    /** Returns whether the group is a known streams group. */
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

    /** Returns a group without marking it as used. The caller must not let it grow. */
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

    /** Returns the members of a group without marking it as used. The caller must not let them grow. */
    private Optional<GroupMembers> members(String groupId) {
        return memberships.find(groupId).map(Memberships.Entry::members);
    }

    private Optional<GroupMembers> streamsMembers(String groupId) {
        return members(groupId).filter(GroupMembers::usesStreamsProtocol);
    }

    /** Returns the time of a clock like {@link System#nanoTime}. */
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** Returns the time for members and rebalances. */
    public Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
