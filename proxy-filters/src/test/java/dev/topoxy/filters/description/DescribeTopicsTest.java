package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestFilters;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code describe.topics: authorized}, a client only gets a description if it may describe all topics in it. */
class DescribeTopicsTest {

    private static final byte NOT_STORED = 1;
    private static final byte AVAILABLE = 3;

    private final StubBroker broker = StubBroker.kafka43();
    private final StreamsGroup group = new StreamsGroup("g1").on(broker);
    private final ScriptedService service = new ScriptedService();

    DescribeTopicsTest() {
        broker.supports(ApiKeys.METADATA, 0, 13);
        service.stored.put(
                group.topology(),
                new StreamsGroupTopologyDescription(
                        List.of(new Subtopology(
                                "0",
                                List.of(
                                        new Source("s", Set.of("in"), Set.of("k")),
                                        new Sink("k", Optional.of("out"), Set.of())))),
                        List.of(new GlobalStore(
                                new Source("g", Set.of("global"), Set.of("p")),
                                new Processor("p", Set.of(), Set.of())))));
    }

    private void broker(String denied, Errors otherwise) {
        broker.<MetadataRequestData>respond(ApiKeys.METADATA, request -> {
            MetadataResponseData response = new MetadataResponseData();
            request.topics()
                    .forEach(topic -> response.topics()
                            .add(new MetadataResponseTopic()
                                    .setName(topic.name())
                                    .setErrorCode((topic.name().equals(denied)
                                                    ? Errors.TOPIC_AUTHORIZATION_FAILED
                                                    : otherwise)
                                            .code())));
            return response;
        });
    }

    private byte status(DescribeTopics setting) {
        TestFilters filters = new TestFilters(service.serve(), TestFilters.settings(setting));
        return new ScriptedConnection(broker, filters)
                .<StreamsGroupDescribeResponseData>send(
                        new StreamsGroupDescribeRequestData()
                                .setGroupIds(List.of("g1"))
                                .setIncludeTopologyDescription(true),
                        1)
                .join()
                .groups()
                .get(0)
                .topologyDescriptionStatus();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "UNKNOWN_TOPIC_OR_PARTITION"})
    void a_client_that_may_describe_all_topics_gets_the_description_and_no_topic_is_created(Errors error) {
        broker("none", error);
        assertThat(status(DescribeTopics.AUTHORIZED)).isEqualTo(AVAILABLE);
        assertThat(broker.received(ApiKeys.METADATA)).singleElement().satisfies(received -> {
            MetadataRequestData request = (MetadataRequestData) received.body();
            assertThat(request.allowAutoTopicCreation()).isFalse();
            assertThat(request.topics())
                    .extracting(MetadataRequestData.MetadataRequestTopic::name)
                    .containsExactly("global", "in", "out");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"in", "out", "global"})
    void a_client_that_may_not_describe_a_topic_gets_no_description(String denied) {
        broker(denied, Errors.NONE);
        assertThat(status(DescribeTopics.AUTHORIZED)).isEqualTo(NOT_STORED);
    }

    @Test
    void a_topic_that_is_missing_from_the_metadata_response_counts_as_denied() {
        broker.respond(ApiKeys.METADATA, request -> new MetadataResponseData());
        assertThat(status(DescribeTopics.AUTHORIZED)).isEqualTo(NOT_STORED);
    }

    @Test
    void by_default_topic_permissions_are_not_checked() {
        assertThat(status(DescribeTopics.GROUP)).isEqualTo(AVAILABLE);
        assertThat(broker.received(ApiKeys.METADATA)).isEmpty();
    }
}
