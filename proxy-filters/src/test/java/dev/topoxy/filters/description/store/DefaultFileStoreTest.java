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

    private FileTopologyStore configure(Map<String, String> configs) {
        var store = new FileTopologyStore(HeapShare.unlimited());
        stores.add(store);
        store.configure(configs);
        return store;
    }

    private FileTopologyStore start(String servers) {
        return configure(Map.of("directory", data.resolve("main").toString(), FileTopologyStore.DEFAULT_FOR, servers));
    }

    private FileTopologyStore restart(String servers, String clusterId) {
        stop();
        FileTopologyStore store = start(servers);
        store.learnClusterId(clusterId);
        await().until(store::isLoaded);
        return store;
    }

    private static CompletableFuture<Void> push(FileTopologyStore store, String group) {
        return store.add(new PushedBy("m", 0, ID), group, ID, Descriptions.withProcessor("p"));
    }

    /** Writes a directory as release 0.9.0 did: with the bootstrap servers, and without a cluster id. */
    private void writeReleased(String name, String servers, String group) throws IOException {
        FileTopologyStore store =
                configure(Map.of("directory", data.resolve(name).toString()));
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

    @Test
    void a_rollback_to_release_0_9_0_finds_the_servers_of_each_directory() throws IOException {
        writeReleased("main", "a:9092,b:9092", "of-a");

        restart("a:9092", "A");
        restart("other:9092", "B");

        assertThat(data.resolve("main/.bootstrap-servers")).hasContent("a:9092,b:9092");
        assertThat(data.resolve("main@2/.bootstrap-servers")).hasContent("other:9092");

        restart("c:9092", "A");
        assertThat(data.resolve("main/.bootstrap-servers")).hasContent("a:9092,b:9092,c:9092");
    }

    @Test
    void the_directory_of_a_chosen_store_is_not_taken_for_another_cluster() {
        FileTopologyStore chosen =
                configure(Map.of("directory", data.resolve("main").toString()));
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

        FileTopologyStore store = start("a:9092");

        assertThat(store.groups()).isEmpty();
        assertThat(store.isLoaded()).isFalse();
        assertThat(store.outage()).get().asString().contains("cluster id");
        assertThat(push(store, "g")).isCompletedExceptionally();
    }

    @Test
    void nothing_of_a_new_cluster_gets_into_the_directory_of_the_old_one() {
        FileTopologyStore store = restart("a:9092", "A");

        store.learnClusterId("B");

        assertThat(store.isClusterReplaced()).isTrue();
        assertThat(push(store, "of-b")).isCompletedExceptionally();
        assertThatThrownBy(() -> store.timelines().orElseThrow().write("of-b", new byte[1]))
                .isInstanceOf(DescriptionStoreException.class);
        assertThat(restart("a:9092", "A").groups()).isEmpty();
    }

    /** Opening a named pipe blocks, as any call does on a disk that hangs. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_disk_that_hangs_at_the_start_blocks_no_caller() throws Exception {
        Path pipe = Files.createDirectory(data.resolve("main")).resolve(".cluster-id");
        assumeTrue(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0, "cannot create a named pipe");
        FileTopologyStore store = start("a:9092");

        store.learnClusterId("A");

        assertThat(store.outage()).get().asString().contains("still opening", data.toString());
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
