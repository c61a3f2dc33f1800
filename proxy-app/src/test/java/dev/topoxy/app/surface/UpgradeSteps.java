package dev.topoxy.app.surface;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The upgrade steps of one version in the changelog. Each step is a row of a table, whose first column names what the
 * version removes or changes.
 *
 * @param names the code spans of the first column
 */
record UpgradeSteps(List<String> names) {

    static final UpgradeSteps NONE = new UpgradeSteps(List.of());

    private static final Pattern VERSION_HEADING = Pattern.compile("^## ", Pattern.MULTILINE);
    private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");

    static UpgradeSteps newestOf(String changelog) {
        return new UpgradeSteps(VERSION_HEADING
                .split(changelog, -1)[1]
                .lines()
                .filter(line -> line.startsWith("|"))
                .flatMap(row -> CODE_SPAN.matcher(row.split("\\|", -1)[1]).results())
                .map(span -> span.group(1))
                .toList());
    }

    /** Returns whether the text contains one of the names, and not just as a part of a longer name. */
    boolean cover(String text) {
        return names.stream()
                .map(name -> Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])"))
                .anyMatch(name -> name.matcher(text).find());
    }
}
