package dev.topoxy.plugin.internal;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads topology descriptions as JSON, with the field names of the protocol. The component names of the
 * records in this class are the stored format, so do not rename them.
 */
public final class DescriptionJsonFormat {

    /**
     * Accepts only JSON strings as names. Callers can therefore limit the size of a description by counting its JSON
     * objects and strings.
     */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .build();

    private record Json(List<SubtopologyJson> subtopologies, List<GlobalStoreJson> globalStores) {}

    private record SubtopologyJson(String subtopologyId, List<NodeJson> nodes) {

        static SubtopologyJson of(Subtopology subtopology) {
            return new SubtopologyJson(
                    subtopology.id(),
                    subtopology.nodes().stream().map(NodeJson::of).toList());
        }

        Subtopology toSubtopology() {
            return new Subtopology(
                    subtopologyId, nodes.stream().map(NodeJson::toNode).toList());
        }
    }

    private record GlobalStoreJson(NodeJson source, NodeJson processor) {}

    private record NodeJson(
            String name,
            int nodeType,
            List<String> sourceTopics,
            @JsonSetter(nulls = Nulls.SET) @Nullable String sinkTopic,
            List<String> stores,
            List<String> successors) {

        static NodeJson of(Node node) {
            return new NodeJson(
                    node.name(),
                    DescriptionNodes.nodeType(node),
                    node instanceof Source source ? List.copyOf(source.topics()) : List.of(),
                    node instanceof Sink sink ? sink.topic().orElse(null) : null,
                    node instanceof Processor processor ? List.copyOf(processor.stores()) : List.of(),
                    List.copyOf(node.successors()));
        }

        Node toNode() {
            return DescriptionNodes.node(nodeType, name, sourceTopics, sinkTopic, stores, successors);
        }
    }

    private DescriptionJsonFormat() {}

    public static void write(StreamsGroupTopologyDescription description, JsonGenerator out) throws IOException {
        List<GlobalStoreJson> globalStores = description.globalStores().stream()
                .map(store -> new GlobalStoreJson(NodeJson.of(store.source()), NodeJson.of(store.processor())))
                .toList();
        MAPPER.writeValue(
                out,
                new Json(
                        description.subtopologies().stream()
                                .map(SubtopologyJson::of)
                                .toList(),
                        globalStores));
    }

    /**
     * Reads a description. The caller must limit its size.
     *
     * @throws IOException if the JSON is not a description
     */
    public static StreamsGroupTopologyDescription read(InputStream in) throws IOException {
        Json json = MAPPER.readValue(in, Json.class);
        if (json == null) {
            throw new IOException("the description is null");
        }
        try {
            return new StreamsGroupTopologyDescription(
                    json.subtopologies.stream()
                            .map(SubtopologyJson::toSubtopology)
                            .toList(),
                    json.globalStores.stream()
                            .map(store -> DescriptionNodes.globalStore(store.source.toNode(), store.processor.toNode()))
                            .toList());
        } catch (InvalidRequestException e) {
            throw new IOException(e);
        }
    }
}
