package dev.topoxy.app.metrics;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.surface.Surface;
import dev.topoxy.core.address.BrokerProblem;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.WaitReason;
import dev.topoxy.filters.description.plugin.PluginOperation;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.observe.telemetry.DropReason;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MetricSurfaceTest {

    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"([^\"]*)\"");

    private final Surface surface = new Surface();

    @Test
    void metrics_with_their_types_and_labels_are_kept() throws IOException {
        for (Metric metric : Metric.values()) {
            add(metric.exposedName(), metric.kind(), metric.labels());
        }
        addValues(Metric.CONNECTIONS_CLOSED, "reason", CloseReason.Kind.values());
        addValues(Metric.BROKER_PROBLEMS, "reason", BrokerProblem.Kind.values());
        addValues(Metric.READING_PAUSED, "side", Side.values());
        addValues(Metric.READING_PAUSED, "reason", PauseReason.values());
        addValues(Metric.TELEMETRY_DROPPED, "reason", DropReason.values());
        addValues(Metric.PLUGIN, "operation", PluginOperation.values());
        addValues(Metric.GROUPS, "state", DescriptionState.values());
        addValues(Metric.DEPLOYMENTS, "state", Deployment.State.values());
        addValues(Metric.WAITING_INSTANCES, "reason", WaitReason.values());
        addValues(Metric.APPLICATION_PROBLEMS, "kind", Problem.Kind.values());
        addOwners();
        addApplicationMetrics();
        surface.assertMatches("metrics.txt");
    }

    private void add(String name, Metric.Kind kind, List<String> labels) {
        surface.add(name, "(" + kind.name().toLowerCase(Locale.ROOT) + ")");
        labels.forEach(label -> surface.add(name, label));
    }

    private void addValues(Metric metric, String label, Enum<?>[] values) {
        for (Enum<?> value : values) {
            surface.add(metric.exposedName(), label + " = " + value.name().toLowerCase(Locale.ROOT));
        }
    }

    private void addOwners() {
        Metrics metrics = new Metrics();
        metrics.add(new HeapMetrics(Heap.of(64 << 20)));
        String name = Metric.HEAP_SHARE.exposedName();
        metrics.scrape()
                .lines()
                .filter(line -> line.startsWith(name))
                .flatMap(line -> LABEL.matcher(line).results())
                .forEach(label -> surface.add(name, label.group(1) + " = " + label.group(2)));
    }

    private void addApplicationMetrics() {
        TroubledShop.export(TroubledShop.cluster()).forEach(line -> {
            String[] words = line.split("[ {]", -1);
            if (line.startsWith("# TYPE")) {
                surface.add(words[2], "(" + words[3] + ")");
            }
            LABEL.matcher(line).results().forEach(label -> surface.add(words[0], label.group(1)));
        });
    }
}
