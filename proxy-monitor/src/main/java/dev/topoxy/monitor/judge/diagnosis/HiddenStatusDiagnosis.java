package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.traffic.Failure;

/**
 * Finds the reason for a heartbeat that {@linkplain Failure#mayHideStatus has failed in place of a status}. The error has
 * no message, so the reason must come from what is known of the application's inputs.
 */
final class HiddenStatusDiagnosis {

    private HiddenStatusDiagnosis() {}

    /**
     * Returns the problem of a missing or grown input, if there is one.
     *
     * @param unexplained the problem that only quotes the error, and says what to check
     */
    static Problem of(Application application, Failure failure, Problem unexplained) {
        FindingText evidence = FindingText.of("The broker has failed a heartbeat with " + failure.error()
                + ", which it returns in place of this reason if `application.server` is set (KAFKA-21486).");
        return AssignmentStatusDiagnosis.ofUnknownInputs(application, failure.first())
                .or(() -> PartitionCountDiagnosis.ofGrownInput(application, failure.first()))
                .map(problem -> problem.adding(evidence))
                .orElse(unexplained);
    }
}
