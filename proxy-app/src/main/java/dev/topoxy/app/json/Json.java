package dev.topoxy.app.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.topoxy.app.text.TextOutput;
import dev.topoxy.core.log.LogText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON that is safe to display anywhere. Characters that could be interpreted as markup, as a line break or as a
 * change of text direction are escaped. Unpaired surrogates are preserved.
 */
public final class Json {

    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .characterEscapes(new SafeEscapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build()
            // Do not complete a document that failed halfway.
            .disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);

    private Json() {}

    /** A JSON object. Members are written in insertion order. */
    public static final class Members {

        private final Map<String, @Nullable Object> members = new LinkedHashMap<>();

        private Members() {}

        /**
         * Adds a member.
         *
         * @param value a number, boolean, text, enum constant, time, object, collection or stream; null for an absent
         *     value. A supplier is called, and a stream is consumed, when the document is written.
         */
        public Members with(String name, @Nullable Object value) {
            members.put(name, value);
            return this;
        }

        /** Returns the value of a member, or null if there is none. */
        public @Nullable Object get(String name) {
            return members.get(name);
        }

        /** Adds all members of another object. */
        public Members withAll(Members others) {
            members.putAll(others.members);
            return this;
        }

        /** Adds a member, unless the value is empty. */
        public Members with(String name, Optional<?> value) {
            value.ifPresent(present -> members.put(name, present));
            return this;
        }
    }

    public static Members object() {
        return new Members();
    }

    /** Returns a document on one line, including the line break. */
    public static String text(Object value) {
        TextOutput out = TextOutput.unlimited();
        write(value, out);
        return out.toString();
    }

    /** Writes a document on one line, including the line break. */
    public static void write(Object value, TextOutput out) {
        try (JsonGenerator json = FACTORY.createGenerator(out.stream())) {
            write(value, json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.append('\n');
    }

    private static void write(@Nullable Object value, JsonGenerator json) throws IOException {
        if (value == null) {
            json.writeNull();
        } else if (value instanceof Boolean bool) {
            json.writeBoolean(bool);
        } else if (value instanceof Number number) {
            json.writeNumber(number.toString());
        } else if (value instanceof Members object) {
            json.writeStartObject();
            for (Map.Entry<String, @Nullable Object> member : object.members.entrySet()) {
                json.writeFieldName(member.getKey());
                write(member.getValue(), json);
            }
            json.writeEndObject();
        } else if (value instanceof Collection<?> items) {
            writeArray(items.iterator(), json);
        } else if (value instanceof Stream<?> items) {
            writeArray(items.iterator(), json);
        } else if (value instanceof Supplier<?> later) {
            write(later.get(), json);
        } else if (value instanceof CharSequence || value instanceof Instant || value instanceof Enum<?>) {
            json.writeString(value.toString());
        } else {
            throw new IllegalArgumentException("cannot convert to JSON: " + value.getClass());
        }
    }

    private static void writeArray(Iterator<?> items, JsonGenerator json) throws IOException {
        json.writeStartArray();
        while (items.hasNext()) {
            write(items.next(), json);
        }
        json.writeEndArray();
    }

    /** Escapes markup, control characters, line breaks and characters that change the direction of text. */
    private static final class SafeEscapes extends CharacterEscapes {

        private static final long serialVersionUID = 1;

        private final int[] ascii = standardAsciiEscapesForJSON();

        SafeEscapes() {
            for (char c : new char[] {'<', '>', '&', '\u007f'}) {
                ascii[c] = ESCAPE_STANDARD;
            }
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        /** Returns the escape sequence of a character outside ASCII, or null if it needs none. */
        @Override
        public @Nullable SerializableString getEscapeSequence(int c) {
            return LogText.isUnsafe(c) ? new SerializedString(String.format("\\u%04x", c)) : null;
        }
    }
}
