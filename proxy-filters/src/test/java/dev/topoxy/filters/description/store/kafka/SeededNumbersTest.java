package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.store.DeploymentLog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.HistoryChanges;
import dev.topoxy.filters.description.store.HistoryLimits;
import dev.topoxy.filters.description.store.Retention;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.PushedBy;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/**
 * Proxies of this release and of 0.10.0 store, merge, withdraw and drop versions in one topic. After each record:
 *
 * <ul>
 *   <li>A stored version has the number that it had, and no number was ever shown for another version.
 *   <li>A new version has the next number, so no number is wasted.
 *   <li>A deployment of a pushed version is listed as it was, for as long as that version is stored, unless it came
 *       from a description that was withdrawn because it never ran.
 *   <li>A proxy that starts now, and only finds the last record, shows the same, unless a merge is still to be written.
 * </ul>
 */
class SeededNumbersTest {

    private static final int SEEDS = Integer.getInteger("topoxy.numbers.seeds", 12);
    private static final int NUMBERS_IN_HEADER = 5 * Integer.BYTES;
    private static final int KEEP = 4;
    private static final Uuid TOPOLOGY = new Uuid(1, 1);
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final HistoryChanges CHANGES = new HistoryChanges(new HistoryLimits(KEEP));

    private final Set<String> reached = new HashSet<>();

    @Test
    void a_version_keeps_its_number_at_every_proxy() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Fleet(seed).play();
        }
        assertThat(reached).contains("dropped", "withdrawn", "same number", "merged by 0.10.0", "pushed at 0.10.0");
    }

    @Test
    void a_full_history_of_an_earlier_release_keeps_the_numbers_that_it_showed() throws Exception {
        byte[] stored = ReleaseWithoutNumbers.write(new GroupDocument("g", START, List.of(pushed("a", START))));
        Instant now = START;
        for (String name : List.of("b", "c", "d", "e", "f", "d")) {
            now = now.plusSeconds(60);
            stored = ReleaseWithoutNumbers.push(stored, pushed(name, now), KEEP);
        }
        GroupDocument before = GroupDocumentJson.read(stored).orElseThrow();

        assertThat(numbers(before)).isEqualTo(Map.of("c", 1, "d", 2, "e", 3, "f", 4));
        assertThat(numbers(CHANGES.push(before, pushed("g", now.plusSeconds(60)))))
                .isEqualTo(Map.of("d", 2, "e", 3, "f", 4, "g", 5));
    }

    private static DescriptionVersion pushed(String name, Instant time) {
        return DescriptionVersion.pushed(
                new PushedBy(name, 0, TOPOLOGY), TOPOLOGY, Descriptions.withProcessor(name), time);
    }

    /** Returns the number of each described version by its name, which is the id of its member. */
    private static Map<String, Integer> numbers(GroupDocument document) {
        Map<String, Integer> numbers = new HashMap<>();
        document.allVersions().stream()
                .filter(each -> each.origin() != Origin.OBSERVED)
                .forEach(each -> numbers.put(each.memberId(), each.number()));
        return numbers;
    }

    private final class Fleet {
        private final int seed;
        private final Random random;
        private final ReadTopic topic = new ReadTopic(true);
        private final Map<Integer, String> everShown = new HashMap<>();
        private final Set<Integer> withdrawn = new HashSet<>();
        private GroupDocument shown = new GroupDocument("g", START, List.of(pushed("first", START)));
        private byte[] lastRecord = GroupDocumentJson.write(shown);
        private Instant now = START;
        private int names;

        /** How many of ten pushes go to a proxy of 0.10.0. */
        private final int shareOfOldRelease;

        Fleet(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.shareOfOldRelease = seed % 4 * 3;
        }

        void play() throws Exception {
            append(lastRecord, -1, true);
            for (int step = 0; step < 30; step++) {
                now = now.plusSeconds(60);
                switch (random.nextInt(6)) {
                    case 0, 1 -> pushAtOnce();
                    case 2 -> publishOrWithdraw();
                    default -> push(shown, lastRecord, offset(), anyName());
                }
                writeMerged();
            }
        }

        private long offset() {
            return topic.records.size() - 1L;
        }

        /** Returns a new version, or one that has run and may have been dropped. */
        private String anyName() {
            return "v" + (random.nextBoolean() ? ++names : Math.max(0, names - random.nextInt(KEEP + 2)));
        }

        private void push(GroupDocument known, byte[] knownRecord, long after, String name) throws Exception {
            // The clocks differ, so the times of two concurrent pushes do not tell their order.
            DescriptionVersion version = pushed(name, now.plusMillis(random.nextInt(2_000)));
            if (known.current().digest().equals(version.digest())) {
                return;
            }
            if (random.nextInt(10) < shareOfOldRelease) {
                reached.add("pushed at 0.10.0");
                append(ReleaseWithoutNumbers.push(knownRecord, version, KEEP), after, false);
            } else {
                append(GroupDocumentJson.write(CHANGES.push(known, version)), after, true);
            }
        }

        private void pushAtOnce() throws Exception {
            GroupDocument known = shown;
            byte[] knownRecord = lastRecord;
            long after = offset();
            String name = anyName();
            push(known, knownRecord, after, name);
            byte[] first = lastRecord;
            push(known, knownRecord, after, random.nextInt(3) == 0 ? name : anyName());
            if (offset() < after + 2) {
                return;
            }
            if (shown.lastNumber() == known.lastNumber() + 2) {
                reached.add("same number");
            }
            byte[] ofOldRelease = ReleaseWithoutNumbers.merge(lastRecord, first, KEEP);
            int writers = random.nextInt(3);
            if (writers == 0) {
                writeMerged();
            }
            if (writers < 2) {
                reached.add("merged by 0.10.0");
                append(ofOldRelease, after + 2, false);
            }
        }

        private boolean isWritten() {
            return topic.documents.find("g").orElseThrow().complete();
        }

        private void writeMerged() throws Exception {
            if (!isWritten()) {
                append(GroupDocumentJson.write(shown), offset(), true);
            }
            assertThat(isWritten()).as("seed %d", seed).isTrue();
        }

        private void publishOrWithdraw() throws Exception {
            Optional<DescriptionVersion> wrong =
                    shown.observed().newest().filter(each -> each.origin() == Origin.PUBLISHED && random.nextBoolean());
            String name = "published" + ++names;
            var topics = new PartialTopology(
                    List.of(PartialTopology.Subtopology.reading(
                            "0", List.of(random.nextBoolean() ? "topic-in" : name), List.of())),
                    List.of(),
                    false,
                    List.of(),
                    List.of(),
                    true);
            var published = DescriptionVersion.published(Descriptions.withProcessor(name), "ci", name, now);
            var running = DescriptionVersion.observed(topics, Optional.of(published), name, now);
            wrong.ifPresent(each -> {
                reached.add("withdrawn");
                withdrawn.add(each.number());
            });
            GroupDocument changed = CHANGES.observe(
                    shown,
                    history -> wrong.map(each -> history.withdrawing(each.digest()))
                            .orElseGet(() -> history.withNext(running)),
                    now);
            append(GroupDocumentJson.write(changed), offset(), true);
        }

        private void append(byte[] json, long after, boolean isThisRelease) throws Exception {
            byte[] header = SummaryHeader.write(
                    GroupDocumentJson.read(json).orElseThrow().summary(), json);
            var record = new TopicRecord(
                    "topology:g",
                    Optional.of(json),
                    0,
                    topic.records.size(),
                    0,
                    OptionalLong.of(after),
                    Optional.of(ReadTopic.HERE),
                    Optional.of(new Retention(Duration.ofDays(7), KEEP)),
                    Optional.of(isThisRelease ? header : Arrays.copyOf(header, header.length - NUMBERS_IN_HEADER)),
                    false);
            topic.records.add(record);
            topic.documents.read(record);
            lastRecord = json;
            GroupDocument before = shown;
            shown = topic.documents.document("g", Integer.MAX_VALUE).orElseThrow();
            checkNumbers(before);
            checkDeployments(before);
            assertThat(topic.index.get("g")).as(place()).isEqualTo(shown.summary());
            if (isWritten()) {
                assertThat(numbers(GroupDocumentJson.read(json).orElseThrow()))
                        .as(place())
                        .isEqualTo(numbers(shown));
            }
        }

        private String place() {
            return "seed " + seed + ", offset " + offset();
        }

        private void checkNumbers(GroupDocument before) {
            Map<String, Integer> former = numbers(before);
            List<Integer> fresh = new ArrayList<>();
            numbers(shown).forEach((name, number) -> {
                if (!everShown.containsKey(number)) {
                    fresh.add(number);
                }
                assertThat(everShown.computeIfAbsent(number, any -> name))
                        .as(place())
                        .isEqualTo(name);
                assertThat(number).as(place()).isEqualTo(former.getOrDefault(name, number));
            });
            assertThat(shown.allVersions().stream()
                            .filter(each -> each.origin() == Origin.OBSERVED)
                            .map(DescriptionVersion::number))
                    .as("%s: the versions that have lost their description", place())
                    .isSubsetOf(withdrawn);
            assertThat(fresh).as(place()).isSubsetOf(everShown.size());
            if (!numbers(shown).containsKey("first")) {
                reached.add("dropped");
            }
        }

        private void checkDeployments(GroupDocument before) {
            List<String> listed =
                    shown.deployments().entries().stream().map(this::words).toList();
            for (DeploymentLog.Entry each : before.deployments().entries()) {
                boolean isStored = each.version().origin() == Origin.PUSHED
                        && each.from().filter(withdrawn::contains).isEmpty()
                        && shown.numbered(each.version().number())
                                .filter(version -> version.deployments().size() < 10)
                                .isPresent();
                if (isStored
                        && each.stored().earlierRuns().isPresent()
                        && each.time().isBefore(now)) {
                    assertThat(listed).as(place()).contains(words(each));
                }
            }
            assertThat(listed).as(place()).doesNotHaveDuplicates();
            for (DescriptionVersion version : shown.versions()) {
                assertThat(version.deployments())
                        .as(place())
                        .filteredOn(each -> !each.time().isBefore(now))
                        .hasSizeLessThanOrEqualTo(1);
            }
        }

        private String words(DeploymentLog.Entry entry) {
            return entry.time() + " " + entry.kind() + " " + entry.from() + " to "
                    + entry.version().number();
        }
    }
}
