package dev.topoxy.it.kip1331.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.process.Workspace;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plays the scenarios that {@link ConformanceIT} leaves out because they wait for a minute. */
class BackoffConformanceIT {

    @Test
    void the_proxy_asks_again_like_a_native_broker() throws Exception {
        try (ConformanceTargets targets = ConformanceTargets.start(Workspace.target("conformance-backoff"), true)) {
            List<Outcome> outcomes =
                    new ScenarioRunner(targets, new KnownDifferences()).execute(PluginScenarios.longRunning());

            assertThat(outcomes).isNotEmpty().allSatisfy(outcome -> {
                assertThat(outcome.failures()).isEmpty();
                assertThat(outcome.unexpected()).isEmpty();
            });
        }
    }
}
