package dev.topoxy.app.surface;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import dev.topoxy.monitor.testkit.RecordFormats;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Lists the fields of the records that proxies exchange and store. A reader finds a field by the name of its component,
 * and silently takes a missing one for zero, so a rename would corrupt what proxies of different releases show. The names
 * of the Java types are not written, and may change.
 *
 * <p>A heading names a section and the path to a record in it, where {@code []} stands for the elements of a list and
 * {@code {}} for the values of a map. Its items are the fields with their types, and the constants of enums.
 */
class FormatSurfaceTest {

    private static final Map<Class<?>, String> SCALARS = Map.of(
            Integer.class, "int",
            Instant.class, "time",
            Duration.class, "duration",
            OptionalInt.class, "optional int",
            OptionalLong.class, "optional long",
            OptionalDouble.class, "optional double");

    private static final Pattern REGISTRATION =
            Pattern.compile("\\.(?:share|register)\\(\\s*\"([^\"]+)\",\\s*[\\w.]+\\.class");

    private static final RecordFormats FORMATS = RecordFormats.registered();

    private final Surface surface = new Surface();

    @Test
    void the_fields_that_proxies_exchange_and_store_are_kept() throws IOException {
        FORMATS.shared().forEach((name, type) -> addRecord("shared section " + name + " $", type));
        FORMATS.checkpoint()
                .forEach((name, type) ->
                        addRecord("checkpoint " + (name.isEmpty() ? "header" : "section " + name) + " $", type));
        addRecord("timeline $", FORMATS.timeline());
        // The metrics in a summary have a fixed format, but it contains the names of these constants.
        addField("shared metrics $.processes{}", "state", "", ApplicationMetrics.State.class);

        surface.assertKeepsAllOf("formats.txt");
    }

    @Test
    void no_section_and_no_kind_of_stored_record_is_missing_from_the_list() throws IOException {
        Set<String> sections = new TreeSet<>();
        List<Path> writers = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../proxy-monitor/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                REGISTRATION.matcher(source).results().forEach(match -> sections.add(match.group(1)));
                if (source.contains(RecordBytes.class.getSimpleName() + ".of")) {
                    writers.add(file.getFileName());
                }
            }
        }
        assertThat(sections).isNotEmpty();
        sections.removeAll(FORMATS.shared().keySet());
        sections.removeAll(FORMATS.checkpoint().keySet());

        assertThat(sections)
                .as("Sections that only some settings register. Add those settings to RecordFormats")
                .isEmpty();
        assertThat(writers)
                .as("The writers of checkpoints, saved summaries and timelines. Add another one to RecordFormats")
                .hasSize(3);
    }

    private void addRecord(String heading, Class<?> type) {
        Set<String> required = new TreeSet<>();
        for (RecordComponent field : type.getRecordComponents()) {
            addField(heading, field.getName(), "", field.getGenericType());
            if (isRequired(field.getType())) {
                required.add(field.getName());
            }
        }
        // Another required field is an addition, but makes the records of earlier releases unreadable.
        surface.add(heading, "required: " + (required.isEmpty() ? "none" : String.join(" ", required)));
    }

    /** Returns whether a reader drops a record that lacks a field of this type, because the type has no default. */
    private static boolean isRequired(Class<?> type) {
        if (type.isEnum()) {
            return constants(type).noneMatch(Set.of("UNKNOWN", "OTHER")::contains);
        }
        return type.isRecord() || type == Instant.class || type == Boolean.class || Number.class.isAssignableFrom(type);
    }

    private void addField(String heading, String path, String modifier, Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            Type content = arguments[arguments.length - 1];
            if (generic.getRawType().equals(Optional.class)) {
                addField(heading, path, "optional ", content);
            } else {
                addField(heading, path + (generic.getRawType().equals(Map.class) ? "{}" : "[]"), modifier, content);
            }
            return;
        }
        Class<?> plain = (Class<?>) type;
        surface.add(heading, path + " " + modifier + wireType(plain));
        if (plain.isRecord()) {
            addRecord(heading + "." + path, plain);
        } else if (plain.isEnum()) {
            constants(plain).forEach(constant -> surface.add(heading, path + " = " + constant));
        }
    }

    private static String wireType(Class<?> type) {
        if (type.isRecord() || type.isEnum()) {
            return type.isRecord() ? "record" : "enum";
        }
        return SCALARS.getOrDefault(type, type.getSimpleName().toLowerCase(Locale.ROOT));
    }

    private static Stream<String> constants(Class<?> type) {
        return Stream.of(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name());
    }
}
