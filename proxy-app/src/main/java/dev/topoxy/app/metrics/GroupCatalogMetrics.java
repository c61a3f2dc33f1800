package dev.topoxy.app.metrics;

import dev.topoxy.filters.coordinator.version.DescriptionSizes;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Exports how many streams groups of a cluster are in each topology description state. Also exports the size and the
 * lag of the store that keeps these descriptions.
 */
public final class GroupCatalogMetrics implements MetricSource {

    /** Half of the default {@code scrape_timeout} of Prometheus. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final GroupCatalog catalog;
    private final DescriptionSizes sizes;
    private final TaskRunner.Backend threads = TaskRunner.SYSTEM.backend();
    private CompletableFuture<Map<DescriptionState, Integer>> counting = CompletableFuture.completedFuture(Map.of());

    public GroupCatalogMetrics(GroupCatalog catalog, DescriptionSizes sizes) {
        this.catalog = catalog;
        this.sizes = sizes;
    }

    /**
     * Counts the groups on another thread, and returns empty after a timeout. Counting reads the monitor's state, and
     * blocks if the monitor hangs. The scrape must still succeed then, because other metrics reveal the hang.
     */
    private synchronized Optional<Map<DescriptionState, Integer>> countGroups() {
        if (counting.isDone()) {
            counting = CompletableFuture.supplyAsync(catalog::counts, work -> threads.execute("group-counts", work));
            threads.await(counting, TIMEOUT);
        }
        return counting.isDone() ? Optional.of(counting.join()) : Optional.empty();
    }

    @Override
    public void collect(Samples out) {
        countGroups().ifPresent(counts -> {
            for (DescriptionState state : DescriptionState.values()) {
                out.add(Metric.GROUPS, counts.getOrDefault(state, 0), catalog.cluster(), state);
            }
        });
        out.add(Metric.DESCRIPTIONS, catalog.storedCount(), catalog.cluster());
        sizes.total().ifPresent(bytes -> out.add(Metric.DESCRIPTIONS_BYTES, bytes, catalog.cluster()));
        out.add(Metric.STORE_LOADED, catalog.isLoaded() ? 1 : 0, catalog.cluster());
        catalog.lag().ifPresent(lag -> {
            lag.records().ifPresent(records -> out.add(Metric.STORE_LAG_RECORDS, records, catalog.cluster()));
            out.add(Metric.STORE_LAG, lag.complete().toSeconds(), catalog.cluster());
        });
    }
}
