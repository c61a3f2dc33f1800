package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Instant;

/**
 * A range of offsets in one partition that an application has skipped, has read twice or has lost from a changelog,
 * together with the cause. Such a break occurs when a consumer or a restore does not continue from the application's
 * last position. The monitor saves this record by its component names, so do not rename them.
 *
 * @param from the first of these offsets
 * @param to the offset after the last one
 * @param records how many of the offsets probably hold records, as opposed to transaction markers
 * @param before when the application last made progress in the partition before the break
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

    /** Why the application did not continue from its last position. */
    public enum Cause {
        /** Retention or a tool has deleted records before they were read. */
        RECORDS_DELETED,
        /** The committed offset has expired or was deleted, or a partition was added and has none yet. */
        COMMIT_LOST,
        /** The topic was deleted, and created again. */
        RECREATED,
        /**
         * The log was truncated. With the effect {@code NONE}, truncation is only one possible reason why a consumer
         * went back.
         */
        TRUNCATED,
        /**
         * The broker has removed records from the start of a changelog, as a restore has shown. That is normal for
         * window stores.
         */
        TRIMMED,
        /** Somebody has moved the offsets on purpose. */
        RESET,
        /** A consumer has stopped or gone back before it committed the records that it had fetched. */
        INTERRUPTED
    }

    /** What became of the records. */
    public enum Effect {
        SKIPPED,
        REPEATED,
        /** The records are missing from the changelog of a state store. */
        MISSING,
        NONE
    }

    /**
     * Returns whether records were certainly skipped, repeated or lost by accident. A reset, the normal repeat of
     * uncommitted records, and a trimmed changelog do not count.
     */
    public boolean isHarmful() {
        return effect != Effect.NONE && cause != Cause.RESET && cause != Cause.INTERRUPTED && cause != Cause.TRIMMED;
    }

    /** Returns false while the break may still turn out to be one step of a deliberate application reset. */
    public boolean isSettled(Instant now) {
        return (cause != Cause.COMMIT_LOST && cause != Cause.RECREATED)
                || DiagnosisTimeouts.TRANSIENT.hasPassed(at, now);
    }

    /**
     * Returns this break with the cause {@code RESET} if another step of an application reset was seen around it: after
     * the application last made progress, and while this break is not settled yet. Otherwise returns this break.
     */
    public OffsetBreak asResetIfAround(Instant otherStep) {
        return effect != Effect.NONE && otherStep.isAfter(before) && !isSettled(otherStep)
                ? new OffsetBreak(topic, partition, Cause.RESET, effect, from, to, records, before, at)
                : this;
    }

    /**
     * Combines this break with a later break of the same kind in the same partition. Adjacent ranges of deleted records
     * are joined, because retention deletes one segment after another.
     */
    public OffsetBreak followedBy(OffsetBreak next) {
        if (cause == Cause.RECORDS_DELETED && next.from == to) {
            return new OffsetBreak(
                    topic, partition, cause, effect, from, next.to, records + next.records, before, next.at);
        }
        return effect == Effect.NONE && next.from == from ? this : next;
    }
}
