package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.TopicFlow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;

/**
 * Whether an application still runs after its topics or its protocol have changed. The forecast is only certain if all
 * variants of its {@link DescribedTopology} agree, with each {@link FixedSizeScope} that the brokers may have. That the
 * application runs now rules out the combinations that would not.
 */
public sealed interface Forecast {

    /** The change creates no obstacle. */
    record Runs() implements Forecast {}

    /** The change creates an obstacle in all variants. This is one of them. */
    record Fails(Obstacle obstacle) implements Forecast {}

    /** The change creates an obstacle in some variants, or with some releases of Kafka. */
    record MayFail(Obstacle obstacle) implements Forecast {}

    /** A fact is missing. The reason is a sentence, whose topic names are not escaped. */
    record Unknown(String reason) implements Forecast {}

    /**
     * The arguments of {@link TaskLayout#of} at one time.
     *
     * @param tasksIdle false if no task waits for records of a missing partition, because {@code max.task.idle.ms} is
     *     -1 or the clients are of Kafka 4.5 or newer
     */
    record Situation(Map<String, Integer> partitions, GroupType protocol, boolean tasksIdle) {

        TaskLayout layout(TopologyTopics topology, FixedSizeScope scope) {
            TaskLayout layout = TaskLayout.of(topology, partitions, protocol, scope);
            return tasksIdle || protocol == GroupType.CLASSIC ? layout : layout.withoutStalls();
        }
    }

    /**
     * Makes the forecast for a change.
     *
     * @param runningTasks the number of tasks that run now, by the id of their subtopology
     */
    static Forecast of(
            DescribedTopology topology, Map<String, Integer> runningTasks, Situation now, Situation afterwards) {
        Set<String> topics = topology.topics();
        List<String> hidden = topics.stream()
                .filter(topic -> !now.partitions.containsKey(topic)
                        || (now.partitions.get(topic) == 0
                                && topology.repartitionTopics().contains(topic)))
                .sorted()
                .toList();
        if (!hidden.isEmpty()) {
            return new Unknown("The brokers do not show the partitions of " + HumanReadable.names(hidden) + ".");
        }
        Forecast forecast = haveOneSize(topology, afterwards)
                ? new Runs()
                : topology.variants(now.partitions)
                        .map(variants -> ofAll(variants, hasNoticed(topology, runningTasks, now), now, afterwards))
                        .orElse(new Unknown("Its topology has too many joins and repartition topics of which a"
                                + " description does not show how they are sized."));
        return forecast instanceof Runs && topology.cogroupsRepartitionTopics()
                ? new Unknown("It cogroups a repartition topic, and Kafka Streams may then require equal partitions of"
                        + " topics that its description does not show as joined.")
                : forecast;
    }

    /** If all topics exist with one size, no variant has an obstacle, however many there are. */
    private static boolean haveOneSize(DescribedTopology topology, Situation situation) {
        Map<String, Integer> partitions = situation.partitions;
        return topology.flow().subtopologies().stream()
                        .flatMap(each -> each.sources().stream())
                        .allMatch(topic -> partitions.getOrDefault(topic, 0) > 0)
                && topology.topics().stream()
                                .map(topic -> partitions.getOrDefault(topic, 0))
                                .filter(count -> count > 0)
                                .distinct()
                                .count()
                        == 1;
    }

    /** Returns whether the application runs, and has sized its repartition topics for today's partitions. */
    private static boolean hasNoticed(DescribedTopology topology, Map<String, Integer> runningTasks, Situation now) {
        return !runningTasks.isEmpty()
                && topology.flow().subtopologies().stream()
                        .filter(each -> each.sinks().stream().anyMatch(topology.repartitionTopics()::contains))
                        .allMatch(writer -> runningTasks.getOrDefault(writer.id(), 0) == largestSource(writer, now));
    }

    private static int largestSource(TopicFlow.Subtopology subtopology, Situation situation) {
        return subtopology.sources().stream()
                .mapToInt(topic -> situation.partitions.getOrDefault(topic, 0))
                .max()
                .orElse(0);
    }

    private static Forecast ofAll(List<TopologyTopics> variants, boolean runsNow, Situation now, Situation afterwards) {
        List<Forecast> possible = new ArrayList<>();
        List<Forecast> ruledOut = new ArrayList<>();
        for (TopologyTopics variant : variants) {
            for (FixedSizeScope scope : FixedSizeScope.relevantTo(variant, afterwards.protocol)) {
                TaskLayout before = now.layout(variant, scope);
                (runsNow && before.isRefused() ? ruledOut : possible)
                        .add(ofOne(before, afterwards.layout(variant, scope)));
            }
        }
        return ofAny(possible.isEmpty() ? ruledOut : possible);
    }

    /** Returns the forecast for an application to which one of some forecasts applies, but it is unknown which. */
    static Forecast ofAny(List<Forecast> forecasts) {
        if (forecasts.stream().allMatch(Fails.class::isInstance)) {
            return forecasts.get(0);
        }
        return first(Fails.class, forecasts)
                .<Forecast>map(fails -> new MayFail(fails.obstacle))
                .or(() -> first(MayFail.class, forecasts))
                .or(() -> first(Unknown.class, forecasts))
                .orElse(new Runs());
    }

    private static Forecast ofOne(TaskLayout now, TaskLayout afterwards) {
        Set<Obstacle> old =
                now.obstacles().stream().map(Forecast::withoutSources).collect(Collectors.toSet());
        for (Obstacle obstacle : afterwards.obstacles()) {
            if (!old.contains(withoutSources(obstacle))) {
                return new Fails(obstacle);
            }
        }
        Optional<Obstacle> refusal =
                afterwards.obstacles().stream().filter(Obstacle::isRefusal).findFirst();
        if (refusal.isPresent()) {
            return new Unknown(
                    "Its topics may not fit even now: " + refusal.get().describe() + ".");
        }
        return afterwards.undecided().isEmpty()
                ? new Runs()
                : new Unknown("Topoxy cannot tell how many partitions Kafka Streams will expect of "
                        + HumanReadable.names(List.copyOf(afterwards.undecided())) + ".");
    }

    /** A topic has one reader, so it identifies a stall. Comparing all sources for each of them would be quadratic. */
    private static Obstacle withoutSources(Obstacle obstacle) {
        return obstacle instanceof Obstacle.MissingPartitions stall
                ? new Obstacle.MissingPartitions(List.of(), stall.topic(), stall.partitions(), stall.tasks())
                : obstacle;
    }

    private static <T> Optional<T> first(Class<T> type, List<Forecast> forecasts) {
        return forecasts.stream().filter(type::isInstance).map(type::cast).findFirst();
    }
}
