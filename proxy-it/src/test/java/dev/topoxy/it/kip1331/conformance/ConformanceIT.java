package dev.topoxy.it.kip1331.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.process.Workspace;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/** Checks that the proxy with an older broker responds like a native broker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConformanceIT {

    private static final int MIN_SCENARIOS = 150;

    private final KnownDifferences known = new KnownDifferences();
    private List<Outcome> outcomes = List.of();

    List<Outcome> playScenarios(KnownDifferences differences) throws Exception {
        try (ConformanceTargets targets = ConformanceTargets.start(Workspace.target("conformance"), true)) {
            return new ScenarioRunner(targets, differences).execute(Scenarios.quick());
        }
    }

    @BeforeAll
    void execute() throws Exception {
        outcomes = playScenarios(known);
    }

    @AfterAll
    void print() {
        System.out.println(ConformanceReport.of(outcomes));
    }

    @TestFactory
    Stream<DynamicTest> the_proxy_responds_like_a_native_broker() {
        return outcomes.stream()
                .map(outcome -> DynamicTest.dynamicTest(outcome.scenario(), () -> {
                    assertThat(outcome.failures()).isEmpty();
                    assertThat(outcome.unexpected()).isEmpty();
                }));
    }

    @Test
    void all_known_differences_still_exist() {
        assertThat(known.unusedReasons()).isEmpty();
    }

    @Test
    void no_scenario_is_missing() {
        assertThat(outcomes).hasSizeGreaterThanOrEqualTo(MIN_SCENARIOS);
        assertThat(outcomes).extracting(Outcome::scenario).doesNotHaveDuplicates();
    }
}
