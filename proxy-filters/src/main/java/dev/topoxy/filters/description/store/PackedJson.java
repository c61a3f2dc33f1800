package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import dev.topoxy.plugin.internal.DescriptionJsonFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value that is kept compressed in memory, usually a topology description. The compressed form takes much less
 * heap than the parsed description. Immutable.
 */
public final class PackedJson {

    static final JsonFactory FACTORY = new JsonFactory();

    /**
     * The heap limit for an unpacked description, which protects against decompression bombs. Do not lower the limit
     * below 8 % of the heap, because earlier Topoxy releases have accepted descriptions of that size.
     */
    private static final long MAX_UNPACKED_BYTES = Runtime.getRuntime().maxMemory() / 10;

    /**
     * The estimated heap bytes of each JSON object and of each string. The characters of a string are counted in
     * addition.
     */
    private static final int OBJECT_BYTES = 250;

    private static final int STRING_BYTES = 100;

    private static final Object UNPACKING = new Object();

    private final byte[] deflated;
    private final long jsonBytes;

    private PackedJson(byte[] deflated, long jsonBytes) {
        this.deflated = deflated;
        this.jsonBytes = jsonBytes;
    }

    /**
     * Creates a parser for stored JSON. Each parser gets a factory of its own, because a factory keeps thousands of the
     * field names that it has seen, however long they are.
     */
    static JsonParser parser(InputStream json) throws IOException {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .build()
                .createParser(json);
    }

    /** Packs existing JSON. */
    public static PackedJson of(byte[] json) {
        return pack(out -> out.write(json));
    }

    public static PackedJson of(StreamsGroupTopologyDescription description) {
        return written(json -> DescriptionJsonFormat.write(description, json));
    }

    static PackedJson of(PartialTopology topology) {
        return written(json -> PartialTopologyJson.write(topology, json));
    }

    static PackedJson written(Writer writer) {
        return pack(out -> {
            // The generator is not closed, because closing it would also close the compressing stream.
            JsonGenerator json = FACTORY.createGenerator(out);
            writer.write(json);
            json.flush();
        });
    }

    private static PackedJson pack(Output output) {
        // Unlike ByteArrayOutputStream, this builder does not copy its content when it grows.
        var bytes = new ByteArrayBuilder();
        // Speed matters: a description store compresses the JSON of thousands of groups when it starts.
        var deflater = new Deflater(Deflater.BEST_SPEED);
        try (var out = new DeflaterOutputStream(bytes, deflater)) {
            output.writeTo(out);
            out.finish();
            return new PackedJson(bytes.toByteArray(), deflater.getBytesRead());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
    }

    /**
     * Decompresses and parses a description. The result takes many times more heap than the compressed form. The
     * process unpacks only one description at a time.
     *
     * @throws DamagedDocumentException if the JSON is not a description
     * @throws TopologyDescriptionTooLargeException if the description takes more heap than the proxy can spare
     */
    public StreamsGroupTopologyDescription description() throws DamagedDocumentException {
        sizeProblem().ifPresent(problem -> {
            throw new TopologyDescriptionTooLargeException(problem);
        });
        synchronized (UNPACKING) {
            try (InputStream json = open()) {
                return DescriptionJsonFormat.read(json);
            } catch (IOException e) {
                throw new DamagedDocumentException("not a topology description", e);
            }
        }
    }

    /** Unpacks a partial topology. Returns empty if the JSON is not a partial topology, or is too large. */
    Optional<PartialTopology> partialTopology() {
        try (JsonParser json = parser(open())) {
            return sizeProblem().isPresent() ? Optional.empty() : Optional.of(PartialTopologyJson.read(json));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the error message for a description that is too large to be unpacked. */
    Optional<String> sizeProblem() {
        return sizeProblem(MAX_UNPACKED_BYTES);
    }

    Optional<String> sizeProblem(long maxHeapBytes) {
        if (jsonBytes * OBJECT_BYTES <= maxHeapBytes) {
            return Optional.empty();
        }
        long bytes = 0;
        try (JsonParser json = parser(open())) {
            for (JsonToken token = json.nextToken(); token != null && bytes <= maxHeapBytes; token = json.nextToken()) {
                bytes += switch (token) {
                    case START_OBJECT -> OBJECT_BYTES;
                    case VALUE_STRING -> STRING_BYTES + 2L * json.getTextLength();
                    default -> 0;
                };
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes <= maxHeapBytes
                ? Optional.empty()
                : Optional.of("The topology description takes more than the " + maxHeapBytes
                        + " bytes of heap that the proxy can spare for one. Raise -Xmx.");
    }

    /** Returns the JSON in UTF-8 as a stream that decompresses while it is read. */
    public InputStream open() {
        return new InflaterInputStream(new ByteArrayInputStream(deflated));
    }

    /** Writes the JSON to the generator as the generator's next value. */
    void copyTo(JsonGenerator out) throws IOException {
        try (JsonParser json = parser(open())) {
            json.nextToken();
            copy(json, out);
        }
    }

    /** Compresses the JSON value at the parser's current position. */
    static PackedJson read(JsonParser json) {
        return written(out -> copy(json, out));
    }

    /** Copies one JSON value. Unlike {@link JsonGenerator#copyCurrentStructure}, this method does not round numbers. */
    private static void copy(JsonParser json, JsonGenerator out) throws IOException {
        int depth = 0;
        do {
            JsonToken token = json.currentToken();
            if (token.isNumeric()) {
                out.writeNumber(json.getText());
            } else {
                out.copyCurrentEvent(json);
            }
            depth += (token.isStructStart() ? 1 : 0) - (token.isStructEnd() ? 1 : 0);
        } while (depth > 0 && json.nextToken() != null);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PackedJson packed && Arrays.equals(deflated, packed.deflated);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(deflated);
    }

    /** Returns the size of the uncompressed JSON in bytes. */
    public long jsonBytes() {
        return jsonBytes;
    }

    /** Writes one JSON value. */
    @FunctionalInterface
    interface Writer {
        void write(JsonGenerator json) throws IOException;
    }

    @FunctionalInterface
    private interface Output {
        void writeTo(DeflaterOutputStream out) throws IOException;
    }
}
