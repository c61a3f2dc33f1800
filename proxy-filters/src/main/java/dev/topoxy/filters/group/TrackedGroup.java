package dev.topoxy.filters.group;

import dev.topoxy.filters.topology.Digest;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/**
 * The mutable entry of one group in {@link StreamsGroups}. It holds the group's current topology, and the time of the
 * last heartbeat of each member at this proxy. It also holds the result of the last push, in which a member sent the
 * topology description (KIP-1331). Thread-safe.
 */
final class TrackedGroup {

    private static final int MAX_REASON_CHARS = 500;

    /** Further members are not counted, so that one group cannot evict all other groups from memory. */
    private static final int MAX_MEMBERS = 1_000;

    private final long firstSeen;

    private volatile long lastSeen;
    private volatile long pushedAt;
    private volatile boolean canPush;
    private volatile Optional<TopologyVersion> topology = Optional.empty();
    private volatile Optional<PartialTopology> partialTopology = Optional.empty();

    /** When a member was last asked for the description. Empty once a push has arrived. */
    private volatile OptionalLong requestedAt = OptionalLong.empty();

    /** The reason why the last push was rejected. */
    private volatile Optional<String> rejection = Optional.empty();

    /** Whether the description was requested, and no push has been accepted since. */
    private volatile boolean outstanding;

    private volatile boolean storedByBroker;
    private volatile boolean pluginFails;

    /** The time of each member's last heartbeat. The key is a digest of the member id, because ids may be long. */
    private final Map<Uuid, Long> heartbeats = new HashMap<>();

    private boolean describing;
    private boolean failedToDescribe;
    private long nextDescribeAt;

    TrackedGroup(long now) {
        firstSeen = now;
        pushedAt = now;
        lastSeen = now;
    }

    void seen(long now) {
        lastSeen = now;
    }

    /** Records a heartbeat of a known member, without using more memory. Returns false if the member is unknown. */
    synchronized boolean renewMember(String memberId, long now) {
        seen(now);
        return heartbeats.replace(digest(memberId), now) != null;
    }

    synchronized void addMember(String memberId, long now) {
        dropSilentMembers(now);
        if (heartbeats.size() < MAX_MEMBERS) {
            heartbeats.put(digest(memberId), now);
        }
    }

    synchronized void removeMember(String memberId) {
        heartbeats.remove(digest(memberId));
    }

    private synchronized int countMembers(long now) {
        dropSilentMembers(now);
        return heartbeats.size();
    }

    private void dropSilentMembers(long now) {
        heartbeats.values().removeIf(last -> now - last > Member.ASSUMED_SESSION_TIMEOUT.toNanos());
    }

    private static Uuid digest(String memberId) {
        return new Digest().add(memberId).finishAsUuid();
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

    void pluginDecided(boolean failed) {
        pluginFails = failed;
    }

    void pushRequested(long now) {
        requestedAt = OptionalLong.of(now);
        outstanding = true;
        storedByBroker = false;
    }

    void pushed(Optional<String> reason) {
        requestedAt = OptionalLong.empty();
        pushedAt = lastSeen;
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

    StreamsGroupView view(String groupId, long now) {
        OptionalLong requestedAt = this.requestedAt;
        return new StreamsGroupView(
                groupId,
                topology,
                Duration.ofNanos(now - firstSeen),
                Duration.ofNanos(now - lastSeen),
                countMembers(now),
                canPush,
                requestedAt.isPresent()
                        ? Optional.of(Duration.ofNanos(now - requestedAt.getAsLong()))
                        : Optional.empty(),
                rejection,
                Duration.ofNanos(now - pushedAt),
                storedByBroker,
                pluginFails,
                partialTopology);
    }
}
