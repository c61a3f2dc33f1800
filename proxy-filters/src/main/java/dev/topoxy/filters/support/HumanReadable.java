package dev.topoxy.filters.support;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Formats numbers, durations and lists of names for messages that people read. */
public final class HumanReadable {

    private static final int MAX_NAMES = 3;

    private HumanReadable() {}

    /** Returns a count such as {@code 1,204}, {@code 118 k} or {@code 2.5 M}. */
    public static String count(double count) {
        if (count < 10_000) {
            long whole = Math.round(count);
            return Math.abs(whole) < 1_000 ? Long.toString(whole) : String.format(Locale.ROOT, "%,d", whole);
        }
        return count < 1_000_000
                ? Math.round(count / 1_000) + " k"
                : String.format(Locale.ROOT, "%.1f M", count / 1_000_000);
    }

    /**
     * Returns a duration such as {@code 40 ms}, {@code 1.8 s}, {@code 1 min 20 s}, {@code 12 min} or {@code 7 days}.
     * The web page has the same format in {@code lib/format.js}.
     */
    public static String duration(Duration duration) {
        // A duration can be negative if it is measured from an event of another proxy whose clock is slightly ahead.
        if (duration.isNegative()) {
            return duration(Duration.ZERO);
        }
        long seconds = duration.toSeconds();
        if (seconds == 0 && !duration.isZero()) {
            return Math.max(1, duration.toMillis()) + " ms";
        }
        if (seconds < 10) {
            return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1_000.0)
                    .replace(".0", "");
        }
        if (seconds < 60) {
            return seconds + " s";
        }
        if (seconds < 600 && seconds % 60 >= 10) {
            return seconds / 60 + " min " + seconds % 60 / 10 * 10 + " s";
        }
        long hours = duration.toHours();
        if (hours < 2) {
            return seconds / 60 + " min";
        }
        return hours < 48 ? hours + " h" : Math.round(hours / 24.0) + " days";
    }

    /** Returns names such as {@code a, b and c}, or {@code a, b, c and 4 more}. */
    public static String names(List<String> names) {
        if (names.size() < 2) {
            return String.join("", names);
        }
        boolean all = names.size() <= MAX_NAMES;
        int listed = all ? names.size() - 1 : MAX_NAMES;
        return String.join(", ", names.subList(0, listed)) + " and "
                + (all ? names.get(listed) : names.size() - listed + " more");
    }

    /** Returns a count and a noun, in the plural unless the count is 1. */
    public static String plural(long count, String noun) {
        return count((double) count) + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns the {@linkplain #duration(Duration) duration} from one time to another. */
    public static String duration(Instant from, Instant to) {
        return duration(Duration.between(from, to));
    }
}
