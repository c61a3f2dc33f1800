package dev.topoxy.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.topoxy.plugin.internal.DescriptionJsonFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Converts a topology description to JSON and back. A plugin needs no library for this, and may bring any JSON library
 * of its own.
 *
 * <p>The format is that of the built-in description stores, and has the field names of Kafka's protocol. It is stable:
 * every later release reads it, and only adds fields. Unknown fields are ignored.
 *
 * <pre>{@code
 * {"subtopologies": [{"subtopologyId": "0", "nodes": [NODE, ...]}],
 *  "globalStores": [{"source": NODE, "processor": NODE}]}
 * }</pre>
 *
 * <p>Each node has all of these fields. Its {@code nodeType} is 1 for a source, 2 for a processor and 3 for a sink.
 *
 * <pre>{@code
 * {"name": "count", "nodeType": 2, "sourceTopics": [], "sinkTopic": null, "stores": ["totals"], "successors": ["out"]}
 * }</pre>
 */
public final class DescriptionJson {

    private static final JsonFactory FACTORY = new JsonFactory();

    private DescriptionJson() {}

    /** Returns a description as one line of JSON. Nodes and names keep their order. */
    public static String write(StreamsGroupTopologyDescription description) {
        var text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            DescriptionJsonFormat.write(description, json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /**
     * Reads a description.
     *
     * @throws IllegalArgumentException if the text is not a description
     */
    public static StreamsGroupTopologyDescription read(String json) {
        try {
            return DescriptionJsonFormat.read(new ByteArrayInputStream(json.getBytes(UTF_8)));
        } catch (IOException e) {
            throw new IllegalArgumentException("The text is not a topology description: " + e.getMessage(), e);
        }
    }
}
