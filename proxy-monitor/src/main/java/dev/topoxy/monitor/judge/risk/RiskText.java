package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats deadlines, sizes, retention limits and lists of topics for the texts of risks. */
final class RiskText {

    private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB");

    private RiskText() {}

    /** Returns when something can happen: {@code within 12 min}, or {@code at any moment}. */
    static String within(Instant now, Instant deadline) {
        return deadline.isAfter(now) ? "within " + HumanReadable.duration(now, deadline) : "at any moment";
    }

    /** Returns a size such as {@code 1.5 GB}. */
    static String bytes(double bytes) {
        int unit = Math.min(UNITS.size() - 1, (int) Math.log10(Math.max(1, bytes)) / 3);
        double amount = bytes / Math.pow(1_000, unit);
        return String.format(Locale.ROOT, unit > 0 && amount < 10 ? "%.1f %s" : "%.0f %s", amount, UNITS.get(unit));
    }

    /** Returns when a topic deletes records, such as {@code after 7 days}. */
    static String limits(CleanupPolicy policy) {
        return Stream.concat(
                        policy.retention().map(time -> "after " + HumanReadable.duration(time)).stream(),
                        policy.retentionBytes().stream()
                                .mapToObj(size -> "when a partition exceeds " + bytes((double) size)))
                .collect(Collectors.joining(", or "));
    }

    /** Returns the name of one topic, or the number of several. */
    static String topics(List<String> topics) {
        return topics.size() == 1 ? topics.get(0) : HumanReadable.plural(topics.size(), "topic");
    }

    /**
     * Returns a sentence that lists all topics of a risk, because the risk's command only names the first. Returns an
     * empty string for one topic.
     */
    static String forEach(List<String> topics) {
        return topics.size() == 1 ? "" : "This applies to " + HumanReadable.names(topics) + ".";
    }
}
