package dev.topoxy.app.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Collects the values of one scrape, grouped by metric. */
public final class Samples {

    private final Map<Metric, List<CounterDataPointSnapshot>> counters = new EnumMap<>(Metric.class);
    private final Map<Metric, List<GaugeDataPointSnapshot>> gauges = new EnumMap<>(Metric.class);
    private final Map<Metric, List<HistogramDataPointSnapshot>> histograms = new EnumMap<>(Metric.class);

    /**
     * Adds the value of a counter or gauge.
     *
     * @param labels label values, in the order of {@link Metric#labels()}; enum constants appear in lower case
     */
    public void add(Metric metric, long value, Object... labels) {
        if (metric.kind() == Metric.Kind.COUNTER) {
            counters.computeIfAbsent(metric, unknown -> new ArrayList<>())
                    .add(CounterDataPointSnapshot.builder()
                            .value((double) value)
                            .labels(labels(metric, labels))
                            .build());
        } else {
            gauges.computeIfAbsent(metric, unknown -> new ArrayList<>())
                    .add(GaugeDataPointSnapshot.builder()
                            .value((double) value)
                            .labels(labels(metric, labels))
                            .build());
        }
    }

    /** Adds the values of a histogram. */
    void add(Metric metric, TimeHistogram times, Object... labels) {
        histograms
                .computeIfAbsent(metric, unknown -> new ArrayList<>())
                .add(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(times.buckets())
                        .sum(times.sumInSeconds())
                        .labels(labels(metric, labels))
                        .build());
    }

    private static Labels labels(Metric metric, Object... values) {
        return Labels.of(metric.labels(), Stream.of(values).map(Samples::text).toList());
    }

    private static String text(Object label) {
        return label instanceof Enum<?> constant ? constant.name().toLowerCase(Locale.ROOT) : label.toString();
    }

    MetricSnapshots snapshots() {
        List<MetricSnapshot> all = new ArrayList<>();
        counters.forEach((metric, points) -> all.add(new CounterSnapshot(metadata(metric), points)));
        gauges.forEach((metric, points) -> all.add(new GaugeSnapshot(metadata(metric), points)));
        histograms.forEach((metric, points) -> all.add(new HistogramSnapshot(metadata(metric), points)));
        return new MetricSnapshots(all);
    }

    private static MetricMetadata metadata(Metric metric) {
        return new MetricMetadata(metric.base(), metric.help());
    }
}
