package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.file.TopologyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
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
        "c43acf81, false, m-join m-names"
    })
    void the_records_of_a_release_load_whole(String release, boolean hasTopic, String groups) throws Exception {
        Path stored = Path.of(Objects.requireNonNull(getClass().getResource("/releases/" + release))
                .toURI());
        var topic = new ReadTopic(hasTopic);
        for (String line : Files.readAllLines(stored.resolve("kafka-records.tsv"))) {
            String[] record = line.split("\t", 2);
            topic.append(null, record[0], record[1]);
        }

        assertThat(topic.index).containsOnlyKeys(groups.split(" "));
        for (String group : topic.index.keySet()) {
            GroupDocument document = topic.documents.document(group, 10).orElseThrow();
            JsonNode history = MAPPER.readTree(
                    stored.resolve("expected/" + group + ".history.json").toFile());
            assertThat(document.versions().stream().map(ReleasedRecordsTest::fields))
                    .containsExactlyElementsOf(history.path("versions"));
            TopologyFile text = TopologyFile.read(stored.resolve("expected/" + group + ".topology.txt"));
            assertThat(document.current().digest()).isEqualTo(DescriptionDigest.of(text.written()));
        }
    }

    private static JsonNode fields(DescriptionVersion version) {
        return MAPPER.valueToTree(Map.of(
                "clientId", version.clientId(),
                "digest", DescriptionDigest.of(version.description()),
                "memberId", version.memberId(),
                "principal", version.principal(),
                "storedAt", version.storedAt().toString(),
                "topologyDescriptionId", version.id().toString(),
                "topologyEpoch", version.topologyEpoch()));
    }
}
