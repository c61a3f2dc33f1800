package dev.topoxy.filters.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;

/** Digests are part of the stored format. If one changes, every stored description counts as damaged. */
class DescriptionDigestTest {

    private static final String DIGEST = "c1c2a953cfb83aa1edacd41ea6c3bf2c00795655c19c0105e538dfed5c61242b";

    @Test
    void the_digest_of_a_description_is_that_of_all_releases() {
        var description = new StreamsGroupTopologyDescription(
                List.of(
                        new Subtopology("1", List.of(new Source("\ud83d\udea2", Set.of("between"), Set.of()))),
                        new Subtopology(
                                "0",
                                List.of(
                                        new Source("in", Set.of("b", "a"), Set.of("p")),
                                        new Processor("p", Set.of("größe", "counts"), Set.of("out", "dynamic")),
                                        new Sink("out", Optional.of("between"), Set.of()),
                                        new Sink("dynamic", Optional.empty(), Set.of())))),
                List.of(new GlobalStore(
                        new Source("g", Set.of("global"), Set.of("gp")), new Processor("gp", Set.of("gs"), Set.of()))));

        assertThat(DescriptionDigest.of(description)).isEqualTo(DIGEST);
    }

    @Test
    void a_derived_id_is_that_of_all_releases() {
        Uuid baseId = Uuid.fromString("VE5HiO1WhraFAmtw4EHvVw");
        String digest = "d3b1413b35907688da2d84b93780c1392862282d5387b17ba0f2c8de6c2f515c";

        assertThat(DescriptionDigest.deriveId(baseId, digest)).hasToString("FH4tZ6CrhNqZHs_mPm2p0A");
    }
}
