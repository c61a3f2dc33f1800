package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.DescriptionJson;
import dev.topoxy.filters.topology.DescriptionTooLargeException;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** Compressed JSON in memory. Takes much less heap than the objects of a description. Immutable. */
public final class PackedJson {

    static final JsonFactory FACTORY = new JsonFactory();

    /** Heap limit for an unpacked description. A larger one could not be returned to a client. */
    private static final long MAX_UNPACKED_BYTES =
            HeapShare.of(HeapOwner.RESPONSES).capacity();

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

    /**
     * Checks that the description can be unpacked after it has been packed.
     *
     * @throws TopologyDescriptionTooLargeException if the description takes more heap than the proxy can spare
     */
    static void checkUnpackable(StreamsGroupTopologyDescription description) {
        try {
            DescriptionJson.checkReadable(description, MAX_UNPACKED_BYTES);
        } catch (DescriptionTooLargeException e) {
            throw new TopologyDescriptionTooLargeException(String.valueOf(e.getMessage()));
        }
    }

    public static PackedJson of(StreamsGroupTopologyDescription description) {
        return written(json -> DescriptionJson.write(description, json));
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
        return description(MAX_UNPACKED_BYTES);
    }

    StreamsGroupTopologyDescription description(long maxHeapBytes) throws DamagedDocumentException {
        synchronized (UNPACKING) {
            try (JsonParser json = FACTORY.createParser(open())) {
                json.nextToken();
                return DescriptionJson.read(json, maxHeapBytes);
            } catch (DescriptionTooLargeException e) {
                throw new TopologyDescriptionTooLargeException(String.valueOf(e.getMessage()));
            } catch (IOException e) {
                throw new DamagedDocumentException("not a topology description", e);
            }
        }
    }

    /** Returns the JSON in UTF-8 as a stream that decompresses while it is read. */
    public InputStream open() {
        return new InflaterInputStream(new ByteArrayInputStream(deflated));
    }

    /** Returns the size of the compressed JSON in bytes, excluding object headers. */
    public int bytes() {
        return deflated.length;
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
