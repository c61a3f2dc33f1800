package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.TestClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

/** Histories that exceed the limits of the store, such as those that the first release has written. */
class HistoryLimitsTest {

    /** A description has this name twice, so ten of them take 8 MB. */
    private static final String LARGE = "x".repeat(400_000);

    private final Instant start = Instant.now().minusSeconds(100);
    private final FileTopologyStore store = new FileTopologyStore(HeapShare.unlimited());
    private final LogLines log = new LogLines(HistoryLimits.class, Level.INFO);

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        store.close();
        log.close();
    }

    private DescriptionVersion version(int number, String name) {
        return DescriptionVersion.pushed(
                TestClient.ALICE,
                new Uuid(1, number),
                Descriptions.withProcessor(name + number),
                start.plusSeconds(number));
    }

    private List<DescriptionVersion> openWith(int count, String name, int history) throws IOException {
        List<DescriptionVersion> versions = IntStream.range(0, count)
                .mapToObj(i -> version(count - 1 - i, name))
                .toList();
        Files.write(
                directory.resolve(GroupFileName.of("g")),
                GroupDocumentJson.write(new GroupDocument("g", start, versions)));
        store.configure(Map.of("directory", directory.toString(), "history", history));
        return versions;
    }

    private void push(String name) {
        store.add(TestClient.ALICE, "g", Uuid.randomUuid(), Descriptions.withProcessor(name))
                .join();
    }

    private List<DescriptionVersion> versions() {
        return store.document("g").orElseThrow().versions();
    }

    @Test
    void a_history_above_the_size_limit_is_served_whole_and_a_push_only_drops_what_it_needs() throws IOException {
        List<DescriptionVersion> written = openWith(10, LARGE, 20);
        assertThat(versions()).isEqualTo(written);

        push(LARGE + "n");

        assertThat(versions().subList(1, 10)).isEqualTo(written.subList(0, 9));
        assertThat(log.warnings())
                .singleElement()
                .asString()
                .contains("Dropped the version of " + written.get(9).storedAt(), "group 'g'", "bytes as JSON");
    }

    @Test
    void a_rejection_does_not_shorten_a_history_above_the_size_limit() throws IOException {
        List<DescriptionVersion> written = openWith(10, LARGE, 10);

        store.addRejected("g", new RejectedVersion(version(99, "rejected"), "It loses state."));

        assertThat(versions()).isEqualTo(written);
        assertThat(log.warnings()).singleElement().asString().contains("bytes as JSON");
    }

    @Test
    void a_lower_history_setting_drops_versions_at_the_next_push_and_logs_each() throws IOException {
        List<DescriptionVersion> written = openWith(3, "small", 2);
        assertThat(versions()).isEqualTo(written);

        push("next");

        assertThat(versions()).hasSize(2);
        assertThat(log.warnings()).hasSize(2).allMatch(line -> line.contains("raise history in plugin.config"));
    }

    @Test
    void a_history_that_does_not_fit_into_the_heap_is_not_returned_in_part() {
        byte[] json = GroupDocumentJson.write(
                new GroupDocument("g", start, List.of(version(3, "a"), version(2, "a"), version(1, "a"))));

        assertThatThrownBy(() -> GroupDocumentJson.read(new ByteArrayInputStream(json), 3, 1_000))
                .isInstanceOf(DescriptionStoreException.class)
                .hasMessageContaining("Raise -Xmx");
    }

    @Test
    void a_version_that_a_merge_drops_is_logged() {
        DescriptionVersion oldest = version(0, "p");
        GroupDocument earlier = new GroupDocument("g", start, List.of(version(1, "p"), oldest));
        GroupDocument later = new GroupDocument("g", start, List.of(version(2, "p"), oldest));

        assertThat(new HistoryLimits(2).merge(later, earlier).versions())
                .containsExactly(version(2, "p"), version(1, "p"));
        assertThat(log.warnings()).singleElement().asString().contains("Dropped the version of " + oldest.storedAt());
    }
}
