package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import dev.topoxy.app.api.ApplicationDetails;
import dev.topoxy.app.api.BrokerEntry;
import dev.topoxy.app.api.RestoreEntry;
import dev.topoxy.app.api.ThreadEntry;
import dev.topoxy.app.api.ThreadEntry.ActivitySpan;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes the part of {@code topoxy explain} that shows how an application's threads spend their time: restores, current
 * activities, and the response times of the brokers.
 */
final class ActivityText {

    private static final int MAX_LISTED = 8;

    /** Threads with these activities are listed last. */
    private static final List<String> UNREMARKABLE = List.of("unknown", "idle");

    private ActivityText() {}

    static void write(ApplicationDetails details, PlainText lines) {
        section(
                lines,
                "Restores",
                details.restores().stream().map(ActivityText::restore).toList());
        section(
                lines,
                "Threads",
                details.threads().stream()
                        .filter(thread -> !thread.spans().isEmpty())
                        .sorted(Comparator.comparingInt(
                                thread -> UNREMARKABLE.indexOf(now(thread).activity())))
                        .map(ActivityText::thread)
                        .toList());
        section(
                lines,
                "Response times of the brokers",
                details.brokers().stream()
                        .sorted(Comparator.comparingLong(ActivityText::longest).reversed())
                        .map(ActivityText::broker)
                        .toList());
    }

    private static void section(PlainText lines, String title, List<String> entries) {
        if (entries.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add(title);
        entries.stream().limit(MAX_LISTED).forEach(entry -> lines.paragraph(INDENT, entry));
        if (entries.size() > MAX_LISTED) {
            lines.add(INDENT + "and " + (entries.size() - MAX_LISTED) + " more");
        }
    }

    private static String restore(RestoreEntry restore) {
        Long left = restore.timeLeftMs();
        return restore.instance() + (restore.thread() == null ? "" : ", thread " + restore.thread()) + " ("
                + restore.role() + "): " + Math.round(100 * restore.progress()) + " % of "
                + HumanReadable.names(restore.stores()) + ", "
                + (left == null ? HumanReadable.plural(restore.remaining(), "record") : "about " + time(left))
                + " left" + (restore.stuck() ? ", stuck" : "")
                + (restore.reason().equals("unknown") ? "" : " (" + words(restore.reason()) + ")");
    }

    private static ActivitySpan now(ThreadEntry thread) {
        return thread.spans().get(thread.spans().size() - 1);
    }

    private static String thread(ThreadEntry thread) {
        Map<String, Long> times = thread.spans().stream()
                .collect(Collectors.groupingBy(
                        ActivityText::name, TreeMap::new, Collectors.summingLong(ActivityText::millis)));
        String totals = times.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(each -> time(each.getValue()) + " " + each.getKey())
                .collect(Collectors.joining(", "));
        return thread.instance() + (thread.instance().startsWith(thread.thread()) ? "" : ", " + thread.thread()) + ": "
                + name(now(thread)) + " for " + time(millis(now(thread)))
                + (times.size() > 1 ? ". In all: " + totals : "");
    }

    private static String name(ActivitySpan span) {
        String by = span.activity().equals("throttled") ? " by broker " : " ";
        return words(span.activity()) + (span.broker() == null ? "" : by + span.broker());
    }

    private static long millis(ActivitySpan span) {
        return Duration.between(span.from(), span.to()).toMillis();
    }

    private static long longest(BrokerEntry broker) {
        return Math.max(Objects.requireNonNullElse(broker.responseMs(), 0L), broker.overdueMs());
    }

    private static String broker(BrokerEntry broker) {
        Long usual = broker.responseMs();
        return broker.broker() + " (" + broker.address() + "): "
                + (usual == null ? "not measured" : time(Math.max(1, usual)))
                + (DiagnosisTimeouts.RESPONSE.isOverAfter(Duration.ofMillis(broker.overdueMs()))
                        ? ", one response is " + time(broker.overdueMs()) + " overdue"
                        : "");
    }

    private static String time(long millis) {
        return HumanReadable.duration(Duration.ofMillis(millis));
    }

    private static String words(String constant) {
        return constant.replace('_', ' ');
    }
}
