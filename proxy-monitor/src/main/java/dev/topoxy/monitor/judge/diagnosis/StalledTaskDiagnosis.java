package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.filters.topology.layout.TaskLayout;
import dev.topoxy.filters.topology.layout.TopologyTopics;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;

/**
 * Finds tasks that wait for a partition that a smaller input lacks. With the streams protocol, they wait for its records,
 * which explains a lack of progress. With the classic protocol, they wait to restore a table from it, and never start.
 */
public final class StalledTaskDiagnosis {

    private StalledTaskDiagnosis() {}

    /** Returns a problem if a task of the classic protocol cannot start. */
    static List<Problem> of(Application application) {
        if (!application.membership().uses(Protocol.CLASSIC)) {
            return List.of();
        }
        return application.offsets().partitions().stream()
                .filter(input -> input.fetchedAt().isEmpty()
                        && input.member()
                                .filter(id -> application.stateOf(id).isAlive())
                                .isPresent())
                .flatMap(input -> ofUnread(application, input).stream())
                .limit(1)
                .toList();
    }

    private static Optional<Problem> ofUnread(Application application, PartitionOffsets input) {
        return application
                .topicUse()
                .size(input.topic())
                .map(TopicUse.Size::seen)
                .filter(since -> DiagnosisTimeouts.BLOCKED.hasPassed(since, application.observed()))
                .flatMap(since -> missingTablePartition(application, input)
                        .map(stall -> cannotRestore(application, stall, input, since)));
    }

    /** The admin client only asks about an input to find the end of a table's changelog, and retries while it finds none. */
    private static Optional<Obstacle.MissingPartitions> missingTablePartition(
            Application application, PartitionOffsets input) {
        Set<String> restored = application
                .topicUse()
                .topics(
                        TopicUse.Kind.DESCRIBED,
                        application.observed().to().minus(DiagnosisTimeouts.BLOCKED.duration()));
        return application.partialTopology().stream()
                .flatMap(topology -> topology.subtopologies().stream())
                .filter(each -> each.sources().contains(input.topic()))
                .findFirst()
                .map(reader -> TopologyTopics.ofSubtopology(
                        reader.sources(),
                        reader.sourceTopics().stream()
                                .filter(restored::contains)
                                .toList()))
                .map(topology -> TaskLayout.of(topology, sizes(application), GroupType.CLASSIC))
                .flatMap(layout -> layout.stallOf(input.topic(), input.partition()));
    }

    private static Problem cannotRestore(
            Application application, Obstacle.MissingPartitions stall, PartitionOffsets input, Instant since) {
        String title = "Topic " + stall.topic() + " has " + HumanReadable.plural(stall.partitions(), "partition")
                + " for " + stall.tasks() + " tasks";
        String ask = application
                .topicUse()
                .size(input.topic())
                .map(size -> Advice.askForSteps(size.topic(), size.partitions()))
                .orElse(Advice.ASK_FOR_STEPS);
        FindingText text = FindingText.of("The task for partition " + input.partition() + " of " + input.topic()
                        + " cannot start, because it restores a table from that partition of " + stall.topic()
                        + ", which does not exist.")
                .nextStep("A table needs as many partitions as the topics that it is joined or merged with.")
                .then(Advice.forGrownInput(ask));
        return Problem.of(Problem.Kind.PARTITION_MISMATCH, stall.topic(), title, text, since)
                .inTopic(stall.topic())
                .withCommand(ShellCommand.DESCRIBE_TOPIC, stall.topic());
    }

    private static Map<String, Integer> sizes(Application application) {
        return application.topicUse().sizes().stream()
                .collect(Collectors.toMap(TopicUse.Size::topic, TopicUse.Size::partitions, Math::max));
    }

    /**
     * Returns the problem with this cause, if it applies.
     *
     * @param flow only called if the cause may apply
     */
    public static Problem withCause(Problem problem, Application application, Supplier<Optional<TopicFlow>> flow) {
        if (problem.kind() != Problem.Kind.NO_PROGRESS
                || !problem.subject().equals(LagDiagnosis.BLOCKED)
                || problem.topic().isEmpty()
                || problem.partition().isEmpty()
                || !application.membership().uses(Protocol.STREAMS)) {
            return problem;
        }
        int partition = problem.partition().getAsInt();
        return flow.get()
                .map(known -> TaskLayout.of(TopologyTopics.ofSources(known), sizes(application), GroupType.STREAMS))
                .flatMap(layout -> layout.stallOf(problem.topic().get(), partition))
                .map(stall -> problem.withoutUnknownCause().explainedBy(cause(stall, partition)))
                .orElse(problem);
    }

    private static ProblemCause cause(Obstacle.MissingPartitions stall, int partition) {
        return ProblemCause.known(FindingText.of(
                        "Unless `max.task.idle.ms` is -1, its task waits for partition " + partition
                                + " of " + stall.topic() + ", which has only "
                                + HumanReadable.plural(stall.partitions(), "partition") + ".")
                .nextStep("Use the classic protocol, or set it to -1 if no join needs its inputs in timestamp order."));
    }
}
