package dev.topoxy.monitor.report.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.FileTopologyStore;
import dev.topoxy.monitor.report.timeline.TimelineArchive.Document;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the timelines that a release stored for real applications, and compares them with what it served. */
class ReleasedTimelinesTest {

    private static final Path RELEASES = Path.of("../proxy-filters/src/test/resources/releases");

    @ParameterizedTest
    @CsvSource({
        "3edb2048, o-blocked",
        "3edb2048, o-classic",
        "3edb2048, o-denied",
        "3edb2048, o-published",
        "a177538b, q-classic",
        "a177538b, q-published",
        "a177538b, q-pushed",
        "bc000ebe, s-classic",
        "bc000ebe, s-published",
        "bc000ebe, s-pushed"
    })
    void a_timeline_of_the_file_store_opens_whole_and_is_written_as_it_was(
            String release, String application, @TempDir Path directory) throws IOException {
        Path copies = Files.createDirectory(directory.resolve("timelines"));
        try (Stream<Path> files = Files.list(RELEASES.resolve(release).resolve("file/timelines"))) {
            for (Path file : files.toList()) {
                Files.copy(file, copies.resolve(file.getFileName()));
            }
        }
        try (FileTopologyStore store = new FileTopologyStore(HeapShare.unlimited())) {
            store.configure(Map.of(FileTopologyStore.DIRECTORY, directory.toString()));

            assertCompatible(
                    release,
                    application,
                    store.timelines().orElseThrow().read(application).orElseThrow());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3edb2048, p-blocked",
        "3edb2048, p-classic",
        "3edb2048, p-denied",
        "a177538b, r-classic",
        "a177538b, r-published",
        "a177538b, r-pushed",
        "bc000ebe, t-classic",
        "bc000ebe, t-published",
        "bc000ebe, t-pushed"
    })
    void a_timeline_of_the_kafka_store_opens_whole_and_is_written_as_it_was(String release, String application)
            throws IOException {
        String newest = Files.readAllLines(RELEASES.resolve(release).resolve("kafka-records.tsv")).stream()
                .filter(line -> line.startsWith("timeline@") && line.contains(":" + application + "\t"))
                .reduce((earlier, later) -> later)
                .orElseThrow();

        assertCompatible(release, application, Base64.getDecoder().decode(newest.split("\t", 2)[1]));
    }

    @ParameterizedTest
    @CsvSource({"4e4bccbb1, brokers-down", "4e4bccbb1, poison-restarts-a"})
    void a_timeline_of_a_replayed_incident_opens_whole_and_is_written_as_it_was(String release, String recording)
            throws IOException {
        Path file = RELEASES.resolve(release).resolve("replayed-timelines/" + recording + ".bin");

        assertCompatible(release, recording, Files.readAllBytes(file));
    }

    private static void assertCompatible(String release, String application, byte[] stored) throws IOException {
        Document document = RecordBytes.read(stored, Document.class).orElseThrow();
        JsonNode served = new ObjectMapper()
                .readTree(RELEASES.resolve(release)
                        .resolve("expected/" + application + ".timeline.json")
                        .toFile());

        // A proxy merges the stored timeline into its own before it shows it.
        assertThat(Timeline.EMPTY.with(document.timeline()).shown().incidents().stream()
                        .map(incident -> fields(incident.first())))
                .isNotEmpty()
                .containsExactlyElementsOf(served.path("events")
                        .valueStream()
                        .map(ReleasedTimelinesTest::fields)
                        .toList());
        assertThat(inflated(RecordBytes.of(document)))
                .as("what the release gets to read")
                .isEqualTo(inflated(stored));
    }

    private static List<String> fields(TimelineEvent event) {
        return List.of(
                event.type().name().toLowerCase(Locale.ROOT),
                event.time().toString(),
                Integer.toString(event.count()),
                event.summary().title(),
                event.summary().text(),
                event.account().command().orElse(""));
    }

    private static List<String> fields(JsonNode event) {
        return Stream.of("type", "time", "count", "title", "text", "command")
                .map(name -> event.path(name).asText())
                .toList();
    }

    private static byte[] inflated(byte[] bytes) throws IOException {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        }
    }
}
