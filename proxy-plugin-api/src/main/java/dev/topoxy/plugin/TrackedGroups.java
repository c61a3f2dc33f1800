package dev.topoxy.plugin;

import dev.topoxy.plugin.internal.PushState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * The groups that a {@link TopologyDescriptionStore} has seen. For each group, this class keeps the time of the last
 * heartbeat, and a {@link PushState}, which decides when to ask the group for its topology description. The entries use
 * at most a twentieth of the heap. Beyond that, the least recently used groups are forgotten. Thread-safe: a
 * {@code PushState} is only passed to functions that run under this object's lock.
 */
final class TrackedGroups {

    private static final int BYTES_PER_GROUP = 200;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 20;

    private static final class Group {
        private PushState push;
        private long heartbeatAtMs = Long.MIN_VALUE;

        /** The last time at which the group may have run, here or through another proxy. */
        private long seenAtMs = Long.MIN_VALUE;

        private boolean wasLoaded;

        private Group(Uuid id) {
            push = new PushState(id);
        }

        private void onHeartbeat(long atMs) {
            heartbeatAtMs = Math.max(heartbeatAtMs, atMs);
            seenAtMs = Math.max(seenAtMs, atMs);
        }
    }

    private final Map<String, Group> groups = new LinkedHashMap<>(16, 0.75f, true);
    private final LongSupplier clock;
    private long bytes;

    TrackedGroups(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Records that a group ran the topology with the given ID {@code unseenMs} milliseconds ago. Then applies a
     * function to the group's {@code PushState}, and returns the result.
     */
    synchronized <T> T track(String groupId, Uuid id, long unseenMs, Function<PushState, T> action) {
        Group group = groups.get(groupId);
        if (group == null) {
            group = new Group(id);
            groups.put(groupId, group);
            bytes += sizeOf(groupId);
            while (bytes > MAX_BYTES) {
                forget(groups.keySet().iterator().next());
            }
        } else if (!group.push.id().equals(id)) {
            group.push = new PushState(id);
        }
        group.onHeartbeat(clock.getAsLong() - unseenMs);
        return action.apply(group.push);
    }

    /** Changes the state of a group, whatever its topology is. Returns false if the group is not tracked. */
    synchronized boolean update(String groupId, Consumer<PushState> change) {
        Group group = groups.get(groupId);
        if (group != null) {
            change.accept(group.push);
        }
        return group != null;
    }

    /** Changes the state of a group, but only if the group's topology still has the given ID. */
    void update(String groupId, Uuid id, Consumer<PushState> change) {
        update(groupId, push -> {
            if (push.id().equals(id)) {
                change.accept(push);
            }
        });
    }

    /** Records that the description of a group has been loaded. */
    synchronized void loaded(String groupId, Uuid id) {
        Group group = groups.get(groupId);
        if (group != null && group.push.id().equals(id)) {
            group.wasLoaded = true;
        }
    }

    /**
     * Makes the next heartbeat check that the description is still stored, unless it has been loaded since the last
     * call. Other processes can change shared storage, so a record of this process only holds for a while.
     */
    synchronized void doubtUnlessLoaded(String groupId) {
        Group group = groups.get(groupId);
        if (group == null) {
            return;
        }
        if (group.push.phase() == PushState.Phase.STORED && !group.wasLoaded) {
            group.push.enter(PushState.Phase.UNKNOWN);
        }
        group.wasLoaded = false;
    }

    /** Records a heartbeat. Returns false if the group is not tracked. */
    synchronized boolean seen(String groupId) {
        Group group = groups.get(groupId);
        if (group != null) {
            group.onHeartbeat(clock.getAsLong());
        }
        return group != null;
    }

    /**
     * Records that a group may be running through another proxy. It remains {@link #silentFor silent}, so the brokers
     * are asked about it again at the next check. It takes two checks in a row to show that a group is idle.
     */
    synchronized void mayRunElsewhere(String groupId) {
        Group group = groups.get(groupId);
        if (group != null) {
            group.seenAtMs = clock.getAsLong();
        }
    }

    /** Returns the groups of which this process knows no heartbeat within the given time. */
    synchronized Set<String> silentFor(long ms) {
        long now = clock.getAsLong();
        return groups.entrySet().stream()
                .filter(group -> now - group.getValue().heartbeatAtMs >= ms)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns the time since each group was last seen, in milliseconds. */
    synchronized Map<String, Long> unseenMs() {
        long now = clock.getAsLong();
        Map<String, Long> times = new HashMap<>();
        groups.forEach((groupId, group) -> times.put(groupId, now - group.seenAtMs));
        return times;
    }

    /**
     * Forgets a group if it has not been seen for longer than {@code expiryMs}. Returns whether the group was
     * forgotten.
     */
    synchronized boolean expire(String groupId, long expiryMs) {
        Group group = groups.get(groupId);
        boolean isExpired = group != null && clock.getAsLong() - group.seenAtMs > expiryMs;
        if (isExpired) {
            forget(groupId);
        }
        return isExpired;
    }

    synchronized void forget(String groupId) {
        if (groups.remove(groupId) != null) {
            bytes -= sizeOf(groupId);
        }
    }

    synchronized boolean contains(String groupId) {
        return groups.containsKey(groupId);
    }

    synchronized int size() {
        return groups.size();
    }

    private static long sizeOf(String groupId) {
        return BYTES_PER_GROUP + 2L * groupId.length();
    }
}
