package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.PushedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the {@code file} store as a gateway's default, which belongs to a cluster id. */
class DefaultFileStoreTest {

    private static final Uuid ID = new Uuid(1, 2);

    private final List<FileTopologyStore> stores = new ArrayList<>();

    @TempDir
    Path data;

    @AfterEach
    void stop() {
        stores.forEach(FileTopologyStore::close);
    }

    private <T extends FileTopologyStore> T configure(T store, String directory) {
        stores.add(store);
        store.configure(Map.of("directory", data.resolve(directory).toString()));
        return store;
    }

    private FileTopologyStore choose(String directory) {
        return configure(new FileTopologyStore(HeapShare.unlimited()), directory);
    }

    private DefaultFileStore start(String servers) {
        return configure(new DefaultFileStore(HeapShare.unlimited(), servers), "main");
    }

    private DefaultFileStore restart(String servers, String clusterId) {
        stop();
        DefaultFileStore store = start(servers);
        store.learnClusterId(clusterId);
        await().until(store::isLoaded);
        return store;
    }

    private static CompletableFuture<Void> push(FileTopologyStore store, String group) {
        return store.add(new PushedBy("m", 0, ID), group, ID, Descriptions.withProcessor("p"));
    }

    /** Writes a directory as release 0.9.0 did: with the bootstrap servers, and without a cluster id. */
    private void writeReleased(String name, String servers, String group) throws IOException {
        FileTopologyStore store = choose(name);
        push(store, group).join();
        store.timelines().orElseThrow().write(group, new byte[] {1});
        store.close();
        Files.writeString(data.resolve(name).resolve(".bootstrap-servers"), servers + "\n");
    }

    @Test
    void the_cluster_id_decides_and_not_the_servers() {
        push(restart("localhost:9092", "A"), "of-a").join();
        push(restart("localhost:9092", "B"), "of-b").join();

        assertThat(restart("127.0.0.1:9092", "A").groups()).containsExactly("of-a");
        assertThat(restart("other:9092", "B").groups()).containsExactly("of-b");
        assertThat(restart("localhost:9092", "C").groups()).isEmpty();
    }

    @Test
    void a_cluster_keeps_its_directory_if_an_earlier_one_is_removed() throws IOException {
        restart("a:9092", "A");
        push(restart("a:9092", "B"), "of-b").join();
        Files.move(data.resolve("main"), data.resolve("removed"));

        assertThat(restart("a:9092", "B").groups()).containsExactly("of-b");
    }

    @Test
    void each_directory_of_release_0_9_0_goes_to_the_cluster_at_its_servers() throws IOException {
        writeReleased("main", "a:9092,b:9092", "of-a");
        writeReleased("main@2", "other:9092", "of-b");

        assertThat(restart("new:9092", "C").groups()).isEmpty();
        assertThat(restart("other:9092", "B").groups()).containsExactly("of-b");
        assertThat(restart("c:9092,b:9092", "A").groups()).containsExactly("of-a");
        assertThat(restart("renamed:9092", "A").timelines().orElseThrow().read("of-a"))
                .isPresent();
        assertThat(restart("other:9092", "created-again").groups()).isEmpty();
    }

    /** Release 0.10.0 recorded the id and the servers. On a full disk, it could leave the file for the id empty. */
    @Test
    void each_directory_of_release_0_10_0_goes_to_the_cluster_with_its_id() throws IOException {
        writeReleased("main", "a:9092", "of-a");
        writeReleased("main@2", "a:9092,b:9092", "of-b");
        writeReleased("main@3", "c:9092", "of-c");
        Files.writeString(data.resolve("main/.cluster-id"), "A\n");
        Files.writeString(data.resolve("main@2/.cluster-id"), "B\n");
        Files.writeString(data.resolve("main@3/.cluster-id"), "");

        assertThat(restart("a:9092", "B").groups()).containsExactly("of-b");
        assertThat(restart("b:9092", "A").groups()).containsExactly("of-a");
        assertThat(restart("a:9092", "new").groups()).isEmpty();
        assertThat(restart("c:9092", "C").groups()).containsExactly("of-c");
    }

    @Test
    void a_directory_that_cannot_record_its_cluster_is_read_but_gets_no_new_data() throws IOException {
        writeReleased("main", "a:9092", "of-a");
        Path obstacle = Files.createDirectories(data.resolve("main/.cluster-id.tmp/obstacle"));

        DefaultFileStore store = restart("a:9092", "A");

        assertThat(store.load("of-a", ID).join()).isNotNull();
        assertThat(store.timelines().orElseThrow().read("of-a")).isPresent();
        assertThat(store.outage()).get().asString().contains("writes fail");
        assertThat(push(store, "new")).isCompletedExceptionally();

        Files.delete(obstacle);
        await().until(() -> store.outage().isEmpty());
        assertThat(restart("a:9092", "B").groups()).isEmpty();
    }

    @Test
    void a_directory_that_is_removed_and_created_again_still_belongs_to_its_cluster() throws IOException {
        DefaultFileStore store = restart("a:9092", "A");
        Files.move(data.resolve("main"), data.resolve("removed"));

        push(store, "of-a").join();

        assertThat(restart("a:9092", "B").groups()).isEmpty();
        assertThat(restart("a:9092", "A").groups()).containsExactly("of-a");
    }

    @Test
    void the_first_operations_wait_until_the_directory_is_open() {
        DefaultFileStore before = restart("a:9092", "A");
        push(before, "read").join();
        push(before, "deleted").join();
        stop();
        DefaultFileStore store = start("a:9092");

        var read = store.load("read", ID);
        CompletableFuture<Void> deletion = store.remove("deleted");
        store.learnClusterId("A");

        assertThat(read.join()).isNotNull();
        deletion.join();
        assertThat(store.groups()).containsExactly("read");
    }

    @Test
    void operations_fail_and_are_not_run_later_if_the_directory_cannot_be_opened() {
        FileTopologyStore other = choose("main");
        push(other, "kept").join();
        DefaultFileStore store = start("a:9092");

        CompletableFuture<Void> deletion = store.remove("kept");
        store.learnClusterId("A");

        assertThatThrownBy(deletion::join).hasCauseInstanceOf(DescriptionStoreException.class);
        assertThat(store.remove("kept")).isCompletedExceptionally();
        other.close();
        await().until(store::isLoaded);
        assertThat(store.load("kept", ID).join()).isNotNull();
    }

    @Test
    void the_directory_of_a_chosen_store_is_not_taken_for_another_cluster() {
        FileTopologyStore chosen = choose("main");
        chosen.learnClusterId("A");
        push(chosen, "of-a").join();
        await().untilAsserted(() -> assertThat(data.resolve("main/.cluster-id")).hasContent("A"));

        assertThat(restart("a:9092", "B").groups()).isEmpty();
        assertThat(restart("a:9092", "A").groups()).containsExactly("of-a");
    }

    @Test
    void nothing_is_shown_or_stored_before_the_cluster_id_is_known() {
        push(restart("a:9092", "A"), "of-a").join();
        stop();

        DefaultFileStore store = start("a:9092");

        assertThat(store.groups()).isEmpty();
        assertThat(store.isLoaded()).isFalse();
        assertThat(store.outage()).get().asString().contains("cluster id");
        CompletableFuture<Void> waiting = push(store, "g");
        assertThat(waiting).isNotDone();
        store.close();
        assertThat(waiting).isCompletedExceptionally();
    }

    @Test
    void nothing_of_a_new_cluster_gets_into_the_directory_of_the_old_one() {
        DefaultFileStore store = restart("a:9092", "A");

        store.learnClusterId("B");

        assertThat(store.isClusterReplaced()).isTrue();
        assertThat(push(store, "of-b")).isCompletedExceptionally();
        assertThatThrownBy(() -> store.timelines().orElseThrow().write("of-b", new byte[1]))
                .isInstanceOf(DescriptionStoreException.class);
        assertThat(restart("a:9092", "A").groups()).isEmpty();
    }

    /** Opening a named pipe blocks, as any call does on a disk that hangs. */
    @Test
    @Tag("long")
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_disk_that_hangs_at_the_start_only_delays_the_first_operations() throws Exception {
        Path pipe = Files.createDirectory(data.resolve("main")).resolve(".cluster-id");
        assumeTrue(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0, "cannot create a named pipe");
        DefaultFileStore store = start("a:9092");

        store.learnClusterId("A");

        assertThat(store.outage()).get().asString().contains("still opening", data.toString());
        assertThatThrownBy(push(store, "g")::join).hasCauseInstanceOf(DescriptionStoreException.class);
        assertThat(push(store, "g")).isCompletedExceptionally();
        try (var writer = Files.newOutputStream(pipe)) {
            Files.delete(pipe);
            writer.write('A');
        }
        await().until(store::isLoaded);
        push(store, "g").join();
    }

    @ParameterizedTest
    @CsvSource({"overlay, 1", "fuse.fuse-overlayfs, 1", "ext4, 0", "unknown, 0"})
    void a_directory_that_ends_with_its_container_gets_a_warning(String fileSystem, int warnings) {
        try (LogLines log = new LogLines(ClusterDirectories.class)) {
            ClusterDirectories.warnIfInContainer(data.resolve("main"), fileSystem);

            assertThat(log.warnings())
                    .hasSize(warnings)
                    .allSatisfy(line -> assertThat(line).contains("volume at " + data + ",", "kafka"));
        }
    }
}
