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
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTopologyStoreTest {

    private static final Uuid ID = new Uuid(1, 1);
    private static final Uuid OTHER = new Uuid(2, 2);

    private static final HeapShare SHARE = HeapShare.ofBytes(1 << 20);

    private final List<FileTopologyStore> opened = new ArrayList<>();

    @TempDir
    Path temporary;

    private FileTopologyStore open(Path directory, String... settings) {
        var store = new FileTopologyStore(SHARE, Instant::now);
        Map<String, String> configs = new HashMap<>(Map.of("directory", directory.toString()));
        for (int i = 0; i < settings.length; i += 2) {
            configs.put(settings[i], settings[i + 1]);
        }
        store.configure(configs);
        opened.add(store);
        return store;
    }

    private FileTopologyStore reopen(FileTopologyStore store, Path directory) {
        store.close();
        return open(directory);
    }

    @AfterEach
    void close() {
        opened.forEach(FileTopologyStore::close);
    }

    private static CompletableFuture<Void> push(FileTopologyStore store, String group, Uuid id, String processor) {
        return store.add(new PushedBy("m1", 0, id), group, id, Descriptions.withProcessor(processor));
    }

    private static void assertStored(FileTopologyStore store, String group, Uuid id, String processor) {
        assertThat(store.load(group, id).join()).isEqualTo(Descriptions.withProcessor(processor));
    }

    private static Path file(Path directory, String group) {
        return directory.resolve(GroupFileName.of(group));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void descriptions_are_available_after_a_restart_and_no_push_is_requested() {
        FileTopologyStore store = open(temporary);
        push(store, "g", ID, "a").join();
        push(store, "g", OTHER, "b").join();
        store = reopen(store, temporary);
        assertThat(store.lacks("g", OTHER)).isFalse();
        assertStored(store, "g", OTHER, "b");
        assertThat(store.document("g").orElseThrow().versions()).hasSize(2);
        assertThat(store.summary("g").orElseThrow().id()).isEqualTo(OTHER);
    }

    @Test
    void groups_with_hostile_names_have_separate_files_inside_the_directory() throws Exception {
        Path directory = temporary.resolve("a/b");
        FileTopologyStore store = open(directory);
        List<String> groups = GroupFileNameTest.HOSTILE.stream()
                .filter(group -> group.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE))
                .toList();
        for (int i = 0; i < groups.size(); i++) {
            push(store, groups.get(i), ID, "p" + i).join();
        }
        store = reopen(store, directory);
        for (int i = 0; i < groups.size(); i++) {
            assertStored(store, groups.get(i), ID, "p" + i);
        }
        assertThat(store.groups()).containsExactlyInAnyOrderElementsOf(groups);
        assertThat(names(directory)).hasSize(groups.size() + 1);
        assertThat(names(temporary)).containsExactly("a");
    }

    @Test
    void only_the_owner_can_read_stored_files() throws Exception {
        assumeTrue(
                temporary.getFileSystem().supportedFileAttributeViews().contains("posix"),
                "The file system does not support POSIX permissions");
        Path directory = temporary.resolve("new");
        push(open(directory), "g", ID, "a").join();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwx------");
        for (String name : names(directory)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void a_damaged_file_is_renamed_and_does_not_affect_other_groups() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "good", ID, "a").join();
        push(store, "bad", ID, "a").join();
        push(store, "strayed", ID, "a").join();
        store.close();
        byte[] bytes = Files.readAllBytes(file(temporary, "bad"));
        Files.write(file(temporary, "bad"), Arrays.copyOf(bytes, bytes.length - 20));
        Files.move(file(temporary, "strayed"), file(temporary, "another"));

        LogLines lines = new LogLines(DocumentDirectory.class);
        try (lines) {
            store = open(temporary);
        }
        assertThat(lines.warnings()).hasSize(2).allMatch(line -> line.contains("damaged"));
        assertThat(names(temporary))
                .contains(GroupFileName.of("bad") + ".damaged", GroupFileName.of("another") + ".damaged");
        assertStored(store, "good", ID, "a");
        assertThat(store.groups()).containsExactly("good");
        assertThat(store.lacks("bad", ID)).isTrue();
        push(store, "bad", ID, "b").join();
        assertStored(store, "bad", ID, "b");
    }

    @Test
    void a_push_is_requested_when_a_description_turns_out_to_be_damaged() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "g", ID, "a").join();
        Path file = file(temporary, "g");
        Files.writeString(file, Files.readString(file).replace("topic-in", "topic-ix"));
        store = reopen(store, temporary);
        assertThat(store.lacks("g", ID)).isFalse();
        assertThat(store.load("g", ID)).isCompletedWithValue(null);
        assertThat(store.lacks("g", ID)).isTrue();
        push(store, "g", ID, "a").join();
        assertStored(store, "g", ID, "a");
    }

    @Test
    void a_temporarily_unreadable_file_is_not_overwritten() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "g", ID, "a").join();
        store.close();
        Path file = file(temporary, "g");
        Path elsewhere = Files.move(file, temporary.resolve("elsewhere"));
        Files.createDirectory(file);

        FileTopologyStore reopened = open(temporary);
        assertThat(push(reopened, "g", OTHER, "b")).isCompletedExceptionally();

        Files.delete(file);
        Files.move(elsewhere, file);
        push(reopened, "g", OTHER, "b").join();
        assertThat(reopened.document("g").orElseThrow().versions()).hasSize(2);
    }

    @Test
    void incomplete_files_are_deleted_but_unrelated_files_are_not() throws Exception {
        Files.writeString(temporary.resolve(GroupFileName.of("g") + ".tmp"), "half");
        Files.writeString(temporary.resolve("notes.tmp"), "mine");
        Files.writeString(temporary.resolve("notes.json"), "mine");
        open(temporary);
        assertThat(names(temporary)).containsExactly(".lock", "notes.json", "notes.tmp");
    }

    @Test
    void a_file_in_a_newer_format_is_never_changed() throws Exception {
        String newer = "{\"format\":2,\"versions\":[1]}";
        Path file = Files.writeString(file(temporary, "g"), newer);
        try (LogLines lines = new LogLines(DocumentDirectory.class)) {
            FileTopologyStore store = open(temporary);
            assertThat(lines.warnings()).singleElement().asString().contains("newer version", "Upgrade");
            assertNotChanged(store, file, newer);
        }
    }

    @Test
    void a_file_that_gets_a_newer_format_while_the_store_is_open_is_never_changed() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "g", OTHER, "b").join();
        String newer = "{\"format\":2}";
        assertNotChanged(store, Files.writeString(file(temporary, "g"), newer), newer);

        Path copied = Files.writeString(file(temporary, "copied"), newer);
        assertThat(push(store, "copied", ID, "a")).isCompletedExceptionally();
        assertThat(copied).hasContent(newer);
    }

    private static void assertNotChanged(FileTopologyStore store, Path file, String content) {
        var description = Descriptions.withProcessor("r");
        store.addRejected(
                "g",
                new RejectedVersion(
                        DescriptionVersion.pushed(new PushedBy("m1", 0, ID), ID, description, Instant.now()), "No."));
        for (var change : List.of(push(store, "g", ID, "a"), store.retire("g"), store.remove("g"))) {
            assertThatThrownBy(change::join).hasMessageContaining("newer version");
        }
        assertThat(file).hasContent(content);
    }

    @Test
    void a_damaged_file_is_neither_deleted_nor_replaced_by_a_later_one() throws Exception {
        FileTopologyStore store = open(temporary);
        for (String damage : List.of("first", "second")) {
            push(store, "g", ID, "a").join();
            Files.writeString(file(temporary, "g"), damage);
            store.remove("g").join();
        }
        assertThat(temporary.resolve(GroupFileName.of("g") + ".damaged")).hasContent("first");
        assertThat(temporary.resolve(GroupFileName.of("g") + ".2.damaged")).hasContent("second");
    }

    @Test
    @Tag("long")
    void a_removed_directory_is_created_again_and_its_descriptions_are_missing() throws Exception {
        Path directory = temporary.resolve("store");
        FileTopologyStore store = open(directory);
        push(store, "g", ID, "a").join();

        Files.move(directory, temporary.resolve("removed"));

        Awaitility.await().until(() -> store.lacks("g", ID));
        assertThat(names(directory)).containsExactly(".lock");
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("is used by another");
    }

    @Test
    void a_push_right_after_the_directory_was_removed_is_stored() throws Exception {
        Path directory = temporary.resolve("store");
        FileTopologyStore store = open(directory);
        push(store, "g", ID, "a").join();

        Files.move(directory, temporary.resolve("removed"));
        push(store, "g", ID, "a").join();

        assertStored(reopen(store, directory), "g", ID, "a");
    }

    @Test
    void a_retired_history_survives_a_restart_until_it_expires() {
        var now = new AtomicLong(System.currentTimeMillis());
        FileTopologyStore first = open(temporary);
        push(first, "g", ID, "a").join();
        first.retire("g").join();
        first.close();

        try (var store = new FileTopologyStore(SHARE, () -> Instant.ofEpochMilli(now.get()))) {
            store.configure(Map.of("directory", temporary.toString()));
            assertThat(store.lacks("g", ID)).isTrue();
            assertThat(store.document("g").orElseThrow().versions()).hasSize(1);

            now.addAndGet(Duration.ofDays(8).toMillis());
            store.leases().sweep();
            assertThat(file(temporary, "g")).doesNotExist();
        }
    }

    @Test
    void two_stores_cannot_use_the_same_directory() {
        FileTopologyStore store = open(temporary);
        assertThatThrownBy(() -> open(temporary))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("another cluster of this proxy");
        push(store, "g", ID, "a").join();
        assertStored(reopen(store, temporary), "g", ID, "a");
    }

    @Test
    void an_unusable_directory_is_reported() throws Exception {
        Path file = Files.writeString(temporary.resolve("file"), "");
        assertThatThrownBy(() -> open(file.resolve("x")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("directory")
                .hasMessageContaining("cannot be used (Not a directory)");
        assertThatThrownBy(() -> open(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("directory: is a file: set a directory");
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "There is no /proc");
        assertThatThrownBy(() -> open(Path.of("/proc/topoxy")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("directory: cannot be created: set another directory");
        assertThatThrownBy(() -> new FileTopologyStore(SHARE).configure(Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("directory");
    }

    @Test
    void the_file_of_a_deleted_group_is_deleted() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "g", ID, "a").join();
        store.remove("g").join();
        assertThat(names(temporary)).containsExactly(".lock");
        store.remove("g").join();
    }

    @Test
    @Tag("long")
    void a_group_that_is_inactive_since_before_the_restart_expires() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "old", ID, "a").join();
        push(store, "live", ID, "a").join();
        store.close();
        for (String group : List.of("old", "live")) {
            Path file = file(temporary, group);
            String json = Files.readString(file);
            int at = json.indexOf("\"lastSeen\":\"") + 12;
            Files.writeString(file, json.substring(0, at) + "2020" + json.substring(at + 4));
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(8))));
        }
        FileTopologyStore reopened = open(temporary, "expiry.ms", "60000");
        assertThat(reopened.groups()).containsExactlyInAnyOrder("old", "live");
        reopened.close();

        FileTopologyStore expiring = open(temporary, "expiry.ms", "20000");
        Awaitility.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    expiring.seen("live");
                    assertThat(expiring.lacks("live", ID)).isFalse();
                    return !expiring.groups().contains("old");
                });
        assertThat(expiring.groups()).containsExactly("live");
        assertThat(Files.exists(file(temporary, "old"))).isFalse();
        Awaitility.await()
                .untilAsserted(() -> assertThat(Files.getLastModifiedTime(file(temporary, "live"))
                                .toInstant())
                        .as("last modified")
                        .isAfter(Instant.now().minus(Duration.ofHours(1))));
    }

    @Test
    @Tag("long")
    void a_push_fails_on_a_full_disk_without_losing_stored_descriptions() throws Exception {
        Path disk = Files.createDirectory(temporary.resolve("disk"));
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", disk.toString()), "cannot mount a tmpfs");
        try {
            FileTopologyStore store = open(disk);
            push(store, "g", ID, "a").join();
            Path ballast = disk.resolve("ballast");
            assertThatThrownBy(() -> Files.write(ballast, new byte[1 << 20])).isInstanceOf(IOException.class);

            CompletableFuture<Void> failed = push(store, "g", OTHER, "b");
            assertThatThrownBy(failed::join).hasMessageContaining("No space left on device");
            assertStored(store, "g", ID, "a");
            assertThat(names(disk)).noneMatch(name -> name.endsWith(".tmp"));
            await().during(Duration.ofSeconds(2))
                    .until(store::outage, reason -> reason.orElse("").contains("No space left"));
            store = reopen(store, disk);
            assertThat(store.outage()).get().asString().contains("No space left");
            assertStored(store, "g", ID, "a");

            Files.delete(ballast);
            await().until(store::outage, Optional::isEmpty);
            push(store, "g", OTHER, "b").join();
            store = reopen(store, disk);
            assertStored(store, "g", OTHER, "b");
            assertThat(store.document("g").orElseThrow().versions()).hasSize(2);
            store.close();
        } finally {
            run("umount", disk.toString());
        }
    }

    /** Opening a named pipe blocks, as any call does on a disk that hangs. */
    @Test
    @Tag("long")
    void a_disk_that_hangs_is_reported_and_keeps_no_caller_waiting_until_it_returns() throws Exception {
        FileTopologyStore store = open(temporary);
        push(store, "g", ID, "a").join();
        push(store, "other", ID, "a").join();
        Path file = file(temporary, "g");
        Path saved = Files.copy(file, temporary.resolve("saved"));
        Path pipe = temporary.resolve("pipe");
        assumeTrue(run("mkfifo", pipe.toString()), "cannot create a named pipe");
        Files.move(Files.createLink(temporary.resolve("link"), pipe), file, StandardCopyOption.ATOMIC_MOVE);

        assertThat(CompletableFuture.runAsync(() -> store.document("g")))
                .failsWithin(Duration.ofSeconds(25))
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("does not respond");
        assertThat(store.outage()).get().asString().contains("does not respond");
        assertThat(push(store, "other", OTHER, "b")).isCompletedExceptionally();
        assertThatThrownBy(() -> store.timelines().orElseThrow().read("g")).hasMessageContaining("does not respond");

        Files.write(pipe, Files.readAllBytes(saved));
        Files.move(saved, file, StandardCopyOption.ATOMIC_MOVE);
        await().until(store::outage, Optional::isEmpty);
        push(store, "other", OTHER, "b").join();
        assertStored(store, "other", OTHER, "b");
    }

    @Test
    void a_failed_write_of_a_timeline_is_an_outage() throws Exception {
        FileTopologyStore store = open(temporary);
        Files.createFile(temporary.resolve("timelines"));
        // Keeps the test write from ending the outage.
        Files.createFile(Files.createDirectory(temporary.resolve(".write-test")).resolve("obstacle"));

        assertThatThrownBy(() -> store.timelines().orElseThrow().write("g", new byte[1]))
                .isInstanceOf(IOException.class);

        assertThat(store.outage()).isPresent();
    }

    /** Stores the description of a group that was last seen some days ago. */
    private void storeAged(String group, int days) throws IOException {
        Instant then = Instant.now().minus(Duration.ofDays(days));
        try (var store = new FileTopologyStore(SHARE, () -> then)) {
            store.configure(Map.of("directory", temporary.toString()));
            push(store, group, ID, "a").join();
            Files.setLastModifiedTime(file(temporary, group), FileTime.from(then));
        }
    }

    @Test
    @Tag("long")
    void a_short_run_removes_what_had_expired_before_the_proxy_was_down() throws Exception {
        storeAged("expired", 60);
        storeAged("returning", 60);
        storeAged("cut-off", 31);
        storeAged("last", 30);
        FileTopologyStore store = open(temporary);

        store.seen("returning");

        await().atMost(Duration.ofMinutes(2)).until(() -> !store.groups().contains("expired"));
        await().during(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(store.groups()).containsOnly("returning", "cut-off", "last"));
    }

    @Test
    void a_heartbeat_is_stored_without_a_sweep() throws Exception {
        storeAged("g", 30);
        FileTopologyStore store = open(temporary);

        store.seen("g");

        Instant recently = Instant.now().minus(Duration.ofHours(1));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> store.summary("g").orElseThrow().lastSeen().isAfter(recently));
        FileTopologyStore restarted = reopen(store, temporary);
        restarted.leases().sweep();
        assertThat(restarted.groups()).containsExactly("g");
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            return process.waitFor(30, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
