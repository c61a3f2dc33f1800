package dev.topoxy.core.tls;

import dev.topoxy.core.file.UserText;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A password, given as text or as a file. {@link #toString()} never reveals it. */
public final class Secret {

    private final Optional<Path> file;
    private final String text;

    private Secret(Optional<Path> file, String text) {
        this.file = file;
        this.text = text;
    }

    public static Secret of(String text) {
        return new Secret(Optional.empty(), text);
    }

    /** Returns a secret that is read from the file on each use, so that it can change together with its keystore. */
    public static Secret fromFile(Path file) {
        return new Secret(Optional.of(file), "");
    }

    /** Returns the password. A line break at the end of the file is ignored. */
    public String reveal() throws IOException {
        if (file.isEmpty()) {
            return text;
        }
        try {
            return UserText.decode(Files.readAllBytes(file.get()), StandardCharsets.UTF_8)
                    .replaceFirst("\\R\\z", "");
        } catch (CharConversionException e) {
            throw new IOException("'" + file.get() + "' " + e.getMessage(), e);
        }
    }

    /** Tests a secret that is given as text. Returns false for one in a file. */
    public boolean matches(Predicate<String> condition) {
        return file.isEmpty() && condition.test(text);
    }

    public Optional<Path> file() {
        return file;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Secret secret && file.equals(secret.file) && text.equals(secret.text);
    }

    @Override
    public int hashCode() {
        return Objects.hash(file, text);
    }

    @Override
    public String toString() {
        return "[hidden]";
    }
}
