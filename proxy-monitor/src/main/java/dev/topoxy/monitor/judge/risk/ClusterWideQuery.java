package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Limits the rate of an expensive query whose response describes all topics of the cluster. Each query is followed by a
 * pause, even if new applications are waiting for an answer. The pause grows with the size of the response and with
 * repeated failures, up to ten minutes. Not thread-safe.
 */
final class ClusterWideQuery<A> {
    private static final Duration PAUSE_PER_ENTRY = Duration.ofMillis(30);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);
    private static final Backoff AFTER_FAILURE = Backoff.of(60_000, LONGEST_PAUSE.toMillis(), 0);

    private final Supplier<Answers<String, A>> query;
    private final ToIntFunction<A> entries;
    private final ModelClock clock;
    private Answers<String, A> last = Answers.notAsked();
    private long pausedUntil;
    private int failures;

    ClusterWideQuery(Supplier<Answers<String, A>> query, ToIntFunction<A> entries, ModelClock clock) {
        this.query = query;
        this.entries = entries;
        this.clock = clock;
        pausedUntil = clock.nanoTime();
    }

    /**
     * Returns the last answer if it has not been released yet, and otherwise runs the query. During a pause, the query
     * is not run, and the result only contains the last error, if any. Blocks.
     */
    Answers<String, A> ask() {
        if (last.values().isEmpty() && clock.nanoTime() - pausedUntil >= 0) {
            last = query.get();
            failures = last.errors().isEmpty() ? 0 : failures + 1;
            Duration pause = failures > 0
                    ? Duration.ofMillis(AFTER_FAILURE.delayMs(failures - 1))
                    : PAUSE_PER_ENTRY.multipliedBy(
                            last.values().values().stream().mapToInt(entries).sum());
            pausedUntil = clock.nanoTime() + Math.min(pause.toNanos(), LONGEST_PAUSE.toNanos());
        }
        return last;
    }

    /** Drops the answer, which is too large to keep. */
    void release() {
        last = new Answers<>(Map.of(), last.errors());
    }
}
