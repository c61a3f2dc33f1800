package dev.topoxy.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The end of a page of the manual, which {@code docs/generate} writes from the code. */
public final class GeneratedPart {
    private static final String MARKER = "<!-- Generated from the code. -->\n";

    private GeneratedPart() {}

    /** Checks the text after the marker of a page in {@code docs}. Writes it first if documents are being generated. */
    public static void assertMatches(String name, String generated) throws IOException {
        Path document = Path.of("..", "docs", name);
        String text = Files.readString(document);
        String expected = text.substring(0, text.indexOf(MARKER)) + MARKER + generated;

        if (Boolean.getBoolean("topoxy.write.docs")) {
            Files.writeString(document, expected);
        }

        assertThat(Files.readString(document)).as("%s: run docs/generate", name).isEqualTo(expected);
    }
}
