package dev.topoxy.filters.diagnosis;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Learns the pauses between the drops of each application. Dropped records count for a minute, but the application has
 * recovered as soon as the next ones are overdue. One thread uses it.
 */
final class DropRhythm {

    /** Clients report every ten seconds by default. */
    private static final Duration MIN_PAUSE = Duration.ofSeconds(10);

    /** Without a diagnosis that finds drops for this long, the next ones are unrelated. */
    private static final Duration EPISODE_GAP = Duration.ofMinutes(1);

    /**
     * A time during which an application drops records.
     *
     * @param total the records that its tasks have dropped since they started
     * @param grownAt when that number last grew
     * @param pause the longest time for which it has not
     */
    private record Episode(Instant start, Instant checkedAt, long total, Instant grownAt, Duration pause) {

        boolean lastsUntil(Instant now) {
            return !now.isBefore(checkedAt) && now.isBefore(checkedAt.plus(EPISODE_GAP));
        }

        Episode next(long newTotal, Instant now) {
            return newTotal > total
                    ? new Episode(
                            start, now, newTotal, now, Collections.max(List.of(pause, Duration.between(grownAt, now))))
                    : new Episode(start, now, newTotal, grownAt, pause);
        }
    }

    private final BoundedMap<String, Episode> episodes;

    DropRhythm(HeapShare share, LongSupplier nanoTime) {
        episodes = new BoundedMap<>(share, EPISODE_GAP, nanoTime);
    }

    /** Returns whether the next drops are overdue. Must be called at each diagnosis that finds dropped records. */
    boolean haveEnded(Application application) {
        Instant now = application.time();
        long total = application.metrics().tasks().stream()
                .flatMapToLong(task -> task.dropped().stream())
                .sum();
        Episode before = episodes.get(application.name());
        Episode episode = before != null && before.lastsUntil(now)
                ? before.next(total, now)
                : new Episode(now, now, total, now, MIN_PAUSE);
        episodes.put(application.name(), episode);
        // The pauses are known by the time the problem is reported.
        return !now.isBefore(episode.start.plus(Kind.RECORDS_DROPPED.reportAfter()))
                && now.isAfter(episode.grownAt.plus(episode.pause).plus(Application.INTERVAL.multipliedBy(2)));
    }
}
