package dev.topoxy.plugin;

import dev.topoxy.plugin.internal.StoreSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Tracks for each group whether its description is stored or was permanently rejected, and decides when a push
 * is due. Each request to a member starts a backoff, so only one member is asked per window, regardless
 * of the number of heartbeats. Results for an id that is not current are ignored. The exception is a late store of an
 * old id, after which it is unknown whether the current description is stored. Thread-safe; no method blocks.
 *
 * <p>When memory is low, the least recently used groups are evicted. An evicted group needs a lookup when it is seen
 * again.
 */
final class DescriptionTracker {

    /** The action after a heartbeat. */
    enum Decision {
        /** Do not ask the member to push. */
        NO,
        /** Ask this member to push. No other member is asked within the backoff window. */
        ASK,
        /**
         * It is unknown whether the description is stored. Look it up, then call {@link #lookedUp}.
         */
        LOOK_UP
    }

    /** The state of a group's description at an id. */
    enum Status {
        /** The group is not tracked, or a lookup is in progress. */
        UNKNOWN,
        /** Not stored, or a push is in progress. */
        ABSENT,
        STORED,
        /** The group is tracked with another id. */
        OTHER_ID
    }

    /** The state of one group at one id. */
    private static final class State {
        private final Uuid id;
        private Status status;
        private boolean rejected;
        private int attempts;
        private long nextAttemptMs = Long.MIN_VALUE;
        private long seenAtMs;

        private State(Uuid id, Status status, long seenAtMs) {
            this.id = id;
            this.status = status;
            this.seenAtMs = seenAtMs;
        }

        /** Sets the status and ends the backoff. A stored description also ends an earlier rejection. */
        private void reset(Status newStatus) {
            status = newStatus;
            rejected &= newStatus != Status.STORED;
            attempts = 0;
            nextAttemptMs = Long.MIN_VALUE;
        }
    }

    private static final int BYTES_PER_GROUP = 200;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 20;

    private final LinkedHashMap<String, State> groups = new LinkedHashMap<>(16, 0.75f, true);
    private final StoreSettings backoff;
    private final LongSupplier clock;
    private long bytes;

    DescriptionTracker(StoreSettings backoff, LongSupplier clock) {
        this.backoff = backoff;
        this.clock = clock;
    }

    private void put(String groupId, State state) {
        if (groups.put(groupId, state) == null) {
            bytes += BYTES_PER_GROUP + groupId.length();
        }
        while (bytes > MAX_BYTES) {
            forget(groups.keySet().iterator().next());
        }
    }

    /** Records a heartbeat of any member, which keeps the group from expiring. Returns whether the group is tracked. */
    synchronized boolean seen(String groupId) {
        State state = groups.get(groupId);
        if (state != null) {
            state.seenAtMs = clock.getAsLong();
        }
        return state != null;
    }

    /** Records a heartbeat of a member that can push, and decides whether to ask this member. */
    synchronized Decision ask(String groupId, Uuid id) {
        return attempt(track(groupId, id));
    }

    private Decision attempt(State state) {
        if (state.rejected || state.status == Status.STORED || clock.getAsLong() < state.nextAttemptMs) {
            return Decision.NO;
        }
        backOff(state);
        return state.status == Status.UNKNOWN ? Decision.LOOK_UP : Decision.ASK;
    }

    private void backOff(State state) {
        state.nextAttemptMs = clock.getAsLong() + backoff.delayMs(state.attempts++);
    }

    /** Makes the id the current one of a group that has just been seen, and returns its state. */
    private State track(String groupId, Uuid id) {
        State state = groups.get(groupId);
        if (state == null || !state.id.equals(id)) {
            state = new State(id, Status.UNKNOWN, 0);
            put(groupId, state);
        }
        state.seenAtMs = clock.getAsLong();
        return state;
    }

    /** Records whether a lookup found a description with that id. */
    synchronized void lookedUp(String groupId, Uuid id, boolean found) {
        current(groupId, id)
                .filter(state -> state.status == Status.UNKNOWN)
                .ifPresent(state -> state.reset(found ? Status.STORED : Status.ABSENT));
    }

    /**
     * Tracks a group whose description is stored with that id.
     *
     * @param unseenMs the time since the group was last seen, in milliseconds, as far as the caller knows
     */
    synchronized void adopt(String groupId, Uuid id, long unseenMs) {
        long seen = clock.getAsLong() - unseenMs;
        State known = groups.get(groupId);
        put(groupId, new State(id, Status.STORED, known == null ? seen : Math.max(seen, known.seenAtMs)));
    }

    /**
     * Records the start of a push. Its id becomes the group's current id, and its description counts as not stored.
     *
     * @param holdMs the time during which no other member is asked, in milliseconds
     * @return the state before the push
     */
    synchronized Status pushStarted(String groupId, Uuid id, long holdMs) {
        Status before = status(groupId, id);
        State state = track(groupId, id);
        state.status = Status.ABSENT;
        state.nextAttemptMs = Math.max(state.nextAttemptMs, clock.getAsLong() + holdMs);
        return before;
    }

    /** Records that a push succeeded. Returns false if the group is no longer tracked. */
    synchronized boolean stored(String groupId, Uuid id) {
        State state = groups.get(groupId);
        if (state != null) {
            state.reset(state.id.equals(id) ? Status.STORED : Status.UNKNOWN);
        }
        return state != null;
    }

    /** Records that it is unknown which description the store has. Returns false if the group is not tracked. */
    synchronized boolean invalidate(String groupId) {
        State state = groups.get(groupId);
        if (state != null) {
            state.reset(Status.UNKNOWN);
        }
        return state != null;
    }

    /** Records that a push failed but can be retried. Extends the backoff. */
    synchronized void failed(String groupId, Uuid id) {
        current(groupId, id).ifPresent(this::backOff);
    }

    /** Records that a push failed permanently. No member is asked again for that id. */
    synchronized void rejected(String groupId, Uuid id) {
        current(groupId, id).ifPresent(state -> state.rejected = true);
    }

    private Optional<State> current(String groupId, Uuid id) {
        return Optional.ofNullable(groups.get(groupId)).filter(state -> state.id.equals(id));
    }

    synchronized Status status(String groupId, Uuid id) {
        State state = groups.get(groupId);
        if (state == null) {
            return Status.UNKNOWN;
        }
        return state.id.equals(id) ? state.status : Status.OTHER_ID;
    }

    /** Stops tracking a group. */
    synchronized void forget(String groupId) {
        if (groups.remove(groupId) != null) {
            bytes -= BYTES_PER_GROUP + groupId.length();
        }
    }

    /** Removes the groups without a heartbeat or push for the given time in milliseconds, and returns their ids. */
    synchronized List<String> expire(long unseenMs) {
        List<String> expired = unseenMs().entrySet().stream()
                .filter(group -> group.getValue() > unseenMs)
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(this::forget);
        return expired;
    }

    /** Returns the time since each group was last seen, in milliseconds. */
    synchronized Map<String, Long> unseenMs() {
        long now = clock.getAsLong();
        return groups.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, group -> now - group.getValue().seenAtMs));
    }

    /** Returns whether the group is tracked, with any id. */
    synchronized boolean tracks(String groupId) {
        return groups.get(groupId) != null;
    }

    /** Returns the number of tracked groups. */
    synchronized int size() {
        return groups.size();
    }
}
