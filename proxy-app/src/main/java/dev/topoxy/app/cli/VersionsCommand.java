package dev.topoxy.app.cli;

import dev.topoxy.app.api.VersionList;
import dev.topoxy.app.api.VersionList.Entry;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.core.log.LogText;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** The command {@code topoxy versions}: lists when the topologies of one group or of all groups were deployed. */
final class VersionsCommand extends Command {

    private static final List<String> FORMATS = List.of("text", "json");
    private static final String SINCE = "since";
    private static final String ROW = "%-20s  %-8s  %-7s  %-9s  %-8s  %s";

    private static final Comparator<Entry> NEWEST_FIRST = Comparator.comparing(Entry::time)
            .thenComparing(entry -> Objects.requireNonNullElse(entry.number(), Integer.MAX_VALUE))
            .reversed();

    private record Result(List<Entry> versions) {}

    VersionsCommand() {
        super("versions", "List when topologies were deployed, for one group or all.");
    }

    @Override
    Options options() {
        return AdminClient.options()
                .addOption(AdminClient.clusterOption())
                .addOption(CommandArguments.group())
                .addOption(CommandArguments.value(SINCE, "TIME", "An age such as 12h or 2d, or a date or time in UTC."))
                .addOption(CommandArguments.choice("format", "FORMAT", FORMATS));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of("format", FORMATS);
    }

    @Override
    boolean isOperandOptional() {
        return true;
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + """
            Example: topoxy versions --since 2d
            Exit codes: 0 success, 1 incomplete, no such group or no connection, 2 invalid options.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        boolean json = choice(options, "format").equals("json");
        String query = options.hasOption(SINCE)
                ? "since="
                        + AdminClient.encode(
                                since(options.getOptionValue(SINCE)).toString()) + "&"
                : "";
        var report = new Report<>(
                new AdminClient(options, environment), "versions?" + query, VersionList.class, VersionList::page);
        List<Entry> all = new ArrayList<>();
        report.read(options, page -> {
            all.addAll(page.versions());
            if (!page.keepsEarlierVersions()) {
                report.addLimit(
                        "A plugin keeps no earlier versions. To keep them, add `kafka.copy: {}` to `topology.description`.");
            }
        });
        all.sort(NEWEST_FIRST);
        return report.requireComplete(json ? report.json(new Result(all)) : report.text(table(all)));
    }

    private static Instant since(String value) throws CommandException {
        if (value.matches("\\d{1,5}[hd]")) {
            Duration unit = (value.endsWith("d") ? ChronoUnit.DAYS : ChronoUnit.HOURS).getDuration();
            return Instant.now().minus(unit.multipliedBy(Long.parseLong(value, 0, value.length() - 1, 10)));
        }
        try {
            return Instant.parse(value.contains("T") ? value : value + "T00:00:00Z");
        } catch (DateTimeParseException e) {
            throw CommandException.usage(
                    "--since " + value
                            + " is invalid: use an age such as 12h or 2d, or a time such as 2026-05-31 or 2026-05-31T08:00:00Z");
        }
    }

    private static PlainText table(List<Entry> all) {
        PlainText text = new PlainText();
        text.add(
                all.isEmpty()
                        ? "No versions are stored."
                        : ROW.formatted("TIME", "EVENT", "VERSION", "ORIGIN", "PROTOCOL", "GROUP"));
        for (Entry each : all) {
            text.add(ROW.formatted(
                    each.time().truncatedTo(ChronoUnit.SECONDS),
                    Boolean.TRUE.equals(each.rollback()) ? "rollback" : JsonRecords.word(each.event()),
                    Objects.toString(each.number(), "-"),
                    JsonRecords.word(each.origin()),
                    each.protocol() == null ? "-" : JsonRecords.word(each.protocol()),
                    LogText.escapeName(each.group())));
        }
        return text;
    }
}
