package dev.topoxy.filters.description.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartialTopologyJsonTest {

    private static final PartialTopology TOPOLOGY = new PartialTopology(
            List.of(
                    new Subtopology(
                            "0",
                            List.of("in"),
                            List.of("in-\\d+\"ü"),
                            List.of("from"),
                            List.of("to"),
                            List.of("log"),
                            List.of("out"),
                            List.of("store")),
                    Subtopology.reading("1", List.of(), List.of("to"))),
            List.of("other-log"),
            false,
            List.of("other-out"),
            List.of("rates"),
            true);

    private static String stored() throws IOException {
        try (InputStream json = PackedJson.of(TOPOLOGY).open()) {
            return new String(json.readAllBytes(), UTF_8);
        }
    }

    private static Optional<PartialTopology> read(String json) {
        return PackedJson.of(json.getBytes(UTF_8)).partialTopology();
    }

    @Test
    void all_components_are_stored_under_their_names_as_in_earlier_releases() throws IOException {
        assertThat(stored()).isEqualTo(new ObjectMapper().writeValueAsString(TOPOLOGY));
        assertThat(read(stored())).contains(TOPOLOGY);
    }

    @Test
    void the_fields_of_a_later_release_are_ignored() throws IOException {
        String later = "\"later\":[{\"id\":1},null],\"outputs\":";

        assertThat(read(stored().replace("\"outputs\":", later))).contains(TOPOLOGY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                "id":"0"       | "id":0
                "id":"0"       | "name":"0"
                ["rates"]      | null
                ["rates"]      | [null]
                ["rates"]      | "rates"
                "classic":true | "classic":[]
                [{"id":"0"     | [1,{"id":"0"
                true}          | true
                """)
    void a_damaged_topology_is_not_read(String part, String damaged) throws IOException {
        assertThat(stored()).contains(part);
        assertThat(read(stored().replace(part, damaged))).isEmpty();
    }
}
