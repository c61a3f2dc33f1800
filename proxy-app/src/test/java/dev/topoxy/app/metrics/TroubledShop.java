package dev.topoxy.app.metrics;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.cluster.Applications;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.telemetry.ApplicationMetrics.State;
import dev.topoxy.filters.telemetry.ApplicationMetrics.StreamProcess;
import dev.topoxy.filters.testkit.Clocks;
import dev.topoxy.filters.testkit.Offsets;
import dev.topoxy.filters.testkit.ReportedMetrics;
import dev.topoxy.filters.version.GroupCatalog;
import dev.topoxy.filters.version.TopologySummaryCache;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A cluster with the application {@code shop}. An instance has failed, and a restore is stuck. */
final class TroubledShop {

    private TroubledShop() {}

    static Applications cluster() {
        HeapShare share = HeapShare.unlimited();
        GroupRegistry registry = new GroupRegistry(share, System::nanoTime);
        GroupCatalog groups = new GroupCatalog(
                "main",
                registry,
                Optional.empty(),
                name -> Optional.empty(),
                name -> TopologyChanges.REJECT,
                new TopologySummaryCache(share, new Throttle()),
                () -> ReportedMetrics.NOW);
        ReportedMetrics metrics = new ReportedMetrics("shop");
        metrics.processes.add(
                new StreamProcess("failed", ReportedMetrics.NOW, State.FAILED, OptionalLong.of(0), OptionalLong.of(2)));
        metrics.processes.add(
                new StreamProcess("hurt", ReportedMetrics.NOW, State.RUNNING, OptionalLong.of(0), OptionalLong.of(1)));
        metrics.restore("0_1", 500, 1_000, ReportedMetrics.NOW.minusSeconds(3_600));
        Applications cluster = new Applications(
                groups,
                Fleet.of(registry),
                metrics,
                Offsets.none(),
                share,
                share,
                Clocks.inline(Clocks.wall(() -> ReportedMetrics.NOW)));
        cluster.diagnose();
        return cluster;
    }

    /** Returns the lines of {@code /metrics/applications}. */
    static List<String> export(Applications cluster) {
        StringWriter export = new StringWriter();
        PrometheusExport.write(List.of(cluster), new PrintWriter(export));
        return export.toString().lines().toList();
    }
}
