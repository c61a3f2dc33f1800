package dev.topoxy.app.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.CommandLineSetting;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.ProxyConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MonitorWarningsTest {

    private static final String NEEDS_MONITOR = """
            webhook.url: http://127.0.0.1:1/hook
            normal: [{applications: [nightly], max.stopped.ms: 25h}]
            clusters:
              - bootstrap.servers: b:9092
                monitor.applications: %s
                discover: true
                telemetry: {interval.ms: 5000}
            """;

    private final ConfigLoader loader = new ConfigLoader(Path.of(""), Map.of());

    @Test
    void each_setting_that_needs_the_monitor_gets_a_warning_and_has_no_effect() throws Exception {
        ProxyConfig config = loader.fromText("test", NEEDS_MONITOR.formatted(false));

        assertThat(config.warnings())
                .filteredOn(warning -> warning.contains("monitor.applications"))
                .hasSize(4)
                .asString()
                .contains("discover", "telemetry", "normal", "webhook");
        ClusterConfig cluster = config.clusters().get(0);
        assertThat(cluster.discover()).isFalse();
        assertThat(cluster.queries()).isFalse();
        assertThat(cluster.telemetry()).isEmpty();
        assertThat(loader.fromText("test", NEEDS_MONITOR.formatted(true)).warnings())
                .noneMatch(warning -> warning.contains("monitor.applications"));
    }

    @Test
    void defaults_cause_no_warning() throws Exception {
        ProxyConfig config = loader.fromOptions(
                Map.of(CommandLineSetting.BOOTSTRAP_SERVERS, "b:9092", CommandLineSetting.MONITOR, "false"));

        assertThat(config.clusters().get(0).monitors()).isFalse();
        assertThat(config.warnings()).isEmpty();
    }
}
