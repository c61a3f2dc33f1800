package dev.topoxy.monitor.recording;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.WireEvent.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the files that are part of the project. */
@Tag("long")
class RecordingsTest {

    private static final long MAX_BYTES = 20_000_000;

    /** The passwords of the scripts, and those of their keys and values that are not part of a name. */
    private static final List<String> SECRETS =
            List.of("alice-secret", "outdated", "customer-0", "first write", "microseconds");

    static List<String> names() {
        return RecordingFiles.PROJECT.names();
    }

    @Test
    void all_recordings_fit_into_20_megabytes() throws IOException {
        try (Stream<Path> files = Files.list(RecordingFiles.PROJECT.directory())) {
            assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isBetween(1L, MAX_BYTES);
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void a_recording_has_no_key_value_or_password(String name) {
        List<Frame> frames = RecordingFiles.PROJECT.read(name).events().stream()
                .filter(Frame.class::isInstance)
                .map(Frame.class::cast)
                .toList();

        assertThat(frames).isNotEmpty();
        for (Frame frame : frames) {
            String bytes = new String(Utils.toArray(frame.bytes()), ISO_8859_1);
            assertThat(SECRETS.stream().filter(bytes::contains).count())
                    .as("secrets in %s", frame)
                    .isZero();
            ApiMessage body = frame.body();
            Redaction.records(body).forEach(RecordingsTest::assertOnlyHeaders);
            if (body instanceof SaslAuthenticateRequestData login) {
                assertThat(new String(login.authBytes(), ISO_8859_1)).isEqualTo("\0alice\0" + Redaction.NO_PASSWORD);
            }
        }
    }

    private static void assertOnlyHeaders(MemoryRecords records) {
        for (MutableRecordBatch batch : records.batches()) {
            if (!batch.isControlBatch()) {
                ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
                batch.writeTo(bytes);
                bytes.position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
                assertThat(bytes.mismatch(ByteBuffer.allocate(bytes.remaining())))
                        .as("the first byte of a record that is not zero")
                        .isEqualTo(-1);
            }
        }
    }

    @Test
    void a_recording_is_read_as_it_was_written(@TempDir Path directory) throws IOException {
        Recording recording = RecordingFiles.PROJECT.read("no-key");
        RecordingFiles copies = new RecordingFiles(directory);

        copies.write(recording);

        assertThat(copies.read("no-key")).isEqualTo(recording);
    }
}
