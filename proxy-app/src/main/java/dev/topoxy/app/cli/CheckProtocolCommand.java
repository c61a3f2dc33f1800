package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import dev.topoxy.app.api.ProtocolSwitch;
import dev.topoxy.app.api.ProtocolSwitch.Entry;
import dev.topoxy.app.api.ProtocolSwitch.Result;
import dev.topoxy.core.log.LogText;
import dev.topoxy.monitor.judge.protocol.SwitchFinding;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** The command {@code topoxy check-protocol}: says what the streams protocol would do to each classic application. */
final class CheckProtocolCommand extends Command {

    private static final List<String> FORMATS = List.of("text", "json");

    /** The exit code if an application would not start. */
    private static final int STOPS = 4;

    private record Findings(List<Entry> applications, List<SwitchFinding> common) {}

    CheckProtocolCommand() {
        super("check-protocol", "Check what group.protocol=streams would stop or change in classic applications.");
    }

    @Override
    Options options() {
        return AdminClient.options()
                .addOption(AdminClient.clusterOption())
                .addOption(CommandArguments.group())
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
            Example: topoxy check-protocol --format json
            Exit codes: 0 nothing found that stops, 1 cannot tell, 2 invalid options, 4 an application would stop or stall.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        boolean json = choice(options, "format").equals("json");
        var report = new Report<>(
                new AdminClient(options, environment), "protocol-switch?", ProtocolSwitch.class, ProtocolSwitch::page);
        List<Entry> applications = new ArrayList<>();
        Set<SwitchFinding> common = new LinkedHashSet<>();
        report.read(options, page -> {
            applications.addAll(page.applications());
            common.addAll(page.common());
        });
        Findings findings = new Findings(applications, List.copyOf(common));
        String output = json ? report.json(findings) : report.text(text(findings));
        if (applications.stream().anyMatch(each -> each.result() == Result.STOPS)) {
            throw CommandException.rejection(STOPS, output, "an application would stop or stall");
        }
        if (applications.stream().anyMatch(each -> each.result() == Result.UNKNOWN)) {
            throw CommandException.rejection(
                    CommandException.FAILED, output, "cannot tell whether all applications would start");
        }
        return report.requireComplete(output);
    }

    private static PlainText text(Findings findings) {
        PlainText text = new PlainText();
        if (findings.applications.isEmpty()) {
            text.add("Topoxy knows no such application with the classic protocol.");
            return text;
        }
        for (Entry each : findings.applications) {
            text.addWithoutPrompt(LogText.escapeName(each.group())
                    + switch (each.result()) {
                        case STARTS -> ": nothing found that would stop it";
                        case STOPS -> stalls(each) ? ": would stall" : ": would not start";
                        case UNKNOWN -> ": cannot tell whether it would start";
                    });
            add(each.findings(), text);
            text.add("");
        }
        text.add("For all of them");
        add(findings.common, text);
        return text;
    }

    private static boolean stalls(Entry application) {
        return application.findings().stream()
                .filter(finding -> finding.effect() == SwitchFinding.Effect.STOPS)
                .map(SwitchFinding::subject)
                .toList()
                .equals(List.of(SwitchFinding.Subject.STALLED_TASKS));
    }

    private static void add(List<SwitchFinding> findings, PlainText text) {
        for (SwitchFinding finding : findings) {
            String label = switch (finding.effect()) {
                case STOPS -> "Stops: ";
                case CHANGES -> "Changes: ";
                case UNKNOWN -> "Not checked: ";
            };
            text.paragraph(INDENT, label + finding.text());
        }
    }
}
