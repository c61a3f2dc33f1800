package dev.topoxy.filters.support;

import java.util.Comparator;

/** Matches names against patterns in which {@code *} stands for any text. */
public final class Wildcard {

    /**
     * Orders patterns from the least to the most specific. The more characters other than stars a pattern has, the more
     * specific it is. The order in the configuration file cannot be used instead, because Helm sorts the keys of a map.
     */
    public static final Comparator<String> BY_SPECIFICITY = Comparator.comparingInt(
                    (String pattern) -> pattern.replace("*", "").length())
            .thenComparingInt(pattern -> -pattern.length())
            .thenComparing(Comparator.naturalOrder());

    private Wildcard() {}

    /**
     * Returns whether the name matches the pattern. Each text between two stars is matched at its first occurrence,
     * without backtracking, so the time is linear in the length of the name.
     */
    public static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1) {
            return pattern.equals(name);
        }
        String last = parts[parts.length - 1];
        int end = name.length() - last.length();
        if (!name.startsWith(parts[0]) || !name.endsWith(last) || end < parts[0].length()) {
            return false;
        }
        int at = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = name.indexOf(parts[i], at);
            if (found < 0 || found + parts[i].length() > end) {
                return false;
            }
            at = found + parts[i].length();
        }
        return true;
    }
}
