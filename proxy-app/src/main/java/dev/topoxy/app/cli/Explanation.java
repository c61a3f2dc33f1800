package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import dev.topoxy.app.api.ApplicationDetails;
import dev.topoxy.app.api.ApplicationDetails.TaskStreamTime;
import dev.topoxy.app.api.ApplicationSummary;
import dev.topoxy.app.api.ApplicationSummary.Finding;
import dev.topoxy.app.api.ApplicationSummary.UnknownLag;
import dev.topoxy.app.api.MemberDetails;
import dev.topoxy.app.api.RiskEntry;
import dev.topoxy.app.api.TimelineReport;
import dev.topoxy.app.api.TimelineReport.Change;
import dev.topoxy.app.api.TimelineReport.Event;
import dev.topoxy.app.api.TopicState;
import dev.topoxy.app.api.TopicState.Condition;
import dev.topoxy.app.api.TopicState.PartitionLag;
import dev.topoxy.app.api.Wait;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.TaskTime;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the text of {@code topoxy explain}: problems, risks, threads, lag, and then events. Times are in UTC. */
final class Explanation {

    private static final int MAX_LISTED = 5;

    private static final String EVENT_INDENT = " ".repeat("  00:00:00  ".length());

    private static final DateTimeFormatter DAY = formatter("uuuu-MM-dd");
    private static final DateTimeFormatter CLOCK = formatter("HH:mm:ss");

    private final PlainText lines = new PlainText();
    private final TimelineReport timeline;

    private Explanation(TimelineReport timeline) {
        this.timeline = timeline;
    }

    private static DateTimeFormatter formatter(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }

    /**
     * Returns the text, with control characters in names replaced.
     *
     * @param details the application's current state; empty if the proxy only has its timeline
     */
    static String of(String cluster, Optional<ApplicationDetails> details, TimelineReport timeline) {
        Explanation text = new Explanation(timeline);
        text.lines.add("Application %s in cluster %s, %s %s UTC"
                .formatted(timeline.application(), cluster, DAY.format(timeline.to()), CLOCK.format(timeline.to())));
        details.ifPresent(known -> team(known.summary(), text.lines));
        text.lines.add("Status: "
                + details.map(known -> known.summary().statusText()).orElse("unknown, no client uses the proxy"));
        details.ifPresent(known -> {
            String whyUnknown = Objects.toString(known.summary().whyUnknown(), "");
            text.lines.paragraph(INDENT, whyUnknown);
            text.lines.paragraph(INDENT, known.summary().partialText());
            known.shortages().stream()
                    .filter(shortage -> !shortage.equals(whyUnknown))
                    .forEach(shortage -> text.lines.paragraph("", shortage));
            text.problems(known.summary().problems());
            text.waitWithoutProblem(known);
            text.ignored(known.summary().ignoredProblems());
            rejection(known.descriptionRejected(), text.lines);
            text.risks(known);
            text.ifIntended(known.summary());
            text.members(known.members());
            ActivityText.write(known, text.lines);
            text.lag(known);
            text.learned(known.learned());
            text.streamTimes(known);
            text.missingMetrics(known);
        });
        text.events();
        return text.lines.toString();
    }

    /**
     * Returns the text for a proxy whose monitoring is off, which only knows an application's topology and deployment.
     */
    static String withoutMonitoring(String cluster, ApplicationDetails details) {
        ApplicationSummary summary = details.summary();
        PlainText lines = new PlainText();
        lines.add("Application %s in cluster %s".formatted(summary.application(), cluster));
        team(summary, lines);
        lines.add("Status: " + summary.statusText());
        lines.paragraph(INDENT, Objects.toString(summary.whyUnknown(), ""));
        lines.add("");
        lines.add("Topology: "
                + Optional.ofNullable(summary.version())
                        .map(version -> "version %d, first seen on %s at %s UTC"
                                .formatted(
                                        version.number(),
                                        DAY.format(version.storedAt()),
                                        CLOCK.format(version.storedAt())))
                        .orElse("no description is stored"));
        Optional.ofNullable(details.deployment()).ifPresent(next -> {
            lines.add("Deployment of a new version: " + next.summary().state());
            lines.paragraph(
                    INDENT,
                    Optional.ofNullable(next.summary().waiting())
                            .map(Wait::text)
                            .orElse(Objects.toString(next.reason(), "")));
        });
        rejection(details.descriptionRejected(), lines);
        return lines.toString();
    }

    private static void team(ApplicationSummary summary, PlainText lines) {
        if (summary.team() != null && !summary.team().isEmpty()) {
            lines.add("Team: " + summary.team());
        }
    }

    /** A proxy whose only instance is waiting has seen no member, so it does not diagnose the application. */
    private void waitWithoutProblem(ApplicationDetails details) {

        if (details.summary().problems().stream()
                .noneMatch(problem -> problem.kind().equals("deployment_waiting"))) {
            Optional.ofNullable(details.deployment())
                    .map(next -> next.summary().waiting())
                    .ifPresent(wait -> lines.paragraph("", wait.text()));
        }
    }

    private void problems(List<Finding> problems) {
        for (Finding problem : problems) {
            lines.add("");
            lines.add((problem.equals(problems.get(0)) ? "Problem: " : problem.effect() ? "Effect: " : "Also: ")
                    + problem.title());
            if (problem.effect()) {
                // This problem only results from another one. Its advice would distract from the cause.
                lines.caution(INDENT, problem.caution());
                continue;
            }
            lines.paragraph(
                    INDENT,
                    problem.beganEarlier()
                            ? "Since %s or earlier: Topoxy did not see it begin. %s"
                                    .formatted(time(problem.since()), problem.text())
                            : "Since %s (%s). %s"
                                    .formatted(
                                            time(problem.since()),
                                            between(problem.since(), timeline.to()),
                                            problem.text()));
            if (!problem.affects().isEmpty()) {
                lines.paragraph(INDENT, "Delays " + String.join(", ", problem.affects()) + ".");
            }
            if (!isEmpty(problem.command())) {
                lines.add(INDENT + "$ " + problem.command());
            }
            lines.add(INDENT + "See docs/problems.md#" + problem.kind());
        }
    }

    /**
     * Writes the configuration entries that declare the problems and risks normal. They are merged into one unindented
     * YAML block, because the key {@code normal} may appear only once, at the top level of the file.
     */
    private void ifIntended(ApplicationSummary application) {
        List<String> blocks = Stream.concat(
                        application.problems().stream().map(Finding::ifIntended),
                        application.risks().stream().map(RiskEntry::ifIntended))
                .filter(block -> !isEmpty(block))
                .distinct()
                .toList();
        if (!blocks.isEmpty()) {
            lines.add("");
            lines.add("If some of this is intended, add its entry to Topoxy's configuration:");
            blocks.get(0).lines().limit(1).forEach(lines::addWithoutPrompt);
            blocks.stream().flatMap(block -> block.lines().skip(1)).forEach(lines::addWithoutPrompt);
        }
    }

    private void learned(List<String> sentences) {
        if (!sentences.isEmpty()) {
            lines.add("");
            lines.add("Learned as normal");
            sentences.forEach(sentence -> lines.paragraph(INDENT, sentence));
        }
    }

    private void ignored(List<Finding> problems) {
        for (Finding problem : problems) {
            lines.add("");
            lines.add("Ignored: " + problem.title());
            lines.caution(INDENT, problem.caution());
            lines.paragraph(
                    INDENT,
                    "Since %s%s. The configuration declares this normal."
                            .formatted(time(problem.since()), problem.beganEarlier() ? " or earlier" : ""));
        }
    }

    private static void rejection(@Nullable String reason, PlainText lines) {
        if (reason != null && !reason.isEmpty()) {
            lines.add("");
            lines.add("The latest topology description was rejected");
            lines.paragraph(INDENT, reason);
        }
    }

    private void risks(ApplicationDetails details) {
        for (RiskEntry risk : details.summary().risks()) {
            lines.add("");
            lines.risk("", risk);
        }
        for (RiskEntry risk : details.summary().ignoredRisks()) {
            lines.add("");
            lines.add("Ignored risk: " + risk.title());
        }
        if (!details.notChecked().isEmpty()) {
            lines.add("");
            lines.add("Risks that were not checked");
            details.notChecked().forEach(each -> lines.notChecked(each.reason(), each.kinds(), each.topics()));
        }
    }

    /** Without the metrics of a running Streams application, some problems cannot be found. */
    private void missingMetrics(ApplicationDetails details) {
        ApplicationSummary summary = details.summary();
        String reason = summary.noMetrics();
        if (reason != null
                && !reason.isEmpty()
                && "streams".equals(summary.kind())
                && !details.members().isEmpty()
                && !details.shortages().contains(reason)) {
            lines.add("");
            lines.paragraph("", "No live metrics: " + reason);
        }
    }

    /** Lists the members whose state is not "running". */
    private void members(List<MemberDetails> members) {
        List<MemberDetails> unusual = members.stream()
                .filter(member -> !member.unusualState().isEmpty())
                .toList();
        if (unusual.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add("Members: "
                + counts(members.stream()
                        .map(member -> Objects.toString(member.heartbeats().memberState(), ""))
                        .filter(state -> !state.isEmpty())
                        .collect(Collectors.groupingBy(state -> state, TreeMap::new, Collectors.counting()))));
        unusual.stream()
                .limit(MAX_LISTED)
                .forEach(member -> lines.add(
                        INDENT + member.instance() + (member.thread() == null ? "" : ", thread " + member.thread())
                                + ": " + member.unusualState()));
    }

    private static String counts(Map<String, ? extends Number> byState) {
        return byState.entrySet().stream()
                .map(each -> each.getValue() + " " + each.getKey())
                .collect(Collectors.joining(", "));
    }

    private void lag(ApplicationDetails details) {
        ApplicationSummary application = details.summary();
        lines.add("");
        lines.add("Lag: " + behind(application.lag(), application.lagMs(), application.estimates()));
        Long caughtUpInMs = application.caughtUpInMs();
        if (caughtUpInMs != null) {
            Duration left = Duration.ofMillis(caughtUpInMs);
            lines.paragraph(
                    INDENT,
                    "At this rate, it will have caught up in %s, at about %s."
                            .formatted(
                                    HumanReadable.duration(left),
                                    time(timeline.to().plus(left))));
        }
        UnknownLag unknown = application.lagUnknown();
        if (unknown != null) {
            Instant since = unknown.since();
            lines.paragraph(INDENT, (since == null ? "" : "Unknown since " + time(since) + ". ") + unknown.reason());
        }
        if (!Set.of("current").containsAll(application.partitionStates().keySet())) {
            lines.paragraph(INDENT, "Partitions: " + counts(application.partitionStates()));
        }
        for (TopicState topic : details.topics()) {
            if (Boolean.TRUE.equals(topic.missing())) {
                lines.add(INDENT + topic.topic() + ": the topic does not exist");
            } else if (!topic.partitions().isEmpty()
                    || !topic.unknownPartitions().isEmpty()) {
                lines.add(INDENT + topic.topic() + ": " + behind(topic.lag(), topic.lagMs(), topic.estimates()));
                partitions(topic, details);
            }
        }
    }

    /**
     * Lists a topic's partitions that need attention: first those whose state is not "current", then those with the
     * most lag.
     */
    private void partitions(TopicState topic, ApplicationDetails details) {
        topic.partitions().stream()
                .filter(partition ->
                        partition.lag() > 0 || partition.condition().needsMention())
                .sorted(Comparator.comparing((PartitionLag partition) ->
                                partition.condition().needsMention())
                        .thenComparingLong(PartitionLag::lag)
                        .reversed())
                .limit(MAX_LISTED)
                .forEach(partition -> {
                    Long committed = partition.progress().committed();
                    lines.add(heading(partition.partition(), partition.condition())
                            + behind(partition.lag(), partition.progress().lagMs(), partition.estimates())
                            + (committed == null ? "" : ", committed offset " + committed)
                            + owner(partition.member(), partition.estimates(), details));
                    lines.paragraph(
                            INDENT.repeat(3),
                            Objects.toString(partition.condition().whyUnknown(), ""));
                });
        // The reason for an unknown lag has been printed above, once for all partitions.
        topic.unknownPartitions().stream()
                .filter(partition -> partition.condition().needsMention())
                .sorted(Comparator.comparing(
                        partition -> "unknown".equals(partition.condition().state())))
                .limit(MAX_LISTED)
                .forEach(partition -> lines.add(heading(partition.partition(), partition.condition()) + "lag unknown"
                        + owner(partition.member(), partition.estimates(), details)));
    }

    private static String heading(int partition, Condition condition) {
        return INDENT + INDENT + "partition " + partition
                + (condition.needsMention() ? " (" + condition.state() + ")" : "") + ": ";
    }

    private static String owner(String memberId, List<String> estimates, ApplicationDetails details) {
        return details.members().stream()
                .filter(member -> member.member().equals(memberId))
                .map(member -> (estimates.contains("member") ? ", probably on " : ", on ") + member.instance())
                .findFirst()
                .orElse("");
    }

    private static String behind(@Nullable Long records, @Nullable Long millis, List<String> estimates) {
        if (records == null) {
            return "unknown";
        }
        String bound = estimates.contains("lagMs") ? "at least " : "";
        return (estimates.contains("lag") ? "about " : "")
                + HumanReadable.plural(records, "record")
                + (millis == null || millis == 0
                        ? ""
                        : ", " + bound + HumanReadable.duration(Duration.ofMillis(millis)));
    }

    /** Lists the stream time of tasks. Tasks whose state is not "current" come first. */
    private void streamTimes(ApplicationDetails details) {
        List<TaskStreamTime> tasks = details.streamTimes();
        if (tasks.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add("Stream time: "
                + counts(tasks.stream()
                        .collect(Collectors.groupingBy(TaskStreamTime::state, TreeMap::new, Collectors.counting()))));
        lines.paragraph(INDENT, Objects.toString(details.whyNoResults(), ""));
        tasks.stream()
                .sorted(Comparator.comparing(
                                (TaskStreamTime task) -> !task.state().equals("ahead"))
                        .thenComparing(task -> task.state().equals("current")))
                .limit(MAX_LISTED)
                .forEach(task -> lines.add(INDENT + TaskTime.label(task.task())
                        + (task.state().equals("current") ? "" : " (" + task.state() + ")") + ": "
                        + time(task.streamTime())));
    }

    private void events() {
        lines.add("");
        lines.add("Events since " + time(timeline.from()) + (timeline.events().isEmpty() ? ": none" : ""));
        lines.paragraph(INDENT, Objects.toString(timeline.incomplete(), ""));
        String day = "";
        for (Event event : timeline.events()) {
            if (!DAY.format(event.time()).equals(day)) {
                day = DAY.format(event.time());
                lines.add(INDENT + day);
            }
            lines.add(INDENT + CLOCK.format(event.time()) + "  " + label(event) + event.title());
            lines.paragraph(EVENT_INDENT, course(event));
            // The open problems are explained above, but only as they are now.
            if (!"open".equals(event.state()) || !event.changes().isEmpty()) {
                Instant writtenAt = event.writtenAt();
                String when = writtenAt == null || event.text().isEmpty() ? "" : time(writtenAt) + ": ";
                entry(when + event.text(), event.command());
                changes(event);
            }
        }
    }

    /** Writes the later entries of an event. A title is only repeated if it has changed. */
    private void changes(Event event) {
        String title = event.title();
        for (Change change : event.changes()) {
            boolean isSame = change.title().equals(title) && !change.text().isEmpty();
            String news = isSame ? "" : change.title() + (change.title().endsWith(".") ? " " : ". ");
            entry(time(change.time()) + ": " + news + change.text(), change.command());
            title = change.title();
        }
    }

    private void entry(String text, @Nullable String command) {
        lines.paragraph(EVENT_INDENT, text);
        if (!isEmpty(command)) {
            lines.add(EVENT_INDENT + "$ " + command);
        }
    }

    private static String label(Event event) {
        return event.type().equals("problem") ? event.effect() ? "Effect: " : "Problem: " : "";
    }

    /** Returns how often an event has happened, and how it has ended. */
    private String course(Event event) {
        String last = time(event.last());
        String times = event.count() == 1 ? "" : HumanReadable.plural(event.count(), "time");
        String ending = switch (Objects.toString(event.state(), "")) {
            case "open" -> "Still open.";
            case "ended" ->
                "Ended at " + last + (times.isEmpty() ? ", after " + between(event.time(), event.last()) : "") + ".";
            case "unknown" -> "Last seen at " + last + ". No proxy saw its end.";
            default -> "";
        };
        if (times.isEmpty()) {
            return ending;
        }
        String instances =
                event.instances().size() > 1 ? " Among them: " + String.join(", ", event.instances()) + "." : "";
        // The title of a join names one instance, so it is not what has happened several times.
        String repeats =
                event.type().equals("error") ? times : HumanReadable.count(event.count() - 1) + " more like it";
        return ending.isEmpty() ? repeats + " until " + last + "." + instances : times + ". " + ending;
    }

    /** Returns a time, with its day unless that is today. */
    private String time(Instant time) {
        return (DAY.format(time).equals(DAY.format(timeline.to())) ? "" : DAY.format(time) + " ") + CLOCK.format(time);
    }

    private static String between(Instant start, Instant end) {
        return HumanReadable.duration(Duration.between(start, end).abs());
    }

    private static boolean isEmpty(@Nullable String text) {
        return text == null || text.isEmpty();
    }
}
