package dev.topoxy.filters.group;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The state of one group. Thread-safe. */
final class TrackedGroup {

    /** The heap size of this object and the objects that it always refers to. */
    private static final int BYTES = 400;

    private final long firstSeen;
    private final GroupMembers members = new GroupMembers();
    private final PushRequests pushes = new PushRequests();
    private volatile long lastSeen;
    private volatile boolean canPush;
    private volatile int descriptionBytes;
    private volatile Optional<TopologyVersion> topology = Optional.empty();
    private volatile Optional<PartialTopology> partialTopology = Optional.empty();

    private boolean describing;
    private boolean failedToDescribe;
    private long nextDescribeAt;

    TrackedGroup(long now) {
        firstSeen = now;
        lastSeen = now;
    }

    /**
     * Returns the heap size of this group and its id, in bytes. The id counts twice, because the topology may hold
     * another copy.
     */
    long bytes(String groupId) {
        return BYTES
                + 2 * HeapSize.of(groupId)
                + members.bytes()
                + pushes.rejection().map(HeapSize::of).orElse(0L)
                + partialTopology.map(PartialTopology::bytes).orElse(0L);
    }

    void seen(long now) {
        lastSeen = now;
    }

    /** Returns the group's topology if it is known. */
    Optional<TopologyVersion> topology() {
        return topology;
    }

    boolean isNewSince(long time) {
        return firstSeen - time >= 0;
    }

    synchronized void learn(TopologyVersion current) {
        describing = false;
        failedToDescribe = false;
        if (topology.isPresent() && !topology.get().equals(current)) {
            // Another version of the application is running, possibly with another release of Kafka Streams.
            canPush = false;
            partialTopology = Optional.empty();
            pushes.clearResult();
        }
        topology = Optional.of(current);
    }

    synchronized boolean startDescribing(long now) {
        if (describing || topology.isPresent() || (failedToDescribe && now - nextDescribeAt < 0)) {
            return false;
        }
        describing = true;
        return true;
    }

    synchronized void describeFailed(long notBefore) {
        describing = false;
        failedToDescribe = true;
        nextDescribeAt = notBefore;
    }

    PushRequests pushes() {
        return pushes;
    }

    GroupMembers members() {
        return members;
    }

    /** Records that a member supports the API version in which it can be asked to push. */
    void markCanPush() {
        canPush = true;
    }

    void setDescriptionBytes(int bytes) {
        descriptionBytes = bytes;
    }

    int descriptionBytes() {
        return descriptionBytes;
    }

    void learn(PartialTopology joined) {
        partialTopology = Optional.of(joined);
    }

    GroupView view(String groupId, long now, Instant time) {
        OptionalLong requestedAt = pushes.requestedAt();
        return new GroupView(
                groupId,
                topology,
                Duration.ofNanos(now - firstSeen),
                Duration.ofNanos(now - lastSeen),
                members.count(time),
                canPush,
                requestedAt.isPresent()
                        ? Optional.of(Duration.ofNanos(now - requestedAt.getAsLong()))
                        : Optional.empty(),
                pushes.rejection(),
                partialTopology);
    }
}
