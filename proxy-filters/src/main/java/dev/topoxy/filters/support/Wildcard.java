package dev.topoxy.filters.support;

import java.util.Comparator;

/** Matches names against patterns in which {@code *} stands for any text. */
public final class Wildcard {

    /**
     * Orders patterns by the length of their text without stars, the most specific one last. Their order in the file
     * does not matter, because Helm sorts the keys of a map.
     */
    public static final Comparator<String> BY_SPECIFICITY = Comparator.comparingInt(
                    (String pattern) -> pattern.replace("*", "").length())
            .thenComparingInt(pattern -> -pattern.length())
            .thenComparing(Comparator.naturalOrder());

    private Wildcard() {}

    /** Matches each part at its first occurrence, so that the time is linear in the length of the name. */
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
