package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Defines the stored JSON format of a {@link GroupDocument}, the history of a group's topology descriptions.
 * Descriptions use the field names of the Kafka protocol's JSON form. The reader streams the JSON, and compresses each
 * description without parsing it into Java objects.
 *
 * <p>The first field of the JSON is the format number. If the number is higher than this Topoxy release supports, the
 * rest of the JSON is not read. A later release can add fields without raising the number, because unknown fields are
 * written back unchanged.
 */
public final class GroupDocumentJson {

    /**
     * The newest format that this Topoxy release can read. Other proxies may write newer formats, see {@link #read}.
     */
    static final int NEWEST_FORMAT = 1;

    static final String FORMAT = "format";
    static final String GROUP_ID = "groupId";
    static final String LAST_SEEN = "lastSeen";
    static final String VERSIONS = "versions";
    static final String REJECTED = "rejected";
    static final String OBSERVED_AT = "observedAt";
    static final String OBSERVED = "observed";
    static final String PUBLISHED = "published";
    static final String TOPICS = "partialTopology";
    static final String REASON = "reason";
    static final String RUNNING_DIGEST = "runningDigest";
    static final String ID = "topologyDescriptionId";
    static final String BASE_ID = "baseId";
    static final String DIGEST = "digest";
    static final String EPOCH = "topologyEpoch";
    static final String STORED_AT = "storedAt";
    static final String FIRST_STORED_AT = "firstStoredAt";
    static final String NUMBER = "number";
    static final String LAST_NUMBER = "lastNumber";
    static final String DEPLOYMENTS = "deployments";
    static final String TIME = "time";
    static final String FROM = "from";
    static final String EARLIER_RUNS = "earlierRuns";
    static final String MEMBER_ID = "memberId";
    static final String CLIENT_ID = "clientId";
    static final String PRINCIPAL = "principal";
    static final String DESCRIPTION = "topologyDescription";

    /**
     * The heap limit for one document with compressed descriptions. Do not lower the limit: every document that an
     * earlier Topoxy release could read must stay readable.
     */
    private static final long MAX_HEAP_BYTES =
            Math.max(5 << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final byte[] BEGINNING =
            ("{\"" + FORMAT + "\":" + NEWEST_FORMAT + ",").getBytes(StandardCharsets.UTF_8);

    private GroupDocumentJson() {}

    /** Returns whether the JSON begins exactly like that of {@link #write}, without parsing it. */
    public static boolean beginsWithNewestFormat(byte[] json) {
        return Arrays.equals(BEGINNING, Arrays.copyOf(json, BEGINNING.length));
    }

    /** Returns false if no version of the document has returned, without parsing it. */
    public static boolean mayHaveReturns(byte[] json) {
        return contains(json, FIRST_STORED_AT);
    }

    /** Returns whether a release that stores the numbers of versions has ever written the document, without parsing it. */
    public static boolean hasStoredNumbers(byte[] json) {
        return contains(json, '"' + LAST_NUMBER + "\":");
    }

    private static boolean contains(byte[] json, String text) {
        byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(wanted), Unpooled.wrappedBuffer(json)) >= 0;
    }

    /** Returns the document as JSON in UTF-8. */
    public static byte[] write(GroupDocument document) {
        var bytes = new ByteArrayBuilder();
        try {
            write(document, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns the document as compressed JSON, without ever holding the uncompressed JSON in memory. */
    public static PackedJson pack(GroupDocument document) {
        return PackedJson.written(json -> write(document, json));
    }

    /** Writes the document in UTF-8. Does not close the stream. */
    static void write(GroupDocument document, OutputStream out) throws IOException {
        JsonGenerator json = PackedJson.FACTORY.createGenerator(out);
        write(document, json);
        json.flush();
    }

    static void write(GroupDocument document, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeNumberField(FORMAT, NEWEST_FORMAT);
        json.writeStringField(GROUP_ID, document.groupId());
        json.writeStringField(LAST_SEEN, document.lastSeen().toString());
        writeVersions(VERSIONS, document.versions(), json);
        if (!document.rejected().isEmpty()) {
            json.writeArrayFieldStart(REJECTED);
            for (RejectedVersion rejection : document.rejected()) {
                json.writeStartObject();
                json.writeStringField(REASON, rejection.reason());
                if (rejection.runningDigest().isPresent()) {
                    json.writeStringField(
                            RUNNING_DIGEST, rejection.runningDigest().get());
                }
                writeFields(rejection.version(), json);
                json.writeEndObject();
            }
            json.writeEndArray();
        }
        if (!document.observed().isEmpty()) {
            json.writeStringField(OBSERVED_AT, document.observed().changedAt().toString());
            writeVersions(OBSERVED, document.observed().versions(), json);
            writeVersions(PUBLISHED, document.observed().published(), json);
        }
        if (document.lastNumber() != VersionNumbers.NONE) {
            json.writeNumberField(LAST_NUMBER, document.lastNumber());
        }
        document.unknown().write(json);
        json.writeEndObject();
    }

    private static void writeVersions(String field, List<DescriptionVersion> versions, JsonGenerator json)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (DescriptionVersion version : versions) {
            json.writeStartObject();
            writeFields(version, json);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeFields(DescriptionVersion version, JsonGenerator json) throws IOException {
        json.writeStringField(ID, version.id().toString());
        json.writeStringField(BASE_ID, version.baseId().toString());
        json.writeStringField(DIGEST, version.digest());
        json.writeNumberField(EPOCH, version.topologyEpoch());
        json.writeStringField(STORED_AT, version.storedAt().toString());
        if (!version.firstStoredAt().equals(version.storedAt())) {
            json.writeStringField(FIRST_STORED_AT, version.firstStoredAt().toString());
        }
        json.writeStringField(MEMBER_ID, version.memberId());
        json.writeStringField(CLIENT_ID, version.clientId());
        json.writeStringField(PRINCIPAL, version.principal());
        if (version.origin() != Origin.OBSERVED) {
            json.writeFieldName(DESCRIPTION);
            version.packed().copyTo(json);
        }
        if (version.topics().isPresent()) {
            json.writeFieldName(TOPICS);
            version.topics().get().copyTo(json);
        }
        if (version.number() != VersionNumbers.NONE) {
            json.writeNumberField(NUMBER, version.number());
            json.writeArrayFieldStart(DEPLOYMENTS);
            for (StoredDeployment deployment : version.deployments()) {
                write(deployment, json);
            }
            json.writeEndArray();
        }
        version.unknown().write(json);
    }

    private static void write(StoredDeployment deployment, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField(TIME, deployment.time().toString());
        if (deployment.from().isPresent()) {
            json.writeNumberField(FROM, deployment.from().get());
        }
        if (deployment.earlierRuns().isPresent()) {
            json.writeFieldName(EARLIER_RUNS);
            deployment.earlierRuns().get().copyTo(json);
        }
        deployment.unknown().write(json);
        json.writeEndObject();
    }

    /** Reads a document with all its versions, see {@link #read(InputStream, int)}. */
    public static Optional<GroupDocument> read(byte[] bytes) throws DamagedDocumentException {
        return read(new ByteArrayInputStream(bytes), Integer.MAX_VALUE);
    }

    /**
     * Reads a document that {@link #write} wrote. Does not check whether a description was altered after it was
     * written; {@link DescriptionVersion#unpack} checks that.
     *
     * @param in the document; closed by this method
     * @param maxVersions the maximum number of versions to read, newest first, at least 1. With 1, rejected and
     *     observed versions and unknown fields are skipped as well.
     * @return the document, or empty if it has a newer format than this release supports
     * @throws DamagedDocumentException if the content is not a document
     * @throws DescriptionStoreException if the versions do not fit into the heap
     * @throws UncheckedIOException if the stream cannot be read
     */
    public static Optional<GroupDocument> read(InputStream in, int maxVersions) throws DamagedDocumentException {
        return read(in, maxVersions, MAX_HEAP_BYTES);
    }

    static Optional<GroupDocument> read(InputStream in, int maxVersions, long maxHeapBytes)
            throws DamagedDocumentException {
        try (JsonParser json = PackedJson.parser(in)) {
            return new GroupDocumentReader(json, maxVersions, maxHeapBytes).document();
        } catch (DescriptionStoreException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw damage(e);
        }
    }

    /** Reads the ids and times of a document, see {@link #readSummary(InputStream)}. */
    public static Optional<GroupSummary> readSummary(byte[] bytes) throws DamagedDocumentException {
        return readSummary(new ByteArrayInputStream(bytes));
    }

    /**
     * Reads only the ids and times of a document. Skips descriptions, but still detects truncated or malformed JSON.
     * The stream, the result and the exceptions are the same as for {@link #read(InputStream, int)}.
     */
    static Optional<GroupSummary> readSummary(InputStream in) throws DamagedDocumentException {
        try (JsonParser json = PackedJson.parser(in)) {
            return GroupDocumentReader.summary(json, MAX_HEAP_BYTES);
        } catch (IOException | RuntimeException e) {
            throw damage(e);
        }
    }

    /**
     * Converts a failure to read a document to an exception that reports damage.
     *
     * @throws UncheckedIOException if the failure is an I/O error of the stream. The document itself may then be
     *     intact.
     */
    private static DamagedDocumentException damage(Exception failure) {
        Throwable cause = failure instanceof UncheckedIOException unchecked ? unchecked.getCause() : failure;
        boolean isContent = cause instanceof JsonProcessingException || cause instanceof CharConversionException;
        if (cause instanceof IOException unreadable && !isContent) {
            throw new UncheckedIOException(unreadable);
        }
        return new DamagedDocumentException("not a group document", failure);
    }
}
