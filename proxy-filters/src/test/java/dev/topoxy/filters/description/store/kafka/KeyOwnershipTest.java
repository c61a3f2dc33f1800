package dev.topoxy.filters.description.store.kafka;

import static dev.topoxy.filters.description.store.kafka.ReadTopic.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.topology.DescriptionDigest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Which records of a shared topic a proxy serves, replaces and deletes. */
class KeyOwnershipTest {

    private static final String PLAIN = "topology:g";
    private static final String QUALIFIED = "topology@here:g";
    private static final String THERE = "there";
    private static final String NEWER = "{\"format\":99}";
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private ReadTopic topic = new ReadTopic(true);

    /** Returns a document of the group that this member has pushed. */
    private static String pushedBy(String member) {
        var description = Descriptions.withProcessor(member);
        var version = new DescriptionVersion(
                Uuid.ONE_UUID,
                Uuid.ONE_UUID,
                0,
                NOW,
                member,
                "c",
                "User:a",
                DescriptionDigest.of(description),
                PackedJson.of(description));
        return new String(
                GroupDocumentJson.write(new GroupDocument("g", NOW, List.of(version))), StandardCharsets.UTF_8);
    }

    private Optional<String> served() {
        Optional<String> member = topic.documents
                .document("g", 10)
                .map(document -> document.current().memberId());
        assertThat(topic.index.containsKey("g")).isEqualTo(member.isPresent());
        return member;
    }

    private Optional<String> written() {
        return topic.documents.keys().keyToWrite("g").map(RecordKey::text);
    }

    private List<String> deleted() {
        return topic.documents.keys().keysToDelete("g", false).stream()
                .map(RecordKey::text)
                .toList();
    }

    private List<String> expired() {
        return topic.documents.keys().keysToDelete("g", true).stream()
                .map(RecordKey::text)
                .toList();
    }

    @Test
    void a_group_has_the_key_of_earlier_releases_unless_another_cluster_uses_it() {
        topic = new ReadTopic(false);
        assertThat(written()).contains(PLAIN);

        topic.append(THERE, PLAIN, pushedBy("theirs"));
        assertThat(served()).isEmpty();
        assertThat(deleted()).isEmpty();
        assertThat(written()).contains(QUALIFIED);

        topic.append(null, PLAIN, null);
        assertThat(written()).contains(PLAIN);
    }

    @Test
    void a_document_with_the_qualified_key_is_not_affected_by_other_clusters_or_earlier_releases() {
        topic.append(HERE, QUALIFIED, pushedBy("ours"));
        topic.append(THERE, PLAIN, pushedBy("theirs"));
        topic.append(null, PLAIN, null);
        topic.append(null, PLAIN, NEWER);
        topic.append(null, PLAIN, pushedBy("old"));
        topic.append(THERE, "topology@there:g", pushedBy("theirs"));
        topic.append(null, "topology@there:g", null);

        assertThat(served()).contains("ours");
        assertThat(written()).contains(QUALIFIED);
        assertThat(deleted()).containsExactly(QUALIFIED);

        topic.append(null, QUALIFIED, null);
        assertThat(served()).isEmpty();
        assertThat(written()).contains(QUALIFIED);
    }

    @Test
    void the_later_of_two_clusters_that_write_a_new_group_at_once_keeps_the_plain_key() {
        topic.append(HERE, PLAIN, pushedBy("ours"));
        topic.append(THERE, PLAIN, pushedBy("theirs"));

        assertThat(served()).isEmpty();
        assertThat(written()).contains(QUALIFIED);
    }

    @Test
    void the_only_cluster_of_a_topic_changes_the_documents_of_earlier_releases() {
        topic.append(null, PLAIN, pushedBy("old"));
        assertThat(written()).contains(PLAIN);
        assertThat(deleted()).containsExactly(PLAIN);

        topic.append(THERE, "seen:other", NOW.toString());
        assertThat(written()).contains(QUALIFIED);
        assertThat(deleted()).isEmpty();
    }

    @Test
    void a_document_of_an_earlier_release_is_served_and_expires_but_is_only_changed_after_a_claim() {
        topic = new ReadTopic(false);
        topic.append(null, PLAIN, pushedBy("old"));
        topic.append(null, "seen:g", NOW.toString());
        assertThat(served()).contains("old");
        assertThat(written()).contains(QUALIFIED);
        assertThat(deleted()).isEmpty();
        assertThat(expired()).containsExactly(PLAIN);

        topic.append(HERE, "seen:g", NOW.toString());
        topic.append(THERE, "seen:g", NOW.toString());
        assertThat(served()).contains("old");
        assertThat(written()).contains(PLAIN);
        assertThat(deleted()).containsExactly(PLAIN);
    }

    @Test
    void a_document_that_another_cluster_has_claimed_is_left_to_it() {
        topic.append(null, PLAIN, pushedBy("old"));
        topic.append(THERE, "seen:g", NOW.toString());

        assertThat(served()).isEmpty();
        assertThat(written()).contains(QUALIFIED);
        assertThat(expired()).isEmpty();
    }

    @Test
    void a_claim_does_not_apply_to_a_later_document_when_the_topic_is_read_again() {
        topic.append(THERE, "seen:g", NOW.toString());
        topic.append(null, PLAIN, pushedBy("old"));
        topic.records.forEach(topic.documents::readAgain);

        assertThat(served()).contains("old");
    }

    @Test
    void a_document_of_a_newer_format_is_neither_replaced_nor_deleted_nor_hidden_by_an_older_one() {
        topic.append(HERE, PLAIN, pushedBy("outdated"));
        topic.append(HERE, PLAIN, NEWER);
        assertThat(served()).isEmpty();
        assertThat(written()).isEmpty();
        assertThat(deleted()).isEmpty();
        assertThat(expired()).isEmpty();

        topic.append(null, PLAIN, null);
        assertThat(written()).contains(PLAIN);
    }

    @Test
    void a_newer_format_of_another_cluster_does_not_block_the_group() {
        topic.append(THERE, PLAIN, NEWER);
        assertThat(written()).contains(QUALIFIED);
    }

    @Test
    void a_damaged_record_is_neither_replaced_nor_deleted() {
        topic.append(HERE, PLAIN, pushedBy("ours"));
        topic.append(null, PLAIN, "no JSON");
        assertThat(served()).contains("ours");
        assertThat(expired()).isEmpty();
        assertThat(written()).contains(QUALIFIED);

        topic.append(null, QUALIFIED, "no JSON");
        assertThat(written()).isEmpty();
    }

    @Test
    void a_key_stays_taken_when_it_moves_to_another_partition() {
        Optional<byte[]> theirs = Optional.of(pushedBy("theirs").getBytes(StandardCharsets.UTF_8));
        topic.append(THERE, PLAIN, pushedBy("theirs"));
        topic.documents.read(new TopicRecord(PLAIN, theirs, 3, 0, 1, OptionalLong.empty(), Optional.of(THERE)));
        topic.append(null, PLAIN, null);

        assertThat(written()).contains(QUALIFIED);
    }

    @Test
    void a_cluster_keeps_its_plain_keys_if_another_one_has_more_groups_than_are_remembered() {
        topic.append(HERE, PLAIN, pushedBy("ours"));
        for (int i = 0; i < 11_000; i++) {
            topic.append(THERE, "topology:other-" + i, "{}");
        }

        assertThat(written()).contains(PLAIN);
        assertThat(topic.documents.keys().keyToWrite("other-10999")).get().matches(RecordKey::isQualified);
    }

    @Test
    void a_recreated_group_that_exceeded_the_memory_is_loaded_when_the_topic_is_read_again() {
        topic.maxGroups = 0;
        topic.append(HERE, PLAIN, pushedBy("deleted"));
        topic.append(null, PLAIN, null);
        topic.append(HERE, PLAIN, pushedBy("recreated"));

        topic.maxGroups = 1;
        assertThat(topic.documents.shouldReread()).isTrue();
        topic.records.forEach(topic.documents::readAgain);
        topic.documents.readAll();
        assertThat(served()).contains("recreated");
    }
}
