package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.testkit.PushedBy;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.plugin.PushContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObservedHistoryTest {

    private static final Uuid TOPOLOGY = new Uuid(1, 1);
    private static final PushContext MEMBER = new PushedBy("member", 0, TOPOLOGY);
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static StreamsGroupTopologyDescription reading(String topic) {
        var only = new StreamsGroupTopologyDescription.Subtopology(
                "0", List.of(new Source("source", Set.of(topic), Set.of())));
        return new StreamsGroupTopologyDescription(List.of(only), List.of());
    }

    private static PartialTopology topics(String topic) {
        return new PartialTopology(
                List.of(Subtopology.reading("0", List.of(topic), List.of())),
                List.of("g-s-changelog"),
                true,
                List.of("out"),
                List.of("rates"),
                true);
    }

    private static DescriptionVersion observed(String topic, int second) {
        return DescriptionVersion.observed(topics(topic), Optional.empty(), "member", START.plusSeconds(second));
    }

    private static DescriptionVersion published(String topic) {
        return DescriptionVersion.published(reading(topic), "ci", "", START);
    }

    private static void change(HistoryStore store, UnaryOperator<ObservedHistory> change) {
        ObservedHistory before =
                store.document("g").map(GroupDocument::observed).orElse(ObservedHistory.NONE);
        assertThat(store.replaceObserved("g", before, change.apply(before))).isTrue();
    }

    private static HistoryStore memory(HeapShare share, Map<String, ?> settings) {
        var store = new MemoryTopologyStore(share);
        store.configure(settings);
        return store;
    }

    private static GroupDocument withoutPushes(ObservedHistory observed) {
        return new GroupDocument("g", START, List.of(DescriptionVersion.PLACEHOLDER)).with(observed);
    }

    @Test
    void pushed_descriptions_are_served_and_requested_as_without_it() throws Exception {
        try (HistoryStore store = memory(HeapShare.unlimited(), Map.of("history", 2))) {
            change(store, history -> history.withPublished(published("in")).withNext(observed("in", 0)));
            assertThat(store.lacks("g", TOPOLOGY)).isTrue();
            assertThat(store.load("g", TOPOLOGY).get()).isNull();
            assertThat(store.summary("g").orElseThrow().hasCurrent()).isFalse();

            store.add(MEMBER, "g", TOPOLOGY, reading("pushed")).get();
            for (int i = 1; i < 5; i++) {
                DescriptionVersion next = observed("in" + i, i);
                change(store, history -> history.withNext(next));
            }

            assertThat(store.lacks("g", TOPOLOGY)).isFalse();
            assertThat(store.load("g", TOPOLOGY).get()).isEqualTo(reading("pushed"));
            assertThat(store.document("g").orElseThrow().versions()).hasSize(1);
            assertThat(store.document("g").orElseThrow().allVersions())
                    .extracting(DescriptionVersion::origin)
                    .containsExactly(Origin.PUSHED, Origin.OBSERVED, Origin.OBSERVED);
        }
    }

    @Test
    void it_survives_a_restart_of_the_file_store(@TempDir Path directory) {
        GroupDocument before;
        try (var store = new FileTopologyStore(HeapShare.unlimited())) {
            store.configure(Map.of("directory", directory.toString()));
            change(
                    store,
                    history -> history.withNext(observed("in", 0))
                            .withNext(DescriptionVersion.observed(
                                    topics("b"), Optional.of(published("b")), "m", START.plusSeconds(1)))
                            .withPublished(published("c")));
            before = store.document("g").orElseThrow();
        }
        try (var store = new FileTopologyStore(HeapShare.unlimited())) {
            store.configure(Map.of("directory", directory.toString()));

            ObservedHistory after = store.document("g").orElseThrow().observed();
            assertThat(after).isEqualTo(before.observed());
            assertThat(after.versions().get(0).description()).isEqualTo(reading("b"));
            assertThat(after.versions().get(1).partialTopology()).contains(topics("in"));
            assertThat(store.summary("g").orElseThrow().allVersions()).isEqualTo(2);
            assertThat(store.summary("g").orElseThrow().observed())
                    .isEqualTo(before.summary().observed());
        }
    }

    @Test
    void an_earlier_release_finds_a_valid_document_of_format_1_without_a_current_version() throws Exception {
        byte[] written = GroupDocumentJson.write(withoutPushes(ObservedHistory.NONE.withNext(observed("in", 0))));
        ObjectNode json = (ObjectNode) new ObjectMapper().readTree(written);
        JsonNode topics = json.at("/observed/0/partialTopology");

        assertThat(topics.toString())
                .as("the stored names")
                .isEqualTo(
                        "{'subtopologies':[{'id':'0','sourceTopics':['in'],'sourcePatterns':[],'repartitionSources':[],'repartitionSinks':[],'changelogs':[],'outputs':[],'unloggedStores':[]}],'changelogs':['g-s-changelog'],'changelogsComplete':true,'outputs':['out'],'globalTopics':['rates'],'classic':true}"
                                .replace('\'', '"'));
        assertThat(json.get("format").intValue()).isEqualTo(1);
        json.retain("format", "groupId", "lastSeen", "versions");
        GroupDocument known = GroupDocumentJson.read(new ObjectMapper().writeValueAsBytes(json))
                .orElseThrow();
        assertThat(known.summary().hasCurrent()).isFalse();
        assertThat(known.current().description().subtopologies()).isEmpty();
    }

    @Test
    void the_placeholder_does_not_count_after_an_earlier_release_has_stored_a_push_before_it() throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        JsonNode json = mapper.readTree(GroupDocumentJson.write(withoutPushes(ObservedHistory.NONE)));
        try (HistoryStore store = memory(HeapShare.unlimited(), Map.of())) {
            store.add(MEMBER, "g", TOPOLOGY, reading("pushed")).get();
            JsonNode pushed =
                    mapper.readTree(GroupDocumentJson.write(store.document("g").orElseThrow()));
            json.<ArrayNode>withArray("versions").insert(0, pushed.at("/versions/0"));
        }
        byte[] stored = mapper.writeValueAsBytes(json);

        assertThat(json.get("versions")).hasSize(2);
        assertThat(GroupDocumentJson.read(stored).orElseThrow().allVersions()).hasSize(1);
        assertThat(GroupDocumentJson.readSummary(stored).orElseThrow().allVersions())
                .isEqualTo(1);
    }

    @Test
    void a_change_of_a_history_that_is_no_longer_the_stored_one_is_refused() {
        try (HistoryStore store = memory(HeapShare.unlimited(), Map.of())) {
            change(store, history -> history.withPublished(published("a")));

            assertThat(store.replaceObserved(
                            "g", ObservedHistory.NONE, ObservedHistory.NONE.withNext(observed("in", 0))))
                    .isFalse();
            assertThat(store.document("g").orElseThrow().observed().published()).hasSize(1);
        }
    }

    @Test
    void half_of_the_memory_is_left_for_pushes() throws Exception {
        try (HistoryStore store = memory(HeapShare.ofBytes(100_000), Map.of())) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            store.replaceObserved(
                                    "g" + i, ObservedHistory.NONE, ObservedHistory.NONE.withNext(observed("in", 0)));
                        }
                    })
                    .hasCauseInstanceOf(StoreFullException.class);

            store.add(MEMBER, "pushing", TOPOLOGY, reading("in")).get();
        }
    }

    @Test
    void concurrent_writes_keep_the_push_the_publication_and_each_version_once() {
        var push = DescriptionVersion.pushed(MEMBER, TOPOLOGY, reading("pushed"), START);
        GroupDocument earlier = withoutPushes(
                        ObservedHistory.NONE.withNext(observed("in", 1)).withPublished(published("next")))
                .with(push, 10);
        GroupDocument later = withoutPushes(ObservedHistory.NONE.withNext(observed("in", 2)));

        GroupDocument merged = later.mergedWith(earlier, 10);

        assertThat(merged.versions()).containsExactly(push);
        assertThat(merged.observed().versions()).containsExactly(observed("in", 1));
        assertThat(merged.observed().published()).containsExactly(published("next"));
        assertThat(merged.mergedWith(earlier, 10)).isEqualTo(merged);
    }

    @Test
    void a_document_that_is_too_large_loses_observed_versions_before_pushed_ones() {
        var push = DescriptionVersion.pushed(MEMBER, TOPOLOGY, reading("a"), START);
        GroupDocument document = withoutPushes(ObservedHistory.NONE.withNext(observed("in", 1)))
                .with(push, 10)
                .with(DescriptionVersion.pushed(MEMBER, TOPOLOGY, reading("b"), START), 10);

        assertThat(document.shortened().versions()).hasSize(2);
        assertThat(document.shortened().observed().isEmpty()).isTrue();
    }

    @Test
    void an_observed_version_that_returns_keeps_its_entry_and_its_number() {
        ObservedHistory once = ObservedHistory.NONE.withNext(observed("a", 1)).withNext(observed("b", 2));
        ObservedHistory looping = once;
        for (int second = 3; second < 30; second += 2) {
            looping = looping.withNext(observed("c", second)).withNext(observed("b", second + 1));
        }

        assertThat(VersionLists.inOrderOfFirstRuns(looping.versions()))
                .containsExactly(observed("a", 1), observed("b", 30), observed("c", 29));
        assertThat(once.mergedWith(looping).versions()).isEqualTo(looping.versions());
    }

    @Test
    void a_version_that_only_looked_like_an_earlier_one_does_not_replace_it() {
        ObservedHistory history = ObservedHistory.NONE
                .withNext(observed("a", 1))
                .withNext(observed("b", 2))
                .withNext(observed("a", 3))
                .withNewest(observed("c", 4));

        assertThat(VersionLists.inOrderOfFirstRuns(history.versions()))
                .containsExactly(observed("a", 1), observed("b", 2), observed("c", 3));
    }

    @Test
    void a_withdrawn_description_is_in_no_file_and_an_empty_history_has_none(@TempDir Path directory) throws Exception {
        try (var store = new FileTopologyStore(HeapShare.unlimited())) {
            store.configure(Map.of("directory", directory.toString()));
            change(store, history -> history.withPublished(published("foreign")).withPublished(published("own")));

            change(store, history -> history.withdrawing(published("foreign").digest()));
            assertThat(contents(directory)).contains("own").doesNotContain("foreign");

            change(store, history -> history.withdrawing(published("own").digest()));
            assertThat(contents(directory)).doesNotContain("own");
            assertThat(store.groups()).isEmpty();
        }
    }

    private static String contents(Path directory) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }
}
