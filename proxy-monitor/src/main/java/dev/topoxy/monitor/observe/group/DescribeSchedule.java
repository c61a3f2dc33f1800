package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.Roster;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decides when the proxy asks the broker to describe a group: ten seconds after the group's epoch has changed, or
 * sooner if the assignment of a member is unknown. The broker's response also includes the members that use other
 * proxies. This class keeps the number of client processes in the group, as counted in the last response. Not
 * thread-safe.
 */
final class DescribeSchedule {

    /** Time after a change of the group until it is described, so that one request covers many changes. */
    private static final Duration DELAY = Duration.ofSeconds(10);

    /** Time until the broker is asked again if it did not describe the group. */
    private static final Duration RETRY = Duration.ofMinutes(5);

    /** Epoch of the group, which changes with its members. */
    private int epoch;

    private int describedEpoch;
    private int processes;

    /** Whether the assignment of a member at this proxy is unknown. */
    private boolean hasGap;

    private Instant dueAt = Instant.MAX;
    private Instant askedAt = Instant.MIN;

    /** Records the epoch of a member. A join may lower the group's epoch, because the group may have been recreated. */
    void seen(int memberEpoch, boolean joins, Instant now) {
        if (memberEpoch > epoch || joins) {
            epoch = memberEpoch;
            if (!hasGap || dueAt.isAfter(now.plus(DELAY))) {
                dueAt = now.plus(DELAY);
            }
        }
    }

    /** Marks the broker's last response as outdated, even if the epoch has not changed. */
    void invalidate() {
        describedEpoch = -1;
    }

    /** Records that the assignment of a member is unknown, so that the broker is asked soon. */
    void gapFound(Instant now) {
        hasGap = true;
        dueAt = Collections.max(List.of(now, askedAt.plus(DELAY)));
    }

    /** Shifts the scheduled times after a jump of the clock, so that the delays stay the same. */
    void shift(long millis) {
        dueAt = dueAt.equals(Instant.MAX) ? dueAt : dueAt.plusMillis(millis);
        askedAt = askedAt.equals(Instant.MIN) ? askedAt : askedAt.plusMillis(millis);
    }

    /** Returns whether the broker will be asked within the usual delay. */
    boolean isDueSoon(Instant now) {
        return isDue(now.plus(DELAY));
    }

    private boolean isDue(Instant now) {
        return (hasGap || epoch != describedEpoch) && !now.isBefore(dueAt);
    }

    /** Returns the group's epoch if the caller must ask the broker now. */
    OptionalInt start(Instant now) {
        if (!isDue(now)) {
            return OptionalInt.empty();
        }
        askedAt = now;
        dueAt = now.plus(RETRY);
        return OptionalInt.of(epoch);
    }

    void described(Roster roster) {
        describedEpoch = roster.epoch();
        processes = roster.processes();
        // A roster that was built from the group leader's JoinGroup and SyncGroup lists no members, so it fills no gap.
        hasGap &= roster.members().isEmpty();
    }

    /** Returns the number of processes in the whole group, if it has not changed since it was described. */
    OptionalInt processes() {
        return epoch == describedEpoch ? OptionalInt.of(processes) : OptionalInt.empty();
    }
}
