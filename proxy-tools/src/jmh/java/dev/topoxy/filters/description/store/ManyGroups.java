package dev.topoxy.filters.description.store;

import dev.topoxy.filters.topology.DescriptionDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** Stored descriptions with 50 nodes each. */
public final class ManyGroups {

    private static final int NODES = 50;

    private ManyGroups() {}

    public static GroupDocument document(String group, Uuid id) {
        List<StreamsGroupTopologyDescription.Node> nodes = IntStream.range(0, NODES)
                .<StreamsGroupTopologyDescription.Node>mapToObj(i -> new StreamsGroupTopologyDescription.Processor(
                        group + "-aggregate-" + i, Set.of(group + "-map-" + (i + 1)), Set.of("store-" + i)))
                .toList();
        var description = new StreamsGroupTopologyDescription(
                List.of(new StreamsGroupTopologyDescription.Subtopology("0", nodes)), List.of());
        String digest = DescriptionDigest.of(description);
        return new GroupDocument(
                group,
                Instant.now(),
                List.of(new DescriptionVersion(
                        id, id, 0, Instant.now(), "m", "c", "User:a", digest, PackedJson.of(description))));
    }

    /** Writes a file without fsync, which would take too long. */
    public static void write(Path directory, GroupDocument document) throws IOException {
        Files.write(directory.resolve(GroupFileName.of(document.groupId())), GroupDocumentJson.write(document));
    }

    /** Returns the value of a record with the document. */
    public static Optional<byte[]> json(GroupDocument document) {
        return Optional.of(GroupDocumentJson.write(document));
    }
}
