package dev.topoxy.app.metrics;

import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.monitor.Applications;
import dev.topoxy.filters.monitor.DiagnosisHealth;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem;
import java.util.Map;

/** Reports the groups of a cluster by state, their problems by kind, and the content and lag of its store. */
public final class GroupCatalogMetrics implements MetricSource {

    private final Applications applications;

    public GroupCatalogMetrics(Applications applications) {
        this.applications = applications;
    }

    @Override
    public void collect(Samples out) {
        GroupCatalog catalog = applications.groups();
        Map<Problem.Kind, Integer> problems = applications.problemCounts();
        for (Problem.Kind kind : Problem.Kind.values()) {
            out.add(Metric.APPLICATION_PROBLEMS, problems.getOrDefault(kind, 0), catalog.cluster(), kind);
        }
        DiagnosisHealth diagnosis = applications.diagnosisHealth();
        out.add(Metric.DIAGNOSIS_DURATION, diagnosis.duration(), catalog.cluster());
        out.add(Metric.DIAGNOSIS_AGE, diagnosis.age(), catalog.cluster());
        out.add(Metric.DIAGNOSIS_FAILURES, diagnosis.failures(), catalog.cluster());
        Map<DescriptionState, Integer> counts = catalog.counts();
        for (DescriptionState state : DescriptionState.values()) {
            out.add(Metric.GROUPS, counts.getOrDefault(state, 0), catalog.cluster(), state);
        }
        out.add(Metric.DESCRIPTIONS, catalog.storedCount(), catalog.cluster());
        applications.sizes().total().ifPresent(bytes -> out.add(Metric.DESCRIPTIONS_BYTES, bytes, catalog.cluster()));
        out.add(Metric.STORE_LOADED, catalog.isLoaded() ? 1 : 0, catalog.cluster());
        catalog.lag().ifPresent(lag -> {
            lag.records().ifPresent(records -> out.add(Metric.STORE_LAG_RECORDS, records, catalog.cluster()));
            out.add(Metric.STORE_LAG, lag.complete().toSeconds(), catalog.cluster());
        });
    }
}
