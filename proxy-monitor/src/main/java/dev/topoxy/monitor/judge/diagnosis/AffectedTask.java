package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.model.application.Application;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Names the task of a problem from the topology description. The rules only know the task of a partition if the traffic
 * or the clients' metrics show which subtopology reads its topic.
 */
public final class AffectedTask {

    private AffectedTask() {}

    /**
     * Returns the problem with its task, if it is about a member's position in one input partition.
     *
     * @param flow only called if the task is missing
     */
    public static Problem addTo(Problem problem, Application application, Supplier<Optional<TopicFlow>> flow) {
        if (problem.task().isPresent()
                || problem.topic().isEmpty()
                || problem.partition().isEmpty()
                || problem.offset().isEmpty()
                || problem.member().isEmpty()
                || !application.hasActiveTasks()) {
            return problem;
        }
        return problem.inTask(flow.get().stream()
                .flatMap(known -> known.subtopologies().stream())
                .filter(each -> each.sources().contains(problem.topic().orElseThrow()))
                .map(reader -> reader.id() + "_" + problem.partition().orElseThrow())
                .filter(task -> problem.member()
                        .equals(Optional.ofNullable(application.activeTasks().get(task))))
                .findFirst());
    }
}
