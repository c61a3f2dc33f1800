package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.ClockReading;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Learns whether a group is a periodic job, which processes its records, ends, and returns after a longer pause. A job
 * is not reported as stopped during its usual pause. A group counts as a job after three similar cycles of run and
 * pause, and stops counting as a job after a cycle that differs. Times are milliseconds of the monotonic clock.
 * Immutable.
 *
 * <p>For example, a consumer runs for 2 minutes each hour. When its fourth run has finished, its usual pause is 58
 * minutes.
 *
 * @param startedAt when the latest run began
 * @param seenAt the last sign of life of that run
 * @param hasFinished whether that run has processed all records that waited at its start, and has ended cleanly
 * @param cycles the earlier runs, the latest first. All of them have finished.
 */
record JobSchedule(long startedAt, long seenAt, boolean hasFinished, List<Cycle> cycles) {

    static final JobSchedule NONE = new JobSchedule(ClockReading.NEVER, ClockReading.NEVER, false, List.of());

    private static final int CYCLES = 3;

    /** A run and the pause after it, in milliseconds. This record is part of the monitor's saved state. */
    record Cycle(long run, long pause) {}

    /**
     * Returns the schedule after a diagnosis.
     *
     * @param signOfLife the last time at which the group was seen to run
     * @param hasFinishedRun returns whether the run that began at the given time has finished
     */
    JobSchedule after(long signOfLife, long now, LongPredicate hasFinishedRun) {
        if (signOfLife == ClockReading.NEVER || (signOfLife <= seenAt && isPause(now - seenAt))) {
            return this;
        }
        if (seenAt != ClockReading.NEVER && !isPause(signOfLife - seenAt)) {
            return new JobSchedule(startedAt, Math.max(seenAt, signOfLife), hasFinishedRun.test(startedAt), cycles);
        }
        List<Cycle> finished = hasFinished
                ? Stream.concat(Stream.of(new Cycle(seenAt - startedAt, signOfLife - seenAt)), cycles.stream())
                        .limit(CYCLES)
                        .toList()
                : List.of();
        return new JobSchedule(signOfLife, signOfLife, hasFinishedRun.test(signOfLife), finished);
    }

    private static boolean isPause(long millis) {
        return DiagnosisTimeouts.RESTART.isOverAfter(Duration.ofMillis(millis));
    }

    /**
     * Returns the pause to expect after the latest run. Returns empty if that run has not finished, or if the group is
     * not a periodic job.
     */
    Optional<Duration> usualPause() {
        if (!hasFinished || cycles.size() < CYCLES) {
            return Optional.empty();
        }
        LongSummaryStatistics pauses = cycles.stream().mapToLong(Cycle::pause).summaryStatistics();
        LongSummaryStatistics runs = cycles.stream().mapToLong(Cycle::run).summaryStatistics();
        runs.accept(seenAt - startedAt);
        boolean areAlike =
                pauses.getMax() <= pauses.getMin() + pauses.getMin() / 4 && !isPause(runs.getMax() - 2 * runs.getMin());
        // The pauses must be longer than the runs. That excludes a service that fails at the same time each day.
        return areAlike && runs.getMax() < pauses.getMin()
                ? Optional.of(Duration.ofMillis(pauses.getMax()))
                : Optional.empty();
    }
}
