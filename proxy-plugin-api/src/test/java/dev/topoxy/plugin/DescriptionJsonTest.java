package dev.topoxy.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptionJsonTest {

    /** Plugins have stored this text. Never change it. */
    private static final String STORED = """
        {"subtopologies":[{"subtopologyId":"0","nodes":[\
        {"name":"in","nodeType":1,"sourceTopics":["orders"],"sinkTopic":null,"stores":[],"successors":["größe"]},\
        {"name":"größe","nodeType":2,"sourceTopics":[],"sinkTopic":null,"stores":["totals"],"successors":["out"]},\
        {"name":"out","nodeType":3,"sourceTopics":[],"sinkTopic":"sums","stores":[],"successors":[]}]}],\
        "globalStores":[{"source":\
        {"name":"rates","nodeType":1,"sourceTopics":["rates"],"sinkTopic":null,"stores":[],"successors":["put"]},\
        "processor":\
        {"name":"put","nodeType":2,"sourceTopics":[],"sinkTopic":null,"stores":["rates"],"successors":[]}}]}""";

    private static final StreamsGroupTopologyDescription DESCRIPTION = new StreamsGroupTopologyDescription(
            List.of(new Subtopology(
                    "0",
                    List.of(
                            new Source("in", Set.of("orders"), Set.of("größe")),
                            new Processor("größe", Set.of("totals"), Set.of("out")),
                            new Sink("out", Optional.of("sums"), Set.of())))),
            List.of(new GlobalStore(
                    new Source("rates", Set.of("rates"), Set.of("put")),
                    new Processor("put", Set.of("rates"), Set.of()))));

    @Test
    void the_format_does_not_change() {
        assertThat(DescriptionJson.write(DESCRIPTION)).isEqualTo(STORED);
        assertThat(DescriptionJson.read(STORED)).isEqualTo(DESCRIPTION);
    }

    @Test
    void fields_of_a_later_release_are_ignored() {
        assertThat(DescriptionJson.read(STORED.replace("\"name\"", "\"added\": [1], \"name\"")))
                .isEqualTo(DESCRIPTION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{}", "{\"subtopologies\":[null],\"globalStores\":[]}"})
    void other_text_is_rejected(String text) {
        assertThatThrownBy(() -> DescriptionJson.read(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void damaged_text_is_read_or_rejected_but_causes_no_other_exception() {
        var random = new Random(1);
        String characters = "{}[],:\"09n \\";
        int rejected = 0;
        for (int i = 0; i < 2_000; i++) {
            var damaged = new StringBuilder(STORED);
            damaged.setCharAt(random.nextInt(STORED.length()), characters.charAt(random.nextInt(characters.length())));
            try {
                DescriptionJson.read(damaged.toString());
            } catch (IllegalArgumentException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(1_000);
    }
}
