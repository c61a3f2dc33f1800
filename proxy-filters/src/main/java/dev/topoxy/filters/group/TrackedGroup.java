package dev.topoxy.filters.group;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** What is known about the topology and the description of one streams group. Thread-safe. */
final class TrackedGroup {

    private static final int MAX_REASON_CHARS = 500;

    private final long firstSeen;

    private volatile long lastSeen;
    private volatile boolean canPush;
    private volatile Optional<TopologyVersion> topology = Optional.empty();
    private volatile Optional<PartialTopology> partialTopology = Optional.empty();

    /** The time of the last request for the description that no push has followed. */
    private volatile OptionalLong requestedAt = OptionalLong.empty();

    /** The reason why the last push was rejected. */
    private volatile Optional<String> rejection = Optional.empty();

    /** Whether the description was requested, and no push has been accepted since. */
    private volatile boolean outstanding;

    private volatile boolean storedByBroker;

    private boolean describing;
    private boolean failedToDescribe;
    private long nextDescribeAt;

    TrackedGroup(long now) {
        firstSeen = now;
        lastSeen = now;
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
            pushed(Optional.empty());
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

    void pushRequested(long now) {
        requestedAt = OptionalLong.of(now);
        outstanding = true;
        storedByBroker = false;
    }

    void pushed(Optional<String> reason) {
        requestedAt = OptionalLong.empty();
        rejection = reason.map(text -> text.substring(0, Math.min(text.length(), MAX_REASON_CHARS)));
        storedByBroker = false;
        if (reason.isEmpty()) {
            outstanding = false;
        }
    }

    void storedByBroker() {
        pushed(Optional.empty());
        storedByBroker = true;
    }

    boolean isPushOutstanding() {
        return outstanding;
    }

    /** Records that a member supports the API version in which it can be asked to push. */
    void markCanPush() {
        canPush = true;
    }

    void learn(PartialTopology joined) {
        partialTopology = Optional.of(joined);
    }

    GroupView view(String groupId, long now, int members) {
        OptionalLong requestedAt = this.requestedAt;
        return new GroupView(
                groupId,
                topology,
                Duration.ofNanos(now - firstSeen),
                Duration.ofNanos(now - lastSeen),
                members,
                canPush,
                requestedAt.isPresent()
                        ? Optional.of(Duration.ofNanos(now - requestedAt.getAsLong()))
                        : Optional.empty(),
                rejection,
                storedByBroker,
                partialTopology);
    }
}
