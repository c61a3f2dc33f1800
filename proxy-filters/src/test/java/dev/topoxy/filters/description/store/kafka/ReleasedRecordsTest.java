package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.file.TopologyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the records that releases wrote for real applications, and compares them with what those releases served. */
class ReleasedRecordsTest {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    @ParameterizedTest
    @CsvSource({
        "0441131, true, k-join k-names k-plain",
        "0441131, false, k-join k-names k-plain",
        "c43acf81, true, m-join m-names",
        "c43acf81, false, m-join m-names",
        "3edb2048, true, p-blocked p-classic p-denied p-published",
        "a177538b, true, r-classic r-published r-pushed",
        "bc000ebe, true, t-classic t-published t-pushed",
        "2e71786e, true, v-crashing"
    })
    void the_records_of_a_release_load_whole(String release, boolean hasTopic, String groups) throws Exception {
        Path stored = stored(release);
        ReadTopic topic = read(stored, hasTopic);

        assertThat(topic.index).containsOnlyKeys(groups.split(" "));
        for (String group : topic.index.keySet()) {
            GroupDocument document = topic.documents.document(group, 10).orElseThrow();
            JsonNode history = MAPPER.readTree(
                    stored.resolve("expected/" + group + ".history.json").toFile());
            assertThat(document.allVersions().stream().map(ReleasedRecordsTest::fields))
                    .containsExactlyElementsOf(history.path("versions"));
            DescriptionVersion current = document.allVersions().get(0);
            if (current.origin() == Origin.OBSERVED) {
                assertThat(current.partialTopology().orElseThrow().sourceTopics())
                        .containsExactly(group + ".in");
            } else {
                TopologyFile text = TopologyFile.read(stored.resolve("expected/" + group + ".topology.txt"));
                assertThat(current.digest()).isEqualTo(DescriptionDigest.of(text.written()));
            }
        }
    }

    @Test
    void the_repeats_of_a_crash_loop_are_combined_when_the_current_version_changes() throws Exception {
        GroupDocument stored = read(stored("2e71786e"), true)
                .documents
                .document("v-crashing", 10)
                .orElseThrow();
        List<DescriptionVersion> repeated = stored.versions();
        DescriptionVersion crashing = repeated.get(1);

        GroupDocument after = stored.with(
                DescriptionVersion.pushed(
                        TestClient.ALICE,
                        crashing.baseId(),
                        crashing.description(),
                        stored.lastSeen().plusSeconds(1)),
                10);

        assertThat(repeated).hasSize(5);
        assertThat(repeated).extracting(DescriptionVersion::number).containsExactly(5, 4, 3, 2, 1);
        assertThat(after.versions()).hasSize(2);
        assertThat(after.current().digest()).isEqualTo(crashing.digest());
        assertThat(List.of(after.numbered(1).orElseThrow(), after.numbered(2).orElseThrow()))
                .extracting(DescriptionVersion::firstStoredAt)
                .containsExactly(repeated.get(4).storedAt(), repeated.get(3).storedAt());
    }

    private Path stored(String release) throws Exception {
        return Path.of(Objects.requireNonNull(getClass().getResource("/releases/" + release))
                .toURI());
    }

    /** Each line has a key, a tab and a value. Timelines and checkpoints are in Base64. */
    private static ReadTopic read(Path stored, boolean hasTopic) throws Exception {
        var topic = new ReadTopic(hasTopic);
        for (String line : Files.readAllLines(stored.resolve("kafka-records.tsv"))) {
            String[] record = line.split("\t", 2);
            topic.append(null, record[0], record[1]);
        }
        return topic;
    }

    /** Returns a version as the API shows it, which names a member only if it has pushed the description. */
    private static JsonNode fields(DescriptionVersion version) {
        boolean described = version.origin() != Origin.OBSERVED;
        ObjectNode fields = MAPPER.valueToTree(Map.of(
                "clientId", version.clientId(),
                "digest", described ? DescriptionDigest.of(version.description()) : version.digest(),
                "memberId", version.memberId(),
                "principal", version.principal(),
                "storedAt", version.storedAt().toString(),
                "topologyDescriptionId", version.id().toString(),
                "topologyEpoch", version.topologyEpoch()));
        return version.origin() == Origin.PUSHED
                ? fields
                : fields.put("memberId", "")
                        .put("origin", version.origin().name().toLowerCase(Locale.ROOT));
    }
}
