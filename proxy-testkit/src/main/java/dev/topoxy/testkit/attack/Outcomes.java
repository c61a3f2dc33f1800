package dev.topoxy.testkit.attack;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts the responses and failures that the clients of an attack see. Thread-safe. */
public final class Outcomes {

    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    /** Counts an outcome. */
    void count(String outcome) {
        counts.merge(outcome, 1, Integer::sum);
    }

    /** Adds the counts of another round. */
    void add(Outcomes others) {
        others.counts.forEach((outcome, count) -> counts.merge(outcome, count, Integer::sum));
    }

    /** Returns the number of times that each outcome occurred. */
    public Map<String, Integer> counts() {
        return Map.copyOf(counts);
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
