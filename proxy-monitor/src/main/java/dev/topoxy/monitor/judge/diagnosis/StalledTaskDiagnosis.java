package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.filters.topology.layout.TaskLayout;
import dev.topoxy.filters.topology.layout.TopologyTopics;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;

/** Explains a lack of progress by a task of the streams protocol that waits for a partition that a smaller input lacks. */
public final class StalledTaskDiagnosis {

    private StalledTaskDiagnosis() {}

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
        Map<String, Integer> sizes = application.topicUse().sizes().stream()
                .collect(Collectors.toMap(TopicUse.Size::topic, TopicUse.Size::partitions, Math::max));
        return flow.get()
                .map(known -> TaskLayout.of(TopologyTopics.ofSources(known), sizes, GroupType.STREAMS))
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
