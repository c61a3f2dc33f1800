package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyChangeSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "orders, orders, true",
        "orders, orders-2, false",
        "orders-*, orders-2, true",
        "orders-*, orders-, true",
        "orders-*, orders, false",
        "*, anything, true",
        "*-test, orders-test, true",
        "a*a, a, false",
        "a*a, aa, true",
        "a*b*c, a-b-b-c, true",
        "a*b*c, a-c-b, false",
        "a*bc*c, abc, false",
        "a.c, abc, false",
    })
    void a_star_in_a_pattern_stands_for_any_text(String pattern, String group, boolean matches) {
        var settings = new TopologyChangeSettings(
                TopologyChanges.REJECT, Map.of(pattern, TopologyChanges.ALLOW), Duration.ZERO, Optional.empty());
        assertThat(settings.of(group)).isEqualTo(matches ? TopologyChanges.ALLOW : TopologyChanges.REJECT);
    }

    /** Helm sorts the keys of a map, so patterns with a star come first. */
    @Test
    void the_most_specific_pattern_applies_in_any_order() {
        Map<String, TopologyChanges> groups = new TreeMap<>(Map.of(
                "*", TopologyChanges.ALLOW_SAFE,
                "test-*", TopologyChanges.ALLOW,
                "test-payments", TopologyChanges.REJECT,
                "test-payments*", TopologyChanges.ALLOW));
        var settings = new TopologyChangeSettings(TopologyChanges.REJECT, groups, Duration.ZERO, Optional.empty());

        assertThat(settings.of("test-payments")).isEqualTo(TopologyChanges.REJECT);
        assertThat(settings.of("test-orders")).isEqualTo(TopologyChanges.ALLOW);
        assertThat(settings.of("orders")).isEqualTo(TopologyChanges.ALLOW_SAFE);
    }
}
