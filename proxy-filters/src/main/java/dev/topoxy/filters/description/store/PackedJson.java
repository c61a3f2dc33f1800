package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.topoxy.filters.topology.DescriptionJson;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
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
 * A JSON value that is kept compressed in memory, usually a topology description. It takes much less heap than the
 * description's objects. Immutable.
 */
public final class PackedJson {

    static final JsonFactory FACTORY = new JsonFactory();

    /**
     * The limit for an unpacked description, against decompression bombs. It must not fall below 8 % of the heap, which
     * released versions have accepted.
     */
    private static final long MAX_UNPACKED_BYTES = Runtime.getRuntime().maxMemory() / 10;

    /** What each object and each string of the JSON counts towards that limit, in addition to its characters. */
    private static final int OBJECT_BYTES = 250;

    private static final int STRING_BYTES = 100;

    private static final Object UNPACKING = new Object();

    private final byte[] deflated;
    private final long jsonBytes;

    private PackedJson(byte[] deflated, long jsonBytes) {
        this.deflated = deflated;
        this.jsonBytes = jsonBytes;
    }

    /** Packs existing JSON. */
    public static PackedJson of(byte[] json) {
        return pack(out -> out.write(json));
    }

    public static PackedJson of(StreamsGroupTopologyDescription description) {
        return written(json -> DescriptionJson.write(description, json));
    }

    static PackedJson of(PartialTopology topology) {
        return written(json -> DescriptionJson.write(topology, json));
    }

    static PackedJson written(Writer writer) {
        return pack(out -> {
            // Not closed, because that would end the deflater.
            JsonGenerator json = FACTORY.createGenerator(out);
            writer.write(json);
            json.flush();
        });
    }

    private static PackedJson pack(Output output) {
        // Unlike ByteArrayOutputStream, this does not copy its content when it grows.
        var bytes = new ByteArrayBuilder();
        // Speed matters: a store packs thousands of documents when it starts.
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
     * Unpacks a description, which takes many times more heap than its packed form. The process unpacks only one
     * description at a time.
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
                return DescriptionJson.read(json);
            } catch (IOException e) {
                throw new DamagedDocumentException("not a topology description", e);
            }
        }
    }

    /** Unpacks a partial topology. Returns empty if the JSON is none, or is too large. */
    Optional<PartialTopology> partialTopology() {
        try (InputStream json = open()) {
            return sizeProblem().isPresent() ? Optional.empty() : Optional.of(DescriptionJson.readPartial(json));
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
        try (JsonParser json = FACTORY.createParser(open())) {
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

    /** Writes the JSON as the next value. */
    void copyTo(JsonGenerator out) throws IOException {
        try (JsonParser json = FACTORY.createParser(open())) {
            json.nextToken();
            copy(json, out);
        }
    }

    /** Packs the value at which the parser is. */
    static PackedJson read(JsonParser json) {
        return written(out -> copy(json, out));
    }

    /** Unlike {@link JsonGenerator#copyCurrentStructure}, this does not round numbers. */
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
