package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.limit.MeasuredMap;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Tasks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The last 20 rebalances of one group: what caused each, which members were involved, and for how long which tasks were
 * interrupted. Not thread-safe.
 *
 * <p>One entry of this log is what a user would call one rebalance, so it may span several generations or epochs.
 * Members that join or leave for the same reason share an entry, if each follows the previous member within 10 seconds.
 * Tasks that move within 30 seconds of the entry's last change also belong to that entry. A task that is still
 * interrupted is not added again.
 *
 * <p>For example, the four threads of a new instance join within two seconds, and three tasks are revoked for them five
 * seconds later. That is one rebalance with four members and three interrupted tasks.
 *
 * <p>The heap size of the log is measured after each join and assignment. To make that cheap, members and tasks are
 * kept in maps that track their own size.
 */
final class RebalanceLog {

    static final int MAX_REBALANCES = 20;

    /**
     * The maximum number of members in one rebalance. Further members are ignored. The next constant limits the
     * interrupted tasks in the whole log.
     */
    static final int MAX_MEMBERS = 100;

    private static final int MAX_TASKS = 1_000;

    /** Changes with the same cause within this time belong to one rebalance, such as all threads of an instance. */
    static final Duration SAME_CAUSE = Duration.ofSeconds(10);

    /** Tasks that move more than this long after the last change of a rebalance start a new one. */
    private static final Duration SETTLED = Duration.ofSeconds(30);

    /** Time within which the metrics of a client show that a task is being restored. */
    private static final Duration RESTORE_REPORTED = Duration.ofMinutes(1);

    private static final int COOPERATIVE_ROUNDS = 2;

    private final ArrayDeque<Entry> newestFirst = new ArrayDeque<>();
    private int last;

    /** An interruption of any number of tasks. */
    private record Stop(Instant from, Optional<Instant> to, Reason reason) {
        /** Returns whether the tasks have no member. */
        boolean isWaiting() {
            return to.isEmpty() && reason == Reason.MOVED;
        }

        /** Returns this interruption with its end. */
        Stop until(Instant time) {
            // If another proxy noticed the end, it may seem to be before the start.
            return new Stop(from, Optional.of(time.isBefore(from) ? from : time), reason);
        }

        /** Returns this interruption after the state of the tasks was reported. */
        Stop restoring(@Nullable Reason now, Instant time) {
            if (now == null) {
                return to.isEmpty() && reason != Reason.MOVED ? until(time) : this;
            }
            boolean restoresAfterMove =
                    to.isEmpty() || to.get().plus(RESTORE_REPORTED).isAfter(time);
            return restoresAfterMove ? new Stop(from, Optional.empty(), now) : this;
        }
    }

    private static final class Entry {
        private final int number;
        private final Instant time;
        private final Cause cause;
        private final RebalanceTrigger trigger;
        private final MeasuredMap<String, String> instanceByMember = new MeasuredMap<>();
        private final MeasuredMap<String, Stop> stops = new MeasuredMap<>();
        private Instant changed;

        /** When a member was last added. Unlike {@link #changed}, it stays when tasks move. */
        private Instant memberAddedAt;

        /**
         * The number of join rounds (generations) of the classic protocol since a member was last added to this entry.
         */
        private int rounds;

        private boolean followsUnseenRemoval;

        private Entry(int number, Cause cause, RebalanceTrigger trigger, Instant time) {
            this.trigger = trigger;
            this.number = number;
            this.time = time;
            this.cause = cause;
            this.changed = time;
            this.memberAddedAt = time;
        }

        private boolean continuesWith(Cause next, RebalanceTrigger reason, Instant now) {
            // A member asks for a rebalance when it sends its join. The others may take minutes to send theirs.
            return cause == next
                    && trigger == reason
                    && (cause == Cause.ASSIGNMENT
                            ? rounds == 0
                            : !memberAddedAt.plus(SAME_CAUSE).isBefore(now));
        }

        private void forgetWaiting(Predicate<String> isForgotten) {
            List<String> forgotten = new ArrayList<>();
            stops.asMap().forEach((task, stop) -> {
                if (stop.isWaiting() && isForgotten.test(task)) {
                    forgotten.add(task);
                }
            });
            forgotten.forEach(stops::remove);
        }

        private MemberChange lastChange() {
            return new MemberChange(
                    cause, trigger, changed, instanceByMember.asMap().keySet(), instanceByMember.values());
        }

        private Rebalance view() {
            Map<Stop, List<String>> tasks = new LinkedHashMap<>();
            stops.asMap()
                    .forEach((task, stop) -> tasks.computeIfAbsent(stop, first -> new ArrayList<>())
                            .add(task));
            List<Interruption> interruptions = new ArrayList<>();
            tasks.forEach((stop, ids) -> interruptions.add(new Interruption(ids, stop.from, stop.to, stop.reason)));
            List<String> members = List.copyOf(instanceByMember.asMap().keySet());
            List<String> instances =
                    instanceByMember.values().stream().distinct().toList();
            return new Rebalance(number, time, cause, members, instances, interruptions, trigger, followsUnseenRemoval);
        }
    }

    /**
     * Records that a member joined, left or asked for a rebalance. Whether a join is a return is decided now, so it does
     * not change when the log forgets the departure.
     */
    void changed(Cause cause, RebalanceTrigger stated, String memberId, String instance, Instant now) {
        RebalanceTrigger trigger = new MemberChange(cause, stated, now, List.of(memberId), List.of(instance))
                .triggerAfter(newestFirst.stream().map(Entry::lastChange).toList());
        Entry newest = newestFirst.peekFirst();
        if (newest == null || !newest.continuesWith(cause, trigger, now)) {
            newest = add(cause, trigger, now);
        }
        newest.rounds = 0;
        newest.changed = now;
        newest.memberAddedAt = now;
        if (newest.instanceByMember.size() < MAX_MEMBERS) {
            newest.instanceByMember.replace(memberId, instance);
        }
    }

    /** Records that the broker has accepted a member again that it had removed.  */
    void returned(String memberId, String instance, Instant now) {
        boolean sawRemoval = new MemberChange(
                        Cause.JOINED, RebalanceTrigger.RETURNED, now, List.of(memberId), List.of(instance))
                .hasDepartureAmong(newestFirst.stream().map(Entry::lastChange).toList());
        changed(Cause.JOINED, RebalanceTrigger.RETURNED, memberId, instance, now);
        newestFirst.getFirst().followsUnseenRemoval |= !sawRemoval;
    }

    /** Returns whether the last news of a member is that it has timed out. */
    boolean hasDisappeared(String memberId) {
        return newestFirst.stream()
                .filter(each -> each.instanceByMember.get(memberId) != null)
                .findFirst()
                .filter(each -> each.cause == Cause.TIMED_OUT)
                .isPresent();
    }

    /**
     * Records a join round (a generation) of the classic protocol. The round belongs to the newest rebalance if that
     * rebalance has had no round yet, or if the round hands over tasks that an earlier round has revoked. Otherwise,
     * the round starts a new rebalance with an unknown trigger.
     *
     * @param since time of the first join for this round
     */
    void round(Instant since, Instant now) {
        Entry newest = newestFirst.peekFirst();
        if (newest == null || isOver(newest, SETTLED, since) || (newest.rounds >= COOPERATIVE_ROUNDS && !isWaiting())) {
            newest = add(Cause.ASSIGNMENT, RebalanceTrigger.UNKNOWN, now);
        }
        newest.rounds++;
        newest.changed = now;
    }

    /** Returns the earliest time from the given one on that a new change may have, so that the log stays in order. */
    Instant notBeforeLastChange(Instant time) {
        Entry newest = newestFirst.peekFirst();
        return newest != null && newest.changed.isAfter(time) ? newest.changed : time;
    }

    private static boolean isOver(Entry entry, Duration time, Instant now) {
        return entry.changed.plus(time).isBefore(now);
    }

    private Entry add(Cause cause, RebalanceTrigger trigger, Instant now) {
        Entry added = new Entry(++last, cause, trigger, now);
        newestFirst.addFirst(added);
        int tasks = 0;
        int rebalances = 0;
        for (Entry each : List.copyOf(newestFirst)) {
            tasks += each.stops.size();
            if (++rebalances > MAX_REBALANCES || tasks > MAX_TASKS) {
                newestFirst.removeLast();
            }
        }
        return added;
    }

    /**
     * Records that a member no longer processes its tasks.
     *
     * @param from the last time at which the member processed the tasks
     */
    void stopped(List<String> tasks, Instant from, Instant now) {
        if (tasks.isEmpty()) {
            return;
        }
        Entry newest = newestFirst.peekFirst();
        if (newest == null || isOver(newest, SETTLED, now)) {
            newest = add(Cause.ASSIGNMENT, RebalanceTrigger.UNKNOWN, now);
        }
        newest.changed = now;
        Stop stop = new Stop(from, Optional.empty(), Reason.MOVED);
        for (String task : tasks) {
            if (newest.stops.size() < MAX_TASKS && !isInterrupted(task)) {
                newest.stops.replace(task, stop);
            }
        }
    }

    private boolean isInterrupted(String task) {
        for (Entry each : newestFirst) {
            Stop known = each.stops.get(task);
            if (known != null && known.to.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a task waits for its next member. */
    boolean isWaiting() {
        return newestFirst.stream()
                .anyMatch(each -> each.stops.values().stream().anyMatch(Stop::isWaiting));
    }

    /** Records that a member has taken over tasks at the given time. */
    void started(Set<String> tasks, Instant time) {
        for (Entry each : newestFirst) {
            for (String task : tasks) {
                Stop stop = each.stops.get(task);
                if (stop != null && stop.isWaiting()) {
                    each.stops.replace(task, stop.until(time));
                }
            }
        }
    }

    /**
     * Records which tasks are being restored. A task that was taken over shortly before counts as interrupted until it
     * is restored.
     *
     * @param tasks tasks that are being restored, with the reason {@code RESTORING} or {@code STUCK}
     */
    void restoring(Map<String, Reason> tasks, Instant now) {
        Set<String> newer = new HashSet<>();
        for (Entry each : newestFirst) {
            each.stops.asMap().forEach((task, stop) -> {
                Stop changed = newer.add(task) ? stop.restoring(tasks.get(task), now) : stop;
                if (!changed.equals(stop)) {
                    each.stops.replace(task, changed);
                }
            });
        }
    }

    /**
     * Forgets tasks that were interrupted before the given time and that no known member has taken over. A member that
     * uses another proxy probably has them.
     */
    void forgetWaiting(Instant before) {
        for (Entry each : newestFirst) {
            if (each.changed.isBefore(before)) {
                each.forgetWaiting(any -> true);
            }
        }
    }

    /** Forgets waiting tasks that no member will take over, because the topology no longer has their subtopology. */
    void forgetWaitingOutside(Set<String> subtopologies) {
        for (Entry each : newestFirst) {
            each.forgetWaiting(task -> !subtopologies.contains(Tasks.subtopology(task)));
        }
    }

    /**
     * Merges the rebalances in the logs of several proxies. The proxies see different parts of one rebalance: one proxy
     * sees an instance join or leave, while the other proxies see their members lose tasks as a result. An instance may
     * also disappear at one proxy, and return through another.
     *
     * @return merged rebalances, newest first
     */
    static List<Rebalance> merge(List<Rebalance> oldestFirst) {
        ArrayDeque<Rebalance> newestFirst = new ArrayDeque<>();
        Instant changed = Instant.EPOCH;
        Instant memberAddedAt = Instant.EPOCH;
        List<MemberChange> earlier = new ArrayList<>();
        for (Rebalance part : oldestFirst) {
            MemberChange change = MemberChange.of(part);
            boolean explainsReturn = part.followsUnseenRemoval() && change.hasDepartureAmong(earlier);
            Rebalance next =
                    (explainsReturn ? part.afterSeenRemoval() : part).withTrigger(change.triggerAfter(earlier));
            earlier.add(0, MemberChange.of(next));
            Rebalance newest = newestFirst.peekFirst();
            boolean movesTasks = next.cause() == Cause.ASSIGNMENT && next.trigger() == RebalanceTrigger.UNKNOWN;
            Instant over = movesTasks ? changed.plus(SETTLED) : memberAddedAt.plus(SAME_CAUSE);
            if (newest != null && (movesTasks || isSameCause(newest, next)) && !over.isBefore(next.time())) {
                newestFirst.removeFirst();
                newestFirst.addFirst(newest.and(next));
            } else {
                newestFirst.addFirst(next.withNumber(newestFirst.size() + 1));
            }
            changed = next.time();
            if (!movesTasks) {
                memberAddedAt = changed;
            }
        }
        return List.copyOf(newestFirst);
    }

    private static boolean isSameCause(Rebalance one, Rebalance other) {
        // A request does not always reveal its trigger.
        return one.cause() == other.cause()
                && (one.trigger() == other.trigger()
                        || one.trigger() == RebalanceTrigger.UNKNOWN
                        || other.trigger() == RebalanceTrigger.UNKNOWN);
    }

    /** Drops the rebalances that ended over a week ago, except for the latest one. */
    void expire(Instant now) {
        while (newestFirst.size() > 1
                && isOver(newestFirst.getLast(), RetentionPeriods.GROUP, now)
                && newestFirst.getLast().stops.values().stream().allMatch(stop -> stop.to.isPresent())) {
            newestFirst.removeLast();
        }
    }

    List<Rebalance> newestFirst() {
        return newestFirst.stream().map(Entry::view).toList();
    }
}
