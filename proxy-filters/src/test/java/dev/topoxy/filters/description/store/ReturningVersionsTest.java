package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.PushedBy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** A history holds each description once, and a version that returns keeps its number. */
class ReturningVersionsTest {

    private static final Uuid TOPOLOGY = new Uuid(1, 1);

    private Instant now = Instant.parse("2026-01-02T03:04:05Z");

    private DescriptionVersion version(String name) {
        now = now.plusSeconds(1);
        return DescriptionVersion.pushed(
                new PushedBy(name, 0, TOPOLOGY), Uuid.randomUuid(), Descriptions.withProcessor(name), now);
    }

    private GroupDocument history(String first, String... more) {
        return after(GroupDocument.of("g", version(first)), more);
    }

    private GroupDocument after(GroupDocument before, String... names) {
        GroupDocument document = before;
        for (String name : names) {
            document = document.with(version(name), 10);
        }
        return document;
    }

    private static List<String> names(List<DescriptionVersion> versions) {
        return versions.stream().map(DescriptionVersion::memberId).toList();
    }

    private static List<DescriptionVersion> byNumber(GroupDocument document) {
        return IntStream.rangeClosed(1, document.lastNumber())
                .mapToObj(number -> document.numbered(number).orElseThrow())
                .toList();
    }

    private static GroupDocument reread(GroupDocument document) throws DamagedDocumentException {
        byte[] json = GroupDocumentJson.write(document);
        assertThat(GroupDocumentJson.readSummary(json)).contains(document.summary());
        return GroupDocumentJson.read(json).orElseThrow();
    }

    @Test
    void in_any_order_and_with_any_clocks_each_version_has_one_entry_and_one_number() throws Exception {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            List<String> started = new ArrayList<>(List.of("v0"));
            GroupDocument document = history("v0");
            for (int step = 0; step < 25; step++) {
                String name = "v" + random.nextInt(5);
                now = now.plusSeconds(random.nextInt(8) - 4);
                started.add(name);
                document = reread(after(document, name));

                assertThat(document.current().memberId()).as("seed %d", seed).isEqualTo(name);
                assertThat(names(byNumber(document)))
                        .as("seed %d", seed)
                        .isEqualTo(started.stream().distinct().toList());
            }
        }
    }

    @Test
    void concurrent_writers_lose_no_version_and_repeat_none() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            List<String> started = new ArrayList<>(List.of("v0"));
            List<GroupDocument> written = new ArrayList<>(List.of(history("v0")));
            for (int step = 0; step < 25; step++) {
                String name = "v" + random.nextInt(5);
                started.add(name);
                GroupDocument known = written.get(random.nextInt(Math.min(3, written.size())));
                GroupDocument merged = after(known, name).mergedWith(written.get(0), 10);

                assertThat(names(byNumber(merged)))
                        .as("seed %d", seed)
                        .isEqualTo(started.stream().distinct().toList());
                assertThat(merged.mergedWith(written.get(0), 10))
                        .as("seed %d", seed)
                        .isEqualTo(merged);
                written.add(0, merged);
            }
        }
    }

    @Test
    void a_late_write_does_not_undo_later_returns() {
        GroupDocument late = history("a", "b");
        for (GroupDocument newer : List.of(after(late, "a"), after(late, "a", "b"), after(late, "a", "b", "a"))) {
            assertThat(late.mergedWith(newer, 10)).isEqualTo(newer);
        }
    }

    @Test
    void a_returning_version_keeps_its_id() {
        GroupDocument first = history("a");
        assertThat(after(first, "b", "a").current().id())
                .isEqualTo(first.current().id());
    }

    @Test
    void a_full_history_drops_the_version_that_has_not_run_for_the_longest_time() {
        assertThat(names(history("a", "b", "c", "a").with(version("d"), 3).versions()))
                .containsExactly("d", "a", "c");
    }

    @Test
    void a_rejection_stays_with_the_version_that_was_running() throws Exception {
        GroupDocument before = history("a", "b", "a");
        GroupDocument rejecting = before.with(new RejectedVersion(version("x"), "No."));

        for (GroupDocument later :
                List.of(after(rejecting, "b", "a", "b"), after(before, "b", "a").mergedWith(rejecting, 10))) {
            GroupDocument read = reread(later);
            assertThat(read.runningAt(read.rejected().get(0)).map(DescriptionVersion::number))
                    .contains(1);
        }
    }
}
