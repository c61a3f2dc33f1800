package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.process.Workspace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Checks that the coordinator needs no monitor to respond like a native broker. Meanwhile, a second proxy has a monitor, and
 * plays the scenarios that {@link ConformanceIT} leaves out because they wait for a minute.
 */
class UnmonitoredConformanceIT extends ConformanceIT {

    @Override
    List<Outcome> playScenarios(KnownDifferences differences) throws Exception {
        try (ConformanceTargets unmonitored =
                        ConformanceTargets.start(Workspace.target("conformance-unmonitored"), false);
                ConformanceTargets monitored =
                        unmonitored.withAnotherProxy(Workspace.target("conformance-backoff"), true)) {
            CompletableFuture<List<Outcome>> withMonitor =
                    CompletableFuture.supplyAsync(() -> playLongRunning(monitored));
            List<Outcome> withoutMonitor = new ScenarioRunner(unmonitored, differences).execute(Scenarios.all());
            return Stream.concat(withoutMonitor.stream(), withMonitor.join().stream())
                    .toList();
        }
    }

    private static List<Outcome> playLongRunning(ConformanceTargets monitored) {
        List<Scenario> renamed = PluginScenarios.longRunning().stream()
                .map(scenario -> new Scenario(scenario.name() + "-with-a-monitor", scenario.script()))
                .toList();
        return new ScenarioRunner(monitored, new KnownDifferences()).execute(renamed);
    }
}
