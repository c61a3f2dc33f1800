package dev.topoxy.filters.description.lineage;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.topoxy.filters.description.store.DamagedDocumentException;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.TopologyVersion;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Writes a topology description as the JSON of an OpenLineage event. The Streams application is the OpenLineage job,
 * and its input and output topics are the datasets. Internal topics are not datasets. They only appear in Topoxy's own
 * facet, {@code topoxy_topology}. That facet is left out if only the topics of the application are known.
 */
final class JobEventWriter {

    static final String PRODUCER = "https://topoxy.dev";

    private static final String EVENT_SCHEMAS = "https://openlineage.io/spec/2-0-2/OpenLineage.json#/$defs/";
    private static final String ENGINE_SCHEMA =
            "https://openlineage.io/spec/facets/1-1-1/ProcessingEngineRunFacet.json#/$defs/ProcessingEngineRunFacet";
    private static final String JOB_TYPE_SCHEMA =
            "https://openlineage.io/spec/facets/2-0-4/JobTypeJobFacet.json#/$defs/JobTypeJobFacet";
    private static final String TOPOXY_SCHEMAS = PRODUCER + "/openlineage/1-0-0/TopoxyFacets.json#/$defs/";

    /** Escapes all non-ASCII characters, because encoding an unpaired surrogate as UTF-8 would change a name. */
    private static final JsonFactory JSON =
            new JsonFactoryBuilder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private final EventType type;
    private final String namespace;
    private final String datasetNamespace;

    JobEventWriter(EventType type, String namespace, String datasetNamespace) {
        this.type = type;
        this.namespace = namespace;
        this.datasetNamespace = datasetNamespace;
    }

    /**
     * Returns the event as JSON.
     *
     * @throws DamagedDocumentException if the description cannot be unpacked
     */
    String write(QueuedDescription stored) throws DamagedDocumentException {
        StreamsGroupTopologyDescription description = stored.description().description();
        StringWriter event = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(event)) {
            writeEvent(json, stored, description);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return event.toString();
    }

    private void writeEvent(JsonGenerator json, QueuedDescription stored, StreamsGroupTopologyDescription description)
            throws IOException {
        InternalTopics internal = InternalTopics.of(stored.groupId(), description);
        json.writeStartObject();
        json.writeStringField(
                "eventTime", stored.time().truncatedTo(ChronoUnit.MILLIS).toString());
        json.writeStringField("producer", PRODUCER);
        json.writeStringField("schemaURL", EVENT_SCHEMAS + (type == EventType.RUN ? "RunEvent" : "JobEvent"));
        if (type == EventType.RUN) {
            writeRun(json, stored.version());
        }
        json.writeObjectFieldStart("job");
        json.writeStringField("namespace", namespace);
        json.writeStringField("name", stored.groupId());
        json.writeObjectFieldStart("facets");
        writeJobType(json);
        if (stored.topics().isEmpty()) {
            writeTopology(json, stored.version().id().toString(), description, internal);
            writeStores(json, description);
        }
        json.writeEndObject();
        json.writeEndObject();
        writeDatasets(
                json,
                "inputs",
                stored.topics()
                        .map(PartialTopology::inputs)
                        .orElseGet(() -> internal.excludeFrom(TopologyNames.allSourceTopics(description))));
        Set<String> outputs = new TreeSet<>(stored.seenOutputs());
        outputs.addAll(TopologyNames.sinkTopics(description.subtopologies()));
        writeDatasets(json, "outputs", internal.excludeFrom(outputs));
        json.writeEndObject();
    }

    /** Writes the fields that start a run. All proxies derive the same run id from the group id and the topology id. */
    private static void writeRun(JsonGenerator json, TopologyVersion version) throws IOException {
        byte[] name = (version.groupId() + "/" + version.id()).getBytes(StandardCharsets.UTF_8);
        json.writeStringField("eventType", "START");
        json.writeObjectFieldStart("run");
        json.writeStringField("runId", UUID.nameUUIDFromBytes(name).toString());
        json.writeObjectFieldStart("facets");
        // DataHub rejects a run from an unknown OpenLineage producer, unless the run names its processing engine.
        startFacet(json, "processing_engine", ENGINE_SCHEMA);
        json.writeStringField("name", "kafka-streams");
        json.writeStringField("version", "unknown");
        json.writeEndObject();
        json.writeEndObject();
        json.writeEndObject();
    }

    private void writeDatasets(JsonGenerator json, String field, Collection<String> topics) throws IOException {
        json.writeArrayFieldStart(field);
        for (String topic : topics) {
            json.writeStartObject();
            json.writeStringField("namespace", datasetNamespace);
            json.writeStringField("name", topic);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void startFacet(JsonGenerator json, String name, String schema) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeStringField("_producer", PRODUCER);
        json.writeStringField("_schemaURL", schema);
    }

    private static void writeJobType(JsonGenerator json) throws IOException {
        startFacet(json, "jobType", JOB_TYPE_SCHEMA);
        json.writeStringField("processingType", "STREAMING");
        json.writeStringField("integration", "KAFKA_STREAMS");
        json.writeStringField("jobType", "APPLICATION");
        json.writeEndObject();
    }

    private static void writeTopology(
            JsonGenerator json, String id, StreamsGroupTopologyDescription description, InternalTopics internal)
            throws IOException {
        startFacet(json, "topoxy_topology", TOPOXY_SCHEMAS + "TopoxyTopologyJobFacet");
        json.writeStringField("topologyDescriptionId", id);
        json.writeArrayFieldStart("subtopologies");
        for (Subtopology subtopology : description.subtopologies()) {
            json.writeStartObject();
            json.writeStringField("id", subtopology.id());
            json.writeArrayFieldStart("nodes");
            for (Node node : subtopology.nodes()) {
                writeNode(json, node);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
        writeNames(json, "internalTopics", internal.all());
        writeNames(json, "dynamicSinks", nodeNames(description, TopologyNames::isDynamicSink));
        writeNames(json, "patternSources", nodeNames(description, TopologyNames::isPatternSource));
        json.writeEndObject();
    }

    private static void writeNode(JsonGenerator json, Node node) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", node.name());
        if (node instanceof Source source) {
            json.writeStringField("type", "SOURCE");
            writeNames(json, "topics", source.topics());
        } else if (node instanceof Processor processor) {
            json.writeStringField("type", "PROCESSOR");
            writeNames(json, "stores", processor.stores());
        } else if (node instanceof Sink sink) {
            json.writeStringField("type", "SINK");
            if (sink.topic().isPresent()) {
                writeNames(json, "topics", List.of(sink.topic().get()));
            }
        }
        writeNames(json, "successors", node.successors());
        json.writeEndObject();
    }

    private static void writeStores(JsonGenerator json, StreamsGroupTopologyDescription description)
            throws IOException {
        startFacet(json, "topoxy_stores", TOPOXY_SCHEMAS + "TopoxyStoresJobFacet");
        json.writeArrayFieldStart("stores");
        for (Subtopology subtopology : description.subtopologies()) {
            for (String store : TopologyNames.stores(List.of(subtopology))) {
                json.writeStartObject();
                json.writeStringField("name", store);
                json.writeStringField("subtopology", subtopology.id());
                json.writeEndObject();
            }
        }
        json.writeEndArray();
        json.writeArrayFieldStart("globalStores");
        for (GlobalStore globalStore : description.globalStores()) {
            for (String store : new TreeSet<>(globalStore.processor().stores())) {
                json.writeStartObject();
                json.writeStringField("name", store);
                writeNames(json, "topics", globalStore.source().topics());
                json.writeEndObject();
            }
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /** Writes names in alphabetical order and without duplicates. */
    private static void writeNames(JsonGenerator json, String field, Collection<String> names) throws IOException {
        json.writeArrayFieldStart(field);
        for (String name : new TreeSet<>(names)) {
            json.writeString(name);
        }
        json.writeEndArray();
    }

    private static List<String> nodeNames(StreamsGroupTopologyDescription description, Predicate<Node> filter) {
        return TopologyNames.allNodes(description)
                .filter(filter)
                .map(Node::name)
                .toList();
    }
}
