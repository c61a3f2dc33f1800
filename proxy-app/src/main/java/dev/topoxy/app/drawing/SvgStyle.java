package dev.topoxy.app.drawing;

import static java.util.Map.entry;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/**
 * The style sheet and icons for SVG images of topology diagrams. A test checks that their colors and shapes match the
 * web page.
 */
final class SvgStyle {

    static final String CSS = read("svg.css");

    /**
     * The SVG path of each icon, 12 by 12 px, keyed by {@link Drawing.Step#icon}. Also has the plus and minus signs for
     * added and removed nodes.
     */
    static final Map<String, String> ICONS = Map.ofEntries(
            entry("source", "M1 6h6.5M5 3.3 7.7 6 5 8.7M10.5 2v8"),
            entry("sink", "M1.5 2v8M4.3 6h6.5M8.3 3.3 11 6 8.3 8.7"),
            entry("filter", "M1.5 2.5h9L7.2 6.6v3.2L4.8 8.6v-2z"),
            entry("map", "M1.5 4.3h3.4v3.4H1.5zM6.2 6h.6M10.8 6a1.8 1.8 0 1 1-3.6 0 1.8 1.8 0 0 1 3.6 0z"),
            entry("key", "M5.2 6a2 2 0 1 1-4 0 2 2 0 0 1 4 0zM5.2 6h5.6M9 6v1.8"),
            entry("peek", "M1 6s1.9-3 5-3 5 3 5 3-1.9 3-5 3-5-3-5-3zM6 6h.01"),
            entry("branch", "M6 1.5v3M6 4.5c0 2.5-3.5 2-3.5 4.5v1.5M6 4.5c0 2.5 3.5 2 3.5 4.5v1.5"),
            entry("merge", "M2.5 1.5v1.8c0 2 3.5 1.7 3.5 4v3.2M9.5 1.5v1.8c0 2-3.5 1.7-3.5 4"),
            entry("join", "M7.3 6a3 3 0 1 1-6 0 3 3 0 0 1 6 0zM10.7 6a3 3 0 1 1-6 0 3 3 0 0 1 6 0z"),
            entry("aggregate", "M9.5 3.6V2.3h-7L6 6 2.5 9.7h7V8.4"),
            entry("window", "M1.5 3v6M10.5 3v6M3.5 6h5"),
            entry("table", "M1.5 2.5h9v7h-9zM1.5 5h9M5 5v4.5"),
            entry("stream", "M1 6c1.7-3.2 3.3-3.2 5 0s3.3 3.2 5 0"),
            entry("repartition", "M1.3 3.5h2.2l4.6 5h2.6M1.3 8.5h2.2l1.2-1.3M6.9 4.8l1.2-1.3h2.6"),
            entry("processor", "M7.6 6a1.6 1.6 0 1 1-3.2 0 1.6 1.6 0 0 1 3.2 0z"),
            entry("added", "M2 6h8m-4-4v8"),
            entry("removed", "M2 6h8"));

    private SvgStyle() {}

    static String icon(String name) {
        return Objects.requireNonNull(ICONS.getOrDefault(name, ICONS.get("processor")));
    }

    private static String read(String resource) {
        try (InputStream in = Objects.requireNonNull(SvgStyle.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
