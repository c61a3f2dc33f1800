package dev.topoxy.filters.description.store;

import static dev.topoxy.filters.description.store.GroupDocumentJson.BASE_ID;
import static dev.topoxy.filters.description.store.GroupDocumentJson.CLIENT_ID;
import static dev.topoxy.filters.description.store.GroupDocumentJson.DEPLOYMENTS;
import static dev.topoxy.filters.description.store.GroupDocumentJson.DESCRIPTION;
import static dev.topoxy.filters.description.store.GroupDocumentJson.DIGEST;
import static dev.topoxy.filters.description.store.GroupDocumentJson.EARLIER_RUNS;
import static dev.topoxy.filters.description.store.GroupDocumentJson.EPOCH;
import static dev.topoxy.filters.description.store.GroupDocumentJson.FIRST_STORED_AT;
import static dev.topoxy.filters.description.store.GroupDocumentJson.FORMAT;
import static dev.topoxy.filters.description.store.GroupDocumentJson.FROM;
import static dev.topoxy.filters.description.store.GroupDocumentJson.GROUP_ID;
import static dev.topoxy.filters.description.store.GroupDocumentJson.ID;
import static dev.topoxy.filters.description.store.GroupDocumentJson.LAST_NUMBER;
import static dev.topoxy.filters.description.store.GroupDocumentJson.LAST_SEEN;
import static dev.topoxy.filters.description.store.GroupDocumentJson.MEMBER_ID;
import static dev.topoxy.filters.description.store.GroupDocumentJson.NEWEST_FORMAT;
import static dev.topoxy.filters.description.store.GroupDocumentJson.NUMBER;
import static dev.topoxy.filters.description.store.GroupDocumentJson.OBSERVED;
import static dev.topoxy.filters.description.store.GroupDocumentJson.OBSERVED_AT;
import static dev.topoxy.filters.description.store.GroupDocumentJson.PRINCIPAL;
import static dev.topoxy.filters.description.store.GroupDocumentJson.PUBLISHED;
import static dev.topoxy.filters.description.store.GroupDocumentJson.REASON;
import static dev.topoxy.filters.description.store.GroupDocumentJson.REJECTED;
import static dev.topoxy.filters.description.store.GroupDocumentJson.RUNNING_DIGEST;
import static dev.topoxy.filters.description.store.GroupDocumentJson.STORED_AT;
import static dev.topoxy.filters.description.store.GroupDocumentJson.TIME;
import static dev.topoxy.filters.description.store.GroupDocumentJson.TOPICS;
import static dev.topoxy.filters.description.store.GroupDocumentJson.VERSIONS;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Parses a group's document, the stored JSON with the group's topology descriptions, in the format of
 * {@link GroupDocumentJson}. Fails if the result would exceed a heap limit.
 */
final class GroupDocumentReader {

    private static final Set<String> HEADER = Set.of(FORMAT, GROUP_ID, LAST_SEEN);

    private static final Set<String> VERSION_TEXTS =
            Set.of(ID, BASE_ID, DIGEST, EPOCH, STORED_AT, FIRST_STORED_AT, NUMBER, MEMBER_ID, CLIENT_ID, PRINCIPAL);

    /** The placeholder for a description that was skipped because only the summary is read. */
    private static final PackedJson SKIPPED = PackedJson.of(new byte[0]);

    /**
     * The value of {@code maxVersions} that reads only a summary. A summary needs the ids of the newest
     * version and the times of all versions, but no description.
     */
    private static final int SUMMARY = 0;

    /** The digest stays in the index of groups, whose entries are assumed to be small. */
    private static final int MAX_DIGEST_CHARS = 256;

    /** Leaves room for a later release to keep more deployments of a version than this one. */
    private static final int MAX_DEPLOYMENTS = 10 * DeploymentLog.MAX_PER_VERSION;

    /** The heap that a deployment takes, without its packed fields. */
    private static final int DEPLOYMENT_BYTES = 100;

    private final JsonParser json;
    private final int maxVersions;
    private final long maxHeapBytes;
    private final Fields header = new Fields();
    private final List<DescriptionVersion> versions = new ArrayList<>();
    private final List<RejectedVersion> rejected = new ArrayList<>();
    private final List<DescriptionVersion> observed = new ArrayList<>();
    private final List<DescriptionVersion> published = new ArrayList<>();
    private long heapBytes;

    GroupDocumentReader(JsonParser json, int maxVersions, long maxHeapBytes) {
        this.json = json;
        this.maxVersions = maxVersions;
        this.maxHeapBytes = maxHeapBytes;
    }

    /**
     * Returns the ids and times of the document without its descriptions, or empty if the document has a newer format.
     */
    static Optional<GroupSummary> summary(JsonParser json, long maxHeapBytes)
            throws IOException, DamagedDocumentException {
        return new GroupDocumentReader(json, SUMMARY, maxHeapBytes).document().map(GroupDocument::summary);
    }

    /** Returns the document, or empty if it has a newer format. */
    Optional<GroupDocument> document() throws IOException, DamagedDocumentException {
        json.nextToken();
        startObject();
        while (!isComplete() && json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            if (name.equals(VERSIONS) && value == JsonToken.START_ARRAY) {
                readVersions();
            } else if (name.equals(REJECTED) && value == JsonToken.START_ARRAY) {
                readRejected();
            } else if ((name.equals(OBSERVED) || name.equals(PUBLISHED)) && value == JsonToken.START_ARRAY) {
                readUnpushed(name.equals(OBSERVED) ? observed : published);
            } else if (HEADER.contains(name) || name.equals(OBSERVED_AT) || name.equals(LAST_NUMBER)) {
                header.readText(name);
            } else if (List.of(VERSIONS, REJECTED, OBSERVED, PUBLISHED).contains(name)) {
                json.skipChildren();
            } else {
                header.readUnknown(name);
            }
            if (name.equals(FORMAT) && isNewer()) {
                break;
            }
        }
        if (isNewer()) {
            return Optional.empty();
        }
        if (!isComplete() && json.nextToken() != null) {
            throw new DamagedDocumentException("unexpected content after the document");
        }
        return Optional.of(new GroupDocument(
                header.text(GROUP_ID),
                Instant.parse(header.text(LAST_SEEN)),
                versions,
                rejected,
                observedHistory(),
                header.number(LAST_NUMBER).orElse(VersionNumbers.NONE),
                new UnknownFields(header.unknown)));
    }

    private ObservedHistory observedHistory() {
        published.removeIf(version -> version.origin() != Origin.PUBLISHED);
        if (observed.isEmpty() && published.isEmpty()) {
            return ObservedHistory.NONE;
        }
        return new ObservedHistory(
                unlessIncomplete(() -> Instant.parse(header.text(OBSERVED_AT))).orElse(Instant.EPOCH),
                observed,
                published);
    }

    private boolean isNewer() {
        return Integer.parseInt(header.text(FORMAT)) > NEWEST_FORMAT;
    }

    /** Returns whether the rest of the document can be skipped. */
    private boolean isComplete() {
        return maxVersions == 1 && !versions.isEmpty() && header.texts.keySet().containsAll(HEADER);
    }

    private void readVersions() throws IOException {
        while (!isComplete() && json.nextToken() != JsonToken.END_ARRAY) {
            if (versions.isEmpty() || versions.size() < maxVersions) {
                versions.add(readVersion(Set.of()).version(Origin.PUSHED));
            } else if (maxVersions == SUMMARY
                    && versions.size() < HistoryStore.MAX_HISTORY
                    && json.isExpectedStartObjectToken()) {
                readTimes().ifPresent(versions::add);
            } else {
                json.skipChildren();
            }
        }
    }

    /**
     * Reads only the times and numbers of a version. Returns empty for the placeholder for "nothing pushed yet". The placeholder can
     * follow real versions, because an earlier Topoxy release keeps it when storing a pushed description.
     */
    private Optional<DescriptionVersion> readTimes() throws IOException {
        Fields fields = new Fields();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (name.equals(STORED_AT) || name.equals(FIRST_STORED_AT) || name.equals(DIGEST) || name.equals(NUMBER)) {
                fields.readText(name);
            } else if (name.equals(DEPLOYMENTS)) {
                readDeployments(fields.deployments);
            } else {
                json.skipChildren();
            }
        }
        boolean isEmpty = DescriptionVersion.PLACEHOLDER.digest().equals(fields.texts.get(DIGEST));
        return unlessIncomplete(() -> DescriptionVersion.standIn(
                        fields.storedAt(),
                        fields.firstStoredAt(),
                        fields.number(NUMBER).orElse(VersionNumbers.NONE),
                        fields.deployments))
                .filter(version -> !(isEmpty && version.storedAt().equals(Instant.EPOCH)));
    }

    /**
     * Reads the rejected versions. An incomplete entry is skipped, so that it does not make the group's other versions
     * unreadable.
     */
    private void readRejected() throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (maxVersions > 1 && json.isExpectedStartObjectToken()) {
                Fields fields = readVersion(Set.of(REASON, RUNNING_DIGEST));
                unlessIncomplete(() -> new RejectedVersion(
                                fields.version(Origin.PUSHED),
                                fields.text(REASON),
                                Optional.ofNullable(fields.texts.get(RUNNING_DIGEST))))
                        .ifPresent(rejected::add);
            } else {
                json.skipChildren();
            }
        }
    }

    /** Reads the observed or the published versions. Skips incomplete entries, like {@link #readRejected}. */
    private void readUnpushed(List<DescriptionVersion> into) throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (maxVersions != 1 && json.isExpectedStartObjectToken()) {
                Fields fields = readVersion(Set.of(TOPICS));
                unlessIncomplete(() -> fields.version(fields.description == null ? Origin.OBSERVED : Origin.PUBLISHED))
                        .ifPresent(into::add);
            } else {
                json.skipChildren();
            }
        }
    }

    private static <T> Optional<T> unlessIncomplete(Supplier<T> entry) {
        try {
            return Optional.of(entry.get());
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    /** @param optional the fields that only this kind of version has */
    private Fields readVersion(Set<String> optional) throws IOException {
        requireHeap();
        Fields fields = new Fields();
        startObject();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (name.equals(DESCRIPTION)) {
                fields.description = readPacked();
            } else if (name.equals(TOPICS) && optional.contains(name)) {
                fields.topics = readPacked();
            } else if (name.equals(DEPLOYMENTS)) {
                readDeployments(fields.deployments);
            } else if (VERSION_TEXTS.contains(name) || optional.contains(name)) {
                fields.readText(name);
            } else {
                fields.readUnknown(name);
            }
        }
        heapBytes += HeapSize.of(
                List.of(fields.texts, Optional.ofNullable(fields.description), Optional.ofNullable(fields.topics)));
        return fields;
    }

    /** Reads the deployments of a version. Skips incomplete entries, which {@link DeploymentLog} then infers. */
    private void readDeployments(List<StoredDeployment> into) throws IOException {
        if (maxVersions == 1 || !json.isExpectedStartArrayToken()) {
            json.skipChildren();
            return;
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (json.isExpectedStartObjectToken() && into.size() < MAX_DEPLOYMENTS) {
                readDeployment().ifPresent(into::add);
            } else {
                json.skipChildren();
            }
        }
    }

    private Optional<StoredDeployment> readDeployment() throws IOException {
        Fields fields = new Fields();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (name.equals(TIME) || name.equals(FROM)) {
                fields.readText(name);
            } else {
                fields.readUnknown(name);
            }
        }
        Optional<PackedJson> earlierRuns = Optional.ofNullable(fields.unknown.remove(EARLIER_RUNS));
        heapBytes += DEPLOYMENT_BYTES;
        return unlessIncomplete(() -> new StoredDeployment(
                Instant.parse(fields.text(TIME)), fields.number(FROM), earlierRuns, new UnknownFields(fields.unknown)));
    }

    private PackedJson readPacked() throws IOException {
        if (maxVersions == SUMMARY) {
            json.skipChildren();
            return SKIPPED;
        }
        return PackedJson.read(json);
    }

    /**
     * Fails if the heap limit is exceeded. Returning part of the document instead would lose data, because the next
     * write would replace the whole document with that part.
     */
    private void requireHeap() {
        if (heapBytes > maxHeapBytes) {
            throw new DescriptionStoreException("The stored history of the group takes more than the " + maxHeapBytes
                    + " bytes of heap that the proxy can spare for one. It is kept unchanged. Raise -Xmx.");
        }
    }

    private void startObject() throws IOException {
        if (!json.isExpectedStartObjectToken()) {
            throw new IllegalArgumentException("expected a JSON object");
        }
    }

    /** The fields of one JSON object. Each read method consumes the value at the parser's current position. */
    private final class Fields {
        private final Map<String, String> texts = new HashMap<>();
        private final Map<String, PackedJson> unknown = new LinkedHashMap<>();
        private final List<StoredDeployment> deployments = new ArrayList<>();
        private @Nullable PackedJson description;
        private @Nullable PackedJson topics;

        void readText(String name) throws IOException {
            if (json.currentToken().isScalarValue()) {
                texts.put(name, json.getText());
            } else {
                json.skipChildren();
            }
        }

        void readUnknown(String name) throws IOException {
            if (maxVersions > 1) {
                requireHeap();
                PackedJson value = PackedJson.read(json);
                unknown.put(name, value);
                heapBytes += HeapSize.of(Map.of(name, value));
            } else {
                json.skipChildren();
            }
        }

        /** Returns the value of a required field. */
        String text(String name) {
            String value = texts.get(name);
            if (value == null) {
                throw new IllegalArgumentException(name + " is missing");
            }
            return value;
        }

        /** Returns the version number in a field, unless it is missing or invalid. */
        Optional<Integer> number(String name) {
            return Optional.ofNullable(texts.get(name))
                    .flatMap(text -> unlessIncomplete(() -> Integer.parseInt(text)))
                    .filter(number -> number > VersionNumbers.NONE && number <= VersionNumbers.MAX);
        }

        Instant storedAt() {
            return Instant.parse(text(STORED_AT));
        }

        Instant firstStoredAt() {
            return texts.containsKey(FIRST_STORED_AT) ? Instant.parse(text(FIRST_STORED_AT)) : storedAt();
        }

        DescriptionVersion version(Origin origin) {
            if (origin == Origin.OBSERVED ? topics == null : description == null) {
                throw new IllegalArgumentException(DESCRIPTION + " is missing");
            }
            if (text(DIGEST).length() > MAX_DIGEST_CHARS) {
                throw new IllegalArgumentException(DIGEST + " is too long");
            }
            return new DescriptionVersion(
                    Uuid.fromString(text(ID)),
                    Uuid.fromString(text(BASE_ID)),
                    Integer.parseInt(text(EPOCH)),
                    storedAt(),
                    firstStoredAt(),
                    number(NUMBER).orElse(VersionNumbers.NONE),
                    List.copyOf(deployments),
                    text(MEMBER_ID),
                    text(CLIENT_ID),
                    text(PRINCIPAL),
                    text(DIGEST),
                    Objects.requireNonNullElse(description, DescriptionVersion.NO_DESCRIPTION),
                    origin,
                    Optional.ofNullable(topics),
                    new UnknownFields(unknown));
        }
    }
}
