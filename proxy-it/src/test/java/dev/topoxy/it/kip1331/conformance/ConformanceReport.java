package dev.topoxy.it.kip1331.conformance;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the report for the build output. */
final class ConformanceReport {

    private ConformanceReport() {}

    /** Returns all unexpected differences, followed by a summary. */
    static String of(List<Outcome> outcomes) {
        long differing = outcomes.stream().filter(Outcome::differs).count();
        return outcomes.stream()
                        .flatMap(outcome -> Stream.concat(
                                outcome.failures().stream()
                                        .map(failure -> outcome.scenario() + " failed at " + failure),
                                outcome.unexpected().stream().map(Difference::toString)))
                        .map(line -> line + "\n")
                        .collect(Collectors.joining("", "\n", ""))
                + "conformance: %d scenarios, %d differ".formatted(outcomes.size(), differing);
    }
}
