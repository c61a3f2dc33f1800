package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.Roster;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decides when the proxy asks the broker to describe a group: ten seconds after the group's epoch has changed, or
 * sooner if the assignment of a member is unknown. The answer includes members that use other proxies. This class also
 * keeps the number of processes from the last answer. Not thread-safe.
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

    /** Whether something is unknown about a member at this proxy. */
    private boolean hasGap;

    private Instant dueAt = Instant.MAX;
    private Instant askedAt = Instant.MIN;

    /** Records the epoch of a member. A join may lower it, because the group may have been created again. */
    void seen(int memberEpoch, boolean joins, Instant now) {
        if (memberEpoch > epoch || joins) {
            epoch = memberEpoch;
            if (!hasGap || dueAt.isAfter(now.plus(DELAY))) {
                dueAt = now.plus(DELAY);
            }
        }
    }

    /** Forgets the last description, although the epoch may be the same. */
    void invalidate() {
        describedEpoch = -1;
    }

    /** Records that something is unknown about a member, so that the broker is asked soon. */
    void gapFound(Instant now) {
        hasGap = true;
        dueAt = Collections.max(List.of(now, askedAt.plus(DELAY)));
    }

    /** Keeps the delays when the clock has jumped. */
    void shift(long millis) {
        dueAt = dueAt.equals(Instant.MAX) ? dueAt : dueAt.plusMillis(millis);
        askedAt = askedAt.equals(Instant.MIN) ? askedAt : askedAt.plusMillis(millis);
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
        // The roster of a leader's requests does not list the members.
        hasGap &= roster.members().isEmpty();
    }

    /** Returns the number of processes in the whole group, if it has not changed since it was described. */
    OptionalInt processes() {
        return epoch == describedEpoch ? OptionalInt.of(processes) : OptionalInt.empty();
    }
}
