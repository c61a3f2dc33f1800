package dev.topoxy.filters.description.push;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
public final class DescriptionTracker {

    /** The action after a heartbeat. */
    public enum Decision {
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
    public enum Status {
        /** The group is not tracked, or a lookup is in progress. */
        UNKNOWN,
        /** Not stored, or a push is in progress. */
        ABSENT,
        STORED,
        /** The group is tracked with another id. */
        OTHER_ID
    }

    /** When to look up whether the store already has a description. */
    public enum LookUp {
        /** When a group is first seen. A new id of a known group counts as not stored. */
        FIRST_SIGHT,
        /** For every new id. */
        EVERY_ID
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

    private final BoundedMap<String, State> groups;
    private final Status afterChange;
    private final Backoff backoff;
    private final LongSupplier clock;

    /**
     * Creates an empty tracker.
     *
     * @param clock the monotonic clock, in milliseconds
     * @param forgetAfter the time after which a group without heartbeats is dropped, without a call of {@link #expire}
     */
    public DescriptionTracker(
            LookUp lookUp, Backoff backoff, LongSupplier clock, HeapShare share, Duration forgetAfter) {
        this.groups = new BoundedMap<>(share, forgetAfter, () -> TimeUnit.MILLISECONDS.toNanos(clock.getAsLong()));
        this.afterChange = lookUp == LookUp.EVERY_ID ? Status.UNKNOWN : Status.ABSENT;
        this.backoff = backoff;
        this.clock = clock;
    }

    /** Records a heartbeat of any member, which keeps the group from expiring. Returns whether the group is tracked. */
    public synchronized boolean seen(String groupId) {
        State state = groups.use(groupId);
        if (state != null) {
            state.seenAtMs = clock.getAsLong();
        }
        return state != null;
    }

    /** Records a heartbeat of a member that can push, and decides whether to ask this member. */
    public synchronized Decision ask(String groupId, Uuid id) {
        return attempt(track(groupId, id));
    }

    /** Returns whether to ask this member for a description that the caller knows to be missing. */
    public synchronized boolean askForMissing(String groupId, Uuid id) {
        State state = track(groupId, id);
        if (state.status != Status.ABSENT) {
            state.reset(Status.ABSENT);
        }
        return attempt(state) == Decision.ASK;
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
        State state = groups.use(groupId);
        if (state == null || !state.id.equals(id)) {
            state = new State(id, state == null ? Status.UNKNOWN : afterChange, 0);
            groups.put(groupId, state);
        }
        state.seenAtMs = clock.getAsLong();
        return state;
    }

    /** Records whether a lookup found a description with that id. */
    public synchronized void lookedUp(String groupId, Uuid id, boolean found) {
        current(groupId, id)
                .filter(state -> state.status == Status.UNKNOWN)
                .ifPresent(state -> state.reset(found ? Status.STORED : Status.ABSENT));
    }

    /**
     * Tracks a group whose description is stored with that id.
     *
     * @param unseenMs the time since the group was last seen, in milliseconds, as far as the caller knows
     */
    public synchronized void adopt(String groupId, Uuid id, long unseenMs) {
        long seen = clock.getAsLong() - unseenMs;
        groups.compute(
                groupId, known -> new State(id, Status.STORED, known == null ? seen : Math.max(seen, known.seenAtMs)));
    }

    /**
     * Records the start of a push. Its id becomes the group's current id, and its description counts as not stored.
     *
     * @param holdMs the time during which no other member is asked, in milliseconds
     * @return the state before the push
     */
    public synchronized Status pushStarted(String groupId, Uuid id, long holdMs) {
        Status before = status(groupId, id);
        State state = track(groupId, id);
        state.status = Status.ABSENT;
        state.nextAttemptMs = Math.max(state.nextAttemptMs, clock.getAsLong() + holdMs);
        return before;
    }

    /** Records that a push succeeded. Returns false if the group is no longer tracked. */
    public synchronized boolean stored(String groupId, Uuid id) {
        State state = groups.use(groupId);
        if (state != null) {
            state.reset(state.id.equals(id) ? Status.STORED : afterChange);
        }
        return state != null;
    }

    /** Records that it is unknown which description the store has. Returns false if the group is not tracked. */
    public synchronized boolean invalidate(String groupId) {
        State state = groups.use(groupId);
        if (state != null) {
            state.reset(afterChange);
        }
        return state != null;
    }

    /** Records that a push failed but can be retried. Extends the backoff. */
    public synchronized void failed(String groupId, Uuid id) {
        current(groupId, id).ifPresent(this::backOff);
    }

    /** Records that a push failed permanently. No member is asked again for that id. */
    public synchronized void rejected(String groupId, Uuid id) {
        current(groupId, id).ifPresent(state -> state.rejected = true);
    }

    private Optional<State> current(String groupId, Uuid id) {
        return Optional.ofNullable(groups.get(groupId)).filter(state -> state.id.equals(id));
    }

    public synchronized Status status(String groupId, Uuid id) {
        State state = groups.get(groupId);
        if (state == null) {
            return Status.UNKNOWN;
        }
        return state.id.equals(id) ? state.status : Status.OTHER_ID;
    }

    /** Stops tracking a group. */
    public synchronized void forget(String groupId) {
        groups.remove(groupId);
    }

    /** Removes the groups without a heartbeat or push for the given time in milliseconds, and returns their ids. */
    public synchronized List<String> expire(long unseenMs) {
        List<String> expired = unseenMs().entrySet().stream()
                .filter(group -> group.getValue() > unseenMs)
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(groups::remove);
        return expired;
    }

    /** Returns the time since each group was last seen, in milliseconds. */
    public synchronized Map<String, Long> unseenMs() {
        long now = clock.getAsLong();
        return groups.entries().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, group -> now - group.getValue().seenAtMs));
    }

    /** Returns whether the group is tracked, with any id. */
    public boolean tracks(String groupId) {
        return groups.get(groupId) != null;
    }

    /** Returns the number of tracked groups. */
    public int size() {
        return groups.size();
    }
}
