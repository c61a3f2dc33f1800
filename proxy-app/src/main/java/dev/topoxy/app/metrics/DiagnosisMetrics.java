package dev.topoxy.app.metrics;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.view.Applications;
import java.util.Map;

/**
 * Exports how many problems of each kind the applications of a cluster have, and the duration, age and failures of the
 * periodic diagnosis that finds them. Exports nothing while monitoring is off.
 */
public record DiagnosisMetrics(String cluster, Applications applications) implements MetricSource {

    @Override
    public void collect(Samples out) {
        applications.diagnosisHealth().ifPresent(diagnosis -> {
            Map<Problem.Kind, Integer> problems = applications.problemCounts();
            for (Problem.Kind kind : Problem.Kind.values()) {
                out.add(Metric.APPLICATION_PROBLEMS, problems.getOrDefault(kind, 0), cluster, kind);
            }
            out.add(Metric.APPLICATIONS_COMPLETE, applications.isComplete() ? 1 : 0, cluster);
            out.add(Metric.DIAGNOSIS_DURATION, diagnosis.duration(), cluster);
            out.add(Metric.DIAGNOSIS_AGE, diagnosis.age(), cluster);
            out.add(Metric.DIAGNOSIS_FAILURES, diagnosis.failures(), cluster);
        });
    }
}
