package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.PushedBy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores the descriptions of 10,000 groups with 50 nodes each. */
@Tag("long")
class FileTopologyStoreScaleTest {

    private static final int GROUPS = 10_000;
    private static final int NODES = 50;

    /** Memory for stored descriptions with a heap of 128 MB. */
    private static final long SHARE = 7_700_000;

    @TempDir
    Path directory;

    private static StreamsGroupTopologyDescription description(int group) {
        List<Node> nodes = new ArrayList<>();
        nodes.add(new Source("KSTREAM-SOURCE-0000000000", Set.of("orders-" + group), Set.of("KSTREAM-1")));
        for (int i = 1; i < NODES - 1; i++) {
            nodes.add(new Processor(
                    "KSTREAM-PROCESSOR-000000000" + i,
                    Set.of("KSTREAM-AGGREGATE-STATE-STORE-000000000" + i),
                    Set.of("KSTREAM-PROCESSOR-000000000" + (i + 1))));
        }
        nodes.add(new Sink("KSTREAM-SINK-00000000050", Optional.of("totals-" + group), Set.of()));
        return new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of());
    }

    private static String group(int number) {
        return "com.example.department.application-" + number;
    }

    private static Uuid id(int number) {
        return new Uuid(number + 1, 1);
    }

    /** Writes files without fsync, which would take too long for 10,000 files. */
    private void write(int groups) throws Exception {
        for (int i = 0; i < groups; i++) {
            var context = new PushedBy("member-" + i, 0, id(i));
            var version = DescriptionVersion.pushed(context, id(i), description(i), Instant.now());
            byte[] json = GroupDocumentJson.write(GroupDocument.of(group(i), version));
            Files.write(directory.resolve(GroupFileName.of(group(i))), json);
        }
    }

    @Test
    void ten_thousand_groups_fit_into_a_small_heap() throws Exception {
        write(GROUPS);
        try (var store = new FileTopologyStore(HeapShare.ofBytes(SHARE))) {
            store.configure(Map.of("directory", directory.toString()));
            assertThat(store.groups()).hasSize(GROUPS);
            for (int i = 0; i < GROUPS; i++) {
                assertThat(store.lacks(group(i), id(i))).isFalse();
            }
        }
    }
}
