package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.GroupSummary.Numbering;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.Retention;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.topology.DescriptionDigest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.Test;

class TopicDocumentsTest {

    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private final List<String> incomplete = new ArrayList<>();
    private final List<String> forgotten = new ArrayList<>();
    private final Map<Long, byte[]> topic = new HashMap<>();
    private int maxGroups = Integer.MAX_VALUE;
    private int lookups;
    private boolean upToDate;
    private HeapShare share = HeapShare.ofBytes(1 << 20);
    private TopicDocuments held = documents();

    private TopicDocuments documents() {
        return new TopicDocuments("t", share, this::lookUp, ReadTopic.ownership(true), new TopicDocuments.Store() {
            @Override
            public boolean register(GroupSummary summary) {
                return maxGroups-- > 0;
            }

            @Override
            public void unregister(String groupId) {
                forgotten.add(groupId);
            }

            @Override
            public void updateLastSeen(String groupId, Instant seen) {}

            @Override
            public void writeLater(String groupId) {
                incomplete.add(groupId);
            }

            @Override
            public boolean isUpToDate() {
                return upToDate;
            }
        });
    }

    private Optional<byte[]> lookUp(int partition, long offset) {
        lookups++;
        return Optional.ofNullable(topic.get(offset));
    }

    /** Simulates a proxy that has no heap left for copies of documents. */
    private void withoutMemory() {
        share = HeapShare.ofBytes(0);
        held = documents();
    }

    private static DescriptionVersion version(int number, String processor) {
        Uuid id = new Uuid(number, number);
        return new DescriptionVersion(
                id,
                id,
                0,
                NOW.plusSeconds(number),
                "m",
                "c",
                "User:a",
                DescriptionDigest.of(Descriptions.withProcessor(processor)),
                PackedJson.of(Descriptions.withProcessor(processor)));
    }

    private static GroupDocument document(DescriptionVersion... newestFirst) {
        return new GroupDocument("g", NOW, List.of(newestFirst));
    }

    private void read(long offset, OptionalLong after, GroupDocument document) {
        byte[] json = GroupDocumentJson.write(document);
        topic.put(offset, json);
        held.read(new TopicRecord(
                "topology:" + document.groupId(), Optional.of(json), 0, offset, 0, after, Optional.empty()));
    }

    private void read(long offset, long after, GroupDocument document) {
        read(offset, OptionalLong.of(after), document);
    }

    private void assertHistory(String... processors) {
        assertThat(held.document("g", 10).orElseThrow().versions())
                .extracting(DescriptionVersion::description)
                .containsExactly(Stream.of(processors)
                        .map(Descriptions::withProcessor)
                        .toArray(StreamsGroupTopologyDescription[]::new));
    }

    @Test
    void a_concurrent_rejection_is_kept_and_does_not_undo_a_new_version() {
        List<RejectedVersion> rejected = List.of(new RejectedVersion(version(3, "x"), "It loses state."));
        GroupDocument rejecting = new GroupDocument("g", NOW, List.of(version(1, "a")), rejected);
        GroupDocument replacing = document(version(2, "b"), version(1, "a"));
        for (List<GroupDocument> order : List.of(List.of(rejecting, replacing), List.of(replacing, rejecting))) {
            held = documents();
            read(0, -1, document(version(1, "a")));
            read(1, 0, order.get(0));
            read(2, 0, order.get(1));
            assertHistory("b", "a");
            assertThat(held.document("g", 10).orElseThrow().rejected()).isEqualTo(rejected);
        }
    }

    @Test
    void concurrent_versions_are_merged_and_written_again() {
        read(0, -1, document(version(1, "a")));
        read(1, 0, document(version(2, "b"), version(1, "a")));
        read(2, 0, document(version(3, "c"), version(1, "a")));

        assertHistory("c", "b", "a");
        assertThat(incomplete).containsExactly("g");
        DocumentPosition merged = held.find("g").orElseThrow();
        assertThat(merged.complete()).isFalse();

        GroupDocument whole = held.document("g", 10).orElseThrow();
        read(3, merged.after(whole), whole);
        assertThat(held.find("g").orElseThrow().complete()).isTrue();
        assertHistory("c", "b", "a");
        assertThat(incomplete).hasSize(1);
    }

    @Test
    void a_merge_keeps_as_many_versions_as_the_owner_of_the_group_wants() {
        read(0, -1, document(version(2, "b"), version(1, "a")));
        held.read(new TopicRecord(
                "topology:g",
                Optional.of(GroupDocumentJson.write(document(version(3, "c"), version(1, "a")))),
                0,
                1,
                0,
                OptionalLong.of(-1),
                Optional.empty(),
                Optional.of(new Retention(Duration.ofDays(1), 2)),
                Optional.empty(),
                false));
        assertHistory("c", "b");
    }

    @Test
    void a_merge_keeps_all_versions_if_the_settings_of_the_owner_are_unknown() {
        for (int i = 1; i <= 12; i++) {
            read(i, -1, document(version(i, "p" + i)));
        }
        assertThat(held.document("g", 100).orElseThrow().versions()).hasSize(12);
    }

    @Test
    void concurrent_first_versions_are_merged() {
        read(0, -1, document(version(1, "a")));
        read(1, -1, document(version(2, "b")));
        assertHistory("b", "a");
    }

    @Test
    void a_writer_that_has_read_the_previous_version_can_remove_it() {
        read(0, -1, document(version(1, "a")));
        read(1, 0, document(version(2, "b")));
        assertHistory("b");
        assertThat(incomplete).isEmpty();
    }

    @Test
    void concurrent_writes_of_the_same_description_are_not_merged() {
        read(0, -1, document(version(1, "a")));
        read(1, -1, document(version(2, "a")));
        assertHistory("a");
        assertThat(incomplete).isEmpty();
    }

    @Test
    void records_without_the_offset_of_the_previous_version_are_not_merged() {
        read(0, -1, document(version(1, "a")));
        read(1, OptionalLong.empty(), document(version(2, "b")));
        assertHistory("b");
    }

    @Test
    void a_document_based_on_an_older_version_does_not_refer_to_the_newer_one() {
        read(0, -1, document(version(1, "a")));
        read(1, 0, document(version(2, "b"), version(1, "a")));
        DocumentPosition now = held.find("g").orElseThrow();
        assertThat(now.after(document(version(3, "c"), version(2, "b"), version(1, "a"))))
                .isEqualTo(1);
        assertThat(now.after(document(version(3, "c"), version(1, "a")))).isEqualTo(DocumentPosition.AFTER_NONE);
    }

    @Test
    void documents_that_exceed_the_memory_are_read_from_the_topic() {
        withoutMemory();
        read(0, -1, document(version(1, "a")));
        read(1, 0, document(version(2, "b"), version(1, "a")));
        assertHistory("b", "a");
        assertThat(share.used()).isZero();
    }

    @Test
    void a_sidecar_caches_the_documents_of_a_large_topic_once_they_are_asked_for() {
        held.cacheOnDemand();
        read(0, -1, new GroupDocument("other", NOW, List.of(version(1, "x".repeat(1 << 20)))));
        read(1, -1, document(version(1, "a")));
        assertThat(share.used()).isZero();

        assertHistory("a");
        read(2, 1, document(version(2, "b"), version(1, "a")));
        assertHistory("b", "a");
        assertThat(lookups).isOne();
    }

    @Test
    void a_document_with_a_summary_in_its_header_is_only_parsed_when_it_is_asked_for() {
        byte[] json = "{\"format\":1,and now no JSON".getBytes(StandardCharsets.UTF_8);
        byte[] header = SummaryHeader.write(document(version(1, "a")).summary(), json);
        held.read(new TopicRecord(
                "topology:g",
                Optional.of(json),
                0,
                0,
                0,
                OptionalLong.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(header),
                false));

        assertThat(held.find("g")).isPresent();
        assertThat(held.document("g", 10)).isEmpty();
        assertThat(held.find("g")).isEmpty();
    }

    @Test
    void a_summary_in_a_header_equals_that_of_its_document_and_fits_no_other() throws Exception {
        DescriptionVersion first = version(1, "a");
        byte[] json = GroupDocumentJson.write(document(version(2, "b"), first));
        GroupSummary pushed = GroupDocumentJson.readSummary(json).orElseThrow();
        var observed = Optional.of(new GroupSummary.Observed(
                NOW.plusNanos(1), 3, NOW.plusSeconds(2), true, new Numbering(15, 14, NOW, 5)));
        var summary = new GroupSummary(
                "g",
                NOW,
                first.id(),
                new Uuid(7, 8),
                first.digest(),
                NOW,
                4,
                new Numbering(12, 13, NOW.minusSeconds(9), 2),
                observed,
                16);
        byte[] header = SummaryHeader.write(summary, json);

        assertThat(document(version(2, "b"), first).summary()).isEqualTo(pushed);
        assertThat(SummaryHeader.read(SummaryHeader.write(pushed, json), "g", json))
                .contains(pushed);
        assertThat(SummaryHeader.read(header, "g", json)).contains(summary);
        assertThat(SummaryHeader.read(header, "other", json)).isEmpty();
        assertThat(SummaryHeader.read(header, "g", GroupDocumentJson.write(document(first))))
                .isEmpty();
        assertThat(SummaryHeader.read(Arrays.copyOf(header, 30), "g", json)).isEmpty();
        byte[] newer = "{\"format\":2,".getBytes(StandardCharsets.UTF_8);
        assertThat(SummaryHeader.read(SummaryHeader.write(summary, newer), "g", newer))
                .isEmpty();
    }

    @Test
    void the_shorter_header_of_an_earlier_release_is_used_unless_a_version_has_returned_or_has_a_number() {
        GroupDocument plain = document(version(2, "b"), version(1, "a"));
        for (GroupDocument document : List.of(plain, plain.with(version(3, "a"), 10))) {
            byte[] numbered = GroupDocumentJson.write(document);
            byte[] unnumbered = new String(numbered, StandardCharsets.UTF_8)
                    .replaceAll(",\"(number|lastNumber)\":\\d+|,\"deployments\":\\[.*?]", "")
                    .getBytes(StandardCharsets.UTF_8);
            for (byte[] json : List.of(numbered, unnumbered)) {
                byte[] header = SummaryHeader.write(plain.summary(), json);
                // Without the places and the numbers, with or without the flag that says so.
                byte[] ofRelease = Arrays.copyOf(header, header.length - 2 * 16 - 5 * 4);
                ofRelease[ofRelease.length - 1] = 0;

                for (byte[] shorter : List.of(ofRelease, Arrays.copyOf(ofRelease, ofRelease.length - 1))) {
                    assertThat(SummaryHeader.read(shorter, "g", json))
                            .isEqualTo(Optional.of(plain.summary())
                                    .filter(any -> document.equals(plain) && Arrays.equals(json, unnumbered)));
                }
            }
        }
    }

    @Test
    void a_group_remains_known_when_its_record_was_just_compacted() {
        withoutMemory();
        read(0, -1, document(version(1, "a")));
        topic.clear();
        assertThatThrownBy(() -> held.document("g", 10)).isInstanceOf(RetriableException.class);
        assertThat(held.find("g")).isPresent();
    }

    @Test
    void a_group_is_forgotten_when_the_topic_has_deleted_its_record() {
        withoutMemory();
        read(0, -1, document(version(1, "a")));
        topic.clear();
        upToDate = true;
        assertThat(held.document("g", 10)).isEmpty();
        assertThat(held.find("g")).isEmpty();
    }

    @Test
    void an_old_deletion_does_not_remove_a_recreated_group_when_the_topic_is_read_again() {
        read(7, -1, document(version(1, "a")));
        held.read(new TopicRecord("topology:g", Optional.empty(), 0, 3, 0, OptionalLong.empty(), Optional.empty()));
        assertHistory("a");
    }

    @Test
    void groups_that_exceeded_the_memory_are_loaded_when_the_topic_is_read_again() {
        maxGroups = 0;
        read(0, -1, document(version(1, "a")));
        assertThat(held.find("g")).isEmpty();
        held.readAll();
        assertThat(held.keys().isOmitted("g")).isTrue();
        assertThat(held.keys().isOmitted("other")).isFalse();
        assertThat(held.shouldReread()).isTrue();

        maxGroups = 1;
        held.readAgain(record(0));
        held.readAll();
        assertThat(held.keys().isOmitted("g")).isFalse();
        assertThat(held.shouldReread()).isFalse();
        assertHistory("a");
    }

    @Test
    void deleted_groups_are_not_loaded_when_the_topic_is_read_again() {
        maxGroups = 0;
        read(0, -1, document(version(1, "a")));
        held.read(new TopicRecord("topology:g", Optional.empty(), 0, 1, 0, OptionalLong.empty(), Optional.empty()));
        assertThat(held.keys().isOmitted("g")).isFalse();

        maxGroups = 1;
        held.readAgain(record(0));
        assertThat(held.find("g")).isEmpty();
    }

    private TopicRecord record(long offset) {
        return new TopicRecord("topology:g", lookUp(0, offset), 0, offset, 0, OptionalLong.of(-1), Optional.empty());
    }

    @Test
    void a_recreated_topic_is_read_from_its_first_offset() {
        read(0, -1, document(version(1, "a")));
        read(9, 0, document(version(2, "b"), version(1, "a")));
        held.startOver();
        assertThat(held.find("g")).isEmpty();
        assertThat(forgotten).containsExactly("g");
        read(0, -1, document(version(3, "c")));
        assertHistory("c");
    }
}
