package dev.topoxy.app.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.topoxy.core.log.LogText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON that is safe to display anywhere. Characters that could be interpreted as markup, as a line break or as a
 * change of text direction are escaped. Unpaired surrogates are preserved.
 *
 * <p>Logs, health checks and error responses use only this class. They avoid {@link JsonRecords}, because it loads
 * Jackson databind, which is slow to initialize.
 */
public final class Json {

    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .characterEscapes(new SafeEscapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build()
            // If writing fails halfway, do not add the closing brackets, which would make the JSON look complete.
            .disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);

    private Json() {}

    /** Writes the members of an object. */
    @FunctionalInterface
    public interface Members {
        void write(JsonGenerator json) throws IOException;
    }

    /** Returns an object on one line, including the line break. */
    public static String object(Members members) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator json = generator(out)) {
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8) + "\n";
    }

    static JsonGenerator generator(OutputStream out) throws IOException {
        return FACTORY.createGenerator(out).disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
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
