package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rejected versions in the history of a group. */
class RejectedVersionsTest {

    private final HeapShare share = HeapShare.ofBytes(1 << 20);
    private volatile Instant now = Instant.now();
    private FileTopologyStore store = create();

    @TempDir
    Path directory;

    private FileTopologyStore create() {
        return new FileTopologyStore(share, () -> now);
    }

    @BeforeEach
    void open() {
        store.configure(Map.of("directory", directory.toString(), "history", "2"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Uuid run(String processor) {
        now = now.plusSeconds(1);
        Uuid id = Uuid.randomUuid();
        store.add(TestClient.ALICE, "g", id, Descriptions.withProcessor(processor))
                .join();
        return id;
    }

    private RejectedVersion rejection(String processor) {
        now = now.plusSeconds(1);
        return new RejectedVersion(
                DescriptionVersion.pushed(TestClient.ALICE, Uuid.ZERO_UUID, Descriptions.withProcessor(processor), now),
                "Because of " + processor + ".");
    }

    private RejectedVersion reject(String processor) {
        RejectedVersion rejection = rejection(processor);
        store.addRejected("g", rejection);
        return rejection;
    }

    /** Returns the document after all earlier changes. */
    private GroupDocument document() {
        return store.document("g").orElseThrow();
    }

    @Test
    void the_last_three_survive_a_restart_and_leave_a_full_history_unchanged() {
        run("a");
        Uuid running = run("b");
        List<DescriptionVersion> versions = document().versions();
        List<RejectedVersion> all = List.of(reject("c"), reject("d"), reject("e"), reject("f"));
        assertThat(document().rejected()).containsExactly(all.get(3), all.get(2), all.get(1));

        close();
        store = create();
        open();
        assertThat(document().rejected()).containsExactly(all.get(3), all.get(2), all.get(1));
        assertThat(document().rejected().get(0).version().description()).isEqualTo(Descriptions.withProcessor("f"));
        assertThat(document().versions()).isEqualTo(versions);
        assertThat(store.load("g", running).join()).isEqualTo(Descriptions.withProcessor("b"));
        assertThat(store.load("g", Uuid.ZERO_UUID).join()).isNull();
    }

    @Test
    void a_crash_loop_writes_nothing() throws IOException {
        run("a");
        RejectedVersion first = reject("b");
        assertThat(document().rejected()).containsExactly(first);
        Path file = directory.resolve(GroupFileName.of("g"));
        FileTime untouched = FileTime.from(Instant.EPOCH);
        Files.setLastModifiedTime(file, untouched);
        long used = share.used();

        for (int i = 0; i < 10; i++) {
            reject("b");
        }
        assertThat(document().rejected()).containsExactly(first);
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(untouched);
        Awaitility.await().until(() -> share.used() <= used);
    }

    @Test
    void a_rejection_belongs_to_the_version_that_was_running() {
        run("a");
        RejectedVersion first = reject("x");
        run("b");
        assertThat(document().runningAt(first)).contains(document().versions().get(1));

        RejectedVersion again = reject("x");
        assertThat(document().rejected()).containsExactly(again);
        assertThat(document().runningAt(again)).contains(document().current());

        run("c");
        run("d");
        assertThat(document().rejected()).containsExactly(again);
        assertThat(document().runningAt(again)).isEmpty();
    }

    @Test
    void a_group_without_a_description_gets_none() {
        reject("a");
        assertThat(store.document("g")).isEmpty();
        assertThat(store.groups()).isEmpty();
    }

    @Test
    void a_document_that_is_too_large_loses_rejected_versions_first() {
        run("a");
        run("b");
        GroupDocument before = document();
        RejectedVersion small = rejection("c");
        RejectedVersion large = rejection("x".repeat((int) HistoryLimits.MAX_JSON_BYTES));
        assertThat(before.with(small).with(large).trimmed(HistoryLimits.MAX_JSON_BYTES))
                .isEqualTo(before.with(small));
        assertThat(before.with(small).shortened()).isEqualTo(before);
    }

    @Test
    void an_incomplete_entry_is_skipped() throws DamagedDocumentException {
        run("a");
        RejectedVersion complete = reject("b");
        String json = new String(GroupDocumentJson.write(document()), StandardCharsets.UTF_8)
                .replace("\"rejected\":[", "\"rejected\":[7,[],{\"reason\":\"none\"},");
        assertThat(GroupDocumentJson.read(json.getBytes(StandardCharsets.UTF_8))
                        .orElseThrow()
                        .rejected())
                .containsExactly(complete);
    }

    @Test
    void a_long_reason_is_cut_between_characters() {
        String reason = new RejectedVersion(rejection("a").version(), "\ud83d\ude00".repeat(10_000)).reason();
        assertThat(reason)
                .hasSizeLessThanOrEqualTo(RejectedVersion.MAX_REASON_CHARS)
                .endsWith("\ud83d\ude00...");
    }
}
