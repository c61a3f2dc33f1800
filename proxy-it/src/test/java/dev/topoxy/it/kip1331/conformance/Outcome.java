package dev.topoxy.it.kip1331.conformance;

import java.util.List;

/**
 * The result of a scenario.
 *
 * @param unexpected differences that are not in {@link KnownDifferences}
 * @param failures targets at which the scenario failed, with the reasons
 */
record Outcome(String scenario, List<Difference> unexpected, List<String> failures) {

    Outcome {
        unexpected = List.copyOf(unexpected);
        failures = List.copyOf(failures);
    }

    boolean differs() {
        return !unexpected.isEmpty() || !failures.isEmpty();
    }
}
