package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.filters.group.StreamsObserver;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds the members and rebalances of all groups that use this proxy to reach one cluster, with any group protocol. The
 * registry is updated by {@link MemberEvent}s, which describe the relayed joins, heartbeats and leaves.
 * A group that the monitor has forgotten is added again when its members return.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class GroupRegistry implements ObservingFeature {

    /**
     * Limits the size of a {@code ClassicLayout}, the part of a topology that classic assignments reveal, to the memory
     * budget divided by this divisor. A larger layout would leave too little for other groups.
     */
    private static final int PARTIAL_TOPOLOGY_SHARE_DIVISOR = 64;

    private final AcceptedMembers accepted;
    private final HeapShare share;
    private final long maxPartialTopologyBytes;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final List<Consumer<MemberEvent>> listeners = new CopyOnWriteArrayList<>();
    private final Memberships memberships;
    private final ProcessPauseDetector pauses;
    private final ObservationGaps gaps;

    /**
     * Creates an empty registry.
     *
     * @param share the memory budget for the groups
     * @param nanoTime a clock like {@link System#nanoTime}
     * @param clock the clock for members and rebalances
     */
    public GroupRegistry(HeapShare share, LongSupplier nanoTime, InstantSource clock) {
        this.pauses = new ProcessPauseDetector(clock);
        this.gaps = new ObservationGaps(share, nanoTime);
        this.memberships = new Memberships(share, nanoTime, clock, pauses);
        this.accepted = new AcceptedMembers(share, nanoTime);
        this.share = share;
        this.maxPartialTopologyBytes = share.capacity() / PARTIAL_TOPOLOGY_SHARE_DIVISOR;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(
                new StreamsObserver(connection.id(), this::record),
                MessageObserver.of(ApiKeys.DELETE_GROUPS, this::removeDeleted));
    }

    private void removeDeleted(DeleteGroupsRequestData request, DeleteGroupsResponseData response) {
        response.results().stream()
                .filter(result -> result.errorCode() == Errors.NONE.code()
                        || result.errorCode() == Errors.GROUP_ID_NOT_FOUND.code())
                .forEach(result -> memberships.remove(result.groupId()));
    }

    /** Records what a coordinator has said about a member. */
    public void record(MemberEvent event) {
        if (event.origin().protocol() != Protocol.STREAMS || accepted.record(event)) {
            memberships.record(event, now());
        } else if (share.isFull()) {
            // The rejection may be genuine, because the full share may have dropped the proof that the member exists.
            share.lost(event.origin().groupId(), nanoTime());
        }
        if (memberships.isFromConsumer(event)) {
            listeners.forEach(listener -> listener.accept(event));
        }
    }

    /**
     * Records that a new member of a classic group is waiting for its JoinGroup response. Only call this after the
     * group coordinator has given the member an id, which proves that the client may read the group.
     */
    public void joining(MemberEvent.Origin origin, MemberEvent.Join join) {
        memberships.joining(origin, join, now());
    }

    /** Adds a listener. The listener gets each event after this registry has recorded the event, and must not block. */
    public void subscribe(Consumer<MemberEvent> listener) {
        listeners.add(listener);
    }

    /** Returns the part of a classic Streams application's topology that its assignments reveal. */
    public Optional<ClassicLayout> layout(String groupId) {
        return memberships.peek(groupId).flatMap(Memberships.Entry::layout);
    }

    /** Changes the layout of a known group, unless the new layout is too large. */
    public void updateLayout(String groupId, Function<Optional<ClassicLayout>, ClassicLayout> change) {
        memberships.changeLayout(groupId, change, maxPartialTopologyBytes);
    }

    /**
     * Records that the members of a classic group are not consumers, such as Connect workers, and stops tracking them.
     */
    public void ignore(String groupId) {
        memberships.markForeign(groupId);
    }

    /**
     * Returns whether a group id was generated for a single run, for example by a console consumer or a ksqlDB query.
     */
    public static boolean isSingleUse(String groupId) {
        return Memberships.SINGLE_USE.matcher(groupId).matches();
    }

    /** Returns whether a group is a Streams application or a group of plain consumers, if that is known. */
    public Optional<GroupKind> kind(String groupId) {
        return members(groupId).flatMap(GroupMembers::knownKind);
    }

    /** Returns the ids of all groups whose members are or were known, with any protocol. */
    public Set<String> groupIds() {
        return memberships.groupIds();
    }

    /** Removes the silent groups that are not monitored. Call it regularly. */
    public void sweep() {
        memberships.sweep();
    }

    public ProcessPauseDetector pauses() {
        return pauses;
    }

    public ObservationGaps gaps() {
        return gaps;
    }

    /**
     * Returns the group's epoch if the caller must now ask the broker to describe the group. Of several callers, only
     * one gets the epoch.
     */
    OptionalInt startDescribing(String groupId) {
        return members(groupId).map(members -> members.startDescribing(now())).orElse(OptionalInt.empty());
    }

    /**
     * Records the full list of a group's members. The list is used to count the processes that use other proxies, and
     * to fill in what is unknown about the members at this proxy.
     */
    public void described(String groupId, Roster roster) {
        memberships.changeMembers(groupId, members -> members.described(roster));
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

    /**
     * Returns whether members of the group have sent heartbeats of the streams protocol through this proxy recently.
     */
    public boolean hasMembers(String groupId) {
        return streamsMembers(groupId).map(members -> members.count(now())).orElse(0) > 0;
    }

    /** Returns whether the brokers have accepted members of a group through this proxy. They may have left since. */
    public boolean hasAcceptedMembers(String groupId) {
        return memberships.peek(groupId).filter(Memberships.Entry::isListed).isPresent();
    }

    /** Returns whether the first member of a group that this proxy saw had been running before. */
    public boolean wasFoundRunning(String groupId) {
        return memberships
                .peek(groupId)
                .filter(group -> group.members().wasFoundRunning())
                .isPresent();
    }

    /**
     * Like {@link #membership}, but takes no lock of the group. The result lacks the rebalances, the members that are
     * still in their first join, and the times of heartbeats. It may include an expired member until the application is
     * next diagnosed.
     */
    public Optional<Membership> peek(String groupId) {
        return memberships
                .peek(groupId)
                .filter(Memberships.Entry::isListed)
                .map(group -> group.members().peek());
    }

    /** Returns the members and rebalances of a group with any protocol, if the group is known. */
    public Optional<Membership> membership(String groupId) {
        return memberships
                .find(groupId)
                .filter(Memberships.Entry::isListed)
                .map(group -> group.members().view(now()));
    }

    /** Records that the broker has removed a member that used another proxy, and that other members have its tasks. */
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

    /** Records that no member of a group runs, here or elsewhere. */
    public void runsNowhere(String groupId) {
        members(groupId).ifPresent(members -> members.runsNowhere(now()));
    }

    /** Removes a group of any protocol until its next heartbeat. */
    public void remove(String groupId) {
        memberships.remove(groupId);
    }

    /** Removes a streams group that was deleted. A classic group with the same id is kept. */
    public void forget(String groupId) {
        streamsMembers(groupId).ifPresent(any -> memberships.remove(groupId));
    }

    /**
     * Returns the members of a group without marking the group as used. The caller must not add data to them, because
     * their heap size is not measured again.
     */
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
