package dev.topoxy.app.surface;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * What programs can rely on, as items under headings, such as the options of each command. In a file, the items follow
 * their heading on indented lines, separated by a comma and a space.
 */
public final class Surface {

    private static final Path DIRECTORY = Path.of("..", "docs", "surface");
    private static final Path CHANGELOG = Path.of("..", "CHANGELOG.md");

    private static final String HEADER =
            "# docs/generate updates this list. CONTRIBUTING.md says when an item may go.\n";
    private static final String INDENT = "    ";
    private static final String SEPARATOR = ", ";
    private static final int WIDTH = 120;

    private final Map<String, Set<String>> items = new TreeMap<>();

    public Surface add(String heading, String item) {
        assertThat(item).doesNotContain(SEPARATOR).doesNotEndWith(",").isEqualTo(item.strip());
        items.computeIfAbsent(heading, unknown -> new TreeSet<>()).add(item);
        return this;
    }

    /**
     * Compares this surface, which is that of the current build, with a list in {@code docs/surface}. An item of the list
     * may only be missing if the changelog has an upgrade step for it.
     */
    public void assertMatches(String list) throws IOException {
        assertMatches(DIRECTORY.resolve(list), UpgradeSteps.newestOf(Files.readString(CHANGELOG)), updatesLists());
    }

    /** Like {@link #assertMatches(String)}, but for stored data, which no upgrade step can change. */
    void assertKeepsAllOf(String list) throws IOException {
        assertMatches(DIRECTORY.resolve(list), UpgradeSteps.NONE, updatesLists());
    }

    /** @param update whether to add new items to the list, and to remove missing items that have an upgrade step */
    void assertMatches(Path list, UpgradeSteps steps, boolean update) throws IOException {
        Surface broken = read(list).without(this).where((heading, item) -> !steps.cover(heading + " " + item));
        if (update) {
            Files.writeString(list, HEADER + with(broken));
        }
        assertThat(broken.toString())
                .as(
                        "Programs or stored data rely on these items of %s. Keep them, or see \"Rules\" in CONTRIBUTING.md",
                        list)
                .isEmpty();
        Surface listed = read(list);
        assertThat(without(listed).with(listed.without(this)).toString())
                .as("These items were added or removed. Run docs/generate to update %s", list)
                .isEmpty();
    }

    private static boolean updatesLists() {
        return Boolean.getBoolean("topoxy.write.docs");
    }

    private static Surface read(Path file) throws IOException {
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

    private Surface with(Surface other) {
        Surface both = new Surface();
        for (Surface part : List.of(this, other)) {
            part.items.forEach((heading, own) -> own.forEach(item -> both.add(heading, item)));
        }
        return both;
    }

    private Surface without(Surface other) {
        return where(
                (heading, item) -> !other.items.getOrDefault(heading, Set.of()).contains(item));
    }

    private Surface where(BiPredicate<String, String> condition) {
        Surface matching = new Surface();
        items.forEach((heading, own) -> own.stream()
                .filter(item -> condition.test(heading, item))
                .forEach(item -> matching.add(heading, item)));
        return matching;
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
