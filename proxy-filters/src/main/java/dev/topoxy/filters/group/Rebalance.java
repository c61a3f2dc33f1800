package dev.topoxy.filters.group;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One rebalance of a group: a change of its members or of their tasks, with its cause and the times in which tasks were
 * not processed.
 *
 * <p>The longest interruption is unknown if the tasks may have moved to members that this proxy does not see.
 *
 * @param number number of the rebalance; later ones have higher numbers
 * @param time time when this proxy noticed the change
 * @param members ids of the members that joined, left or asked for the rebalance; empty if none did
 * @param instances names of the application instances of these members
 * @param interruptions interruptions of tasks, or of the partitions of plain consumers
 * @param trigger why these members joined, left or asked for the rebalance
 * @param followsUnseenRemoval whether members have returned whose removal no proxy has seen, as after a restart of the
 *     proxy. Their tasks have then stood still for an unknown time, which the interruptions do not include.
 */
public record Rebalance(
        int number,
        Instant time,
        Cause cause,
        List<String> members,
        List<String> instances,
        List<Interruption> interruptions,
        RebalanceTrigger trigger,
        boolean followsUnseenRemoval) {

    public Rebalance {
        members = List.copyOf(members);
        instances = List.copyOf(instances);
        interruptions = List.copyOf(interruptions);
    }

    /** Creates a rebalance whose interruptions were seen from their start. */
    public Rebalance(
            int number,
            Instant time,
            Cause cause,
            List<String> members,
            List<String> instances,
            List<Interruption> interruptions,
            RebalanceTrigger trigger) {
        this(number, time, cause, members, instances, interruptions, trigger, false);
    }

    /** Creates a rebalance whose trigger is unknown. */
    public Rebalance(
            int number,
            Instant time,
            Cause cause,
            List<String> members,
            List<String> instances,
            List<Interruption> interruptions) {
        this(number, time, cause, members, instances, interruptions, RebalanceTrigger.UNKNOWN);
    }

    /** What started the rebalance. */
    public enum Cause {
        JOINED,
        LEFT,
        /** The broker removed members that had stopped sending heartbeats. */
        TIMED_OUT,
        /**
         * No member joined or left. A member asked for the rebalance, or the broker moved tasks, as after a warm-up.
         */
        ASSIGNMENT
    }

    /** Why tasks are not processed. */
    public enum Reason {
        /** The tasks wait for their new owner. */
        MOVED,
        /** The new owner restores the state of the tasks. */
        RESTORING,
        /** The new owner restores the state of the tasks, but makes no progress. */
        STUCK
    }

    /**
     * A time during which tasks were not processed.
     *
     * @param from last known time of processing
     * @param to time when a member took over the tasks, or had restored them; empty if that has not happened yet
     */
    public record Interruption(List<String> tasks, Instant from, Optional<Instant> to, Reason reason) {
        public Interruption {
            tasks = List.copyOf(tasks);
        }
    }

    /** Returns whether the rebalance was caused by members that left or timed out. */
    public boolean isDeparture() {
        return cause == Cause.LEFT || cause == Cause.TIMED_OUT;
    }

    Rebalance withInstances(List<String> names) {
        return new Rebalance(number, time, cause, members, names, interruptions, trigger, followsUnseenRemoval);
    }

    public Rebalance withNumber(int other) {
        return new Rebalance(other, time, cause, members, instances, interruptions, trigger, followsUnseenRemoval);
    }

    public Rebalance withTrigger(RebalanceTrigger other) {
        return new Rebalance(number, time, cause, members, instances, interruptions, other, followsUnseenRemoval);
    }

    /** Returns this rebalance, given that another proxy has seen the removal of its members. */
    public Rebalance afterSeenRemoval() {
        return new Rebalance(number, time, cause, members, instances, interruptions, trigger, false);
    }

    /** Returns this rebalance merged with the later observations of another proxy. */
    public Rebalance and(Rebalance other) {
        return new Rebalance(
                number,
                time,
                cause,
                union(members, other.members),
                union(instances, other.instances),
                union(interruptions, other.interruptions),
                trigger == RebalanceTrigger.UNKNOWN ? other.trigger : trigger,
                followsUnseenRemoval || other.followsUnseenRemoval);
    }

    private static <T> List<T> union(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }

    /** Returns the number of tasks that were interrupted. */
    public int tasksMoved() {
        return interruptions.stream().mapToInt(each -> each.tasks().size()).sum();
    }
}
