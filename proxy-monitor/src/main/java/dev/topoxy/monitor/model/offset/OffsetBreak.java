package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Instant;

/**
 * A range of offsets in one partition that an application has skipped, read twice or lost from a changelog, with the
 * cause. It arises where a consumer or a restore does not continue from the application's last position. The component
 * names are the stored format of checkpoints, so do not rename them.
 *
 * @param from the first of these offsets
 * @param to the offset after the last one
 * @param records how many of them are likely to hold records, and not the markers of transactions
 * @param before when the application last got further in the partition before the break
 * @param at when the break happened, or when a proxy noticed it
 */
public record OffsetBreak(
        String topic,
        int partition,
        Cause cause,
        Effect effect,
        long from,
        long to,
        long records,
        Instant before,
        Instant at)
        implements PartitionScoped {

    public OffsetBreak {
        PartitionScoped.check(topic, partition);
    }

    /** Why the offsets broke. */
    public enum Cause {
        /** Retention or a tool has deleted records before they were read. */
        RECORDS_DELETED,
        /** The committed offset has expired, or was deleted. */
        COMMIT_LOST,
        /** The topic was deleted, and created again. */
        RECREATED,
        /** The log has become shorter. Without an effect, that is only one explanation for a step back. */
        TRUNCATED,
        /** A restore began after the start of what was logged. Window stores expect that. */
        TRIMMED,
        /** Somebody has moved the offsets on purpose. */
        RESET,
        /** A consumer has ended or gone back before it had committed. */
        INTERRUPTED
    }

    /** What became of the records. */
    public enum Effect {
        SKIPPED,
        REPEATED,
        /** They are missing from the changelog of a store. */
        MISSING,
        NONE
    }

    /** Returns whether records are certainly affected in a way that nobody wanted, and that is no ordinary repeat. */
    public boolean isHarmful() {
        return effect != Effect.NONE && cause != Cause.RESET && cause != Cause.INTERRUPTED && cause != Cause.TRIMMED;
    }

    /** Returns false while the break may still turn out to be a step of a reset. */
    public boolean isSettled(Instant now) {
        return (cause != Cause.COMMIT_LOST && cause != Cause.RECREATED)
                || DiagnosisTimeouts.TRANSIENT.hasPassed(at, now);
    }

    /** Returns this break as a step of a reset, if another step was seen since the application last got further. */
    public OffsetBreak asResetIfAround(Instant otherStep) {
        return effect != Effect.NONE && otherStep.isAfter(before) && !isSettled(otherStep)
                ? new OffsetBreak(topic, partition, Cause.RESET, effect, from, to, records, before, at)
                : this;
    }

    /** Returns what to keep if the same happens again in the partition. Retention deletes one segment after another. */
    public OffsetBreak followedBy(OffsetBreak next) {
        if (cause == Cause.RECORDS_DELETED && next.from == to) {
            return new OffsetBreak(
                    topic, partition, cause, effect, from, next.to, records + next.records, before, next.at);
        }
        return effect == Effect.NONE && next.from == from ? this : next;
    }
}
