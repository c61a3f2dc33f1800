package dev.topoxy.monitor.round;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Freezes the title and text of each problem for five minutes, for use as metric labels. The numbers in a text change
 * with every diagnosis, and each new label value would create a new time series.
 */
final class StableProblemTexts {

    private static final Duration KEPT = Duration.ofMinutes(5);

    private record Key(String application, Problem.Kind kind, String subject, Instant since) {}

    private final BoundedMap<Key, Problem> kept;

    StableProblemTexts(HeapShare share, LongSupplier nanoTime) {
        kept = new BoundedMap<>(share, KEPT, nanoTime);
    }

    /** Returns a problem with its frozen title and text, or empty if there is no memory to keep them. */
    Optional<Problem> of(String application, Problem problem) {
        Key key = new Key(application, problem.kind(), problem.subject(), problem.since());
        return kept.find(key).or(() -> Optional.of(problem).filter(any -> kept.tryPutQuietly(key, problem)));
    }
}
