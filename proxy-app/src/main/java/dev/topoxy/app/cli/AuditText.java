package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import dev.topoxy.app.api.NotCheckedEntry;
import dev.topoxy.app.cli.AuditReport.Entry;
import dev.topoxy.filters.support.HumanReadable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Writes the text of {@code topoxy audit}: a table of the applications, their risks, and what was not checked. */
final class AuditText {

    private final PlainText text = new PlainText();
    private final AuditReport report;

    /** The kinds of risks, and the topics or applications, that were not checked for one reason. */
    private record Omission(Set<String> kinds, Set<String> places) {}

    private AuditText(AuditReport report) {
        this.report = report;
    }

    static String of(AuditReport report) {
        AuditText audit = new AuditText(report);
        audit.table();
        audit.risks();
        audit.notChecked();
        audit.text.add("Result: " + report.verdict() + ".");
        return audit.text.toString();
    }

    private void table() {
        if (report.applications().isEmpty()) {
            return;
        }
        String heading = "APPLICATION";
        int width = report.applications().stream()
                .mapToInt(each -> each.application().length())
                .reduce(heading.length(), Math::max);
        String row = "%-" + width + "s  %9s  %10s  %9s  %s";
        text.add(String.format(Locale.ROOT, row, heading, "INSTANCES", "PARTITIONS", "LAG", "RISKS"));
        for (Entry each : report.applications()) {
            String instances = each.instances() == 0 ? "stopped" : Integer.toString(each.instances());
            text.addWithoutPrompt(String.format(
                    Locale.ROOT, row, each.application(), instances, each.partitions(), lag(each), summary(each)));
        }
        text.add("");
    }

    private static String lag(Entry application) {
        String least = HumanReadable.count((double) application.lagAtLeast());
        if (application.lag() != null) {
            return least;
        }
        return application.lagAtLeast() > 0 ? least + "+" : "unknown";
    }

    private static String summary(Entry application) {
        String found = application.risks().isEmpty()
                ? "none found"
                : application.risks().size() + (application.mayLoseData() ? ", may lose data" : "");
        return found + (application.complete() ? "" : ", incomplete");
    }

    private void risks() {
        for (Entry each : report.applications()) {
            if (!each.risks().isEmpty()) {
                text.add("Application " + each.application());
                each.risks().forEach(risk -> text.risk(INDENT, risk));
                text.add("");
            }
        }
    }

    /** Lists what was not checked, grouped by reason, because most reasons apply to all applications. */
    private void notChecked() {
        Map<String, Omission> byReason = new LinkedHashMap<>();
        for (Entry each : report.applications()) {
            for (NotCheckedEntry omitted : each.notChecked()) {
                add(
                        byReason,
                        omitted.reason(),
                        omitted.kinds(),
                        omitted.topics().isEmpty() ? List.of(each.application()) : omitted.topics());
            }
            String whyLagUnknown = each.whyLagUnknown();
            if (whyLagUnknown != null) {
                add(byReason, whyLagUnknown, List.of("lag"), List.of(each.application()));
            }
        }
        if (byReason.isEmpty() && report.gaps().isEmpty()) {
            return;
        }
        text.add("Not checked");
        report.gaps().forEach(gap -> text.paragraph(INDENT, gap));
        byReason.forEach((reason, omission) ->
                text.notChecked(reason, List.copyOf(omission.kinds), List.copyOf(omission.places)));
        report.toConfirm().ifPresent(topics -> {
            text.paragraph(
                    INDENT,
                    "Look up the store of each of these changelogs in its application's code. A key-value store loses"
                            + " keys: see docs/risks.md#changelog_expires. Confirm only the window and session stores:");
            text.add(INDENT + INDENT + "--windowed " + topics);
        });
        report.toIgnore().ifPresent(kinds -> {
            text.paragraph(
                    INDENT,
                    "If your brokers cannot answer this, or you have checked it yourself, add the option below. It also"
                            + " hides risks of these kinds that the audit does find.");
            text.add(INDENT + INDENT + "--ignore " + kinds);
        });
        text.add("");
    }

    private static void add(Map<String, Omission> byReason, String reason, List<String> kinds, List<String> places) {
        Omission omission =
                byReason.computeIfAbsent(reason, first -> new Omission(new LinkedHashSet<>(), new TreeSet<>()));
        omission.kinds.addAll(kinds);
        omission.places.addAll(places);
    }
}
