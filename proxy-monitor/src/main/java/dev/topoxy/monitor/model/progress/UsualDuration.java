package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.observe.offset.ClockReading;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Learns how long something usually takes, such as the wait for a commit. Times are in milliseconds.
 *
 * @param recent the last durations, the latest first
 * @param excessive the durations measured since the recent ones, if all of them were long enough for an alarm
 * @param confirmedAt when the latest of the recent durations ended
 */
record UsualDuration(List<Long> recent, List<Long> excessive, long confirmedAt) {

    static final UsualDuration UNKNOWN = new UsualDuration(List.of(), List.of(), ClockReading.NEVER);

    private static final int ENOUGH = 3;
    private static final int KEPT = 8;

    static UsualDuration known(long usual, long confirmedAt) {
        return new UsualDuration(Collections.nCopies(ENOUGH, usual), List.of(), confirmedAt);
    }

    UsualDuration after(long took, long now) {
        return new UsualDuration(prepend(took, recent), List.of(), now);
    }

    /**
     * Adds a duration that was long enough for an alarm. A single incident does not change the usual duration. Three
     * long durations in a row become the new usual duration.
     */
    UsualDuration afterIncident(long took, long now) {
        List<Long> inRow = prepend(took, excessive);
        return inRow.size() < ENOUGH
                ? new UsualDuration(recent, inRow, confirmedAt)
                : known(Collections.min(inRow), now);
    }

    private static List<Long> prepend(long first, List<Long> others) {
        return Stream.concat(Stream.of(first), others.stream()).limit(KEPT).toList();
    }

    boolean isKnown() {
        return recent.size() >= ENOUGH;
    }

    /** Returns the second longest of the last durations, so that a single long one does not count. */
    Duration usual() {
        return fromLongest(1);
    }

    Duration longest() {
        return fromLongest(0);
    }

    private Duration fromLongest(int rank) {
        return Duration.ofMillis(recent.stream()
                .sorted(Comparator.reverseOrder())
                .skip(rank)
                .findFirst()
                .orElse(0L));
    }
}
