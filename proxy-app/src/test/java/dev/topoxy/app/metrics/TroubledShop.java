package dev.topoxy.app.metrics;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamProcess;
import dev.topoxy.monitor.report.alert.PageLinks;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.GlobalTables;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import dev.topoxy.monitor.view.Applications;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A cluster with the application {@code shop}. An instance has failed, and a restore is stuck. */
final class TroubledShop {

    private TroubledShop() {}

    static Applications cluster() {
        HeapShare share = HeapShare.unlimited();
        GroupRegistry registry = new GroupRegistry(share, System::nanoTime, InstantSource.system());

        ReportedMetrics metrics = new ReportedMetrics("shop");
        metrics.processes.add(new StreamProcess(
                "failed", ReportedMetrics.NOW, State.FAILED, OptionalLong.of(0), OptionalLong.of(2), Optional.empty()));
        metrics.processes.add(new StreamProcess(
                "hurt",
                ReportedMetrics.NOW,
                State.RUNNING,
                OptionalLong.of(1),
                OptionalLong.of(1),
                Optional.of(ReportedMetrics.NOW)));
        StubbedModel.Running model = new StubbedModel(registry, Clocks.wall(() -> ReportedMetrics.NOW))
                .metrics(metrics)
                .waits(new GlobalTables().loading(500, 1_000, ReportedMetrics.NOW.minusSeconds(3_600)))
                .start();
        model.diagnose();
        return model.applications();
    }

    /** Returns the lines of {@code /metrics/applications}. */
    static List<String> export(Applications cluster) {
        StringWriter export = new StringWriter();
        ApplicationMetricsExport.write(
                List.of(cluster),
                Optional.of(new PageLinks(URI.create("https://topoxy.example.com"))),
                new PrintWriter(export));
        return export.toString().lines().toList();
    }
}
