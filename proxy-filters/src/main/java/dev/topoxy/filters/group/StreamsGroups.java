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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The registry of the groups with the streams protocol (KIP-1071) that use this proxy. For each group, the registry
 * knows the current topology and the members at this proxy. It also knows whether a member has sent (pushed) the
 * topology description that the proxy has requested. Topoxy's {@code CoordinatorAssembly} class owns the registry, and
 * monitoring code only reads it. A group expires after an hour without heartbeats. Thread-safe; no method blocks.
 */
public final class StreamsGroups implements Feature {

    /** The delay before the broker is asked again, after it did not describe a group's topology. */
    public static final Duration DESCRIBE_RETRY = Duration.ofSeconds(30);

    /** Much longer than any member's session timeout. */
    public static final Duration EXPIRY = Duration.ofHours(1);

    /**
     * The topics of one group may use at most 1/32 of the registry's heap limit. A larger topology would evict too many
     * other groups.
     */
    private static final int LARGEST_PART = 32;

    private final BoundedMap<String, TrackedGroup> groups;
    private final AcceptedMembers accepted;
    private final Instances instances;
    private final long maxPartialTopologyBytes;
    private final LongSupplier nanoTime;
    private volatile Consumer<String> removalListener = groupId -> {};

    public StreamsGroups(HeapShare share, LongSupplier nanoTime) {
        this.groups = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.accepted = new AcceptedMembers(share, nanoTime);
        this.instances = new Instances(share, nanoTime);
        this.maxPartialTopologyBytes = share.capacity() / LARGEST_PART;
        this.nanoTime = nanoTime;
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(new StreamsObserver(connection.id(), this::record));
    }

    @Override
    public Set<ApiKeys> observedApis() {
        return Set.of(ApiKeys.STREAMS_GROUP_HEARTBEAT);
    }

    /** Records what a broker has said about a member with the streams protocol. */
    public void record(MemberEvent event) {
        if (!accepted.record(event)) {
            return;
        }
        String groupId = event.origin().groupId();
        String memberId = event.origin().memberId();
        if (event instanceof MemberEvent.Accepted) {
            long now = nanoTime.getAsLong();
            TrackedGroup known = groups.use(groupId);
            if (known == null || !known.renewMember(memberId, now)) {
                change(groupId, group -> group.addMember(memberId, now));
            }
        } else {
            changeIfKnown(groupId, group -> group.removeMember(memberId));
        }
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
     * Returns whether the caller must ask the broker for the topology of an active group. Only one caller at a time
     * gets true, and that caller must then call {@link #learn} or {@link #describeFailed}.
     */
    public boolean startDescribing(String groupId) {
        return change(groupId, group -> {}).startDescribing(nanoTime.getAsLong());
    }

    /**
     * Records that the broker did not describe the topology. The broker is not asked again for {@link #DESCRIBE_RETRY}.
     */
    public void describeFailed(String groupId) {
        find(groupId).ifPresent(group -> group.describeFailed(nanoTime.getAsLong() + DESCRIBE_RETRY.toNanos()));
    }

    /** Records that a member of the group supports the API version in which it can be asked to push. */
    public void markCanPush(String groupId) {
        find(groupId).ifPresent(TrackedGroup::markCanPush);
    }

    /** Records whether, at the group's last heartbeat, the description plugin failed to say if a push is needed. */
    public void pluginDecided(String groupId, boolean failed) {
        find(groupId).ifPresent(group -> group.pluginDecided(failed));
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
     * @param rejection the reason why the push was rejected, or empty if it was accepted
     */
    public void pushed(String groupId, Optional<String> rejection) {
        changeIfKnown(groupId, group -> {
            group.seen(nanoTime.getAsLong());
            group.pushed(rejection);
        });
    }

    /** Records that a broker with a plugin of its own has accepted a push. */
    public void storedByBroker(String groupId) {
        changeIfKnown(groupId, TrackedGroup::storedByBroker);
    }

    /**
     * Keeps the subtopologies and topics from the accepted join of a member that cannot push, unless they are too
     * large.
     */
    public void learnPartialTopology(String groupId, StreamsGroupHeartbeatRequestData.Topology joined) {
        PartialTopology topology = PartialTopology.of(joined);
        if (HeapSize.of(topology) <= maxPartialTopologyBytes) {
            changeIfKnown(groupId, group -> group.learn(topology));
        }
    }

    /**
     * Returns views of all streams groups, in no particular order. The stream creates them one by one, because there
     * may be many groups.
     */
    public Stream<StreamsGroupView> view() {
        long now = nanoTime.getAsLong();
        return groups.entries().stream().map(entry -> entry.getValue().view(entry.getKey(), now));
    }

    /** Returns a view of one group, if it is known. */
    public Optional<StreamsGroupView> view(String groupId) {
        return find(groupId).map(group -> group.view(groupId, nanoTime.getAsLong()));
    }

    /** Removes a group that the broker no longer has. */
    public void forget(String groupId) {
        groups.remove(groupId);
        removalListener.accept(groupId);
    }

    /** Replaces the listener for {@link #forget}. It runs on an event loop, and must neither block nor throw. */
    public void onRemoval(Consumer<String> listener) {
        removalListener = listener;
    }

    /** Returns whether the group is a known streams group. */
    public boolean knows(String groupId) {
        return find(groupId).isPresent();
    }

    /**
     * Returns whether this proxy first saw the group at or after the given time, on this registry's nanosecond clock.
     */
    public boolean isNewSince(String groupId, long time) {
        return find(groupId).filter(group -> group.isNewSince(time)).isPresent();
    }

    /** Returns the number of known groups. */
    public int size() {
        return groups.size();
    }

    /**
     * Returns a group without marking it as used. The caller must not add data to the group, because its heap size is
     * not measured again.
     */
    private Optional<TrackedGroup> find(String groupId) {
        return Optional.ofNullable(groups.get(groupId));
    }

    /** Changes a known group, and measures its heap size again. */
    private void changeIfKnown(String groupId, Consumer<TrackedGroup> change) {
        groups.compute(groupId, group -> {
            if (group != null) {
                change.accept(group);
            }
            return group;
        });
    }

    /** Changes a group, and measures its heap size again. Adds the group first if it is unknown. */
    private TrackedGroup change(String groupId, Consumer<TrackedGroup> change) {
        long now = nanoTime.getAsLong();
        return Objects.requireNonNull(groups.compute(groupId, known -> {
            TrackedGroup group = known == null ? new TrackedGroup(now) : known;
            group.seen(now);
            change.accept(group);
            return group;
        }));
    }
}
