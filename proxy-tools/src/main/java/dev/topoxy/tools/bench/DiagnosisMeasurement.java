package dev.topoxy.tools.bench;

import dev.topoxy.testkit.incident.IncidentSuite;
import dev.topoxy.testkit.incident.IncidentSuite.Outcome;
import dev.topoxy.testkit.process.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/**
 * Measures the time from the evidence of each incident to its diagnosis, and from the recovery to the end of the problem.
 * The evidence of a loop is its third repetition, and that of an error is the action that causes it. One round suffices,
 * because the times are mostly those of timers.
 */
final class DiagnosisMeasurement {

    private static final Duration END_BOUND = Duration.ofMinutes(2);

    private DiagnosisMeasurement() {}

    /** Adds the samples. Throws if an incident has failed or has exceeded a bound. */
    static void run(BenchResults samples) {
        List<Outcome> outcomes = play();
        for (Outcome outcome : outcomes) {
            add(samples, outcome, BenchMetric.DIAGNOSIS_SECONDS, outcome.timeToDiagnosis());
            add(
                    samples,
                    outcome,
                    BenchMetric.BOUND_SECONDS,
                    outcome.timeToDiagnosis().map(any -> outcome.bound()));
            add(samples, outcome, BenchMetric.END_SECONDS, outcome.timeToEnd());
        }
        List<String> missed = outcomes.stream()
                .filter(outcome -> outcome.failure().isPresent()
                        || exceeds(outcome.timeToDiagnosis(), outcome.bound())
                        || exceeds(outcome.timeToEnd(), END_BOUND))
                .map(Outcome::name)
                .toList();
        if (!missed.isEmpty()) {
            throw new IllegalStateException("These incidents have failed or exceeded a bound: " + missed);
        }
    }

    private static List<Outcome> play() {
        try {
            return IncidentSuite.play(
                    Pattern.compile(System.getProperty("topoxy.incidents", "")), Workspace.target("bench-incidents"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("The cluster could not be prepared", e);
        }
    }

    private static void add(BenchResults samples, Outcome outcome, BenchMetric metric, Optional<Duration> time) {
        time.ifPresent(known ->
                samples.add(new Sample(Workloads.DIAGNOSIS, outcome.name(), 1, metric, known.toMillis() / 1_000.0)));
    }

    private static boolean exceeds(Optional<Duration> time, Duration bound) {
        return time.filter(known -> known.compareTo(bound) > 0).isPresent();
    }
}
