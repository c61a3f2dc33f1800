package dev.topoxy.monitor.share.checkpoint;

import dev.topoxy.monitor.share.checkpoint.Checkpoints.Restorer;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Builds, encodes and decodes a checkpoint, which is the state of one application that the monitor saves across a
 * restart. A checkpoint has a header and named sections. A section is a Java record that one feature of the monitor has
 * registered, such as the tracking of offsets. Unknown and unreadable sections are skipped.
 */
final class CheckpointSections {

    private static final String HEADER = "";

    private record Header(String application, Instant time, boolean isFinal) {}

    /**
     * What the features know about one application at one time.
     *
     * @param isFinal whether the last proxy that observed the application took the checkpoint when it stopped
     */
    record Checkpoint(String application, Instant time, Map<String, Record> sections, boolean isFinal) {

        Checkpoint asFinal() {
            return new Checkpoint(application, time, sections, true);
        }

        /** Returns a hash of everything but the time. */
        int contentHash() {
            return Objects.hash(sections, isFinal);
        }

        byte[] bytes() throws IOException {
            Map<String, Record> all = new TreeMap<>(sections);
            all.put(HEADER, new Header(application, time, isFinal));
            return RecordBytes.ofAll(all);
        }
    }

    private record Section<T extends Record>(Class<T> type, Function<String, Optional<T>> save, Restorer<T> restorer) {

        void restore(Checkpoint from, Record saved) {
            restorer.restore(from.application, type.cast(saved), from.time);
        }
    }

    private final Map<String, Section<?>> sections = new ConcurrentHashMap<>();

    <T extends Record> void register(
            String name, Class<T> type, Function<String, Optional<T>> save, Restorer<T> restorer) {
        RecordBytes.check(type);
        sections.put(name, new Section<>(type, save, restorer));
    }

    /** Creates a checkpoint by asking each feature for its current state of the application. */
    Checkpoint take(String application, Instant now) {
        Map<String, Record> values = new HashMap<>();
        sections.forEach(
                (name, section) -> section.save.apply(application).ifPresent(value -> values.put(name, value)));
        return new Checkpoint(application, now, values, false);
    }

    /** Decodes a checkpoint, or returns empty if the bytes are damaged. The bytes are untrusted. */
    Optional<Checkpoint> read(byte[] bytes) {
        Map<String, Class<? extends Record>> types = new HashMap<>(Map.of(HEADER, Header.class));
        sections.forEach((name, section) -> types.put(name, section.type));
        Map<String, Record> values = RecordBytes.readAll(bytes, types::get);
        return values.remove(HEADER) instanceof Header header
                ? Optional.of(new Checkpoint(header.application, header.time, values, header.isFinal))
                : Optional.empty();
    }

    /** Gives each feature its section. */
    void restore(Checkpoint checkpoint) {
        sections.forEach((name, section) -> Optional.ofNullable(checkpoint.sections.get(name))
                .ifPresent(saved -> section.restore(checkpoint, saved)));
    }
}
