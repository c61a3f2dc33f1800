package dev.topoxy.it.kip1331.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs scenarios at both targets. Some run concurrently, because many of them wait. */
final class ScenarioRunner {

    private static final int THREADS = 4;

    private record Recording(JsonNode transcript, List<String> failures) {}

    private final ConformanceTargets targets;
    private final KnownDifferences known;

    ScenarioRunner(ConformanceTargets targets, KnownDifferences known) {
        this.targets = targets;
        this.known = known;
    }

    /** Returns the results in the order of the scenarios. */
    List<Outcome> execute(List<Scenario> scenarios) {
        ExecutorService scenarioThreads = Executors.newFixedThreadPool(THREADS);
        ExecutorService referenceThreads = Executors.newCachedThreadPool();
        try {
            List<CompletableFuture<Outcome>> running = scenarios.stream()
                    .map(scenario ->
                            CompletableFuture.supplyAsync(() -> execute(scenario, referenceThreads), scenarioThreads))
                    .toList();
            return running.stream().map(CompletableFuture::join).toList();
        } finally {
            scenarioThreads.shutdownNow();
            referenceThreads.shutdownNow();
        }
    }

    private static String shortened(String text) {
        return text.length() > 1_500 ? "..." + text.substring(text.length() - 1_500) : text;
    }

    private Outcome execute(Scenario scenario, ExecutorService referenceThreads) {
        CompletableFuture<Recording> reference =
                CompletableFuture.supplyAsync(() -> execute(scenario, targets.reference()), referenceThreads);
        Recording proxied = execute(scenario, targets.proxied());
        List<Difference> unexpected =
                Difference.between(scenario.name(), reference.join().transcript(), proxied.transcript()).stream()
                        .filter(difference -> !known.accept(difference))
                        .toList();
        List<String> failures = new ArrayList<>(reference.join().failures());
        failures.addAll(proxied.failures());
        return new Outcome(scenario.name(), unexpected, failures);
    }

    private static Recording execute(Scenario scenario, ConformanceTarget target) {
        JsonNode transcript = Normalizer.JSON.createObjectNode();
        try (ScenarioRun run = new ScenarioRun(scenario, target)) {
            transcript = run.transcript();
            scenario.script().execute(run);
            return new Recording(transcript, List.of());
        } catch (Exception | AssertionError e) {
            return new Recording(
                    transcript, List.of(target.name() + ": " + e + " after " + shortened(transcript.toString())));
        }
    }
}
