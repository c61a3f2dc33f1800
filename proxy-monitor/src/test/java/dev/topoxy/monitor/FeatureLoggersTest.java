package dev.topoxy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.support.FeatureLoggers;
import org.junit.jupiter.api.Test;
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

    @Test
    void a_class_name_of_an_earlier_release_selects_the_same_logger() {
        assertThat(FeatureLoggers.nameOf("dev.topoxy.filters.monitor.judge.diagnosis.ProblemLog"))
                .isEqualTo(FeatureLoggers.nameOf("dev.topoxy.monitor.judge.diagnosis.ProblemLog"))
                .isEqualTo("dev.topoxy.filters.diagnosis.ProblemLog");
    }
}
