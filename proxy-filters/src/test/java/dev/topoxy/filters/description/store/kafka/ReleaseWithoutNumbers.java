package dev.topoxy.filters.description.store.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.filters.description.store.DamagedDocumentException;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import java.io.IOException;
import java.util.List;

/**
 * Rewrites documents as Topoxy 0.10.0 does, which takes numbers and deployments for unknown fields. This runs today's code
 * on a document in which those fields have other names, and then removes the fields that today's code has added.
 */
final class ReleaseWithoutNumbers {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final List<String> FIELDS = List.of("number", "lastNumber", "deployments");

    private ReleaseWithoutNumbers() {}

    static byte[] push(byte[] document, DescriptionVersion version, int keep)
            throws IOException, DamagedDocumentException {
        return write(read(document).with(version, keep));
    }

    static byte[] merge(byte[] later, byte[] earlier, int keep) throws IOException, DamagedDocumentException {
        return write(read(later).mergedWith(read(earlier), keep));
    }

    private static GroupDocument read(byte[] document) throws DamagedDocumentException {
        String json = new String(document, UTF_8);
        for (String field : FIELDS) {
            json = json.replace('"' + field + "\":", "\"unknown-" + field + "\":");
        }
        return GroupDocumentJson.read(json.getBytes(UTF_8)).orElseThrow();
    }

    static byte[] write(GroupDocument document) throws IOException {
        JsonNode json = MAPPER.readTree(GroupDocumentJson.write(document));
        ((ObjectNode) json).remove(FIELDS);
        json.findParents("number").forEach(version -> ((ObjectNode) version).remove(FIELDS));
        return json.toString().replace("\"unknown-", "\"").getBytes(UTF_8);
    }
}
