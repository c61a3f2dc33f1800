package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.app.api.ApplicationDetails;
import dev.topoxy.app.api.TimelineReport;
import dev.topoxy.core.log.LogText;
import dev.topoxy.monitor.report.timeline.Timeline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * The command {@code topoxy explain}: fetches the problems, lag and timeline of one application from a running proxy,
 * and prints them as text for a ticket, or as JSON.
 */
final class ExplainCommand extends Command {

    private static final List<String> FORMATS = List.of("text", "json");
    private static final String MINUTES = "minutes";
    private static final long MAX_MINUTES = Timeline.LENGTH.toMinutes();

    ExplainCommand() {
        super("explain", "Print what has happened to an application, and why, as text for a ticket.");
    }

    @Override
    Options options() {
        return AdminClient.options()
                .addOption(AdminClient.clusterOption())
                .addOption(CommandArguments.group())
                .addOption(CommandArguments.value(MINUTES, "N", "Length of the timeline. Default: " + MAX_MINUTES))
                .addOption(CommandArguments.choice("format", "FORMAT", FORMATS));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of("format", FORMATS);
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + """
            Example: topoxy explain orders --minutes 60
            Exit codes: 0 success, 1 no such application or no connection, 2 invalid options.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        boolean json = choice(options, "format").equals("json");
        String minutes = minutes(options);
        String name = CommandArguments.required(options, CommandArguments.GROUP);
        AdminClient client = new AdminClient(options, environment);
        String cluster = client.cluster();
        String applications = "clusters/" + AdminClient.encode(cluster) + "/applications";
        String path = applications + "/" + AdminClient.encode(name);
        // After a restart of the proxy, only the timeline of a stopped application may be left.
        Optional<JsonNode> details = client.find(path).map(AdminClient::json);
        Optional<JsonNode> timeline =
                client.find(path + "/timeline?minutes=" + minutes).map(AdminClient::json);
        if (details.filter(known -> known.path("monitoringOff").asBoolean()).isPresent()) {
            return json
                    ? AdminClient.text(JsonNodeFactory.instance.objectNode().set("application", details.get()))
                    : Explanation.withoutMonitoring(cluster, client.read(details.get(), ApplicationDetails.class));
        }
        if (timeline.isEmpty()) {
            // If the cluster is unknown too, this request throws an error that says so.
            JsonNode list = AdminClient.json(client.get(applications + "?limit=1"));
            String hint = list.path("monitoringOff").asBoolean()
                    ? "monitor.applications is false, so it only knows those that 'topoxy groups' lists"
                    : "'topoxy top --once' lists the applications";
            throw CommandException.failure(
                    details.isPresent()
                            ? "the proxy has no timelines: upgrade it"
                            : "the proxy does not know application " + LogText.quoted(name) + ": " + hint);
        }
        if (json) {
            ObjectNode both = JsonNodeFactory.instance.objectNode();
            details.ifPresent(known -> both.set("application", known));
            return AdminClient.text(both.set("timeline", timeline.get()));
        }
        return Explanation.of(
                cluster,
                details.isPresent()
                        ? Optional.of(client.read(details.get(), ApplicationDetails.class))
                        : Optional.empty(),
                client.read(timeline.get(), TimelineReport.class));
    }

    private static String minutes(CommandLine options) throws CommandException {
        String minutes = options.getOptionValue(MINUTES, Long.toString(MAX_MINUTES));
        if (!minutes.matches("[1-9]\\d{0,3}") || Long.parseLong(minutes) > MAX_MINUTES) {
            throw CommandException.usage("--minutes " + minutes + " is invalid: use a number from 1 to " + MAX_MINUTES);
        }
        return minutes;
    }
}
