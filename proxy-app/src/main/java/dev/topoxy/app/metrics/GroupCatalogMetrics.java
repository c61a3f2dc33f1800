package dev.topoxy.app.metrics;

import dev.topoxy.filters.coordinator.version.DescriptionSizes;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import java.util.Map;

/** Reports the groups of a cluster by state, and the content and lag of its store. */
public record GroupCatalogMetrics(GroupCatalog catalog, DescriptionSizes sizes) implements MetricSource {

    @Override
    public void collect(Samples out) {
        Map<DescriptionState, Integer> counts = catalog.counts();
        for (DescriptionState state : DescriptionState.values()) {
            out.add(Metric.GROUPS, counts.getOrDefault(state, 0), catalog.cluster(), state);
        }
        out.add(Metric.DESCRIPTIONS, catalog.storedCount(), catalog.cluster());
        sizes.total().ifPresent(bytes -> out.add(Metric.DESCRIPTIONS_BYTES, bytes, catalog.cluster()));
        out.add(Metric.STORE_LOADED, catalog.isLoaded() ? 1 : 0, catalog.cluster());
        catalog.lag().ifPresent(lag -> {
            lag.records().ifPresent(records -> out.add(Metric.STORE_LAG_RECORDS, records, catalog.cluster()));
            out.add(Metric.STORE_LAG, lag.complete().toSeconds(), catalog.cluster());
        });
    }
}
