package dev.topoxy.monitor.recording;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A directory of recordings. Each has two files: {@code NAME.gz} has the traffic and the brokers' truth, and
 * {@code NAME.jsonl} has one mark per line. So you can read and correct an expectation without recording again.
 */
public record RecordingFiles(Path directory) {

    /** The recordings of the project, as seen from the directory of any module. */
    public static final RecordingFiles PROJECT = new RecordingFiles(
            Path.of(System.getProperty("basedir", "."), "../proxy-monitor/src/test/resources/recordings"));

    private static final String TRAFFIC = ".gz";
    private static final String MARKS = ".jsonl";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the names of all recordings, sorted. */
    public List<String> names() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(TRAFFIC))
                    .map(file -> file.substring(0, file.length() - TRAFFIC.length()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Recording read(String name) {
        try (var in = new DataInputStream(new BufferedInputStream(
                new GZIPInputStream(Files.newInputStream(directory.resolve(name + TRAFFIC)))))) {
            List<Mark> marks = new ArrayList<>();
            for (String line : Files.readAllLines(directory.resolve(name + MARKS))) {
                marks.add(JSON.readValue(line, Mark.class));
            }
            return RecordingFormat.read(in, name, marks);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the recording " + name, e);
        }
    }

    public void write(Recording recording) throws IOException {
        Files.createDirectories(directory);
        try (var out = new DataOutputStream(new BufferedOutputStream(
                new SmallestGzip(Files.newOutputStream(directory.resolve(recording.name() + TRAFFIC)))))) {
            RecordingFormat.write(out, recording);
        }
        List<String> lines = new ArrayList<>();
        for (Mark mark : recording.marks()) {
            lines.add(JSON.writeValueAsString(mark));
        }
        Files.write(directory.resolve(recording.name() + MARKS), lines);
    }

    private static final class SmallestGzip extends GZIPOutputStream {
        SmallestGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_COMPRESSION);
        }
    }
}
