package dev.topoxy.monitor.report.alert;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.report.alert.Announcement.Event;
import dev.topoxy.monitor.report.alert.Announcement.Incident;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes the JSON body of a webhook message. Chat servers show the field {@code text}, and ignore the other fields,
 * which are meant for programs. Those other fields must avoid the names that chat servers interpret, such as
 * {@code type} and {@code channel}.
 *
 * @param teams returns the team of an application, if it is known
 */
record MessageWriter(String cluster, Optional<PageLinks> page, Function<String, Optional<String>> teams) {

    /** With these limits, a message of ordinary text stays below the 16,383 characters of a post in Mattermost. */
    private static final int MAX_EXPLAINED = 3;

    private static final int MAX_NAMED = 20;
    private static final int MAX_NAME_CHARS = 150;
    private static final int MAX_TITLE_CHARS = 300;
    private static final int MAX_TEXT_CHARS = 1_200;
    private static final int MAX_OTHER_CAUTIONS = 5;
    private static final int MAX_CAUTION_CHARS = 500;

    /** The maximum length of the JSON array {@code problems}. */
    private static final int MAX_LISTED = 50;

    byte[] write(Announcement announcement) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("text", text(announcement));
        // Without this field, Slack would turn names that look like host names into links.
        json.put("parse", "none");
        json.put("event", word(announcement.event().isEnd() ? Event.ENDED : announcement.event()));
        json.put("time", announcement.time().truncatedTo(ChronoUnit.SECONDS).toString());
        json.put("cluster", cluster);
        json.put("count", announcement.incidents().size());
        ArrayNode problems = json.putArray("problems");
        announcement.incidents().stream().limit(MAX_LISTED).forEach(each -> fill(problems.addObject(), each));
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void fill(ObjectNode json, Incident incident) {
        Problem problem = incident.problem();
        json.put("application", ChatText.shorten(incident.application(), MAX_TEXT_CHARS));
        teams.apply(incident.application()).ifPresent(team -> json.put("team", team));
        json.put("kind", word(problem.kind()));
        json.put("severity", word(incident.severity()));
        json.put("title", ChatText.shorten(problem.title(), MAX_TITLE_CHARS));
        json.put("text", ChatText.textOf(problem, MAX_TEXT_CHARS));
        putUnlessEmpty(json, "evidence", problem.evidence());
        putUnlessEmpty(json, "nextStep", problem.nextStep());
        putUnlessEmpty(
                json,
                "caution",
                incident.cautioning().stream().map(Problem::caution).distinct().collect(Collectors.joining(" ")));
        problem.command().ifPresent(command -> json.put("command", command));
        json.put("since", problem.since().truncatedTo(ChronoUnit.SECONDS).toString());
        problem.mayHaveBegunAt().ifPresent(any -> json.put("beganEarlier", true));
        page.ifPresent(links -> json.put("url", links.to(cluster, incident.application())));
    }

    private static void putUnlessEmpty(ObjectNode json, String field, String text) {
        if (!text.isEmpty()) {
            json.put(field, ChatText.shorten(text, MAX_TEXT_CHARS));
        }
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private String text(Announcement announcement) {
        Event event = announcement.event();
        List<Incident> incidents = announcement.incidents();
        if (event == Event.TEST) {
            return "This is a test message from Topoxy. Problems of your applications will appear here."
                    + link(page.map(PageLinks::overview));
        }
        if (incidents.size() > 1 && (event.isEnd() || incidents.stream().allMatch(Incident::isOutage))) {
            return paragraph(event, incidents, page.map(PageLinks::overview))
                    + (event.isEnd() ? "" : otherCautions(incidents, 1));
        }
        List<String> paragraphs = new ArrayList<>();
        for (Incident each : incidents.stream().limit(MAX_EXPLAINED).toList()) {
            paragraphs.add(paragraph(event, List.of(each), page.map(links -> links.to(cluster, each.application()))));
        }
        if (incidents.size() > MAX_EXPLAINED) {
            paragraphs.add("Also affected: " + names(incidents.subList(MAX_EXPLAINED, incidents.size()))
                    + link(page.map(PageLinks::overview)));
        }
        return String.join("\n\n", paragraphs) + (event.isEnd() ? "" : otherCautions(incidents, MAX_EXPLAINED));
    }

    /**
     * Returns a paragraph for each caution that the explanations lack.
     *
     * @param explained the number of incidents at the start of the list whose problem is explained
     */
    private static String otherCautions(List<Incident> incidents, int explained) {
        Map<String, List<String>> applicationsByCaution = new LinkedHashMap<>();
        for (int i = 0; i < incidents.size(); i++) {
            Incident incident = incidents.get(i);
            for (Problem problem : incident.cautioning()) {
                if (i >= explained || !problem.isSameAs(incident.problem())) {
                    applicationsByCaution
                            .computeIfAbsent(problem.caution(), first -> new ArrayList<>())
                            .add(incident.application() + " (" + problem.title() + ")");
                }
            }
        }
        int more = applicationsByCaution.size() - MAX_OTHER_CAUTIONS;
        return applicationsByCaution.entrySet().stream()
                        .limit(MAX_OTHER_CAUTIONS)
                        .map(each -> "\n\n⚠️ Caution for "
                                + ChatText.escape(HumanReadable.names(each.getValue()), MAX_TITLE_CHARS) + ": "
                                + ChatText.escape(each.getKey(), MAX_CAUTION_CHARS))
                        .collect(Collectors.joining())
                + (more > 0
                        ? "\n\n⚠️ Topoxy shows " + HumanReadable.plural(more, "more caution")
                                + ". Read them before you act."
                        : "");
    }

    /** Explains the problem of the first application, which the others share. */
    private String paragraph(Event event, List<Incident> incidents, Optional<String> url) {
        Incident first = incidents.get(0);
        Problem problem = first.problem();
        String who = names(incidents) + " in cluster " + cluster;
        String title = ChatText.escape(problem.title(), MAX_TITLE_CHARS);
        if (event == Event.ENDED) {
            return "✅ Healthy again: " + who + "\nThe problem was: " + title + link(url);
        } else if (event == Event.DELETED) {
            return "⚪ No longer monitored: " + who
                    + "\nThe group or its topics were deleted, or its offsets have expired. The problem was: " + title;
        }
        boolean isCritical = first.severity() == Severity.CRITICAL;
        String note = switch (event) {
            case CHANGED -> ", changed";
            case ONGOING -> ", ongoing";
            default -> "";
        };
        return (isCritical ? "🔴 Critical" : "🟠 Warning") + note + ": " + who + "\n"
                + title + ". " + ChatText.escape(ChatText.textOf(problem, MAX_TEXT_CHARS))
                + problem.command()
                        .flatMap(ChatText::verbatim)
                        .map(command -> "\n```\n" + command + "\n```")
                        .orElse("")
                + link(url);
    }

    private String names(List<Incident> incidents) {
        return incidents.stream()
                        .limit(MAX_NAMED)
                        .map(each -> nameAndTeam(each.application()))
                        .collect(Collectors.joining(", "))
                + (incidents.size() > MAX_NAMED ? " and " + (incidents.size() - MAX_NAMED) + " more" : "");
    }

    private String nameAndTeam(String application) {
        String team = teams.apply(application)
                .map(name -> " (team " + ChatText.escape(name) + ")")
                .orElse("");
        return ChatText.escape(application, MAX_NAME_CHARS - team.length()) + team;
    }

    /** Returns a link in Slack's syntax, which Mattermost also understands. */
    private static String link(Optional<String> url) {
        return url.map(address -> "\n<" + address + "|Open in Topoxy>").orElse("");
    }
}
