package dev.topoxy.monitor.observe.group;

import java.time.Duration;

/**
 * How long the monitor keeps observations that are no longer updated. Observations that the diagnosis compares with
 * each other must use the same constant, so that they expire together.
 */
public final class RetentionPeriods {
    /** For the last summary of a proxy, and for recent history. */
    public static final Duration RECENT = Duration.ofHours(1);

    /** For a group that has stopped. This is the default of {@code offsets.retention.minutes}. */
    public static final Duration GROUP = Duration.ofDays(7);

    /** For data that must outlive the committed offsets of its group, to show that they were lost. */
    public static final Duration BEYOND_OFFSETS = GROUP.multipliedBy(2);

    private RetentionPeriods() {}
}
