package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.Applications;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ProblemTracker;
import dev.topoxy.monitor.judge.risk.ClientSettingsTracker;
import dev.topoxy.monitor.model.offset.Ledger;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.model.restore.GroupReaders;
import dev.topoxy.monitor.testkit.CheckpointHistory;
import dev.topoxy.monitor.testkit.LastingRecords;
import dev.topoxy.monitor.testkit.TestModel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Reads the checkpoints that a release stored for real applications. */
class ReleasedCheckpointsTest {

    private static final Path RELEASE = Path.of("../proxy-filters/src/test/resources/releases/a177538b");

    /** A field that was renamed or removed would be dropped silently. New fields are allowed. */
    @Test
    void every_value_of_every_section_is_read() throws Exception {
        Map<String, Class<? extends Record>> types = Map.of(
                "ledger", Ledger.class,
                "restores", GroupReaders.class,
                "progress", recordBeside(ClusterOffsets.class, "SavedProgress"),
                "problems", recordBeside(ProblemTracker.class, "SavedProblems"),
                "producers", recordBeside(Applications.class, "ProducerCheckpoint"),
                "changelogs", recordBeside(ClientSettingsTracker.class, "ClientSettingsTracker$CreatedChangelogs"));
        List<byte[]> checkpoints = new ArrayList<>(inFiles("file/checkpoints"));
        checkpoints.addAll(inTopic());
        // The release wrote these for recordings, which add restores, transactions and other problems.
        checkpoints.addAll(inFiles("replayed-checkpoints"));

        assertThat(checkpoints).isNotEmpty();
        for (byte[] stored : checkpoints) {
            List<String> lost = values(stored);
            // The header is the section without a name.
            lost.removeIf(value -> value.startsWith("//"));
            values(RecordBytes.ofAll(RecordBytes.readAll(stored, types))).forEach(lost::remove);
            assertThat(lost).isEmpty();
        }
    }

    @Test
    void a_problem_in_the_file_store_goes_on_after_an_upgrade() throws IOException {
        assertStopped(inFiles("file/checkpoints"), "q-classic", "2026-12-30T01:07:16Z");
    }

    @Test
    void a_problem_in_the_kafka_store_goes_on_after_an_upgrade() throws IOException {
        assertStopped(inTopic(), "r-classic", "2026-12-30T01:07:19Z");
    }

    private static void assertStopped(List<byte[]> checkpoints, String application, String since) throws IOException {
        VirtualTime time = new VirtualTime(Instant.parse("2026-12-30T01:09:00Z"));
        LastingRecords records = LastingRecords.likeFiles(time);
        for (byte[] stored : checkpoints) {
            if (values(stored).contains("//application=" + application)) {
                records.write(application, stored);
            }
        }
        ScriptedService store = new ScriptedService();
        store.history = Optional.of(new CheckpointHistory(records));

        try (var model = TestModel.on(time.newRunner()).descriptions(store).start()) {
            time.advance(Duration.ofSeconds(10));

            assertThat(model.applications().orElseThrow().verdictOn(application).problems())
                    .singleElement()
                    .satisfies(problem -> {
                        assertThat(problem.kind()).isEqualTo(Problem.Kind.STOPPED);
                        assertThat(problem.since()).isEqualTo(since);
                    });
        }
    }

    private static Class<? extends Record> recordBeside(Class<?> neighbor, String name) throws ClassNotFoundException {
        return Class.forName(neighbor.getPackageName() + "." + name).asSubclass(Record.class);
    }

    private static List<byte[]> inFiles(String directory) throws IOException {
        List<byte[]> checkpoints = new ArrayList<>();
        try (Stream<Path> files = Files.list(RELEASE.resolve(directory))) {
            for (Path file : files.toList()) {
                checkpoints.add(Files.readAllBytes(file));
            }
        }
        return checkpoints;
    }

    private static List<byte[]> inTopic() throws IOException {
        return Files.readAllLines(RELEASE.resolve("kafka-records.tsv")).stream()
                .filter(line -> line.startsWith("checkpoint@"))
                .map(line -> Base64.getDecoder().decode(line.split("\t", 2)[1]))
                .toList();
    }

    /** Returns all numbers and texts in the form {@code /ledger/bookmarks/end=15}, without indexes, because sets have none. */
    private static List<String> values(byte[] stored) throws IOException {
        List<String> values = new ArrayList<>();
        try (MessageInput in = new MessageInput(new ByteArrayInputStream(stored), 1 << 20)) {
            collect("", in.readValue(), values);
        }
        return values;
    }

    private static void collect(String path, @Nullable Object plain, List<String> values) {
        if (plain instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> collect(path + "/" + name, value, values));
        } else if (plain instanceof List<?> elements) {
            elements.forEach(element -> collect(path, element, values));
        } else if (plain != null) {
            values.add(path + "=" + plain);
        }
    }
}
