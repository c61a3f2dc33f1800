package dev.topoxy.it.health.day;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints the course of the day, and collects the mismatches, so that one run finds them all. Thread-safe. */
final class DayLog {

    private final Instant start = Instant.now();
    private final Map<String, String> outlines = new HashMap<>();
    private final Map<String, String> firstMismatches = new LinkedHashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();

    void print(String text) {
        System.out.println(stamped(Instant.now(), text));
    }

    private String stamped(Instant at, String text) {
        return "%4d s  %s".formatted(Duration.between(start, at).toSeconds(), text);
    }

    static String subject(View view, Facts application) {
        return application.name() + " at " + view.role();
    }

    /** Prints what a view shows of an application, if that has changed. */
    synchronized void shown(View view, Facts application, Answer answer) {
        String outline = answer.outline(application.name());
        if (!outline.equals(outlines.put(subject(view, application), outline))) {
            print("    " + subject(view, application) + ": " + outline);
        }
    }

    /** Notes a mismatch. Of those with the same subject and rule, the first is kept and the others are counted. */
    synchronized void mismatch(Instant at, String subject, String rule, String detail) {
        String key = subject + ", " + rule;
        counts.merge(key, 1, Integer::sum);
        String line = stamped(at, key + ": " + detail.strip().replaceAll("\\s+", " "));
        if (firstMismatches.putIfAbsent(key, line) == null) {
            System.out.println("MISMATCH " + line);
        }
    }

    synchronized List<String> mismatches() {
        return firstMismatches.entrySet().stream()
                .map(each -> each.getValue() + " (" + counts.get(each.getKey()) + " in all)")
                .toList();
    }
}
