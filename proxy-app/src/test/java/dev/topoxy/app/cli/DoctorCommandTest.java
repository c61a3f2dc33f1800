package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {

    private static CommandException failure(String... arguments) {
        return catchThrowableOfType(
                CommandException.class, () -> new DoctorCommand().run(List.of(arguments), Map.of()));
    }

    @Test
    void a_cluster_that_cannot_be_reached_ends_the_examination() {
        CommandException failure = failure("--bootstrap-servers", "127.0.0.1:" + FreePorts.consecutive(1));

        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(failure.output()).hasLineCount(3).contains("does not respond", "Fix: check the address");
    }

    @Test
    void an_invalid_configuration_has_the_exit_code_of_check() {
        assertThat(failure("--command-config", "missing.properties").exitCode()).isEqualTo(2);
    }

    @Test
    void deployments_on_kafka_4_2_only_fail_if_they_are_enabled_without_a_stated_version() throws Exception {
        assertThat(failuresOn42("topology.changes: reject")).isEmpty();
        assertThat(failuresOn42("topology.changes: allow")).containsExactly("deployments");
        assertThat(failuresOn42("topology.changes: allow, topology.changes.min.broker.version: 4.2.1"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"27, upgrade the brokers to Kafka 4.2", "29, streams.version=1"})
    void the_streams_protocol_is_only_recommended_for_brokers_on_which_it_is_fit_for_production(short level, String fix)
            throws Exception {
        ApiVersionsResponseData broker = withStreamsApi();
        broker.supportedFeatures()
                .add(new SupportedFeatureKey().setName("metadata.version").setMaxVersion(level));

        assertThat(new FeatureChecks(cluster("name: main"), broker).findings())
                .filteredOn(finding -> finding.subject().equals("streams protocol"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.fix()).contains(fix));
    }

    private static ClusterConfig cluster(String settings) throws Exception {
        return new ConfigLoader(Path.of(""), Map.of())
                .fromText("test", "clusters: [{bootstrap.servers: 'b:9092', " + settings + "}]")
                .clusters()
                .get(0);
    }

    private static ApiVersionsResponseData withStreamsApi() {
        var broker = new ApiVersionsResponseData();
        broker.apiKeys().add(new ApiVersion().setApiKey(ApiKeys.STREAMS_GROUP_HEARTBEAT.id));
        return broker;
    }

    private static List<String> failuresOn42(String settings) throws Exception {
        ApiVersionsResponseData broker = withStreamsApi();
        Map.of("streams.version", 1, "metadata.version", 29)
                .forEach((name, level) -> broker.finalizedFeatures()
                        .add(new FinalizedFeatureKey().setName(name).setMaxVersionLevel(level.shortValue())));
        return new FeatureChecks(cluster(settings), broker)
                .findings().stream()
                        .filter(DoctorFinding::isFailure)
                        .map(DoctorFinding::subject)
                        .toList();
    }
}
