package dev.topoxy.app.config.syntax;

import dev.topoxy.app.config.syntax.ConfigNode.Scalar;
import dev.topoxy.core.file.UserText;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Reads a file in the format of {@link Properties}, and records the line number of each value. Error messages never
 * quote the file's content, which may include passwords.
 */
public final class PropertiesFile {

    private static final int MAX_BYTES = 1 << 20;

    /** A line, with those that continue it after a backslash. */
    record Line(int number, String text) {}

    private PropertiesFile() {}

    /**
     * Returns the keys and values in the order of the file.
     *
     * @throws IOException with a message for the user, also if the file has one of the {@link OtherFormats}
     */
    public static List<Map.Entry<String, Scalar>> read(Path file) throws IOException {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(MAX_BYTES + 1);
        }
        if (content.length > MAX_BYTES) {
            throw new IOException("'" + file + "' is larger than 1 MiB: specify a client.properties");
        }
        try {
            // Kafka's tools read ISO 8859-1, and Topoxy must get the same password as they do.
            String text = UserText.decode(content, StandardCharsets.ISO_8859_1);
            OtherFormats.refuse(file.toString(), lines(text));
            return parse(file.toString(), text);
        } catch (CharConversionException e) {
            throw new IOException("'" + file + "' " + e.getMessage(), e);
        }
    }

    public static List<Map.Entry<String, Scalar>> parse(String name, String text) throws IOException {
        List<Map.Entry<String, Scalar>> entries = new ArrayList<>();
        for (Line line : lines(text)) {
            Origin origin = new Origin(name, line.number(), 1);
            Properties one = new Properties();
            try {
                one.load(new StringReader(line.text()));
            } catch (IllegalArgumentException e) {
                throw new IOException(origin + " has a backslash before 'u': write \\\\ for a backslash", e);
            }
            one.forEach((key, value) -> entries.add(Map.entry(
                    key.toString(), new Scalar(origin, value.toString().strip()))));
        }
        return entries;
    }

    /** Returns the lines that are neither blank nor comments. */
    private static List<Line> lines(String text) {
        List<Line> joined = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int start = 0;
        while (start < lines.size()) {
            int end = start + 1;
            String first = lines.get(start).stripLeading();
            if (!first.isEmpty() && !first.startsWith("#") && !first.startsWith("!")) {
                while (end < lines.size() && continues(lines.get(end - 1))) {
                    end++;
                }
                joined.add(new Line(start + 1, String.join("\n", lines.subList(start, end))));
            }
            start = end;
        }
        return joined;
    }

    /** Returns whether the line ends with a backslash that is not escaped. */
    private static boolean continues(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }
}
