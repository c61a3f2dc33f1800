package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.testkit.CheckpointHistory;
import dev.topoxy.monitor.testkit.LastingRecords;
import dev.topoxy.monitor.testkit.RecordFormats;
import dev.topoxy.monitor.testkit.TestModel;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the checkpoints that releases stored for real applications. */
class ReleasedCheckpointsTest {

    private static final Path RELEASES = Path.of("../proxy-filters/src/test/resources/releases");

    /** A field that was renamed or removed would be dropped silently. New fields are allowed. */
    @Test
    void every_value_of_every_section_is_read() throws IOException {
        Map<String, Class<? extends Record>> types = RecordFormats.registered().checkpoint();
        // The release wrote these for recordings, which add restores, transactions and other problems.
        List<byte[]> checkpoints = inFiles("a177538b", "replayed-checkpoints");
        for (String release : List.of("a177538b", "bc000ebe")) {
            checkpoints.addAll(inFiles(release, "file/checkpoints"));
            checkpoints.addAll(inTopic(release));
        }

        assertThat(checkpoints).isNotEmpty();
        for (byte[] stored : checkpoints) {
            List<String> lost = WrittenValues.in(stored);
            WrittenValues.in(RecordBytes.ofAll(RecordBytes.readAll(stored, types::get)))
                    .forEach(lost::remove);
            assertThat(lost).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"a177538b, q-classic, 2026-12-30T01:07:16Z", "bc000ebe, s-classic, 2026-12-31T03:51:28Z"})
    void a_problem_in_the_file_store_goes_on_after_an_upgrade(String release, String application, Instant since)
            throws IOException {
        assertStopped(inFiles(release, "file/checkpoints"), application, since);
    }

    @ParameterizedTest
    @CsvSource({"a177538b, r-classic, 2026-12-30T01:07:19Z", "bc000ebe, t-classic, 2026-12-31T03:51:30Z"})
    void a_problem_in_the_kafka_store_goes_on_after_an_upgrade(String release, String application, Instant since)
            throws IOException {
        assertStopped(inTopic(release), application, since);
    }

    private static void assertStopped(List<byte[]> checkpoints, String application, Instant since) throws IOException {
        VirtualTime time = new VirtualTime(since.plusSeconds(100));
        LastingRecords records = LastingRecords.likeFiles(time);
        for (byte[] stored : checkpoints) {
            if (WrittenValues.in(stored).contains("//application=" + application)) {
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

    private static List<byte[]> inFiles(String release, String directory) throws IOException {
        List<byte[]> checkpoints = new ArrayList<>();
        try (Stream<Path> files = Files.list(RELEASES.resolve(release).resolve(directory))) {
            for (Path file : files.toList()) {
                checkpoints.add(Files.readAllBytes(file));
            }
        }
        return checkpoints;
    }

    private static List<byte[]> inTopic(String release) throws IOException {
        return Files.readAllLines(RELEASES.resolve(release).resolve("kafka-records.tsv")).stream()
                .filter(line -> line.startsWith("checkpoint@"))
                .map(line -> Base64.getDecoder().decode(line.split("\t", 2)[1]))
                .toList();
    }
}
