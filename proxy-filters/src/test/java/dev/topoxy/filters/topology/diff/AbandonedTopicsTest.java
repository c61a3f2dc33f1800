package dev.topoxy.filters.topology.diff;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.topology.DescriptionCodec;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.Test;

class AbandonedTopicsTest {

    private static final StreamsGroupTopologyDescription DIRECT = topology("orders -> out");

    @Test
    void records_in_a_repartition_topic_would_be_missing_in_the_output_of_the_previous_version() {
        StreamsGroupTopologyDescription repartitioned = topology("orders -> by-key", "by-key -> out");

        assertThat(AbandonedTopics.feedingResultsOf(DIRECT, repartitioned)).containsExactly("by-key");
        assertThat(AbandonedTopics.feedingResultsOf(repartitioned, DIRECT)).isEmpty();
    }

    @Test
    void records_that_only_lead_to_a_new_output_are_not_missing() {
        StreamsGroupTopologyDescription extended = topology("orders -> out", "out -> more");

        assertThat(AbandonedTopics.feedingResultsOf(DIRECT, extended)).isEmpty();
    }

    /** Creates a topology with one subtopology for each pair of an input and an output topic. */
    private static StreamsGroupTopologyDescription topology(String... flows) {
        return DescriptionCodec.decode(new TopologyDescription()
                .setSubtopologies(Arrays.stream(flows)
                        .map(flow -> flow.split(" -> ", 2))
                        .map(topics -> new TopologyDescriptionSubtopology()
                                .setSubtopologyId(topics[0])
                                .setNodes(List.of(
                                        new TopologyDescriptionNode()
                                                .setName("read-" + topics[0])
                                                .setNodeType((byte) 1)
                                                .setSourceTopics(List.of(topics[0]))
                                                .setSuccessors(List.of("write-" + topics[0])),
                                        new TopologyDescriptionNode()
                                                .setName("write-" + topics[0])
                                                .setNodeType((byte) 3)
                                                .setSinkTopic(topics[1]))))
                        .toList()));
    }
}
