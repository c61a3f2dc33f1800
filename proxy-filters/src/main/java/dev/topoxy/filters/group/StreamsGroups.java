package dev.topoxy.filters.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * The groups with the streams protocol: their current topologies, and what became of the requests for their descriptions.
 * A group expires after an hour without heartbeats. Thread-safe; no method blocks.
 */
public final class StreamsGroups {

    /** The delay before the broker is asked again, after it did not describe a group's topology. */
    public static final Duration DESCRIBE_RETRY = Duration.ofSeconds(30);

    /** Much longer than any member's session timeout. */
    private static final Duration EXPIRY = Duration.ofHours(1);

    private final BoundedMap<String, TrackedGroup> groups;
    private final long maxPartialTopologyBytes;
    private final ToIntFunction<String> memberCount;
    private final LongSupplier nanoTime;

    public StreamsGroups(
            HeapShare share, long maxPartialTopologyBytes, ToIntFunction<String> memberCount, LongSupplier nanoTime) {
        this.groups = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.maxPartialTopologyBytes = maxPartialTopologyBytes;
        this.memberCount = memberCount;
        this.nanoTime = nanoTime;
    }

    /** Records that the coordinator has accepted a heartbeat for the group. */
    public void seen(String groupId) {
        TrackedGroup group = groups.use(groupId);
        if (group == null) {
            change(groupId, added -> {});
        } else {
            group.seen(nanoTime.getAsLong());
        }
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

    /** Records that a broker with a plugin of its own has accepted a push. */
    public void storedByBroker(String groupId) {
        changeIfKnown(groupId, TrackedGroup::storedByBroker);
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
                .map(entry -> entry.getValue().view(entry.getKey(), now, memberCount.applyAsInt(entry.getKey())));
    }

    /** Returns a view of one group, if it is known. */
    public Optional<GroupView> view(String groupId) {
        return find(groupId).map(group -> group.view(groupId, nanoTime.getAsLong(), memberCount.applyAsInt(groupId)));
    }

    public void remove(String groupId) {
        groups.remove(groupId);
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
}
