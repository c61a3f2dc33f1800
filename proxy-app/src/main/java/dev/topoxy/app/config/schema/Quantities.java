package dev.topoxy.app.config.schema;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts durations and sizes with units to plain numbers. Other text is returned unchanged. */
public final class Quantities {

    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,2})?) ?([a-z]{1,3})");

    private static final Map<String, Long> MILLIS = Map.of(
            "ms", 1L, "s", 1_000L, "sec", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    private static final Map<String, Long> BYTES = Map.of(
            "b", 1L, "ki", 1L << 10, "kib", 1L << 10, "mi", 1L << 20, "mib", 1L << 20, "gi", 1L << 30, "gib", 1L << 30);

    /** Sizes such as {@code 1M}, which are powers of 1,000 in Kubernetes, but powers of 1,024 in Java's options. */
    private static final Pattern AMBIGUOUS_SIZE = Pattern.compile("([\\d.]+) ?([kmg])b?", Pattern.CASE_INSENSITIVE);

    private Quantities() {}

    /** Converts text such as {@code 30s} to milliseconds. */
    public static String millis(String text) {
        return convert(text, MILLIS);
    }

    /**
     * Converts text such as {@code 1MiB} to bytes.
     *
     * @throws IllegalArgumentException with a message for the user if the unit has two meanings
     */
    public static String bytes(String text) {
        Matcher ambiguous = AMBIGUOUS_SIZE.matcher(text);
        if (ambiguous.matches()) {
            throw new IllegalArgumentException("'" + text + "' can mean a multiple of 1000 or of 1024: specify "
                    + ambiguous.group(1) + ambiguous.group(2).toUpperCase(Locale.ROOT) + "iB, or a number of bytes");
        }
        return convert(text, BYTES);
    }

    private static String convert(String text, Map<String, Long> units) {
        Matcher quantity = QUANTITY.matcher(text.toLowerCase(Locale.ROOT));
        Long factor = quantity.matches() ? units.get(quantity.group(2)) : null;
        if (factor == null) {
            return text;
        }
        return new BigDecimal(quantity.group(1))
                .multiply(BigDecimal.valueOf(factor))
                .stripTrailingZeros()
                .toPlainString();
    }
}
