package dev.topoxy.it.health.day;

import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/** Counts how often each {@link Law} was applied to a subject, and logs each time that one was broken. */
final class Judgments {

    private final String subject;
    private final DayLog log;
    private final Map<Law, Integer> counts = new EnumMap<>(Law.class);

    Judgments(String subject, DayLog log) {
        this.subject = subject;
        this.log = log;
    }

    /** Notes that a law was applied to something that a view has shown. */
    void add(Law law, Instant at, boolean holds, String ifBroken) {
        counts.merge(law, 1, Integer::sum);
        if (!holds) {
            log.mismatch(at, subject, "breaks the law \"" + law + "\"", ifBroken);
        }
    }

    void addAll(Judgments other) {
        other.counts.forEach((law, count) -> counts.merge(law, count, Integer::sum));
    }

    /** Logs a mismatch for each of the laws that has judged nothing, for example because a field was renamed. */
    void require(Set<Law> laws) {
        laws.stream()
                .filter(law -> !counts.containsKey(law))
                .forEach(law ->
                        log.mismatch(Instant.now(), subject, "the law \"" + law + "\"", "it has judged nothing"));
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
