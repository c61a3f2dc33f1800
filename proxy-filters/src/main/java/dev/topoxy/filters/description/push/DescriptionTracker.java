package dev.topoxy.filters.description.push;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Tracks for each group whether a plugin has stored or permanently rejected the description, and decides when the
 * plugin requires a push. Each request to a member starts a backoff, so only one member is asked per window, regardless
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
         * It is unknown whether the description is stored. Look it up, then call {@link #found} or {@link #missing}.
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

    /** The heap for one group's state and backoff. */
    private static final int BYTES_PER_GROUP = 80;

    private static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

    private final BoundedMap<String, State> groups;
    private final LookUp lookUp;
    private final Backoff backoff;
    private final LongSupplier clock;

    /**
     * Creates an empty tracker.
     *
     * @param clock the monotonic clock, in milliseconds
     */
    public DescriptionTracker(LookUp lookUp, Backoff backoff, LongSupplier clock) {
        this(lookUp, backoff, clock, HeapShare.of(HeapOwner.GROUPS));
    }

    /**
     * Creates an empty tracker.
     *
     * @param share the heap share that is charged for the groups
     */
    DescriptionTracker(LookUp lookUp, Backoff backoff, LongSupplier clock, HeapShare share) {
        this.groups = new BoundedMap<>(
                share, (groupId, state) -> BYTES_PER_GROUP + HeapSize.of(groupId), NEVER, System::nanoTime);
        this.lookUp = lookUp;
        this.backoff = backoff;
        this.clock = clock;
    }

    /**
     * Records a heartbeat of any member, which keeps the group from expiring.
     *
     * @return false if the group is not tracked
     */
    public boolean seen(String groupId) {
        State known = groups.use(groupId);
        if (known == null) {
            return false;
        }
        known.seen(clock.getAsLong());
        return true;
    }

    /** Records a heartbeat of a member that can push, and decides whether to ask this member. */
    public Decision ask(String groupId, Uuid id) {
        long now = clock.getAsLong();
        State known = groups.use(groupId);
        if (known != null && known.id.equals(id)) {
            known.seen(now);
            if (!known.mayAsk(now)) {
                return Decision.NO;
            }
        }
        return attempt(groupId, id, now);
    }

    private Decision attempt(String groupId, Uuid id, long now) {
        var decision = new Decision[] {Decision.NO};
        groups.compute(groupId, known -> {
            State state = at(known, id, now);
            if (!state.mayAsk(now)) {
                return state;
            }
            decision[0] = state.status == Status.UNKNOWN ? Decision.LOOK_UP : Decision.ASK;
            return state.attempted(backoff, now);
        });
        return decision[0];
    }

    private State at(@Nullable State known, Uuid id, long now) {
        if (known == null) {
            return new State(id, Status.UNKNOWN, now);
        }
        return known.id.equals(id) ? known : new State(id, afterChange(), now);
    }

    private Status afterChange() {
        return lookUp == LookUp.EVERY_ID ? Status.UNKNOWN : Status.ABSENT;
    }

    /** Records that the lookup found a description with that id. */
    public void found(String groupId, Uuid id) {
        update(groupId, id, state -> state.status == Status.UNKNOWN ? state.with(Status.STORED) : state);
    }

    /** Records that the lookup found no description with that id. */
    public void missing(String groupId, Uuid id) {
        update(groupId, id, state -> state.status == Status.UNKNOWN ? state.with(Status.ABSENT) : state);
    }

    /**
     * Tracks a group whose description is stored with that id.
     *
     * @param unseenMs the time since the group was last seen, in milliseconds, as far as the caller knows
     */
    public void adopt(String groupId, Uuid id, long unseenMs) {
        long seen = clock.getAsLong() - unseenMs;
        groups.compute(
                groupId, known -> new State(id, Status.STORED, known == null ? seen : Math.max(seen, known.seenAtMs)));
    }

    /**
     * Records the start of a push. Its id becomes the group's current id.
     *
     * @param holdMs the time during which no other member is asked, in milliseconds; 0 to disable
     * @return the state before the push
     */
    public Status pushStarted(String groupId, Uuid id, long holdMs) {
        long now = clock.getAsLong();
        Status before = status(groupId, id);
        groups.compute(groupId, known -> {
            State state = known == null || !known.id.equals(id) ? new State(id, Status.ABSENT, now) : known;
            state.seen(now);
            return state.pushingUntil(holdMs == 0 ? Long.MIN_VALUE : now + holdMs);
        });
        return before;
    }

    /**
     * Records that a push succeeded.
     *
     * @return false if the group is no longer tracked, so the stored description has no owner
     */
    public boolean stored(String groupId, Uuid id) {
        return change(groupId, known -> known.id.equals(id) ? known.with(Status.STORED) : known.with(afterChange()));
    }

    /**
     * Records that a description was stored out of order. It is then unknown which description the store has for the
     * group.
     *
     * @return false if the group is no longer tracked, so the stored description has no owner
     */
    public boolean invalidate(String groupId) {
        return change(groupId, known -> known.with(afterChange()));
    }

    /** Records that a push failed but can be retried. Extends the backoff. */
    public void failed(String groupId, Uuid id) {
        long now = clock.getAsLong();
        update(groupId, id, state -> state.attempted(backoff, now));
    }

    /** Records that a push failed permanently. No member is asked again for that id. */
    public void rejected(String groupId, Uuid id) {
        update(groupId, id, State::asRejected);
    }

    private void update(String groupId, Uuid id, UnaryOperator<State> change) {
        change(groupId, known -> known.id.equals(id) ? change.apply(known) : known);
    }

    /**
     * Changes a tracked group, or removes it if the function returns null. Returns whether the group is still tracked.
     */
    private boolean change(String groupId, Function<State, @Nullable State> change) {
        return groups.compute(groupId, known -> known == null ? null : change.apply(known)) != null;
    }

    public Status status(String groupId, Uuid id) {
        State known = groups.get(groupId);
        if (known == null) {
            return Status.UNKNOWN;
        }
        return known.id.equals(id) ? known.status : Status.OTHER_ID;
    }

    /** Stops tracking a group that no longer exists. */
    public void forget(String groupId) {
        groups.remove(groupId);
    }

    /**
     * Removes groups without a heartbeat or push for the given time, in milliseconds. The cost grows with the number of
     * groups.
     *
     * @return the ids of the removed groups
     */
    public List<String> expire(long unseenMs) {
        long limit = clock.getAsLong() - unseenMs;
        var gone = new ArrayList<String>();
        for (Map.Entry<String, State> entry : groups.entries()) {
            String groupId = entry.getKey();
            if (entry.getValue().seenAtMs < limit && !change(groupId, state -> seenSince(limit, state))) {
                gone.add(groupId);
            }
        }
        return gone;
    }

    private static @Nullable State seenSince(long timeMs, State state) {
        return state.seenAtMs < timeMs ? null : state;
    }

    /**
     * Calls the function with each group's id and the time since it was last seen, in milliseconds. The cost grows with
     * the number of groups.
     */
    public void forEach(ObjLongConsumer<String> groupAndUnseenMs) {
        long now = clock.getAsLong();
        for (Map.Entry<String, State> entry : groups.entries()) {
            groupAndUnseenMs.accept(entry.getKey(), now - entry.getValue().seenAtMs);
        }
    }

    /** Returns whether the group is tracked, with any id. */
    public boolean tracks(String groupId) {
        return groups.get(groupId) != null;
    }

    /** Returns the number of tracked groups. */
    public int size() {
        return groups.size();
    }

    /** The state of one group at one id. Immutable except for the time at which the group was last seen. */
    private static final class State {

        /** The number of the last attempt if there was none. The first attempt has the number 0. */
        private static final int NO_ATTEMPT = -1;

        private final Uuid id;
        private final Status status;
        private final boolean rejected;
        private final int lastAttempt;
        private final long nextAttemptMs;
        private volatile long seenAtMs;

        /** Creates the state of a group that was not asked at this id. */
        private State(Uuid id, Status status, long seenAtMs) {
            this(id, status, false, NO_ATTEMPT, Long.MIN_VALUE, seenAtMs);
        }

        private State(Uuid id, Status status, boolean rejected, int lastAttempt, long nextAttemptMs, long seenAtMs) {
            this.id = id;
            this.status = status;
            this.rejected = rejected;
            this.lastAttempt = lastAttempt;
            this.nextAttemptMs = nextAttemptMs;
            this.seenAtMs = seenAtMs;
        }

        /** Returns a state with the given status and no backoff. A stored description ends an earlier rejection. */
        private State with(Status newStatus) {
            boolean stillRejected = rejected && newStatus != Status.STORED;
            return new State(id, newStatus, stillRejected, NO_ATTEMPT, Long.MIN_VALUE, seenAtMs);
        }

        private State asRejected() {
            return new State(id, status, true, NO_ATTEMPT, Long.MIN_VALUE, seenAtMs);
        }

        /**
         * Returns the state while a push is in progress. The backoff is kept, the description counts as not stored, and
         * no member is asked before the given time.
         */
        private State pushingUntil(long timeMs) {
            return new State(id, Status.ABSENT, rejected, lastAttempt, Math.max(nextAttemptMs, timeMs), seenAtMs);
        }

        private State attempted(Backoff backoff, long nowMs) {
            int attempt = lastAttempt + 1;
            return new State(id, status, rejected, attempt, nowMs + backoff.delayMs(attempt), seenAtMs);
        }

        private boolean mayAsk(long nowMs) {
            return !rejected && status != Status.STORED && nowMs >= nextAttemptMs;
        }

        /**
         * Updates the time at most once per second, to avoid contention between event loops that serve members of the
         * same group.
         */
        private void seen(long nowMs) {
            if (nowMs - seenAtMs >= 1_000) {
                seenAtMs = nowMs;
            }
        }
    }
}
