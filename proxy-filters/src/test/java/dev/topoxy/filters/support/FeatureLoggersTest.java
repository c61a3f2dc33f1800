package dev.topoxy.filters.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureLoggersTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alert.Webhook",
                "checkpoint.Checkpoints",
                "description.store.kafka.FleetTopic",
                "description.store.kafka.KafkaTopologyStore",
                "diagnosis.ProblemLog",
                "discovery.Discovery",
                "fleet.FleetExchange",
                "group.RosterFilter",
                "offset.AdminConnection",
                "telemetry.OtlpForwarder",
                "timeline.TimelineArchive",
                "version.TopologyVersions"
            })
    void a_released_logger_still_belongs_to_a_class(String name) {
        String logger = "dev.topoxy.filters." + name;

        assertThat(FeatureLoggers.classNames(logger))
                .filteredOn(each -> ClassLoader.getSystemResource(each.replace('.', '/') + ".class") != null)
                .map(FeatureLoggers::nameOf)
                .containsExactly(logger);
    }
}
