package dev.topoxy.filters.topology;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads descriptions as JSON with the field names of the protocol. Both are streamed, so that only the
 * description needs memory.
 */
public final class DescriptionJson {

    private static final String SUBTOPOLOGIES = "subtopologies";
    private static final String SUBTOPOLOGY_ID = "subtopologyId";
    private static final String NODES = "nodes";
    private static final String GLOBAL_STORES = "globalStores";
    private static final String SOURCE = "source";
    private static final String PROCESSOR = "processor";
    private static final String NAME = "name";
    private static final String NODE_TYPE = "nodeType";
    private static final String SOURCE_TOPICS = "sourceTopics";
    private static final String SINK_TOPIC = "sinkTopic";
    private static final String STORES = "stores";
    private static final String SUCCESSORS = "successors";

    /** Heap size of a node without its names. */
    private static final int NODE_BYTES = 250;

    /** Heap size of a string and its entry in a set, without the characters. */
    private static final int NAME_BYTES = 100;

    private final JsonParser json;
    private final long maxHeapBytes;
    private long heapBytes;

    private DescriptionJson(JsonParser json, long maxHeapBytes) {
        this.json = json;
        this.maxHeapBytes = maxHeapBytes;
    }

    public static void write(StreamsGroupTopologyDescription description, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart(SUBTOPOLOGIES);
        for (Subtopology subtopology : description.subtopologies()) {
            json.writeStartObject();
            json.writeStringField(SUBTOPOLOGY_ID, subtopology.id());
            json.writeArrayFieldStart(NODES);
            for (Node node : subtopology.nodes()) {
                write(node, json);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart(GLOBAL_STORES);
        for (GlobalStore store : description.globalStores()) {
            json.writeStartObject();
            json.writeFieldName(SOURCE);
            write(store.source(), json);
            json.writeFieldName(PROCESSOR);
            write(store.processor(), json);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(Node node, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField(NAME, node.name());
        json.writeNumberField(NODE_TYPE, DescriptionCodec.nodeType(node));
        write(SOURCE_TOPICS, TopologyNames.sourceTopicsOf(node), json);
        json.writeStringField(SINK_TOPIC, TopologyNames.sinkTopicOf(node).orElse(null));
        write(STORES, TopologyNames.storesOf(node), json);
        write(SUCCESSORS, node.successors(), json);
        json.writeEndObject();
    }

    private static void write(String field, Collection<String> names, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart(field);
        for (String name : names) {
            json.writeString(name);
        }
        json.writeEndArray();
    }

    /**
     * Reads the object at the position of the parser.
     *
     * @param maxHeapBytes approximate maximum heap size of the description
     * @throws DescriptionTooLargeException if the description needs more heap
     * @throws IOException if the object is not a description
     */
    public static StreamsGroupTopologyDescription read(JsonParser json, long maxHeapBytes) throws IOException {
        return new DescriptionJson(json, maxHeapBytes).description();
    }

    /**
     * Checks that {@link #read} accepts the description with the same limit.
     *
     * @throws DescriptionTooLargeException if the description needs more heap
     */
    public static void checkReadable(StreamsGroupTopologyDescription description, long maxHeapBytes)
            throws DescriptionTooLargeException {
        long bytes = TopologyNames.allNodes(description)
                .mapToLong(DescriptionJson::nodeBytes)
                .sum();
        for (Subtopology subtopology : description.subtopologies()) {
            bytes += NODE_BYTES + nameBytes(subtopology.id().length());
        }
        if (bytes > maxHeapBytes) {
            throw new DescriptionTooLargeException(maxHeapBytes);
        }
    }

    private static long nodeBytes(Node node) {
        return NODE_BYTES
                + nameBytes(node.name().length())
                + nameBytes(TopologyNames.topicsOf(node))
                + nameBytes(TopologyNames.storesOf(node))
                + nameBytes(node.successors());
    }

    private static long nameBytes(Set<String> names) {
        long bytes = 0;
        for (String name : names) {
            bytes += nameBytes(name.length());
        }
        return bytes;
    }

    private static long nameBytes(int chars) {
        return NAME_BYTES + (long) Character.BYTES * chars;
    }

    private StreamsGroupTopologyDescription description() throws IOException {
        List<Subtopology> subtopologies = new ArrayList<>();
        List<GlobalStore> globalStores = new ArrayList<>();
        object(field -> {
            switch (field) {
                case SUBTOPOLOGIES -> array(() -> subtopologies.add(subtopology()));
                case GLOBAL_STORES -> array(() -> globalStores.add(globalStore()));
                default -> json.skipChildren();
            }
        });
        return new StreamsGroupTopologyDescription(subtopologies, globalStores);
    }

    private Subtopology subtopology() throws IOException {
        List<String> id = new ArrayList<>(1);
        List<Node> nodes = new ArrayList<>();
        allocate(NODE_BYTES);
        object(field -> {
            switch (field) {
                case SUBTOPOLOGY_ID -> id.add(text());
                case NODES -> array(() -> nodes.add(node()));
                default -> json.skipChildren();
            }
        });
        return new Subtopology(only(id), nodes);
    }

    private GlobalStore globalStore() throws IOException {
        List<Node> nodes = new ArrayList<>(2);
        object(field -> {
            switch (field) {
                case SOURCE -> nodes.add(0, node());
                case PROCESSOR -> nodes.add(node());
                default -> json.skipChildren();
            }
        });
        if (nodes.size() == 2 && nodes.get(0) instanceof Source from && nodes.get(1) instanceof Processor into) {
            return new GlobalStore(from, into);
        }
        throw new IOException("a global store is not a source and a processor");
    }

    private Node node() throws IOException {
        NodeFields fields = new NodeFields();
        allocate(NODE_BYTES);
        object(field -> {
            switch (field) {
                case NAME -> fields.name = text();
                case NODE_TYPE -> fields.type = json.getIntValue();
                case SOURCE_TOPICS -> fields.topics = names();
                case SINK_TOPIC -> fields.topic = json.currentToken() == JsonToken.VALUE_NULL ? null : text();
                case STORES -> fields.stores = names();
                case SUCCESSORS -> fields.successors = names();
                default -> json.skipChildren();
            }
        });
        return fields.node();
    }

    private Set<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        array(() -> names.add(text()));
        return NameSet.of(names);
    }

    private String text() throws IOException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw new IOException("a string is missing");
        }
        allocate(nameBytes(json.getTextLength()));
        return json.getText();
    }

    private void allocate(long bytes) throws DescriptionTooLargeException {
        heapBytes += bytes;
        if (heapBytes > maxHeapBytes) {
            throw new DescriptionTooLargeException(maxHeapBytes);
        }
    }

    private void object(Field reader) throws IOException {
        if (!json.isExpectedStartObjectToken()) {
            throw new IOException("an object is missing");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            json.nextToken();
            reader.read(field);
        }
    }

    private void array(Element reader) throws IOException {
        if (!json.isExpectedStartArrayToken()) {
            throw new IOException("an array is missing");
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            reader.read();
        }
    }

    private static <T> T only(List<T> values) throws IOException {
        if (values.size() != 1) {
            throw new IOException("a field is missing or occurs twice");
        }
        return values.get(0);
    }

    /** Reads the value of a field. */
    @FunctionalInterface
    private interface Field {
        void read(String name) throws IOException;
    }

    /** Reads an element of an array. */
    @FunctionalInterface
    private interface Element {
        void read() throws IOException;
    }

    /** Collects the fields of a node, which can be in any order. */
    private static final class NodeFields {
        private @Nullable String name;
        private int type;
        private Set<String> topics = Set.of();
        private @Nullable String topic;
        private Set<String> stores = Set.of();
        private Set<String> successors = Set.of();

        private Node node() throws IOException {
            if (name == null) {
                throw new IOException("a node has no name");
            }
            return switch (type) {
                case DescriptionCodec.SOURCE -> new Source(name, topics, successors);
                case DescriptionCodec.PROCESSOR -> new Processor(name, stores, successors);
                case DescriptionCodec.SINK -> new Sink(name, Optional.ofNullable(topic), successors);
                default -> throw new IOException("unknown node type " + type);
            };
        }
    }
}
