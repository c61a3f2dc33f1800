package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.filters.topology.layout.SubscribedTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.TopicUse.Size;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds topics of a Streams application whose partition counts do not match, under the classic protocol. No broker
 * returns an error in this case, because the group's leader checks the counts itself and then fails. So the evidence is
 * indirect: the proxy sees the partition counts of the topics, and a JoinGroup that is never followed by an assignment.
 * A {@link SubscribedTopology} says which counts can be the reason.
 */
final class PartitionCountDiagnosis {

    private PartitionCountDiagnosis() {}

    static List<Problem> of(Application application) {
        Instant since = application.errors().unassignedSince().orElse(null);
        if (since == null || !DiagnosisTimeouts.ATTEMPT.hasPassed(since, application.observed())) {
            return List.of();
        }
        Attempt attempt = Attempt.of(application, since);
        return internalTopic(application, attempt, since).or(() -> joinedTopics(application, attempt, since)).stream()
                .toList();
    }

    /**
     * What the traffic has shown during the failed rebalances.
     *
     * @param now the partition counts of the sources
     * @param whenAssigned the same at the last assignment
     * @param described the topics that the leader's admin client has looked at
     */
    private record Attempt(
            SubscribedTopology topology,
            Map<String, Integer> now,
            Map<String, Integer> whenAssigned,
            List<Size> described) {

        static Attempt of(Application application, Instant since) {
            TopicUse use = application.topicUse();
            // The margin allows for the clocks of different proxies.
            Instant start = since.minusSeconds(1);
            Set<String> sources = use.topics(TopicUse.Kind.SUBSCRIBED, start);
            Map<String, Integer> now = new HashMap<>();
            Map<String, Integer> whenAssigned = new HashMap<>();
            for (Size source : sizes(use, sources)) {
                now.put(source.topic(), source.partitions());
                source.whenAssigned().ifPresent(count -> whenAssigned.put(source.topic(), count));
            }
            List<List<String>> subtopologies = application.partialTopology().stream()
                    .flatMap(topology -> topology.subtopologies().stream())
                    .map(PartialTopology.Subtopology::sources)
                    .toList();
            return new Attempt(
                    new SubscribedTopology(
                            sources,
                            topic -> InternalTopics.isRepartitionTopic(application.name(), topic),
                            subtopologies),
                    now,
                    whenAssigned,
                    sizes(use, use.topics(TopicUse.Kind.DESCRIBED, start)));
        }

        private static List<Size> sizes(TopicUse use, Set<String> topics) {
            return topics.stream().flatMap(topic -> use.size(topic).stream()).toList();
        }
    }

    /** Finds an internal topic with the wrong number of partitions. */
    private static Optional<Problem> internalTopic(Application application, Attempt attempt, Instant since) {
        List<Size> changelogs = attempt.described.stream()
                .filter(topic -> InternalTopics.isChangelog(application.name(), topic.topic()))
                .toList();
        // The leader only describes the changelogs if the repartition topics have the right partition counts.
        List<Size> suspects = changelogs.isEmpty()
                ? attempt.described.stream()
                        .filter(topic -> application.isInternal(topic.topic()))
                        .toList()
                : changelogs;
        if (!hasDied(application, since)) {
            return Optional.empty();
        }
        return suspects.stream()
                .map(topic -> attempt.topology.wrongSize(
                        topic.topic(), topic.partitions(), attempt.now, attempt.whenAssigned))
                .flatMap(Optional::stream)
                .max(Comparator.comparing(SubscribedTopology.WrongSize::isInAllVariants))
                .map(wrong -> wrongSize(application, wrong.topic(), wrong.partitions(), wrong.needed(), since));
    }

    /** Returns whether the leader has exited or started over. A leader that is merely slow does neither. */
    private static boolean hasDied(Application application, Instant since) {
        Instant lastAsked = application.topicUse().adminSeen().orElse(since);
        return application.errors().hasJoinedAfter(since.plusSeconds(1))
                || DiagnosisTimeouts.ATTEMPT.hasPassed(lastAsked, application.observed());
    }

    /**
     * Finds input topics that may be joined although their partition counts differ. The leader checks joined topics
     * before it describes any changelog. The proxy cannot see which of the inputs are joined.
     */
    private static Optional<Problem> joinedTopics(Application application, Attempt attempt, Instant since) {
        if (!attempt.described.isEmpty()
                || application.membership().isPlainConsumer()
                || !DiagnosisTimeouts.HEARTBEAT.hasPassed(since, application.observed())) {
            return Optional.empty();
        }
        return attempt.topology
                .unequalJoin(attempt.now, attempt.whenAssigned)
                .map(join -> unequalInputs(application, join, since));
    }

    private static Problem unequalInputs(Application application, Obstacle.UnequalJoin join, Instant since) {
        List<String> counts = join.partitions().entrySet().stream()
                .map(input -> input.getKey() + " has " + input.getValue())
                .toList();
        return Problem.of(
                Problem.Kind.PARTITION_MISMATCH,
                "inputs",
                "The assignment fails, and the inputs have different numbers of partitions",
                FindingText.of("The application stops while it assigns its tasks, and " + HumanReadable.names(counts)
                                + ". That is the cause if its log has a TopologyException about them.")
                        .then(joinAdvice(application)),
                since);
    }

    /**
     * Returns the advice for joined topics whose partition counts differ. A {@code repartition()} is only advised for a
     * first start, because it can send keys to other tasks than those that have their state.
     */
    static FindingText joinAdvice(Application application) {
        FindingText text = FindingText.EMPTY.nextStep("Topics that are joined need the same number of partitions.");
        FindingText notGrown = hasRun(application)
                ? text.nextStep("If a new version has added the join, roll it back.")
                : text.nextStep("If this is the first start, call `repartition()` before the join.")
                        .caution(Caution.REPARTITION_FOR_JOIN);
        return notGrown.then(Advice.forGrownInput(resizedInputs(application)
                .findFirst()
                .map(input -> Advice.askForSteps(input.topic(), input.partitions()))
                .orElse(Advice.ASK_FOR_STEPS)));
    }

    /** Returns the problem of an input that has grown since the last assignment, for a group that gets no further one. */
    static Optional<Problem> ofGrownInput(Application application, Instant since) {
        return resizedInputs(application)
                .filter(input -> input.whenAssigned().orElseThrow() < input.partitions())
                .findFirst()
                .map(input -> Problem.of(
                                Problem.Kind.PARTITION_MISMATCH,
                                input.topic(),
                                "The tasks cannot be assigned since " + input.topic() + " has grown",
                                grown(input).caution(Caution.GROWN_INPUT),
                                since)
                        .inTopic(input.topic())
                        .withCommand(ShellCommand.DESCRIBE_TOPIC, input.topic()));
    }

    private static FindingText grown(Size input) {
        return FindingText.of(
                        input.topic() + " has gone from " + input.whenAssigned().orElse(0) + " to " + input.partitions()
                                + " partitions, so keys have moved to other tasks.")
                .nextStep("Stop the application, and " + Advice.askForSteps(input.topic(), input.partitions()) + ".");
    }

    /** Returns the inputs whose number of partitions was seen to change after the last assignment. */
    private static Stream<Size> resizedInputs(Application application) {
        Set<String> inputs = application.topicUse().inputs();
        return application.topicUse().sizes().stream()
                .filter(size -> inputs.contains(size.topic()))
                .filter(input -> input.whenAssigned().orElse(input.partitions()) != input.partitions());
    }

    /** Returns the inputs that have the needed number of partitions, or all inputs if no count is that recent. */
    private static List<String> suspectedInputs(Application application, List<Integer> needed) {
        TopicUse use = application.topicUse();
        List<String> inputs = use.inputs().stream()
                .filter(topic -> !application.isInternal(topic))
                .toList();
        List<String> fitting = inputs.stream()
                .filter(topic -> use.size(topic)
                        .filter(size -> needed.contains(size.partitions()))
                        .isPresent())
                .toList();
        return fitting.isEmpty() ? inputs : fitting;
    }

    /**
     * Returns the problem of an internal topic that does not fit its input.
     *
     * @param needed the numbers of partitions of which the topic needs one
     */
    static Problem wrongSize(
            Application application, String topic, int partitions, List<Integer> needed, Instant since) {
        String title = (topic.endsWith("-changelog") ? "Changelog " : "Topic ") + topic + " has "
                + HumanReadable.plural(partitions, "partition") + " and needs "
                + needed.stream().map(String::valueOf).collect(Collectors.joining(" or "));
        FindingText text =
                hasRun(application) ? afterRun(application, partitions, needed) : beforeFirstRun(partitions, needed);
        return Problem.of(Problem.Kind.PARTITION_MISMATCH, topic, title, text, since)
                .inTopic(topic)
                .withCommand(ShellCommand.DESCRIBE_TOPIC, topic);
    }

    private static boolean hasRun(Application application) {
        return application.errors().lastAssigned().isPresent()
                || application.offsets().partitions().stream()
                        .anyMatch(each -> each.commit().isPresent());
    }

    /** The application may also have run unseen, so the advice depends on what the user knows. */
    private static FindingText beforeFirstRun(int partitions, List<Integer> needed) {
        FindingText text = FindingText.of("Topoxy knows of no earlier run. If this is the first start, the topic was"
                + " created with the wrong number of partitions.");
        if (needed.size() == 1 && needed.get(0) > partitions) {
            text = text.nextStep("In that case, raise it to " + needed.get(0) + " partitions.")
                    .caution(Caution.ADD_PARTITIONS);
        }
        return text.nextStep("If the application has run before, see docs/problems.md#partition_mismatch.");
    }

    private static FindingText afterRun(Application application, int partitions, List<Integer> needed) {
        return resizedInputs(application)
                .filter(input -> input.whenAssigned().orElse(0) == partitions)
                .findFirst()
                .map(PartitionCountDiagnosis::grown)
                .orElseGet(() -> afterUnseenChange(suspectedInputs(application, needed), needed))
                .caution(Caution.GROWN_INPUT);
    }

    private static FindingText afterUnseenChange(List<String> suspects, List<Integer> needed) {
        String input = (suspects.size() > 1 ? "one of the inputs " : "the input ")
                .concat(HumanReadable.names(suspects))
                .strip();
        String ask = suspects.size() == 1 && needed.size() == 1
                ? Advice.askForSteps(suspects.get(0), needed.get(0))
                : Advice.ASK_FOR_STEPS;
        return FindingText.EMPTY
                .nextStep("If a new version has changed the input or its repartitioning, roll it back, which keeps the"
                        + " state. Otherwise " + input + " has got more partitions, so keys have moved to other tasks.")
                .nextStep("In that case, stop the application, and " + ask + ".");
    }
}
