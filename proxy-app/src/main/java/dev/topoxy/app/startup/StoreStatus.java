package dev.topoxy.app.startup;

import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.TopologyHistory;
import java.util.Optional;

/** Reports whether the description store or plugin of a cluster can be used. */
record StoreStatus(String cluster, TopologyDescriptionService store) implements MetricSource {

    /** Returns why descriptions are unavailable, as a sentence. Does not block. */
    Optional<String> problem() {
        return store.outage()
                .or(() -> store.history().map(TopologyHistory::isLoaded).orElse(true)
                        ? Optional.empty()
                        : Optional.of("The store has not been read completely. Descriptions may be missing."));
    }

    @Override
    public void collect(Samples out) {
        out.add(Metric.STORE_AVAILABLE, problem().isEmpty() ? 1 : 0, cluster);
    }
}
