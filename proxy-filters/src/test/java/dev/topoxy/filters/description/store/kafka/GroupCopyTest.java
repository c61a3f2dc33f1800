package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.PushedBy;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupCopyTest {

    private static final String PLAIN = "topology:g";
    private static final Uuid ID = new Uuid(1, 1);

    private final ClusterIdentity cluster = cluster();
    private final StoredGroup source = new StoredGroup("source", cluster, "g");
    private final StoredGroup target = new StoredGroup("target", cluster, "g");

    /** Serves as the offset and the time of each record and version. */
    private long tick;

    private static ClusterIdentity cluster() {
        var cluster = new ClusterIdentity(KafkaAccess.plain("127.0.0.1:1"));
        cluster.fixId("own");
        return cluster;
    }

    private byte[] history(String... oldestFirst) {
        List<DescriptionVersion> versions = new ArrayList<>();
        for (String name : oldestFirst) {
            versions.add(
                    0,
                    DescriptionVersion.pushed(
                            new PushedBy(name, 0, ID),
                            ID,
                            Descriptions.withProcessor(name),
                            Instant.ofEpochSecond(++tick)));
        }
        return GroupDocumentJson.write(new GroupDocument("g", Instant.EPOCH, versions));
    }

    /** Adds a record whose writer has read no earlier one. An empty cluster id stands for a missing header. */
    private void write(StoredGroup topic, String key, String clusterId, byte[] value) {
        write(topic, key, clusterId, value, -1);
    }

    private void write(StoredGroup topic, String key, String clusterId, byte[] value, long after) {
        tick++;
        topic.read(new TopicRecord(
                key,
                Optional.of(value),
                0,
                tick,
                tick,
                OptionalLong.of(after),
                Optional.of(clusterId).filter(id -> !id.isEmpty())));
    }

    private List<ProducerRecord<String, byte[]>> copy(boolean prefersTarget) throws IOException {
        return new GroupCopy("target", cluster, (own, other) -> new byte[] {own[0], other[0]}, prefersTarget)
                .records(source, target);
    }

    private List<String> copiedVersions(boolean prefersTarget) throws Exception {
        return GroupDocumentJson.read(copy(prefersTarget).get(0).value()).orElseThrow().versions().stream()
                .map(DescriptionVersion::memberId)
                .toList();
    }

    @Test
    void the_later_version_is_current_unless_it_comes_from_another_team() throws Exception {
        write(target, PLAIN, "own", history("a"));
        write(source, PLAIN, "own", history("b", "c"));

        assertThat(copiedVersions(false)).containsExactly("c", "b", "a");
        assertThat(copiedVersions(true)).containsExactly("a", "c", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moved_versions_keep_their_numbers(boolean prefersTarget) throws Exception {
        write(target, PLAIN, "own", history("a"));
        write(source, PLAIN, "own", history("b", "c"));

        assertThat(GroupDocumentJson.read(copy(prefersTarget).get(0).value())
                        .orElseThrow()
                        .versions())
                .extracting(each -> each.memberId() + each.number())
                .containsExactlyInAnyOrder("b1", "c2", "a3");
    }

    @Test
    void a_second_move_writes_nothing() throws Exception {
        write(source, PLAIN, "own", history("a", "b", "c", "b", "c"));
        write(target, PLAIN, "own", history("b"));
        assertThat(copiedVersions(false)).containsExactly("b", "c", "a");

        write(target, PLAIN, "own", copy(false).get(0).value(), tick);

        assertThat(copy(false)).isEmpty();
    }

    @Test
    void concurrent_writes_that_no_proxy_has_merged_are_copied() throws Exception {
        write(source, PLAIN, "own", history("a"));
        write(source, PLAIN, "own", history("b"));

        assertThat(copiedVersions(false)).containsExactly("b", "a");
    }

    @Test
    void the_history_of_another_cluster_in_the_target_is_neither_merged_nor_replaced() throws Exception {
        write(source, PLAIN, "own", history("a"));
        write(target, PLAIN, "other", history("b"));

        assertThat(copy(false)).extracting(ProducerRecord::key).containsExactly("topology@own:g");
        assertThat(copiedVersions(false)).containsExactly("a");
    }

    @Test
    void a_history_without_a_cluster_belongs_to_the_one_that_has_claimed_it() throws Exception {
        write(source, PLAIN, "", history("a"));
        assertThat(source.isUnclaimed()).isTrue();
        assertThat(copiedVersions(false)).containsExactly("a");

        write(source, "seen:g", "other", new byte[] {1});
        write(source, "timeline@other:g", "", new byte[] {1});

        assertThat(source.records()).isEmpty();
        assertThat(copy(false)).isEmpty();
    }

    @Test
    void timelines_are_merged_and_the_later_checkpoint_is_kept() throws Exception {
        for (String key : List.of("checkpoint@own:g", "timeline@own:g")) {
            write(target, key, "", new byte[] {1});
            write(source, key, "", new byte[] {2});
        }

        assertThat(copy(false)).extracting(ProducerRecord::value).containsExactly(new byte[] {2}, new byte[] {1, 2});
        assertThat(copy(true)).extracting(ProducerRecord::key).containsExactly("timeline@own:g");
    }

    @Test
    void a_group_that_is_too_large_is_left_while_other_failures_end_the_move() throws Exception {
        write(source, PLAIN, "own", history("a"));
        var copy = new GroupCopy("target", cluster, (own, other) -> own, false);

        assertThatThrownBy(() -> copy.write(
                        source, target, any -> CompletableFuture.failedFuture(new RecordTooLargeException())))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("target", "max.message.bytes");
        assertThatThrownBy(
                        () -> copy.write(source, target, any -> CompletableFuture.failedFuture(new TimeoutException())))
                .isInstanceOf(ExecutionException.class);
        assertThat(copy.write(source, target, CompletableFuture::completedFuture))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, "timeline@own:g"})
    void a_group_that_a_proxy_of_its_cluster_writes_during_the_move_is_not_deleted(String key) {
        var ownership = new KeyOwnership(cluster, true);
        write(source, PLAIN, "own", history("a"));
        var now = new StoredGroup("source", cluster, "g");
        source.records().forEach(now::read);
        write(now, "topology@other:g", "other", history("b"));
        assertThat(source.reasonNotToDelete(now, ownership)).isEmpty();

        write(now, key, "own", history("c"));

        assertThat(source.reasonNotToDelete(now, ownership).orElseThrow()).contains("changed", "again");
    }

    @Test
    void a_history_without_a_cluster_is_not_deleted_if_it_may_belong_to_another_one() {
        var inOtherCluster = new KeyOwnership(cluster, false);
        write(source, PLAIN, "", history("a"));
        assertThat(source.reasonNotToDelete(source, new KeyOwnership(cluster, true)))
                .isEmpty();
        assertThat(source.reasonNotToDelete(source, inOtherCluster).orElseThrow())
                .contains("no cluster");

        write(source, "seen:g", "own", new byte[] {1});

        assertThat(source.reasonNotToDelete(source, inOtherCluster)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, "unknown@own:g"})
    void a_record_that_cannot_be_merged_is_named(String key) {
        write(source, key, "own", history("a"));
        write(target, key, "own", new byte[] {1});

        assertThatThrownBy(() -> copy(false)).isInstanceOf(IOException.class).hasMessageContaining(key);
    }
}
