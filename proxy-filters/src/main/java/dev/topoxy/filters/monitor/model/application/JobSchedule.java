package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.observe.offset.Uptime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Learns whether a group is a job, which works off its records, ends, and returns after a pause. Times are those of the
 * steady clock. Immutable.
 *
 * @param startedAt when its latest run began
 * @param seenAt the last sign of life of that run
 * @param hasFinished whether that run has processed all that waited at its start
 * @param cycles the runs before it, the latest first. All have finished.
 */
record JobSchedule(long startedAt, long seenAt, boolean hasFinished, List<Cycle> cycles) {

    static final JobSchedule NONE = new JobSchedule(Uptime.NEVER, Uptime.NEVER, false, List.of());

    private static final int CYCLES = 4;

    /** A run and the pause after it, in milliseconds. Checkpoints contain this record. */
    record Cycle(long run, long pause) {}

    /**
     * Returns the schedule after a diagnosis.
     *
     * @param signOfLife the last time at which the group was seen to run
     * @param isProcessedUntil returns whether all records are processed that had arrived by a time
     */
    JobSchedule after(long signOfLife, long now, LongPredicate isProcessedUntil) {
        if (signOfLife == Uptime.NEVER || (signOfLife <= seenAt && isPause(now - seenAt))) {
            return this;
        }
        if (seenAt != Uptime.NEVER && !isPause(signOfLife - seenAt)) {
            return new JobSchedule(startedAt, Math.max(seenAt, signOfLife), isProcessedUntil.test(startedAt), cycles);
        }
        List<Cycle> finished = hasFinished
                ? Stream.concat(Stream.of(new Cycle(seenAt - startedAt, signOfLife - seenAt)), cycles.stream())
                        .limit(CYCLES)
                        .toList()
                : List.of();
        return new JobSchedule(signOfLife, signOfLife, isProcessedUntil.test(signOfLife), finished);
    }

    private static boolean isPause(long millis) {
        return Patience.RESTART.isOverAfter(Duration.ofMillis(millis));
    }

    /** Returns the pause that is to be expected if the latest run is over, or empty if the group is no job. */
    Optional<Duration> usualPause() {
        if (!hasFinished || cycles.isEmpty()) {
            return Optional.empty();
        }
        long[] pauses = cycles.stream().mapToLong(Cycle::pause).sorted().toArray();
        // A single long pause was an incident.
        long usual = pauses[Math.max(0, pauses.length - 2)];
        Cycle last = cycles.get(0);
        long run = seenAt - startedAt;
        // A service that has returned from one outage is no job. It runs for longer than it was away.
        boolean mostlyPauses = Math.max(run, last.run) < usual;
        boolean repeats = cycles.size() > 1
                && isSimilar(last.pause, cycles.get(1).pause)
                && isSimilar(last.run, cycles.get(1).run)
                && isSimilar(run, last.run);
        return mostlyPauses || repeats ? Optional.of(Duration.ofMillis(usual)) : Optional.empty();
    }

    private static boolean isSimilar(long one, long other) {
        return Math.max(one, other) <= 2 * Math.min(one, other);
    }
}
