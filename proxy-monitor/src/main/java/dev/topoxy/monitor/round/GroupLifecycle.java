package dev.topoxy.monitor.round;

import static dev.topoxy.monitor.observe.offset.ObservedPartition.SAME_TIME;

import dev.topoxy.monitor.judge.diagnosis.ApplicationState;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.offset.GroupDeletion;
import dev.topoxy.monitor.round.ApplicationSnapshots.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a group is stopped, deleted or forgotten. The problems, the webhooks and the monitor's data follow the
 * {@link State}. Immutable.
 *
 * <p>This is no state machine: after each diagnosis, {@link #next} derives the state from what the observers have
 * recorded, and from the times in this record. So any state can follow any other. For example, a deleted group is
 * stopped again as soon as a client joins it, or it has offsets.
 *
 * <p>A deleted group is monitored for about five minutes, or up to an hour if a proxy or the brokers restart meanwhile.
 * Ten minutes apply to a console consumer, a transient ksqlDB query, a short-lived consumer that never committed, and a
 * short-lived group whose generated id was replaced by a newer one. The {@code file} and {@code kafka} stores then keep
 * the timeline for a day, and the checkpoint for 14 days. A running application's former topics and rebalances expire
 * after a week.
 *
 * @param mayBeOlder whether the group may have run for any time before it was first seen
 * @param lastActive when the group last ran or committed
 * @param lastClient when a client was last seen for certain. A deletion before that time no longer counts.
 * @param mustStay whether the group is kept even if memory is short
 */
record GroupLifecycle(
        State state,
        Instant firstSeen,
        boolean mayBeOlder,
        Instant lastActive,
        Instant lastClient,
        boolean hasProblem,
        boolean mustStay) {

    enum State {
        /** A member runs or hangs, or a job is between two runs. */
        RUNNING,
        /** No other state applies. The group's data and alarms stay, whether or not it has ever committed. */
        STOPPED,
        /**
         * A tool has just deleted the group, or the brokers have dropped its last offset or topic. Its problems end, and
         * other proxies learn of the deletion. A group that has died of a deleted topic keeps this state and its alarm.
         */
        DELETED,
        /**
         * The deletion is some minutes old. Only the deletion is remembered, so that old reports of other proxies cannot
         * bring the group back.
         */
        TOMBSTONE,
        /**
         * The group is abandoned or has expired, or {@link DeadGroups} needs its memory. Its data is dropped. Its problems
         * are no longer reported, but are not said to have ended.
         */
        FORGOTTEN
    }

    /** Returns the lifecycle of a group before its first step. */
    static GroupLifecycle of(Application application, Instant proxyStart) {
        Instant now = application.time();
        boolean mayBeOlder = ApplicationState.of(application) == ApplicationState.STOPPED
                || !DiagnosisTimeouts.RESTART.hasPassed(proxyStart, now);
        return new GroupLifecycle(State.STOPPED, now, mayBeOlder, now, Instant.EPOCH, false, false);
    }

    /** Returns the lifecycle after a diagnosis, for which the given problems are found or still reported. */
    GroupLifecycle next(Snapshot snapshot, List<Problem> open) {
        Application application = snapshot.application();
        Instant now = application.time();
        boolean isActive = switch (ApplicationState.of(application)) {
            case RUNNING, CUT_OFF, HANGING, SILENT, BETWEEN_RUNS -> true;
            case STOPPED, FINISHED, OFFSETS_ONLY, UNKNOWN -> false;
        };
        Instant active = isActive
                ? now
                : latest(lastActive, application.offsets().lastCommit().orElse(lastActive));
        // A heartbeat or an error may be the last one of a member from before the deletion. A join cannot.
        Instant client = latest(
                lastClient.isAfter(now) ? now : lastClient,
                application.errors().lastClient().minus(SAME_TIME),
                application.errors().lastJoin());
        boolean stays = application.hasRecentGap()
                || !DiagnosisTimeouts.RESTART.hasPassed(active, now)
                || application.declaredLimits().maxStopped().isPresent()
                || open.stream().anyMatch(problem -> problem.kind() != Problem.Kind.STOPPED);
        var seen = new GroupLifecycle(
                isActive ? State.RUNNING : State.STOPPED,
                firstSeen,
                mayBeOlder,
                active,
                client,
                !open.isEmpty(),
                stays);
        return snapshot.hasReaders() ? seen : seen.withoutReaders(snapshot, open);
    }

    /** Returns the lifecycle of a group that is no longer diagnosed, because none of its data is left. */
    GroupLifecycle withoutData(Optional<GroupDeletion> deletion) {
        return in(deletion.filter(this::hasHadNoClientSince).isPresent() ? State.TOMBSTONE : State.FORGOTTEN);
    }

    private GroupLifecycle withoutReaders(Snapshot snapshot, List<Problem> open) {
        Application application = snapshot.application();
        Optional<GroupDeletion> deletion = snapshot.deletion().filter(this::hasHadNoClientSince);
        if (deletion.isPresent() && application.offsets().partitions().isEmpty()) {
            // Brokers delete the offsets together with a topic. An application that has died of that keeps its alarm,
            // until a tool deletes its group too.
            boolean keepsAlarm = !deletion.get().isByTool()
                    && open.stream().anyMatch(problem -> problem.kind() == Problem.Kind.TOPIC_MISSING);
            return in(keepsAlarm || deletion.get().isRecent(application.time()) ? State.DELETED : State.TOMBSTONE);
        }
        return isAbandoned(application) || hasExpired(snapshot) ? in(State.FORGOTTEN) : this;
    }

    private boolean hasHadNoClientSince(GroupDeletion deletion) {
        return !lastClient.isAfter(deletion.noticedAt());
    }

    /** Returns whether the group has been unused for some minutes, and no consumer will return to it. */
    private boolean isAbandoned(Application application) {
        GroupOffsets offsets = application.offsets();
        if (isShort(latest(lastActive, lastClient, offsets.lastRead()), application.time())) {
            return false;
        }
        if (GroupRegistry.isSingleUse(application.name())) {
            // The next console consumer has another group id, so no success would ever end its problems.
            return true;
        }
        boolean hasLeftNothing = application.membership().isPlainConsumer()
                && offsets.partitions().isEmpty();
        return isShortLived()
                && !hasProblem
                && (hasLeftNothing || ApplicationState.of(application) == ApplicationState.FINISHED);
    }

    /**
     * Returns whether the group has been unused for as long as brokers keep offsets. That is the only sign of its end if
     * it has never committed, or if no proxy can query the brokers.
     */
    private boolean hasExpired(Snapshot snapshot) {
        Application application = snapshot.application();
        Duration pause = application.declaredLimits().maxStopped().orElse(Duration.ZERO);
        Instant limit = application.time().minus(pause).minus(RetentionPeriods.GROUP);
        return lastClient.isBefore(limit)
                && snapshot.offsetsUsedAt().filter(limit::isAfter).isPresent();
    }

    private GroupLifecycle in(State next) {
        return new GroupLifecycle(next, firstSeen, mayBeOlder, lastActive, lastClient, hasProblem, mustStay);
    }

    /** Returns whether the brokers no longer have the group, and no client has come since. */
    boolean isDeleted() {
        return state == State.DELETED || state == State.TOMBSTONE;
    }

    /** Returns whether the monitor drops the group's members, traffic and offsets. */
    boolean isOver() {
        return state == State.TOMBSTONE || state == State.FORGOTTEN;
    }

    Duration length() {
        return Duration.between(firstSeen, lastActive);
    }

    /** Returns whether the group has only run for minutes. In doubt, a group with a problem is not short-lived. */
    boolean isShortLived() {
        return isShort(firstSeen, lastActive) && !(mayBeOlder && hasProblem);
    }

    static boolean isShort(Instant from, Instant to) {
        return Duration.between(from, to).compareTo(RetentionPeriods.SHORT_LIFE) < 0;
    }

    private static Instant latest(Instant... times) {
        return Collections.max(List.of(times));
    }
}
