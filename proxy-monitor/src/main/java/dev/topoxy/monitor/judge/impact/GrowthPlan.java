package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.Step.Status;
import dev.topoxy.monitor.judge.impact.UserSteps.Needs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The way to more partitions, for all users of a topic. It is never stored: each request derives it from live facts.
 *
 * @param steps in the order in which they must be taken; empty if there are obstacles
 * @param obstacles why there is no safe way, as sentences that may contain names from clients
 */
public record GrowthPlan(List<Step> steps, List<String> obstacles) {

    /**
     * Joins what the users of a topic need, and adds the steps that concern them all.
     *
     * @param gaps what Topoxy could know about the topic and its users, but does not
     */
    public static GrowthPlan of(GrowingTopic topic, List<Needs> users, boolean hasCompactedRecords, List<String> gaps) {
        List<String> obstacles = hasCompactedRecords && !topic.hasGrown()
                ? List.of(TopicChange.AddPartitions.COMPACTED)
                : users.stream()
                        .flatMap(user -> user.obstacle().stream().map(why -> user.application() + ": " + why))
                        .toList();
        if (!obstacles.isEmpty()) {
            return new GrowthPlan(List.of(), obstacles);
        }
        List<Step> steps = new ArrayList<>();
        if (!gaps.isEmpty() && !topic.hasGrown()) {
            steps.add(Step.of(
                    Kind.FIND_USERS, Status.NOT_VISIBLE, "Check what Topoxy cannot see. " + String.join(" ", gaps)));
        }
        steps.add(Step.of(Kind.ADD_PARTITIONS, Status.doneIf(topic.hasGrown()), "Add the partitions.")
                .withCommand(StepCommands.addPartitions(topic.name(), topic.target())));
        steps.addAll(pause(topic, users));
        users.forEach(user -> steps.addAll(user.steps()));
        steps.sort(Comparator.comparing(Step::kind));
        // A topology that is unknown may need steps that must come before the partitions.
        if (!topic.hasGrown()
                && steps.stream().anyMatch(step -> step.kind() == Kind.DESCRIBE && step.status() != Status.DONE)) {
            steps.removeIf(step -> step.kind().compareTo(Kind.DESCRIBE) > 0);
        }
        return new GrowthPlan(steps, List.of());
    }

    /** A quiet topic does not prove that its producers have stopped, so that step is never done. */
    private static List<Step> pause(GrowingTopic topic, List<Needs> users) {
        List<Needs> waiting =
                users.stream().filter(user -> !user.pause().isEmpty()).toList();
        if (waiting.isEmpty()) {
            return List.of();
        }
        Step start = Step.of(
                Kind.START_PRODUCERS,
                topic.hasGrown() ? Status.provedBy(topic.isLastPartitionWritten()) : Status.NOT_YET,
                "Start the producers again.");
        if (topic.hasGrown()) {
            return List.of(start);
        }
        List<String> joined = waiting.stream()
                .flatMap(user -> user.pause().stream())
                .filter(other -> !other.equals(topic.name()))
                .distinct()
                .toList();
        String names =
                HumanReadable.names(waiting.stream().map(Needs::application).toList());
        Step stop = Step.of(
                Kind.STOP_PRODUCERS,
                users.stream().anyMatch(Needs::getsRecords) ? Status.NOT_YET : Status.NOT_VISIBLE,
                "Stop the producers of " + topic.name() + ". Otherwise they find the new partitions before " + names
                        + ", and their first records there are processed late. No pause is needed if you confirm `late_records`."
                        + (joined.isEmpty()
                                ? ""
                                : " If they will send records with old timestamps after the pause, also stop those of "
                                        + HumanReadable.names(joined) + "."));
        return List.of(stop, start);
    }
}
