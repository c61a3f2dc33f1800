package dev.topoxy.filters.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.RecordedFrames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionGlobalStore;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptionCodecTest {

    @Test
    void the_description_of_a_real_application_is_returned_like_from_a_native_broker() {
        TopologyDescription pushed = RecordedFrames.request(
                        "broker-4.4.0-push.key93-v0-req.hex", new StreamsGroupTopologyDescriptionUpdateRequestData(), 0)
                .topologyDescription();
        StreamsGroupDescribeResponseData.TopologyDescription described = RecordedFrames.response(
                        "broker-4.4.0-describe.key89-v1-resp.hex", new StreamsGroupDescribeResponseData(), 1)
                .groups()
                .get(0)
                .topologyDescription();

        assertThat(Descriptions.described(DescriptionCodec.decode(pushed))).isEqualTo(described);
    }

    @Test
    void order_is_preserved_and_duplicates_are_removed_like_in_a_broker() {
        TopologyDescriptionNode source =
                node("z", 1).setSourceTopics(List.of("t2", "t1", "t2")).setSuccessors(List.of("y", "x", "y"));
        TopologyDescriptionNode processor =
                node("y", 2).setStores(List.of("s2", "s1")).setSuccessors(List.of("b", "a"));
        var described = Descriptions.described(DescriptionCodec.decode(description(source, processor)));

        var nodes = described.subtopologies().get(0).nodes();
        assertThat(nodes.get(0).sourceTopics()).containsExactly("t2", "t1");
        assertThat(nodes.get(0).successors()).containsExactly("y", "x");
        assertThat(nodes.get(1).stores()).containsExactly("s2", "s1");
        assertThat(nodes.get(1).successors()).containsExactly("b", "a");
    }

    @Test
    void dynamic_sinks_empty_topologies_and_missing_successors_are_accepted() {
        TopologyDescriptionNode dynamic = node("sink", 3).setSuccessors(List.of("nowhere"));
        var described = Descriptions.described(DescriptionCodec.decode(description(dynamic)));
        assertThat(described.subtopologies().get(0).nodes().get(0).sinkTopic()).isNull();
        assertThat(described.subtopologies().get(0).nodes().get(0).successors()).containsExactly("nowhere");

        var empty = Descriptions.described(DescriptionCodec.decode(new TopologyDescription()));
        assertThat(empty.subtopologies()).isEmpty();
        assertThat(empty.globalStores()).isEmpty();
    }

    @Test
    void an_unknown_node_type_is_rejected_with_the_error_message_of_a_broker() {
        assertThatThrownBy(() -> DescriptionCodec.decode(description(node("n", 9))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("Unknown topology node type: 9");
        assertThatThrownBy(() -> DescriptionCodec.decode(description(node("n", 0))))
                .hasMessage("Unknown topology node type: 0");
    }

    @Test
    void an_invalid_global_store_is_rejected_with_the_error_message_of_a_broker() {
        for (int[] types : new int[][] {{2, 1}, {1, 1}, {2, 2}, {1, 3}, {3, 2}}) {
            TopologyDescription pushed = new TopologyDescription()
                    .setGlobalStores(List.of(new TopologyDescriptionGlobalStore()
                            .setSource(node("s", types[0]))
                            .setProcessor(node("p", types[1]))));
            assertThatThrownBy(() -> DescriptionCodec.decode(pushed))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessage("Global store must be composed of a source and a processor node.");
        }
    }

    @Test
    void an_unknown_node_type_is_reported_before_an_invalid_global_store() {
        TopologyDescription pushed = description(node("n", 7))
                .setGlobalStores(List.of(new TopologyDescriptionGlobalStore()
                        .setSource(node("s", 2))
                        .setProcessor(node("p", 2))));
        assertThatThrownBy(() -> DescriptionCodec.decode(pushed)).hasMessage("Unknown topology node type: 7");
    }

    @Test
    void the_size_equals_the_serialized_size() {
        TopologyDescription pushed = description(node("näme", 1).setSourceTopics(List.of("t")));
        var request = new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId("")
                .setMemberId("")
                .setTopologyDescription(pushed);
        int emptyIdsEpochAndTags = 1 + 1 + 4 + 1;
        int wire = MessageUtil.toByteBufferAccessor(request, (short) 0).buffer().remaining();

        assertThat(DescriptionCodec.bytes(pushed)).isEqualTo(wire - emptyIdsEpochAndTags);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 12, 13, 16, 17, 126, 127, 128, 2_000})
    void the_size_equals_the_size_that_kafka_calculates(int count) {
        TopologyDescription pushed = varied(count);
        short version = ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.latestVersion();

        assertThat(DescriptionCodec.bytes(pushed)).isEqualTo(pushed.size(new ObjectSerializationCache(), version));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 12, 13, 16, 17, 126, 127, 128, 2_000})
    void a_description_is_serialized_like_kafka_serializes_it(int count) {
        TopologyDescription pushed = varied(count);
        parts(pushed).forEach(part -> part.unknownTaggedFields().clear());
        byte[] expected =
                MessageUtil.toByteBufferAccessor(pushed, (short) 0).buffer().array();
        StreamsGroupTopologyDescription description = DescriptionCodec.decode(pushed);
        short version = ApiKeys.STREAMS_GROUP_DESCRIBE.latestVersion();

        for (Message message :
                List.of(SerializedDescription.of(description, version, false), Descriptions.described(description))) {
            assertThat(MessageUtil.toByteBufferAccessor(message, version)
                            .buffer()
                            .array())
                    .isEqualTo(expected);
        }
    }

    @Test
    void a_push_with_a_name_that_cannot_be_serialized_has_no_size() {
        // Each invalid byte in a pushed name is decoded to a character of three bytes.
        TopologyDescription pushed = description(node("\ufffd".repeat(11_000), 1));
        assertThatThrownBy(() -> DescriptionCodec.bytes(pushed)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void unicode_and_control_characters_are_preserved() {
        String name = "\u0000\n\u001b[31m\ud83d\ude00 кафка";
        TopologyDescription pushed = description(node(name, 1));
        var described = Descriptions.described(DescriptionCodec.decode(reread(pushed)));
        assertThat(described.subtopologies().get(0).nodes().get(0).name()).isEqualTo(name);
    }

    @Test
    void a_description_that_cannot_be_serialized_is_detected_before_the_response() {
        assertThatThrownBy(() -> Descriptions.described(oneSink("x".repeat(32_768))))
                .isInstanceOf(RuntimeException.class);
        assertThat(Descriptions.described(oneSink("x".repeat(32_767))).subtopologies())
                .hasSize(1);
    }

    /** Returns a description with all kinds of parts. The lengths of its names, lists and tags depend on the count. */
    private static TopologyDescription varied(int count) {
        List<String> names =
                IntStream.range(0, count).mapToObj(i -> "näme-" + (count - i)).toList();
        String text = "aä€\ud83d\ude00".repeat(count);
        TopologyDescription pushed = description(
                        node("x".repeat(count), 1).setSourceTopics(names).setSuccessors(names),
                        node(text, 2).setStores(names),
                        node("sink", 3).setSinkTopic(text),
                        node("dynamic", 3))
                .setGlobalStores(List.of(new TopologyDescriptionGlobalStore()
                        .setSource(node("s", 1).setSourceTopics(List.of(text)))
                        .setProcessor(node("p", 2).setStores(names))));
        parts(pushed).forEach(part -> part.unknownTaggedFields().add(new RawTaggedField(count, new byte[count])));
        return pushed;
    }

    private static List<Message> parts(TopologyDescription pushed) {
        TopologyDescriptionSubtopology subtopology = pushed.subtopologies().get(0);
        return List.of(
                pushed,
                subtopology,
                subtopology.nodes().get(0),
                pushed.globalStores().get(0));
    }

    private static StreamsGroupTopologyDescription oneSink(String name) {
        Sink sink = new Sink(name, Optional.empty(), Set.of());
        return new StreamsGroupTopologyDescription(List.of(new Subtopology("0", List.of(sink))), List.of());
    }

    private static TopologyDescription reread(TopologyDescription description) {
        ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(description, (short) 0);
        return new TopologyDescription(bytes, (short) 0);
    }

    private static TopologyDescription description(TopologyDescriptionNode... nodes) {
        return new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(List.of(nodes))));
    }

    private static TopologyDescriptionNode node(String name, int type) {
        return new TopologyDescriptionNode().setName(name).setNodeType((byte) type);
    }
}
