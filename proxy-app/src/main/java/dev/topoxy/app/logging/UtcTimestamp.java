package dev.topoxy.app.logging;

import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Formats timestamps like {@code 2026-01-02T03:04:05.678Z}, without the startup cost of a {@code DateTimeFormatter}.
 */
final class UtcTimestamp {

    private UtcTimestamp() {}

    static String format(long epochMillis) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMillis, 1000L), 0, ZoneOffset.UTC);
        return time.toLocalDate() + "T" + padded(time.getHour(), 2) + ":" + padded(time.getMinute(), 2) + ":"
                + padded(time.getSecond(), 2) + "." + padded(Math.floorMod(epochMillis, 1000), 3) + "Z";
    }

    private static String padded(int number, int width) {
        String digits = Integer.toString(number);
        return "0".repeat(width - digits.length()) + digits;
    }
}
