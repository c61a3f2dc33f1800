package dev.topoxy.app.config.schema;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Suggests the correct name for a misspelled setting, option or command. */
public final class Suggestion {

    private Suggestion() {}

    static String forKey(String unknown, Section section, Section root) {
        return sectionsWith(unknown, section)
                .or(() -> sectionsWith(unknown, root))
                .map(paths -> "is in the wrong section: move it to " + paths)
                .orElseGet(() -> "is unknown: " + text(closest(unknown, section.names()), section.names()));
    }

    /** Lists the sections in {@code root} that have a setting with this name or path. */
    private static Optional<String> sectionsWith(String name, Section root) {
        return root.all()
                .filter(section -> DottedKeys.isSetting(name, section))
                .map(section -> section.path().isEmpty() ? "the top level of the file" : section.path())
                .reduce((first, second) -> first + " or " + second);
    }

    /** Describes the suggestion, or lists all names if there is none. */
    public static String text(Optional<String> suggestion, List<String> names) {
        return suggestion
                .map(name -> "did you mean " + name + "?")
                .orElseGet(() -> "valid settings are " + String.join(", ", names));
    }

    /** Returns the name that is most similar to the unknown one. */
    public static Optional<String> closest(String unknown, List<String> names) {
        return closest(unknown, names, Math.max(1, unknown.length() / 3));
    }

    /**
     * Returns the name that is most similar to the unknown one.
     *
     * @param most the largest edit distance at which a name is still suggested
     */
    public static Optional<String> closest(String unknown, List<String> names, int most) {
        String plain = plain(unknown);
        if (plain.length() > 100) {
            return Optional.empty();
        }
        Optional<String> byEnd = names.stream()
                .filter(name -> plain.length() > 3 && plain(name).endsWith("." + plain))
                .findFirst();
        return byEnd.or(() -> names.stream()
                .filter(name -> distance(plain, plain(name)) <= most)
                .min(Comparator.comparingInt(name -> distance(plain, plain(name)))));
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
    }

    /** Computes the Levenshtein distance. */
    private static int distance(String from, String to) {
        int[] previous = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int[] current = new int[to.length() + 1];
            current[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, 1 + Math.min(previous[j], current[j - 1]));
            }
            previous = current;
        }
        return previous[to.length()];
    }
}
