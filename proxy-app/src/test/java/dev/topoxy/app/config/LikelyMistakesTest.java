package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.startup.ConfigSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LikelyMistakesTest {

    private static final String CLUSTER = "clusters:\n  - bootstrap.servers: b:9092\n    listen: 127.0.0.1:9192\n";

    private static ProxyConfig load(String text) throws InvalidConfigException {
        return new ConfigLoader(Path.of(""), Map.of()).fromText("test", text);
    }

    @Test
    void a_monthly_job_is_no_mistake() throws Exception {
        ProxyConfig config = load(CLUSTER + "normal: [{applications: invoices, max.stopped.ms: 32d}]");

        assertThat(config.clusters().get(0).declaredLimits().of("invoices").maxStopped())
                .contains(Duration.ofDays(32));
    }

    @ParameterizedTest
    @CsvSource({"' b:', 2:23", "' 127', 3:12", "'    listen', 3:1"})
    void a_no_break_space_is_named_with_its_position(String at, String position) {
        assertThatThrownBy(() -> load(CLUSTER.replace(at, "\u00a0" + at.substring(1))))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        e -> assertThat(e.errors())
                                .anyMatch(error -> error.startsWith("test:" + position + ":")
                                        && error.contains("no-break space")));
    }

    @ParameterizedTest
    @CsvSource({"retry-.*, 2", ".*-retry, 2", "^orders, 2", "orders|bills, 2", "retry-*, 0", "com.example.*, 0"})
    void a_regular_expression_gets_a_hint(String pattern, int hints) throws Exception {
        ProxyConfig config = load(CLUSTER
                + "    topology.changes.groups: {'%1$s': allow}\nnormal: [{applications: '%1$s', max.delay.ms: 1h}]"
                        .formatted(pattern));

        assertThat(config.warnings())
                .filteredOn(warning -> warning.contains("regular expression"))
                .hasSize(hints);
    }

    @ParameterizedTest
    @CsvSource({"*, orders, 1, nothing", "orders-*, orders-eu-*, 1, nothing", "orders-*, *, 0, the problems of *"})
    void a_route_behind_a_wider_one_is_not_shown_as_active(String first, String second, int warnings, String gets)
            throws Exception {
        String route = "  - {applications: '%s', url: 'https://chat.example/'}\n";
        ProxyConfig config = load(CLUSTER + "webhook.routes:\n" + route.formatted(first) + route.formatted(second));

        assertThat(config.warnings())
                .filteredOn(warning -> warning.contains("earlier route"))
                .hasSize(warnings);
        assertThat(ConfigSummary.of(config)).contains("webhook.routes[1].url: gets " + gets);
    }
}
