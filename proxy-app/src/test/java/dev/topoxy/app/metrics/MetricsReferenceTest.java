package dev.topoxy.app.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.Heap;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs;
import dev.topoxy.filters.description.plugin.PluginOperation;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.telemetry.DropReason;
import dev.topoxy.monitor.report.alert.Webhooks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsReferenceTest {

    private static final Path DOCS = Path.of("..", "docs");

    /** Returns the names of all time series after each event has occurred once. */
    private static Set<String> series() {
        Metrics metrics = new Metrics();
        RelayMetrics relay = new RelayMetrics("main");
        relay.connectionOpened();
        relay.connectionClosed(CloseReason.Kind.CLIENT_CLOSED);
        relay.connectionRejected(CloseReason.Kind.NOT_TLS);
        relay.requestReceived(ApiKeys.FETCH.id);
        relay.responseSent(ApiKeys.FETCH.id, 1);
        relay.filterCompleted(ApiKeys.FETCH, 1, true);
        TopologyMetrics topology = new TopologyMetrics("main");
        topology.pushRejected(Errors.GROUP_ID_NOT_FOUND);
        topology.called(PluginOperation.SET, 1, true);
        metrics.add(relay);
        metrics.add(topology);
        metrics.add(new HeapMetrics(Heap.of(64 << 20)));
        TelemetryMetrics telemetry = new TelemetryMetrics("main");
        telemetry.pushDropped(DropReason.MALFORMED);
        metrics.add(telemetry);
        metrics.add(new RepairMetrics("main", new StreamsRepairs()));
        metrics.add(new QueryMetrics("main", new QueryBudget(System::nanoTime)));
        metrics.add(new WebhookMetrics(
                "main", new Webhooks("main", Optional::empty, HeapShare.unlimited(), TaskRunner.SYSTEM)));
        metrics.add(MetricsReferenceTest::otherMetrics);
        return metrics.scrape()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceAll("[{ ].*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Adds the metrics that other packages supply. */
    private static void otherMetrics(Samples out) {
        out.add(Metric.BUILD, 1, "1.0", "17");
        out.add(Metric.READY, 1);
        out.add(Metric.SIDECAR_UNUSED, 0, "main");
        out.add(Metric.BROKER_PROBLEMS, 0, "main", "loop");
        out.add(Metric.THROTTLING, 0);
        out.add(Metric.LOG_DROPPED, 0);
        out.add(Metric.EVENT_LOOP_DELAY, new TimeHistogram());
        out.add(Metric.EVENT_LOOP_STUCK, 0);
        out.add(Metric.OBSERVER_FAILURES, 0);
        out.add(Metric.DIAGNOSIS_DURATION, 1, "main");
        out.add(Metric.APPLICATIONS_COMPLETE, 1, "main");
        out.add(Metric.DIAGNOSIS_AGE, 1, "main");
        out.add(Metric.DIAGNOSIS_FAILURES, 0, "main");
        out.add(Metric.RELOAD_SUCCESSFUL, 1);
        out.add(Metric.RELOAD_TIME, 1);
        out.add(Metric.TLS_EXPIRY, 1, "cluster main: tls");
        out.add(Metric.DIRECT_MEMORY, 1);
        out.add(Metric.DIRECT_MEMORY_USED, 1);
        out.add(Metric.TLS_RELOAD_FAILURES, 1, "cluster main: tls");
        out.add(Metric.CREDENTIALS_RENEWAL_FAILURES, 1, "cluster main: upstream");
        out.add(Metric.AGGREGATION_BUDGET, 1);
        out.add(Metric.AGGREGATION_USED, 1);
        out.add(Metric.DECODE_WAITING, 1);
        out.add(Metric.GROUPS, 1, "main", "stored");
        out.add(Metric.APPLICATION_PROBLEMS, 1, "main", "restoring");
        out.add(Metric.DEPLOYMENTS, 1, "main", "waiting");
        out.add(Metric.DEPLOYMENTS_ENDED, 1, "main", "refused");
        out.add(Metric.WAITING_INSTANCES, 1, "main", "review");
        out.add(Metric.UNREVIEWED_INSTANCES, 1, "main");
        out.add(Metric.DESCRIPTIONS, 1, "main");
        out.add(Metric.DESCRIPTIONS_BYTES, 1, "main");
        out.add(Metric.STORE_AVAILABLE, 1, "main");
        out.add(Metric.STORE_LOADED, 1, "main");
        out.add(Metric.STORE_LAG_RECORDS, 1, "main");
        out.add(Metric.STORE_LAG, 1, "main");
    }

    @Test
    void the_reference_is_up_to_date() throws IOException {
        Path document = DOCS.resolve("metrics.md");
        if (Boolean.getBoolean("topoxy.write.docs")) {
            Files.writeString(document, MetricsReference.markdown());
        }
        assertThat(Files.readString(document)).isEqualTo(MetricsReference.markdown());
    }

    @Test
    void exactly_the_exposed_metrics_are_documented() {
        Set<String> exposed = series().stream()
                .map(name -> name.replaceAll("_(bucket|sum|count)$", ""))
                .filter(name -> name.startsWith("topoxy_"))
                .collect(Collectors.toSet());
        assertThat(exposed)
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(Metric.values()).map(Metric::exposedName).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"monitoring/grafana-dashboard.json", "monitoring/prometheus-alerts.yaml", "metrics.md"})
    void dashboard_alerts_and_reference_only_use_existing_metrics(String file) throws IOException {
        Set<String> exposed = series();
        Arrays.stream(ApplicationMetricsExport.Family.values()).forEach(family -> exposed.add(family.metric()));
        Matcher names = Pattern.compile("\\b(topoxy|jvm|process|netty_allocator)_[a-z_]*[a-z]\\b(?!\\*)")
                .matcher(Files.readString(DOCS.resolve(file)));
        Set<String> named =
                names.results().map(result -> result.group()).collect(Collectors.toCollection(TreeSet::new));
        assertThat(named).hasSizeGreaterThan(5);
        named.removeIf(name -> Arrays.stream(Metric.values())
                .anyMatch(metric -> metric.kind() == Metric.Kind.HISTOGRAM
                        && metric.exposedName().equals(name)
                        && file.endsWith(".md")));
        assertThat(exposed).containsAll(named);
    }
}
