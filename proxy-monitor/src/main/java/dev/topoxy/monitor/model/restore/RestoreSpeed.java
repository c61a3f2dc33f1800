package dev.topoxy.monitor.model.restore;

import dev.topoxy.monitor.model.restore.ChangelogReader.Gain;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures how fast a restore consumer or a global consumer catches up, over all its connections, and estimates when it
 * will finish. A consumer only reveals its position with its next fetch request, which it sends after it has worked
 * through a whole response. So the speed is measured up to the last request, and not up to the present.
 */
public final class RestoreSpeed {
    /**
     * The window over which the speed is averaged. It is long enough to smooth out single responses. It is short enough
     * to follow the change of speed when the restore leaves the compacted part of a log.
     */
    static final Duration WINDOW = Duration.ofMinutes(1);

    private static final Duration SHORTEST_WINDOW = Duration.ofSeconds(5);

    private final List<List<Gain>> curves;
    private final Instant since;
    private final Instant movedAt;

    /** Measures a restore that began at the given time. */
    public RestoreSpeed(List<ChangelogReader> connections, Instant since) {
        this.since = since;
        curves = connections.stream()
                .map(ChangelogReader::gains)
                .filter(gains -> !gains.isEmpty())
                .toList();
        movedAt = curves.stream()
                .map(gains -> gains.get(gains.size() - 1).at())
                .filter(since::isBefore)
                .max(Comparator.naturalOrder())
                .orElse(since);
    }

    /** Returns when the consumer last asked for further records. */
    public Instant movedAt() {
        return movedAt;
    }

    /** Returns the longest recent time between two samples. The consumer may need that long for a single response. */
    public Duration longestStep() {
        return curves.stream()
                .flatMap(gains -> IntStream.range(1, gains.size())
                        .filter(index -> !gains.get(index - 1).at().isBefore(since))
                        .mapToObj(index -> Duration.between(
                                gains.get(index - 1).at(), gains.get(index).at())))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /**
     * Returns when the consumer will have caught up by the given number of offsets. Returns empty if it is not catching
     * up, or has only just begun.
     */
    public Optional<Instant> endOf(long remaining) {
        Instant measuredSince = curves.stream()
                .map(gains -> gains.get(0).at())
                .min(Comparator.naturalOrder())
                .orElse(movedAt);
        Instant from = Stream.of(since, measuredSince, movedAt.minus(WINDOW))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        Duration window = Duration.between(from, movedAt);
        double gained = curves.stream()
                .mapToDouble(gains -> at(gains, movedAt) - at(gains, from))
                .sum();
        return window.compareTo(SHORTEST_WINDOW) < 0 || gained < 1
                ? Optional.empty()
                : Optional.of(movedAt.plusSeconds((int) (remaining / gained * window.toMillis() / 1_000)));
    }

    private static double at(List<Gain> gains, Instant time) {
        Gain before = gains.get(0);
        for (Gain next : gains) {
            if (next.at().isAfter(time) && before.at().isBefore(time)) {
                double part = (double) (time.toEpochMilli() - before.at().toEpochMilli())
                        / (next.at().toEpochMilli() - before.at().toEpochMilli());
                return before.offsets() + part * (next.offsets() - before.offsets());
            } else if (!next.at().isAfter(time)) {
                before = next;
            }
        }
        return before.offsets();
    }
}
