package dev.topoxy.surface;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What programs can rely on, as items under headings, such as the options of each command. In a file, the items follow
 * their heading on indented lines, separated by a comma and a space.
 */
public final class Surface {

    static final Path DIRECTORY = Path.of("..", "docs", "surface");

    /** Items of the lists that are no longer offered. */
    static final String EXCEPTIONS = "exceptions.txt";

    private static final String HEADER = "# docs/generate adds to this list. What has been released stays in it.\n";
    private static final String INDENT = "    ";
    private static final String SEPARATOR = ", ";
    private static final int WIDTH = 120;

    private final Map<String, Set<String>> items = new TreeMap<>();

    public Surface add(String heading, String item) {
        assertThat(item).doesNotContain(SEPARATOR).doesNotEndWith(",").isEqualTo(item.strip());
        items.computeIfAbsent(heading, unknown -> new TreeSet<>()).add(item);
        return this;
    }

    /** Compares this surface, which is that of the current build, with a list in {@code docs/surface}. */
    public void assertMatches(String list) throws IOException {
        assertMatches(DIRECTORY, list, Boolean.getBoolean("topoxy.write.docs"));
    }

    /** @param update whether to add new items to the list. Nothing is ever removed from it. */
    void assertMatches(Path directory, String list, boolean update) throws IOException {
        Path file = directory.resolve(list);
        Surface listed = read(file);
        if (update) {
            items.forEach((heading, offered) -> offered.forEach(item -> listed.add(heading, item)));
            Files.writeString(file, HEADER + listed);
        }
        Surface exceptions = read(directory.resolve(EXCEPTIONS));
        assertThat(listed.without(exceptions).without(this).toString())
                .as("Programs rely on these items of %s. Keep them working, as deprecated names if necessary", list)
                .isEmpty();
        assertThat(without(listed).toString())
                .as("These items are new. Run docs/generate to add them to %s", list)
                .isEmpty();
        assertThat(without(without(exceptions)).toString())
                .as("These items are offered. Remove them from %s", EXCEPTIONS)
                .isEmpty();
    }

    static Surface read(Path file) throws IOException {
        Surface surface = new Surface();
        String heading = "";
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(INDENT)) {
                for (String item : line.strip().split(SEPARATOR, -1)) {
                    surface.add(heading, item);
                }
            } else if (!line.startsWith("#")) {
                heading = line;
            }
        }
        return surface;
    }

    List<String> items() {
        return items.values().stream().flatMap(Set::stream).toList();
    }

    private Surface without(Surface other) {
        Surface rest = new Surface();
        items.forEach((heading, own) -> own.stream()
                .filter(item -> !other.items.getOrDefault(heading, Set.of()).contains(item))
                .forEach(item -> rest.add(heading, item)));
        return rest;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        items.forEach((heading, own) -> {
            text.append(heading);
            int column = WIDTH;
            for (String item : own) {
                boolean fits = column + SEPARATOR.length() + item.length() <= WIDTH;
                text.append(fits ? SEPARATOR : "\n" + INDENT).append(item);
                column = (fits ? column + SEPARATOR.length() : INDENT.length()) + item.length();
            }
            text.append('\n');
        });
        return text.toString();
    }
}
