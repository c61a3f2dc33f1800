package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes documents as human-readable JSON. Descriptions use the field names of the protocol's JSON form.
 * Documents are streamed: reading packs each description without creating its objects.
 */
public final class GroupDocumentJson {

    /** Newest format that this version can read. Other proxies may write newer ones, see {@link #read}. */
    private static final int NEWEST_FORMAT = 1;

    private static final String FORMAT = "format";
    private static final String GROUP_ID = "groupId";
    private static final String LAST_SEEN = "lastSeen";
    private static final String VERSIONS = "versions";
    private static final String REJECTED = "rejected";
    private static final String REASON = "reason";
    private static final String ID = "topologyDescriptionId";
    private static final String BASE_ID = "baseId";
    private static final String DIGEST = "digest";
    private static final String EPOCH = "topologyEpoch";
    private static final String STORED_AT = "storedAt";
    private static final String MEMBER_ID = "memberId";
    private static final String CLIENT_ID = "clientId";
    private static final String PRINCIPAL = "principal";
    private static final String DESCRIPTION = "topologyDescription";

    private static final Set<String> HEADER = Set.of(FORMAT, GROUP_ID, LAST_SEEN);

    /**
     * Fields that are kept while reading. Other programs can write to the store, so unknown fields must not take
     * memory.
     */
    private static final Set<String> TEXTS = Set.of(
            FORMAT, GROUP_ID, LAST_SEEN, ID, BASE_ID, DIGEST, EPOCH, STORED_AT, MEMBER_ID, CLIENT_ID, PRINCIPAL,
            REASON);

    /** Stands for the description that the reader of a summary has skipped. */
    private static final PackedJson SKIPPED = PackedJson.of(new byte[0]);

    /** The number of versions to read for a summary. It needs the fields of the newest one, but no description. */
    private static final int SUMMARY = 0;

    private final JsonParser json;
    private final int maxVersions;
    private final Map<String, String> header = new HashMap<>();
    private final List<DescriptionVersion> versions = new ArrayList<>();
    private final List<RejectedVersion> rejected = new ArrayList<>();
    private long jsonBytes;
    private int versionCount;

    private GroupDocumentJson(JsonParser json, int maxVersions) {
        this.json = json;
        this.maxVersions = maxVersions;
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
        json.writeArrayFieldStart(VERSIONS);
        for (DescriptionVersion version : document.versions()) {
            json.writeStartObject();
            writeFields(version, json);
            json.writeEndObject();
        }
        json.writeEndArray();
        // Optional. Older proxies skip it like any unknown field, so the format stays the same.
        if (!document.rejected().isEmpty()) {
            json.writeArrayFieldStart(REJECTED);
            for (RejectedVersion rejection : document.rejected()) {
                json.writeStartObject();
                json.writeStringField(REASON, rejection.reason());
                writeFields(rejection.version(), json);
                json.writeEndObject();
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    private static void writeFields(DescriptionVersion version, JsonGenerator json) throws IOException {
        json.writeStringField(ID, version.id().toString());
        json.writeStringField(BASE_ID, version.baseId().toString());
        json.writeStringField(DIGEST, version.digest());
        json.writeNumberField(EPOCH, version.topologyEpoch());
        json.writeStringField(STORED_AT, version.storedAt().toString());
        json.writeStringField(MEMBER_ID, version.memberId());
        json.writeStringField(CLIENT_ID, version.clientId());
        json.writeStringField(PRINCIPAL, version.principal());
        json.writeFieldName(DESCRIPTION);
        try (JsonParser packed =
                PackedJson.FACTORY.createParser(version.packed().open())) {
            packed.nextToken();
            json.copyCurrentStructure(packed);
        }
    }

    /** Reads a document with all its versions, see {@link #read(InputStream, int)}. */
    public static Optional<GroupDocument> read(byte[] bytes) throws DamagedDocumentException {
        return read(new ByteArrayInputStream(bytes), Integer.MAX_VALUE);
    }

    /**
     * Reads a document that {@link #write} wrote. Does not check whether a description was altered since, which
     * {@link DescriptionVersion#unpack} does.
     *
     * @param in the document; closed by this method
     * @param maxVersions the maximum number of versions to read, newest first, at least 1. Versions beyond the size
     *     limit of {@link GroupDocument#trimmed} are skipped as well. With 1, so are rejected versions.
     * @return the document, or empty if it has a newer format than this version supports
     * @throws DamagedDocumentException if the content is not a document
     * @throws UncheckedIOException if the stream cannot be read
     */
    public static Optional<GroupDocument> read(InputStream in, int maxVersions) throws DamagedDocumentException {
        try (JsonParser json = PackedJson.FACTORY.createParser(in)) {
            return new GroupDocumentJson(json, maxVersions).document();
        } catch (IOException | RuntimeException e) {
            throw damage(e);
        }
    }

    /** Reads the summary of a document, see {@link #readSummary(InputStream)}. */
    public static Optional<GroupSummary> readSummary(byte[] bytes) throws DamagedDocumentException {
        return readSummary(new ByteArrayInputStream(bytes));
    }

    /**
     * Reads only the summary of a document. Skips descriptions, but still detects truncated or malformed JSON. The
     * stream, the result and the exceptions are the same as for {@link #read(InputStream, int)}.
     */
    static Optional<GroupSummary> readSummary(InputStream in) throws DamagedDocumentException {
        try (JsonParser json = PackedJson.FACTORY.createParser(in)) {
            var reader = new GroupDocumentJson(json, SUMMARY);
            return reader.document().map(document -> document.summary(reader.versionCount));
        } catch (IOException | RuntimeException e) {
            throw damage(e);
        }
    }

    /**
     * Converts a failure to read a document to an exception that reports damage.
     *
     * @throws UncheckedIOException if the stream could not be read, which does not mean that the document is damaged
     */
    private static DamagedDocumentException damage(Exception failure) {
        Throwable cause = failure instanceof UncheckedIOException unchecked ? unchecked.getCause() : failure;
        boolean isContent = cause instanceof JsonProcessingException || cause instanceof CharConversionException;
        if (cause instanceof IOException unreadable && !isContent) {
            throw new UncheckedIOException(unreadable);
        }
        return new DamagedDocumentException("not a group document", failure);
    }

    private Optional<GroupDocument> document() throws IOException, DamagedDocumentException {
        json.nextToken();
        startObject();
        while (!isComplete() && json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            if (name.equals(VERSIONS) && value == JsonToken.START_ARRAY) {
                readVersions();
            } else if (name.equals(REJECTED) && value == JsonToken.START_ARRAY) {
                readRejected();
            } else {
                keep(name, value, header);
            }
        }
        if (!isComplete()) {
            requireEnd();
        }
        return isNewer()
                ? Optional.empty()
                : Optional.of(new GroupDocument(
                        text(header, GROUP_ID), Instant.parse(text(header, LAST_SEEN)), versions, rejected));
    }

    /** Returns whether the rest of the document can be skipped. */
    private boolean isComplete() {
        return maxVersions == 1 && !versions.isEmpty() && header.keySet().containsAll(HEADER);
    }

    private void readVersions() throws IOException {
        while (!isComplete() && json.nextToken() != JsonToken.END_ARRAY) {
            versionCount++;
            boolean wanted =
                    versions.isEmpty() || (versions.size() < maxVersions && jsonBytes < GroupDocument.MAX_JSON_BYTES);
            if (wanted) {
                Map<String, String> fields = new HashMap<>();
                PackedJson description = readVersion(fields);
                // The versions of a newer format may contain anything.
                if (!header.containsKey(FORMAT) || !isNewer()) {
                    versions.add(version(fields, description));
                }
            } else {
                json.skipChildren();
            }
        }
    }

    /** Skips incomplete entries, which must not cost a group the versions that have run. */
    private void readRejected() throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            boolean wanted = maxVersions > 1
                    && rejected.size() < GroupDocument.MAX_REJECTED
                    && jsonBytes < GroupDocument.MAX_JSON_BYTES;
            if (wanted && json.isExpectedStartObjectToken()) {
                Map<String, String> fields = new HashMap<>();
                PackedJson description = readVersion(fields);
                rejection(fields, description).ifPresent(rejected::add);
            } else {
                json.skipChildren();
            }
        }
    }

    private static Optional<RejectedVersion> rejection(Map<String, String> fields, @Nullable PackedJson description) {
        try {
            return Optional.of(new RejectedVersion(version(fields, description), text(fields, REASON)));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    private void requireEnd() throws IOException, DamagedDocumentException {
        if (json.nextToken() != null) {
            throw new DamagedDocumentException("unexpected content after the document");
        }
    }

    private boolean isNewer() {
        return Integer.parseInt(text(header, FORMAT)) > NEWEST_FORMAT;
    }

    /** Reads the string fields of a version. Packs and returns its description, if it has one. */
    private @Nullable PackedJson readVersion(Map<String, String> fields) throws IOException {
        PackedJson description = null;
        startObject();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            if (name.equals(DESCRIPTION) && maxVersions == SUMMARY) {
                json.skipChildren();
                description = SKIPPED;
            } else if (name.equals(DESCRIPTION)) {
                description = PackedJson.written(copy -> copy.copyCurrentStructure(json));
                jsonBytes += description.jsonBytes();
            } else {
                keep(name, value, fields);
            }
        }
        return description;
    }

    private static DescriptionVersion version(Map<String, String> fields, @Nullable PackedJson description) {
        if (description == null) {
            throw new IllegalArgumentException(DESCRIPTION + " is missing");
        }
        return new DescriptionVersion(
                Uuid.fromString(text(fields, ID)),
                Uuid.fromString(text(fields, BASE_ID)),
                Integer.parseInt(text(fields, EPOCH)),
                Instant.parse(text(fields, STORED_AT)),
                text(fields, MEMBER_ID),
                text(fields, CLIENT_ID),
                text(fields, PRINCIPAL),
                text(fields, DIGEST),
                description);
    }

    /** Keeps the value of a known field, and skips the value of any other. */
    private void keep(String name, JsonToken value, Map<String, String> fields) throws IOException {
        if (value.isScalarValue() && TEXTS.contains(name)) {
            fields.put(name, json.getText());
        } else {
            json.skipChildren();
        }
    }

    private void startObject() throws IOException {
        if (!json.isExpectedStartObjectToken()) {
            throw new IllegalArgumentException("expected a JSON object");
        }
    }

    /** Returns the value of a required field. */
    private static String text(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }
}
