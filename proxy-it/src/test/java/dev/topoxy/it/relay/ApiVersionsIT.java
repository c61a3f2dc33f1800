package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which API versions the proxy offers. */
class ApiVersionsIT {

    private static final int NEWEST = 5;

    @ParameterizedTest
    @ValueSource(strings = {KafkaArtifacts.V4_2, KafkaArtifacts.V4_3})
    void the_proxy_only_adds_topology_descriptions_to_the_versions_of_an_older_broker(String version) throws Exception {
        KafkaCluster cluster = SharedBrokers.of(version);
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "api-versions-" + version)) {
            for (int requestVersion = 0; requestVersion <= NEWEST; requestVersion++) {
                ApiVersionsResponseData direct = apiVersions(cluster.bootstrap(), requestVersion);
                Map<Short, String> expected = ranges(direct);
                if (direct.errorCode() == 0) {
                    expected.putAll(Map.of((short) 88, "0-1", (short) 89, "0-1", (short) 93, "0-0"));
                }

                assertEqualExceptEpoch(direct, expected, apiVersions(proxy.bootstrap(), requestVersion));
            }
        }
    }

    @Test
    void the_versions_of_a_native_broker_are_not_changed() throws Exception {
        KafkaCluster cluster = SharedBrokers.nativeWithPlugin();
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "api-versions-native")) {
            for (int requestVersion = 0; requestVersion <= NEWEST; requestVersion++) {
                ApiVersionsResponseData direct = apiVersions(cluster.bootstrap(), requestVersion);

                assertEqualExceptEpoch(direct, ranges(direct), apiVersions(proxy.bootstrap(), requestVersion));
            }
        }
    }

    @Test
    void a_client_that_sends_no_ApiVersions_request_gets_rewritten_addresses() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "never-asks")) {
            for (int requestVersion = 0; requestVersion <= 13; requestVersion++) {
                try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                    MetadataResponseData metadata = client.call(new MetadataRequestData(), requestVersion)
                            .as(MetadataResponseData.class);
                    assertThat(metadata.brokers())
                            .extracting(broker -> broker.host() + ":" + broker.port())
                            .containsExactly(proxy.nodeAddress(0));
                }
            }
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKey("never-asks");
                FindCoordinatorResponseData coordinator =
                        client.call(request, 3).as(FindCoordinatorResponseData.class);
                assertThat(coordinator.port()).isNotEqualTo(cluster.broker().port("CLIENT"));
            }
        }
    }

    static ApiVersionsResponseData apiVersions(String address, int version) throws IOException {
        try (RawClient client = RawClient.connect(address)) {
            return client.apiVersions(version).as(ApiVersionsResponseData.class);
        }
    }

    static Map<Short, String> ranges(ApiVersionsResponseData response) {
        Map<Short, String> ranges = new TreeMap<>();
        response.apiKeys().forEach(api -> ranges.put(api.apiKey(), api.minVersion() + "-" + api.maxVersion()));
        return ranges;
    }

    /** Compares two responses, except for the epoch of the features, which increases over time. */
    static void assertEqualExceptEpoch(
            ApiVersionsResponseData direct, Map<Short, String> ranges, ApiVersionsResponseData proxied) {
        assertThat(ranges(proxied)).isEqualTo(ranges);
        assertThat(proxied.errorCode()).isEqualTo(direct.errorCode());
        assertThat(proxied.throttleTimeMs()).isEqualTo(direct.throttleTimeMs());
        assertThat(proxied.supportedFeatures()).isEqualTo(direct.supportedFeatures());
        assertThat(proxied.finalizedFeatures()).isEqualTo(direct.finalizedFeatures());
        assertThat(proxied.finalizedFeaturesEpoch()).isGreaterThanOrEqualTo(direct.finalizedFeaturesEpoch());
        assertThat(proxied.zkMigrationReady()).isEqualTo(direct.zkMigrationReady());
    }
}
